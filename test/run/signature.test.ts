import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { mock } from 'node:test';
import { judgeAssertions } from '#checkers/assertions';
import { linearizable } from '#checkers/index';
import { logPattern } from '#checkers/log-pattern';
import { parseSignature } from '#packages/core/failure-identity';
import { withKnown } from '#src/batch/hunt/known/match';
import { crashIn } from '#src/run/analyze/crash';
import { findings } from '#src/run/analyze/findings';
import { narrowedTo, withSymptoms } from '#src/run/analyze/signature';
import { watchLag } from '#src/run/analyze/starvation';
import { isSameFailure, verdictOf } from '#src/run/analyze/verdict';
import { logsInMemory } from '#src/run/folder/node-logs';
import { buildSpec } from '#src/run/spec/build-spec';

const remark = (seconds, fields) => ({
  type: 'info',
  process: 'nemesis',
  time: seconds * 1e9,
  ...fields,
});
const exit = (seconds, node, log, how = 'with exit code 1') =>
  remark(seconds, {
    f: 'node-exit',
    node,
    error: [`it ended ${how}`, ...log.trim().split('\n')].join('; '),
  });

async function checked(texts, { history = [], others = {}, stalls = [], times = {} } = {}) {
  const run = {
    history,
    logs: logsInMemory(new Map(Object.entries(texts)), new Map(Object.entries(times))),
  };
  const logged = await logPattern().check({ ...run, timeLimitMs: 60_000 });
  const checkers = { ...others, 'log-pattern': logged };
  const found = [
    ...history.map(() => ({ kind: 'node-exit', valid: false, reason: '' })),
    ...stalls,
  ];
  const verdict = await withSymptoms(verdictOf(checkers, found), run, checkers, found);
  // A resumed hunt has only the signatures, and must group them in the same way.
  for (const { signature, identity } of verdict.symptoms)
    assert.deepEqual(parseSignature(signature), identity);
  return { run, checkers, verdict, signatures: verdict.symptoms.map((one) => one.signature) };
}

const signaturesOf = async (...args) => (await checked(...args)).signatures;

const rust = (line, message) =>
  `thread 'raft' (${line * 31}) panicked at src/node.rs:${line}:9:\n${message}\n`;

const go = (name, root) =>
  'panic: runtime error: index out of range [7] with length 3\n\ngoroutine 9 [running]:\n' +
  `panic({0x1, 0x2})\n\t${root}runtime/panic.go:860 +0x2\n` +
  `example.com/kv/raft.(*log).${name}(0xc01)\n\t${root}kv/raft/log.go:12 +0x1\n`;

