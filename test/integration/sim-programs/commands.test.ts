/** `--world sim` for users' programs, through the command line. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { execa } from 'execa';
import { unpack } from '#reports/kit/pack';
import { explain } from '#src/batch/hunt/repro/explain';
import { readRepro } from '#src/batch/hunt/repro/repro';
import { readTest } from '#src/run/folder/folder';
import { readTimedLines } from '#src/run/folder/log-lines';
import { sentinelKey } from '#src/run/rules/old-data';
import { loadSystemFile } from '#src/run/spec/system-files';
import { built } from '#test/support/built';
import { dissentInProcess } from '#test/support/command';
import { skip } from '#test/support/skip';
import { useWarmWorker } from '#test/support/warm-worker';
import { writtenTests } from '#test/support/written-tests';
import { probeFile } from './support.ts';

const fixtures = join(import.meta.dirname, 'fixtures');

/** The number of the probe's line that contains the text. */
const lineOf = (text: string): number =>
  readFileSync(join(fixtures, 'probe.mjs'), 'utf8')
    .split('\n')
    .findIndex((line) => line.includes(text)) + 1;

describe('commands on simulated programs', () => {
  useWarmWorker();
  let store = '';
  before(() => {
    store = mkdtempSync(join(tmpdir(), 'dissent-simulated-'));
  });
  after(() => rmSync(store, { recursive: true, force: true }));

  const dissent = (command: string, options = {}) =>
    dissentInProcess([...command.split(' '), '--out', store], options);
  const spawned = (command: string, env = {}) =>
    execa(process.execPath, ['bin/dissent.js', ...command.split(' '), '--out', store], {
      reject: false,
      timeout: 1_500_000,
      env: { CI: '1', ...env },
    });
  const probe = (verb: string, mode: string) =>
    `${verb} ${probeFile} --world sim --system-options {"mode":"${mode}"} --workload register`;
  const small = '--nodes 2 --time 2 --rate 10 --seed 1';

  describe('a crash', () => {
    let failure = { repro: '', page: '', explanation: '', faults: -1, operations: -1 };

    before(async () => {
      const { stdout, stderr, exitCode } = await dissent(
        `${probe('hunt', 'crash')} --runs 2 --workers 1 --json`,
        { msPerRun: 100 },
      );
      assert.equal(exitCode, 1, stderr);
      [failure] = JSON.parse(stdout).failures;
    });

    it('is shrunk to its cause, and named with its place in the source', () => {
      assert.deepEqual([failure.faults, failure.operations], [0, 1]);
      assert.match(
        failure.explanation,
        new RegExp(
          String.raw`RangeError: cannot store it at respond \(\S+probe\.mjs:${lineOf('new RangeError')}:\d+\)`,
        ),
      );
    });

    it('has a timeline with the operation, the output and the exit of the node', async () => {
      assert.match(readFileSync(failure.page, 'utf8'), /<title>Node crash: hunt-probe/);
      await loadSystemFile(probeFile);
      const { operations, events } = await explain(readRepro(failure.repro));
      assert.equal(operations.fNames[operations.f[0]], 'write');
      const notable = events.list.filter(({ node, isNotable }) => node === 'n1' && isNotable);
      assert.ok(notable.some(({ kind, text }) => kind === 'log' && /RangeError/.test(text)));
      assert.ok(notable.some(({ kind, text }) => kind === 'process' && text.startsWith('exited')));
    });

    it('replays with the same trace hash, also when a debugger stops at a breakpoint', async () => {
      const replaying = spawned(`replay ${failure.repro} --inspect 0 --json`);
      const url = await new Promise<string>((found) => {
        let text = '';
        replaying.stderr.on('data', (chunk) => {
          text += chunk;
          const [, address] = /(ws:\/\/127\.0\.0\.1:\S+)\n/.exec(text) ?? [];
          if (address !== undefined) found(address);
        });
      });
      const socket = new WebSocket(url);
      await once(socket, 'open');
      const send = (method: string, params = {}, id = 0) =>
        socket.send(JSON.stringify({ id, method, params }));
      const seen: unknown[] = [];
      socket.addEventListener('message', ({ data }) => {
        const { id, method, params, result } = JSON.parse(data);
        if (method === 'Debugger.paused' && params.reason === 'instrumentation')
          send('Debugger.resume');
        else if (method === 'Debugger.scriptParsed' && params.url.endsWith('probe.mjs')) {
          // As an editor does: the breakpoint is set through the source map.
          const map = new SourceMap(JSON.parse(atob(params.sourceMapURL.split(',')[1])));
          const lines = Array.from(
            { length: params.endLine },
            (_, line) => map.findEntry(line, 2).originalLine,
          );
          send('Debugger.setBreakpoint', {
            location: {
              scriptId: params.scriptId,
              lineNumber: lines.indexOf(lineOf('new RangeError') - 1),
            },
            // The sentinel is written before the workload.
            condition: `url !== '/${sentinelKey}'`,
          });
        } else if (method === 'Debugger.paused') {
          const { callFrameId } = params.callFrames[0];
          send(
            'Debugger.evaluateOnCallFrame',
            { callFrameId, expression: '[process.argv[2], method].join()' },
            1,
          );
        } else if (id === 1) {
          seen.push(result.result.value);
          // Longer than the client's timeout, which must not expire meanwhile.
          setTimeout(() => send('Debugger.resume'), 3500);
        }
      });
      send('Debugger.enable');
      send('Debugger.setInstrumentationBreakpoint', {
        instrumentation: 'beforeScriptWithSourceMapExecution',
      });
      send('Runtime.runIfWaitingForDebugger');
      const { stdout, stderr, exitCode } = await replaying;
      assert.equal(exitCode, 1, stderr);
      assert.deepEqual(seen, ['n1,PUT']);
      assert.equal(
        JSON.parse(stdout).traceHash,
        JSON.parse(readFileSync(failure.repro, 'utf8')).traceHash,
      );
    });
  });

  it('a hunt of a program that escapes is inconclusive', async () => {
    const { stderr, exitCode } = await dissent(`${probe('hunt', 'spawn')} --runs 2 --workers 1`);
    assert.equal(exitCode, 2, stderr);
    assert.match(
      stderr,
      new RegExp(
        String.raw`n1 uses child_process\.execSync, which cannot be simulated\n {2}at respond \(\S+probe\.mjs:${lineOf('execSync(')}:\d+\)\nnext: run it with --world real`,
      ),
    );
  });

  it('a hunt continues after a test that cannot be simulated, and names its seed', async () => {
    const flags = '--runs 5 --time 1 --rate 20 --nemesis kill --workers 1';
    const system = await loadSystemFile(probeFile);
    using _ = writtenTests(
      { system, systemOptions: { mode: 'spawn-on-n5' }, time: 1, rate: 20, schedule: [] },
      (seed) => ({ nodes: seed === 3 ? 5 : 2 }),
    );
    const { stdout, stderr, exitCode } = await dissent(`${probe('hunt', 'spawn-on-n5')} ${flags}`);
    assert.equal(exitCode, 2, stdout + stderr);
    assert.match(stdout, /^5 tests in /m);
    assert.match(stdout, /seed 3: n5 uses child_process/);

    // That test is now the first to run, but not the hunt's first.
    const folder = dirname(resolve(/^report: (.*)/m.exec(stdout)[1]));
    const stored = readFileSync(join(folder, 'results.jsonl'), 'utf8');
    writeFileSync(join(folder, 'results.jsonl'), stored.replace(/.*"seeds 3 to 3".*\n/, ''));
    rmSync(join(folder, 'results.json'));
    const resumed = await dissentInProcess(['resume', folder]);
    assert.match(resumed.stdout, /^5 tests in /m, resumed.all);
    assert.match(resumed.stdout, /seed 3: n5 uses child_process/);
  });

  it('a busy loop is stopped and named', async () => {
    const { stderr, exitCode } = await dissent(`${probe('test', 'spin')} ${small}`, {
      env: { DISSENT_SIM_BUSY_SECONDS: '2' },
      hasOwnWorkers: true,
    });
    assert.equal(exitCode, 2, stderr);
    const [, line] =
      /n1 is in a busy loop.*\n {2}at spin \(\S+probe\.mjs:(\d+):\d+\)/.exec(stderr) ?? [];
    assert.ok(Math.abs(Number(line) - lineOf('for (;;)')) <= 1, stderr);
  });

  it('a native program is refused on another platform', async () => {
    const preload = join(store, 'riscv.cjs');
    writeFileSync(preload, "Object.defineProperty(process, 'arch', { value: 'riscv64' });");
    const yaml = readFileSync('examples/systems/kv.yaml', 'utf8');
    writeFileSync(join(store, 'other.yaml'), yaml.replace('node kv-server.js', 'sh kv.sh'));
    const { stderr, exitCode } = await spawned(
      `test ${join(store, 'other.yaml')} --world sim ${small}`,
      {
        NODE_OPTIONS: `--require "${preload}"`,
        // esbuild would otherwise look for its build for that architecture.
        ESBUILD_BINARY_PATH: `${process.cwd()}/node_modules/@esbuild/${process.platform}-${process.arch}/bin/esbuild`,
      },
    );
    assert.equal(exitCode, 2, stderr);
    assert.match(
      stderr,
      /`sh kv.sh .*` cannot be simulated: .* only on x86-64 and ARM64 Linux, not on riscv64.*\nnext: run it with --world real/,
    );
  });

  it('node logs carry the virtual time of the event log, by which reports find their lines', async () => {
    const { stdout } = await dissent(`${probe('test', 'correct')} ${small}`);
    const folder = dirname(/\S+report\.html/.exec(stdout)[0]);
    const events = readFileSync(join(folder, 'events.jsonl'), 'utf8').trim().split('\n');
    const tick = events
      .map((line) => JSON.parse(line))
      .find(({ node, text, timeNs }) => node === 'n1' && timeNs > 1e9 && text.startsWith('tick'));
    const [timeMs, text] = [Math.floor(tick.timeNs / 1e6), tick.text.trim()];
    const log = readFileSync(join(folder, 'nodes', 'n1', 'log'), 'utf8');
    assert.ok(log.includes(`${new Date(timeMs).toISOString()} ${text}\n`), log);
    const around = [];
    const startMs = Date.parse(readTest(folder).circumstances.startedAt);
    await readTimedLines(
      join(folder, 'nodes', 'n1', 'log'),
      startMs,
      (line) => around.push(line) > 0,
    );
    assert.equal(around.find((line) => line.text === text)?.timeMs, timeMs);
  });

  it('failover measures a YAML adapter', async () => {
    const { stdout, stderr, exitCode } = await dissent(
      'failover examples/systems/kv.yaml --world sim --nodes 3 --times 2 --ways kill --rate 60 --seed 1 --json',
    );
    assert.equal(exitCode, 0, stderr);
    assert.equal(JSON.parse(stdout).world, 'sim');
  });

  it('compare runs two configurations of an adapter', async () => {
    const { stderr, exitCode } = await dissent(
      `compare ${probeFile} probe:mode=unsynced --world sim --rounds 1 ${small}`,
    );
    assert.equal(exitCode, 0, stderr);
  });

  it('a Maelstrom node in JavaScript passes, and fails on a weaker service', async () => {
    const command =
      'maelstrom test -w lin-kv --bin examples/maelstrom/lin-kv.js --world sim --rate 50 --concurrency 2n --seed 1';
    assert.equal((await dissent(`${command} --time-limit 4`)).exitCode, 0);
    assert.equal((await dissent(`${command} --time-limit 4 lww-kv`)).exitCode, 1);
  });

  it('a Maelstrom test exits with the code of its results after a liveness failure', async () => {
    const bin = join(store, 'tiring.mjs');
    const library = JSON.stringify(resolve('examples/maelstrom/node.js'));
    const handler = "() => (++id < 20 ? { type: 'generate_ok', id } : new Promise(() => {}))";
    writeFileSync(
      bin,
      `import { on } from ${library};\nlet id = 0;\non('generate', ${handler});\n`,
    );
    const { stdout, exitCode } = await dissent(
      `maelstrom test -w unique-ids --bin ${bin} --world sim --node-count 1 --time-limit 3 --rate 20 --seed 1 --json`,
    );
    assert.deepEqual([exitCode, JSON.parse(stdout).exitCode], [3, 3]);
  });

  it('a Maelstrom test prints its messages once, and its report has them on the timeline', async () => {
    const bin = join(store, 'talker.mjs');
    const echo = JSON.stringify(resolve('examples/maelstrom/echo.js'));
    writeFileSync(bin, `import ${echo};\nconsole.error('starting');\n`);
    const { stdout, stderr } = await dissent(
      `maelstrom test -w echo --bin ${bin} --world sim --node-count 1 --time-limit 1 --log-stderr --log-net-send --log-net-recv`,
      // The determinism check must not print them again.
      { hasOwnWorkers: true },
    );
    for (const direction of ['send', 'recv']) {
      assert.equal(stderr.match(new RegExp(`^${direction}: .*"init_ok"`, 'gm')).length, 1);
    }
    assert.match(stderr, /^n0: starting$/m);
    const [report] = /\S+report\.html/.exec(stdout);
    const [, data] = /id="report-data">([^<]+)/.exec(readFileSync(report, 'utf8'));
    const { events } = unpack(gunzipSync(Buffer.from(data, 'base64')));
    assert.ok(events.list.some(({ kind }) => kind === 'message'));
  });

  it('a Go node runs through WASI, with goroutines and timers', async function () {
    if ((await execa('go', ['version'], { reject: false })).failed)
      skip(this, 'Go is not installed');
    const build = 'GOOS=wasip1 GOARCH=wasm go build -o node.wasm';
    const bin = join(await built(build, join(fixtures, 'go-node')), 'node.wasm');
    const { stdout, stderr, exitCode } = await dissent(
      `maelstrom test -w echo --bin ${bin} --world sim --node-count 2 --time-limit 10 --seed 1 --json`,
    );
    assert.equal(exitCode, 0, stderr);
    const { counts, latency } = JSON.parse(stdout);
    assert.ok(counts.ok > 20 && counts.info === 0, JSON.stringify(counts));
    assert.ok(latency.echo.p50 > 100 && latency.echo.max < 205, JSON.stringify(latency));
  });
});
