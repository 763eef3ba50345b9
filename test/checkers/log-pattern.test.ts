import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { logPattern } from '#checkers/log-pattern';
import { fatalKindOf } from '#packages/core/fatal-lines';
import { whileStopping } from '#packages/core/log-marks';
import { stallMarker } from '#packages/core/stall-marks';
import { migrateHistory } from '#src/run/folder/migrate/history';

describe('log-pattern', () => {
  let folder = '';
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'dissent-log-'));
  });
  afterEach(() => {
    rmSync(folder, { recursive: true });
  });
  const log = (node: string, text: string) => {
    mkdirSync(join(folder, 'nodes', node), { recursive: true });
    writeFileSync(join(folder, 'nodes', node, 'log'), text);
  };
  const check = (checker = logPattern(), timeLimitMs = 60_000) =>
    checker.check({ history: [], folder, timeLimitMs });

  it('reports matches from all nodes, with file and line', async () => {
    log('n2', 'ready\nuncaught Error: boom\nready');
    log('n1', 'ready\nready\nready\npanic: term went back');
    const found = await check();
    assert.equal(found.valid, false);
    assert.deepEqual(found['matches'], [
      { file: 'nodes/n1/log', line: 4, text: 'panic: term went back' },
      { file: 'nodes/n2/log', line: 2, text: 'uncaught Error: boom' },
    ]);
    assert.equal(
      found.reason,
      'a node logged trouble: nodes/n1/log:4: panic: term went back, and 1 more lines',
    );
    assert.deepEqual(found.anomalies?.[1], {
      name: 'log-pattern',
      explanation: 'nodes/n2/log:2: uncaught Error: boom',
      operations: [],
    });
  });

  it('ignores the stack frames of a stall site, which the simulator logs', async () => {
    log('n1', `${stallMarker} main.guard kv/panic.go:7\n`);
    log('n2', `1970-01-01T00:00:00.259Z ${stallMarker} guard (panic.go:7) for 5 ms\n`);
    assert.equal((await check(logPattern(/panic/))).valid, true);
  });

  it('detects a FATAL line', async () => {
    log('n1', 'ready\nFATAL the log is corrupt at byte 4096\n');
    assert.equal((await check()).valid, false);
    log('n1', 'ready\nlost the connection to n2: not fatal\n');
    assert.equal((await check()).valid, true);
  });

  it('ignores the line range logged by a process that a fault terminated', async () => {
    const value = { logLines: [3, 5] };
    const ended = (node: string) =>
      [
        { index: 0, time: 1, type: 'info', process: 'nemesis', f: 'node-lost', node, value },
      ] as const;
    const verdictFor = async (node: string) =>
      (await logPattern().check({ history: ended(node), folder, timeLimitMs: 60_000 })).valid;
    log('n1', 'ready\nready\nstarted\nfatal error: fault\npanic: page 7\n');
    assert.equal(await verdictFor('n1'), true);
    assert.equal(await verdictFor('n2'), false);
    const former = {
      ...ended('n1')[0],
      value: undefined,
      error: 'it ended (lines 3 to 5 of its log)',
    };
    migrateHistory([former]);
    assert.deepEqual(former.value, value);
    log('n1', 'ready\npanic: too early\nstarted\nfatal error: fault\nend\n');
    assert.equal(await verdictFor('n1'), false);
    log('n1', 'ready\nready\nstarted\nfatal error: fault\nend\npanic: too late\n');
    assert.equal(await verdictFor('n1'), false);
  });

  it("ignores only the line of that node's fault-induced exit", async () => {
    const line = 'FATAL disk: /data/wal: EIO: i/o error, write (injected)';
    const ended = (f: string, node: string) =>
      ({ index: 0, time: 1, type: 'info', process: 'nemesis', f, node, error: line }) as const;
    const verdictFor = async (f: string, node: string) =>
      (await logPattern().check({ history: [ended(f, node)], folder, timeLimitMs: 60_000 })).valid;
    log('n1', `ready\n${line}\nInjectedError: EIO\n`);
    assert.equal(await verdictFor('node-stopped', 'n1'), true);
    assert.equal(await verdictFor('node-lost', 'n1'), true);
    assert.equal(await verdictFor('node-exit', 'n1'), false);
    assert.equal(await verdictFor('node-stopped', 'n2'), false);
    log('n1', `${line}\nready\nFATAL invariant: two leaders in term 3\n`);
    assert.equal(await verdictFor('node-stopped', 'n1'), false);
  });

  it('passes clean logs and counts them', async () => {
    log('n1', 'leader in term 3 (was candidate)\n');
    log('n2', '');
    assert.deepEqual(await check(), {
      valid: true,
      files: 2,
      lines: 1,
      matchCount: 0,
      matches: [],
    });
  });

  it('passes without a run folder or logs, and ignores other files', async () => {
    const without = await logPattern().check({ history: [], timeLimitMs: 1000 });
    assert.deepEqual(without, { valid: true, files: 0, lines: 0, matchCount: 0, matches: [] });
    assert.equal((await check())['files'], 0);
    log('n1', 'fine');
    writeFileSync(join(folder, 'nodes', 'n1', 'trace.jsonl'), 'panic');
    assert.equal((await check()).valid, true);
  });

  it('does not pass when a log cannot be read', async () => {
    mkdirSync(join(folder, 'nodes', 'n1', 'log'), { recursive: true });
    const found = await check();
    assert.equal(found.valid, 'unknown');
    assert.match(found.reason ?? '', /is a directory/);
  });

  it('is inconclusive at the time limit', async () => {
    log('n1', 'quiet\n'.repeat(5000));
    const found = await check(logPattern(), -1);
    assert.equal(found.valid, 'unknown');
    assert.match(found.reason ?? '', /out of time .* after 0 of 1 logs/);
  });

  it('accepts custom and global patterns, and reports at most 100 matches', async () => {
    log('n1', 'oops\n'.repeat(1000));
    const found = await check(logPattern({ pattern: /o+ps/g, name: 'oops' }));
    assert.equal(found['matchCount'], 1000);
    assert.equal(found.anomalies?.length, 100);
  });

  it('exempts a report by any of its lines, but not the next report', async () => {
    const dead = (error: string) =>
      `Exception in thread T:\nTraceback (most recent call last):\n  File "a.py", line 1\n${error}\n`;
    const panic = (text: string) => `thread 'a' panicked at a.rs:1:1:\n${text}\n`;
    log(
      'n1',
      `${dead('OSError: drill')}${dead('KeyError: 1')}${panic('drill')}${panic('gap')}a drill\n`,
    );
    const logRules = { fatal: [], ignore: [/drill/], hasFiles: false };
    const found = await logPattern().check({ history: [], folder, logRules, timeLimitMs: 60_000 });
    assert.partialDeepStrictEqual(found, { matchCount: 2, matches: [{ line: 5 }, { line: 11 }] });
  });

  it('exempts a handler or an Erlang process only if it lost its peer', async () => {
    const traceback = 'Traceback (most recent call last):\n  File "a.py", line 1\n';
    const handler = `Unhandled exception in client_connected_cb\ntransport: <T>\n${traceback}`;
    const task = (name: string, version: string, call = 'readuntil') =>
      `Task exception was never retrieved\nfuture: <Task finished name='Task-4' coro=<${name}() done, defined at a.py:8>>\n${traceback}  File "/usr/lib/python${version}/asyncio/streams.py", line 6, in ${call}\n`;
    const receiving = '  File "/usr/lib/python3.11/asyncio/selector_events.py", line 9, in _read\n';
    const crash = '=CRASH REPORT==== 2-Jan-2026 ===\n  crasher:\n    exception error: ';
    const exit = 'Error in process <0.80.0> with exit value:\n';
    for (const [text, valid] of [
      [`${handler}ConnectionResetError: reset`, true],
      [`${task('serve', '3.11')}asyncio.exceptions.IncompleteReadError: 0 bytes`, true],
      [`${task('Node._handle_peer', '3.9', 'drain')}ConnectionResetError: lost`, true],
      [`${task('echo', '3.11', 'readexactly')}asyncio.exceptions.IncompleteReadError: 0`, true],
      [`${task('Kv.pump', '3.11', 'drain')}${receiving}ConnectionResetError: reset`, true],
      [`${task('echo', '3.11').replace('streams', 'tasks')}TimeoutError`, false],
      [`${task('echo', '3.11')}KeyError: 1`, false],
      [`${task('serve', '3.11')}KeyError: 1`, false],
      [`${task('serve', '3.13')}ConnectionResetError: lost`, false],
      [`${task('Server.heartbeat', '3.11')}ConnectionResetError: lost`, false],
      [`${task('keep_connection', '3.11', 'open_connection')}ConnectionRefusedError`, false],
      [`${handler}KeyError: 1`, false],
      [`Exception in callback Node.tick()\nhandle: <H>\n${traceback}ConnectionResetError`, false],
      [`${exit}{{badmatch,{error,closed}},[]}`, true],
      [`${exit}{{badmatch,{error,gap}},[]}`, false],
      [`${crash}no match of right hand side value {error,\n      econnrefused}`, true],
      [`${crash}bad key: 7\n    ancestors: []\n    messages: [{nodedown,n2}]`, false],
    ] as const) {
      log('n1', `${text}\n`);
      assert.equal((await check()).valid, valid, text);
    }
  });

  it('exempts a fatal level of a node that is being stopped, but no panic', async () => {
    log('n1', ['\x1b[31mFATAL\x1b[0m closed', 'panic: closed'].map(whileStopping).join('\n'));
    assert.partialDeepStrictEqual(await check(), {
      matchCount: 1,
      matches: [{ text: 'panic: closed' }],
    });
  });

  function faultAtN1(parameters, index = 0) {
    const value = { index, target: 'n1', parameters };
    const fault = { process: 'nemesis', f: parameters.kind, time: 1 };
    const installed = { ...value, resolved: ['n1'], outcome: { kind: 'installed' } };
    return [
      { ...fault, index: 2 * index, type: 'invoke', value },
      { ...fault, index: 2 * index + 1, type: 'info', value: installed },
    ];
  }

  const diskError = faultAtN1({ kind: 'disk', mode: 'error' });
  const checkAfter = (history) => logPattern().check({ history, folder, timeLimitMs: 60_000 });
  const unwrapped = (line, error) =>
    `\nthread '<unnamed>' panicked at src/lib.rs:${line}:9:\ncalled \`Result::unwrap()\` on an \`Err\` value: ${error}\n`;
  const rustEio = unwrapped(10, 'Os { code: 5, message: "Input/output error" }');
  const pythonEnd = (error) =>
    `Exception in thread Thread-1:\nTraceback (most recent call last):\n  File "a.py", line 1, in run\n${error}\n`;

  for (const [what, first, later] of [
    ['a poisoned lock in Rust', rustEio, unwrapped(20, 'PoisonError { .. }')],
    ['a closed channel in Rust', rustEio, unwrapped(20, 'SendError { .. }')],
    [
      'a closed channel in Go',
      'http: panic serving 127.0.0.1:1: write wal: input/output error\n',
      'http: panic serving 127.0.0.1:2: send on closed channel\n',
    ],
    [
      'a closed event loop in Python',
      pythonEnd('OSError: [Errno 5] Input/output error'),
      pythonEnd('RuntimeError: Event loop is closed'),
    ],
    [
      'a destroyed stream in Node',
      'UnhandledPromiseRejectionWarning: Error: EIO: i/o error, write\n',
      'UnhandledPromiseRejectionWarning: Error [ERR_STREAM_DESTROYED]: Cannot call write\n',
    ],
  ] as const) {
    it(`counts ${what} as the failure before it, excused or not`, async () => {
      log('n1', `${first}serving\n${later}${later}`);
      assert.partialDeepStrictEqual(await checkAfter(diskError), {
        valid: true,
        observation: { excuses: [{ name: 'disk-fault' }] },
      });
      const { matches } = await checkAfter([]);
      assert.deepEqual(
        matches.map(({ text }) => text),
        [first.trim().split('\n')[0]],
      );
      log('n1', later);
      assert.equal((await checkAfter(diskError)).valid, false);
    });
  }

  it('excuses neither another panic after a disk error, nor a closed channel after a restart', async () => {
    log('n1', rustEio + unwrapped(20, 'ParseIntError'));
    assert.equal((await checkAfter(diskError)).matchCount, 1);
    log('n1', rustEio + unwrapped(20, 'RecvError'));
    assert.equal(
      (await checkAfter([...diskError, ...faultAtN1({ kind: 'kill' }, 1)])).matchCount,
      1,
    );
  });

  it('exempts a disk error only on a node where one was injected', async () => {
    const history = diskError;
    log('n1', 'CRITICAL write: Input/output error\nCRITICAL gap\n');
    log('n2', 'CRITICAL write: Input/output error\n');
    assert.partialDeepStrictEqual(
      await logPattern().check({ history, folder, timeLimitMs: 60_000 }),
      { matchCount: 2, matches: [{ line: 2 }, { file: 'nodes/n2/log' }] },
    );
  });

  it('distinguishes crashes from routine log lines', () => {
    const crashes = [
      'thread main panicked at src/x.rs',
      'panic: runtime error',
      'invariant election-safety is violated: two leaders',
      'Uncaught TypeError: x is not a function',
      'unhandled promise rejection',
      'AssertionError [ERR_ASSERTION]: 1 !== 2',
      'FATAL ERROR: Reached heap limit - JavaScript heap out of memory',
      '2026-01-02 10:00:00,123 FATAL [main] no entry',
      '10:00:00.123 [pool-1 thread] FATAL kv.Log - no entry',
      '2026-01-02 10:00:00,123 - raft - CRITICAL - no entry',
      'CRITICAL:root:no entry',
      '2026-01-02T10:00:00Z\tfatal\tkv/log.go:7\tno entry',
      '{"ts":1,"level":"fatal","msg":"no entry"}',
      '{"level":60,"msg":"no entry"}',
      'time="2026-01-02 10:00" level=fatal msg="no entry"',
      'FATA[0001] no entry',
      'F0102 10:00:00.123456 17 log.cc:7] Check failed: a < b',
      '[7] 2026/01/02 10:00:00.1 [FTL] no entry',
      '[2026-01-02 10:00:00.123] [critical] no entry',
      '2026-01-02 10:00:00 UTC [7] PANIC:  could not fsync',
      '2026/01/02 10:00:00 panic: no entry',
      '10:00:00 ERROR kv::raft: task 7 panicked',
      'ERROR:asyncio:Exception in callback Node.tick()',
      'Unhandled exception in client_connected_cb',
      '=CRASH REPORT==== 2-Jan-2026::10:00:00.123456 ===',
      'Error in process <0.80.0> with exit value:',
      '10:00:00.123 [error] GenServer Kv.Log terminating',
      '#<Thread:0x01 kv.rb:7 run> terminated with exception (report_on_exception is true):',
      'Thread 1 terminated abnormally: no entry at kv.pl line 7.',
      'INFO node 2: invariant violated: two leaders',
    ];
    const routine = [
      'ready',
      'ERROR closed a connection to the peer port: bad frame',
      'cut off a torn tail of 12 bytes at offset 900 of log: checksum',
      'nobody leads in term 4, as far as this node knows',
      'companicable',
      'WARN Exception in callback for n2, retrying',
      'Error in process 7: retrying',
      'INFO installed panic hook',
      'panic hook installed',
      'INFO build: release, panic=abort',
      'panic=abort',
      '  panic: abort',
      'Uncaught exception handler installed',
      'INFO uncaught exceptions are logged',
      'Uncaught exceptions will be reported',
      'WARN 3 uncaught-up followers',
      'INFO no invariant violated',
      'invariant checks: 120 passed, 0 violated',
      'stats: panicked=0',
      'fatal errors: 0',
      '  "fatal": false,',
      '10:00:00 INFO put key FATAL ok',
      '10:00:00 log level: FATAL',
      '10:00:00 entering CRITICAL section',
      '{"level":"info","msg":"put","value":"panic: FATAL"}',
      'JVM flags: -XX:+HeapDumpOnOutOfMemoryError',
      '2026-01-02 10:00:00 UTC [7] FATAL:  the database system is starting up',
      '2026-01-02 10:00:00 UTC [7] app@db FATAL:  terminating connection',
      'ERROR recovered from panic: bad request',
    ];
    assert.deepEqual(
      [...crashes, ...routine].filter((line) => fatalKindOf(line)),
      crashes,
    );
  });
});