describe('the signatures of a run', () => {
  it('names a failed assertion by its message', async () => {
    const assertion = { id: 'a', message: 'the "log" grows', assert_type: 'always', hit: true };
    const assertions = judgeAssertions([{ assertion, node: 'n1', atMs: 5 }]);
    assert.deepEqual(await signaturesOf({}, { others: { assertions } }), [
      'assertion: the "log" grows',
    ]);
  });

  it('name the uncaught exception behind an abort', async () => {
    const log =
      "terminate called after throwing an instance of 'std::logic_error'\n  what():  gap\n";
    const history = [exit(1, 'n1', log, 'by SIGABRT')];
    const { signatures } = await checked({ n1: log }, { history });
    assert.deepEqual(signatures, ['crash: std::logic_error: gap']);
  });

  /** Checks two stale reads, after some correct ones, while `performance.now` is `nowMs`. */
  async function checkedAt(nowMs, correctReads = 0) {
    const history = [
      ...Array(correctReads).fill(['read', null]),
      ['write', 1],
      ['read', null],
      ['read', null],
    ]
      .flatMap(([f, value]) => ['invoke', 'ok'].map((type) => ({ type, f, value, process: 0 })))
      .map((one, index) => ({ ...one, index, time: index }));
    const check = () => linearizable({ model: 'register' }).check({ history, timeLimitMs: 1e9 });
    const clock = mock.method(performance, 'now', nowMs);
    return Promise.try(check).finally(() => clock.mock.restore());
  }

  it('are the same on a machine that is too slow to find the operation to blame', async () => {
    let nowMs = 0;
    const [fast, slow] = [await checkedAt(() => 0), await checkedAt(() => (nowMs += 1500))];
    assert.notEqual(slow.anomalies[0].impossible, fast.anomalies[0].impossible);
    for (const result of [fast, slow]) {
      const signatures = await signaturesOf({}, { others: { linearizable: result } });
      assert.deepEqual(signatures, ['checker linearizable: stale-read']);
    }
  });

  for (const reads of [0, 30, 100]) {
    it(`come with one explanation after ${reads} reads, wherever the process pauses`, async () => {
      let total = 0;
      const { anomalies } = await checkedAt(() => 0 * total++, reads);
      for (let at = 0; at < total; at += Math.ceil(total / 40)) {
        let readings = 0;
        const paused = await checkedAt(() => (readings++ < at ? 0 : 400), reads);
        assert.deepEqual(paused.anomalies, anomalies, `a pause before reading ${at} of the clock`);
      }
    });
  }

  it('keep the doubt of withheld evidence, which muting an anomaly must not hide', async () => {
    const others = { linearizable: { valid: false, reason: 'a stale read' } };
    const doubtWith = async (kind) => {
      const stalls = [{ kind, valid: 'unknown', reason: 'n2 refused every read' }];
      return (await checked({}, { others, stalls })).verdict.doubt;
    };
    assert.equal(await doubtWith('withheld'), 'n2 refused every read');
    assert.equal(await doubtWith('idle'), undefined);
  });

  it('ignore nodes, values, times and directories', async () => {
    for (const [n1, n2] of [
      [
        rust(4, 'assertion failed\n  left: None\n right: 2'),
        rust(4, 'assertion failed\n  left: Some(31)\n right: 1'),
      ],
      [
        rust(4, 'unexpected Message { to: 1, body: Read }'),
        rust(4, 'unexpected Message { to: 2, body: Vote { term: 3 } }'),
      ],
      [
        'FATAL ERROR 4711 E0102 15:04:05 status 10.0.0.1',
        'FATAL ERROR 815 E0311 09:00:00 status 11.0.0.2',
      ],
      [go('commit', ''), go('commit', '/home/ann/')],
      [
        'FATAL Mon 09:10:11 /a/n1/wal-00ff: gap in [1, 2]',
        'FATAL Tue 23:00:01 /b/c/n2/wal-1a: gap in [-7]',
      ],
      [
        '{"level":"panic","msg":"no index 4","state":"leader"}',
        '{"level":"panic","msg":"no index 55","state":"follower"}',
      ],
    ]) {
      assert.equal((await signaturesOf({ n1, n2 })).length, 1, n1);
    }
  });

  it('separate equal messages by their place, and omit stack frames', async () => {
    const trace = readFileSync(
      new URL('fixtures/crashes/rust-assert.txt', import.meta.url),
      'utf8',
    );
    const logs = {
      n1: rust(4, 'no value') + rust(8, 'no value'),
      n2: go('commit', '') + go('term', ''),
      n3: trace,
    };
    const range = 'crash: panic: runtime error: index out of range [N] with length N';
    assert.deepEqual(await signaturesOf(logs), [
      'crash: no value (src/node.rs:4)',
      'crash: no value (src/node.rs:8)',
      `${range} at raft.(*log).commit (log.go:12)`,
      `${range} at raft.(*log).term (log.go:12)`,
      'crash: assertion `left == right` failed: client request from other node (a.rs:2)',
    ]);
  });

  const std = '/rustc/5980/library/core/src/slice/index.rs:1016';
  const crate = '/home/ann/.cargo/registry/src/index/bytes-1.5.0/src/buf.rs:7';
  const backtrace = (place, ...frames) =>
    `thread 'a' panicked at ${place}:3:\nno entry\nstack backtrace:\n   0: __rustc::rust_begin_unwind\nINFO from another thread\n` +
    frames
      .map(([name, at], i) => `   ${i + 1}: ${name}\n${at ? `             at ${at}:5\n` : ''}`)
      .join('');
  const own = ['kv::Log::cut', './crates/raft/src/log.rs:94'];
  for (const [title, log, signature] of [
    [
      'the standard library',
      backtrace(std, ['core::slice::range', std], own),
      'no entry (crates/raft/src/log.rs:94)',
    ],
    [
      'a dependency',
      backtrace(crate, ['bytes::advance', crate], own),
      'no entry (crates/raft/src/log.rs:94, in buf.rs:7)',
    ],
    [
      'a release build',
      backtrace(std, ['<usize as core::Index>::get'], ['<kv::Log as raft::Store>::cut']),
      'no entry (kv::Log::cut, in index.rs:1016)',
    ],
    [
      'a release build with v0 symbols',
      backtrace(std, ['<[u8]>::split_at'], ['<kv::Log>::cut::<u8>::{closure#0}']),
      'no entry (kv::Log::cut, in index.rs:1016)',
    ],
    [
      'Go',
      'panic: no\n\nstrings.Repeat()\n\t/go/src/strings/s.go:1\nkv/raft.cut()\n\t/kv/raft/log.go:2\nmain.main()\n\t/kv/main.go:3\n',
      'panic: no at raft.cut (log.go:2)',
    ],
    [
      'Python',
      'Traceback (most recent call last):\n  File "/kv/a.py", line 2\n  File "/usr/lib/python3.11/queue.py", line 9\nAssertionError\n',
      'AssertionError (a.py:2)',
    ],
  ]) {
    it(`name the application's frame of a panic in ${title}`, async () => {
      const { verdict, signatures, run } = await checked({ n1: log });
      assert.deepEqual(signatures, [`crash: ${signature}`]);
      const stored = { by: 'crash', name: '', signature: `crash: ${signature}` };
      assert.ok(isSameFailure(verdict, stored));
      const muted = await withKnown(verdict, run, [{ ...stored, source: 'file', conditions: [] }]);
      assert.equal(muted.symptoms[0].known, 'file');
    });
  }

  it('begin with the node that panicked first', async () => {
    const logs = { n1: rust(4, 'later'), n2: rust(8, 'earlier') };
    const { signatures, checkers } = await checked(logs, { times: { n1: [9], n2: [7] } });
    assert.equal(signatures[0], 'crash: earlier (src/node.rs:8)');
    assert.match(checkers['log-pattern'].reason, /nodes\/n2\/log/);
  });

  it('include a rare panic after a flood of another', async () => {
    const logs = { n1: rust(4, 'frequent').repeat(500), n2: rust(8, 'rare') };
    assert.equal((await signaturesOf(logs))[1], 'crash: rare (src/node.rs:8)');
  });

  it('include each exit of a restarted node', async () => {
    const thrown = (name) =>
      `java.lang.${name}Exception: x\n\tat a.B.c(B.java:3)\n\tat a.B.main(B.java:1)\n`;
    const logs = [thrown('IllegalState'), thrown('Arithmetic'), 'serving\n'.repeat(6)];
    const history = [
      exit(1, 'n1', logs[0]),
      exit(2, 'n1', logs[1]),
      exit(3, 'n1', logs[2], 'by SIGSEGV'),
    ];
    assert.deepEqual(await signaturesOf({ n1: logs.join('') }, { history }), [
      'crash: java.lang.IllegalStateException: x (B.java:3)',
      'crash: java.lang.ArithmeticException: x (B.java:3)',
      'crash: SIGSEGV',
    ]);
  });

  it('name the panic of the headline, which is the earliest or the selected one', async () => {
    const logs = { n1: rust(4, 'later'), n2: rust(8, 'earlier') };
    const history = [exit(1, 'n2', logs.n2), exit(2, 'n1', logs.n1)];
    const { run, checkers, verdict, signatures } = await checked(logs, { history });
    assert.match(verdict.explanation, /^nodes\/n2.*node\.rs:8/);
    const results = { checkers, reasons: [], failure: verdict, failures: verdict.symptoms };
    for (const signature of signatures) {
      const { message } = await crashIn(run, narrowedTo(signature, results));
      assert.equal(`crash: ${message}`, signature);
    }
  });

  it('let a replay recognize a panic that has moved, but not another in its file', async () => {
    const verdict = async (...panic) => (await checked({ n1: rust(...panic) })).verdict;
    assert.ok(isSameFailure(await verdict(5, 'one'), await verdict(4, 'one')));
    assert.ok(!isSameFailure(await verdict(8, 'other'), await verdict(4, 'one')));
  });

  it('let a replay tell panics apart by their error kinds', async () => {
    const verdict = async (kind) =>
      (await checked({ n1: rust(4, `Os { kind: ${kind} }`) })).verdict;
    assert.ok(!isSameFailure(await verdict('NotFound'), await verdict('StorageFull')));
  });

  it('include every class of anomaly, and the stalls before a crash', async () => {
    const anomalies = ['G1a', 'G1a', 'G2'].map((name) => ({
      name,
      explanation: '',
      operations: [],
    }));
    const others = { lists: { valid: false, anomalies, anomalyCounts: { G1a: 2, G2: 1, G0: 1 } } };
    const stalls = [
      { rule: 'before', duringNs: [0, 4e9] },
      { rule: 'after', duringNs: [6e9, 9e9] },
    ];
    assert.deepEqual(
      await signaturesOf({}, { history: [exit(5, 'n1', '', 'by SIGBUS')], others, stalls }),
      [
        ...['G1a', 'G2', 'G0'].map((name) => `checker lists: ${name}`),
        'crash: SIGBUS',
        'liveness: before',
      ],
    );
  });
});

describe('a stall while the harness was starved', () => {
  /** No node serves from 10 to 20 s. The harness does not run between the given seconds. */
  function verdictWith(from, to) {
    const times = [from * 1e9, to * 1e9];
    const circumstances = watchLag(() => times.shift())();
    const history = [
      remark(10, { f: 'phase', value: 'final' }),
      remark(20, { f: 'phase', value: 'end' }),
    ];
    const spec = buildSpec({ system: 'raft', nodes: 3, schedule: [] }, 1);
    return verdictOf({}, findings({ spec, history, circumstances }));
  }

  it('is inconclusive', () => {
    assert.match(verdictWith(8, 16).reason, /harness itself was stalled for 6.0 of these 10 s/);
  });

  it('remains a failure if the delay was short or came earlier', () => {
    assert.deepEqual([verdictWith(12, 13).by, verdictWith(0, 9).by], ['liveness', 'liveness']);
  });
});
