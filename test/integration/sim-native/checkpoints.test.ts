/** A branch is compared with the run of the same test from the start. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { scriptOf } from '#packages/core/generator/script';
import { SimWorker } from '#src/run/programs/worker';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { hunt, readRepro, replayRepro } from '#src/sim-api';
import { changeCount, relatedTest } from '#test/support/related-tests';
import { warmWorker } from '#test/support/warm-worker';
import { childrenOf } from '../../../bench/tree-cpu.ts';
import { probeTest } from '../sim-programs/support.ts';
import { compile, needCompiler } from './support.ts';

/** Empty once the process has exited. */
function statusOf(pid: number): string {
  try {
    const status = fs.readFileSync(`/proc/${pid}/status`, 'utf8');
    return /State:\tZ/.test(status) ? '' : status;
  } catch {
    return '';
  }
}

function treeOf(pid: number): number[] {
  try {
    return [pid, ...childrenOf(pid).flatMap(treeOf)];
  } catch {
    return [];
  }
}

function startWorker(env = {}) {
  const [before, given] = [childrenOf(process.pid), process.env];
  process.env = {
    ...given,
    DISSENT_TEST_CHECKPOINT_MS: '500',
    // Ample, because evictions depend on the worker's resident size, which varies.
    DISSENT_SIM_CHECKPOINT_MB: '20000',
    // A branch counts this in real time, and gives way to a run from the start.
    DISSENT_SIM_BUSY_SECONDS: '300',
    ...env,
  };
  const worker = new SimWorker();
  process.env = given;
  const pid = childrenOf(process.pid).find((one) => !before.includes(one));
  const run = (spec, usesCheckpoints = true, signal?: AbortSignal) =>
    worker.run(
      {
        spec,
        stopsAtCrash: true,
        findsPoints: true,
        usesCheckpoints,
      },
      { signal },
    );
  const named = (name: string) => treeOf(pid).filter((one) => statusOf(one).includes(name));
  return {
    pid,
    run,
    named,
    /** A prefix is saved when it recurs. */
    save: async (spec) => (await run(spec)) && run(spec),
    async nextBranch() {
      for (; ; await delay(5)) for (const branch of named('dissent-branch')) return branch;
    },
    [Symbol.dispose]: () => worker[Symbol.dispose](),
  };
}

const resultOf = ({ traceHash, spec, history, faults, probes, sightings, logs }) =>
  ({ traceHash, spec, history, faults, probes, sightings, logs }) as const;

describe('checkpoints', () => {
  let cwd = '';
  let base: ReturnType<typeof buildSpec>;
  let worker: ReturnType<typeof startWorker>;

  before(async function () {
    needCompiler(this);
    cwd = fs.mkdtempSync(join(tmpdir(), 'dissent-checkpoints-'));
    fs.cpSync(join(import.meta.dirname, 'systems/mappings.yaml'), join(cwd, 'mappings.yaml'));
    const format = 'test -e registers || dd if=/dev/zero of=filler bs=1 count=12000; exec';
    const adapter = fs.readFileSync(join(cwd, 'mappings.yaml'), 'utf8');
    fs.writeFileSync(
      join(cwd, 'slow.yaml'),
      adapter.replace('mappings', 'slow').replace('exec', format),
    );
    await compile('systems/mappings.c', cwd);
    const system = await loadSystemFile(join(cwd, 'mappings.yaml'));
    const schedule = [
      { at: 200, for: 1700, target: 'n1', fault: { kind: 'disk', mode: 'slow', fsyncMs: 3 } },
      { at: 1500, for: 100, target: 'n1', fault: { kind: 'pause' } },
    ];
    const request = { system, world: 'sim', time: 2, nodes: 1, clients: 2, rate: 10, schedule };
    base = { ...buildSpec(request, 1), nemesis: [], startSeed: 7 };
    worker = startWorker();
  });
  after(() => {
    worker?.[Symbol.dispose]();
    if (cwd) fs.rmSync(cwd, { recursive: true });
  });

  async function compareRelatives(trunk, count = changeCount) {
    await worker.save(trunk);
    const runs = [];
    for (let i = 0; i < count; i += 1) {
      const spec = relatedTest(trunk, i);
      const branch = await worker.run(spec);
      assert.deepEqual(branch.ends, []);
      assert.notEqual(branch.branchedAtNs, undefined);
      assert.deepEqual(resultOf(branch), resultOf(await worker.run(spec, false)), `change ${i}`);
      runs.push(branch);
    }
    assert.ok(runs.filter((run) => run.branchedAtNs > run.originNs).length > count / 2);
    assert.ok(new Set(runs.map(({ traceHash }) => traceHash)).size > count / 2);
  }

  it('continue with other faults, durations and seeds, and share no memory', () =>
    compareRelatives(base));

  it('continue with other scripted operations', async () => {
    const { history } = await worker.run(base);
    await compareRelatives({ ...base, operations: scriptOf(history, base.clients, 2e9) });
  });

  it('continue a Node program whose schedule was over', async () =>
    compareRelatives({ ...(await probeTest()), nemesis: [], rate: 8 }, 3));

  it('apply the delays of each test to a shared start', async () => {
    const sim = {
      ...base.sim,
      goroutines: { yields: 0, stalls: 0.3, stallMs: { min: 5, mean: 5 } },
    };
    const [usual, stalled] = [await worker.save(base), await worker.run({ ...base, sim })];
    assert.notEqual(stalled.branchedAtNs, undefined);
    assert.notEqual(stalled.traceHash, usual.traceHash);
    assert.equal(stalled.traceHash, (await worker.run({ ...base, sim }, false)).traceHash);
  });

  it('are not used for another start', async () => {
    await worker.save(base);
    for (const other of [{ startSeed: 8 }, { env: { A: 'b' } }])
      assert.equal((await worker.run({ ...base, ...other })).branchedAtNs, undefined);
  });

  it('give way to a run from the start if they or their branch are killed', async () => {
    const { traceHash } = await worker.save(base);
    for (const pid of worker.named('dissent-checkpt')) process.kill(pid, 'SIGKILL');
    assert.equal((await worker.run(base)).traceHash, traceHash);
    assert.notEqual((await worker.run(base)).branchedAtNs, undefined);
    const running = worker.run({ ...base, time: 20 });
    process.kill(await worker.nextBranch(), 'SIGKILL');
    const { branchedAtNs, ended } = await running;
    assert.deepEqual([branchedAtNs, ended], [undefined, 'exhausted']);
  });

  it('pass an interruption on to their branch', async () => {
    await worker.save(base);
    const stop = new AbortController();
    const running = worker.run({ ...base, time: 590 }, true, stop.signal);
    await worker.nextBranch();
    stop.abort();
    const { branchedAtNs, ended } = await running;
    assert.deepEqual([typeof branchedAtNs, ended], ['number', 'aborted']);
  });

  it('stay within their budget, and leave nothing when the worker is killed', async () => {
    const TMPDIR = fs.mkdtempSync(join(cwd, 'tmp-'));
    using own = startWorker({
      DISSENT_SIM_CHECKPOINT_MB: '600',
      TMPDIR,
      DISSENT_TEST_CHECKPOINT_MS: '100',
    });
    await own.save(base);
    const sizes = own
      .named('dissent-checkpt')
      .map((pid) => Number(/RssAnon:\s*(\d+)/.exec(statusOf(pid))[1]));
    assert.ok(sizes.length > 0 && sizes.reduce((a, b) => a + b) < 600 * 1024, sizes.join());
    const running = own.run({ ...base, time: 590 });
    // A stopped process cannot notice anything by itself.
    process.kill(await own.nextBranch(), 'SIGSTOP');
    const processes = treeOf(own.pid);
    process.kill(own.pid, 'SIGKILL');
    await assert.rejects(running, /SIGKILL/);
    while (processes.some(statusOf)) await delay(10);
    assert.deepEqual(
      fs.readdirSync(TMPDIR).filter((name) => name.startsWith('dissent')),
      [],
    );
  });

  it('give a hunt with a costly start a repro that replays from the start', async () => {
    const system = await loadSystemFile(join(cwd, 'slow.yaml'));
    // The server never syncs.
    const subject = { system, nodes: 1, workload: 'register', time: 2, nemesis: ['power-loss'] };
    const { failures } = await hunt({
      ...subject,
      rate: 10,
      runs: 10,
      workers: 1,
      shrinkBudgetMs: 0,
      out: cwd,
    });
    const repro = readRepro(failures[0].repro);
    assert.equal(repro.spec.startSeed, 0);
    using _ = warmWorker.use();
    assert.equal((await replayRepro(repro)).kind, 'same');
  });

  it('end with a hunt after Ctrl-C or kill -9, and the hunt resumes @nightly', async () => {
    const TMPDIR = fs.mkdtempSync(join(cwd, 'tmp-'));
    const env = { ...process.env, TMPDIR, DISSENT_TEST_CHECKPOINT_MS: '5000' };
    const bin = join(import.meta.dirname, '../../../bin/dissent.js');
    const start = (args) =>
      spawn(process.execPath, [bin, ...args], { cwd, env, detached: true, stdio: 'ignore' });
    const flags = '--nodes 1 --workload register --time 2 --nemesis pause --runs 8 --workers 1';
    let args = `hunt slow.yaml --world sim ${flags} --out resumed`.split(' ');
    for (const signal of ['SIGINT', 'SIGKILL']) {
      const child = start(args);
      let processes = [];
      while (!processes.some((pid) => statusOf(pid).includes('dissent-branch'))) {
        assert.equal(child.exitCode, null);
        await delay(20);
        processes = treeOf(child.pid);
      }
      // A terminal signals the whole process group.
      process.kill(signal === 'SIGINT' ? -Number(child.pid) : child.pid, signal);
      while (processes.some(statusOf)) await delay(10);
      assert.deepEqual(fs.globSync('dissent*', { cwd: TMPDIR }), []);
      args = ['resume', ...fs.globSync('resumed/slow/2*', { cwd })];
    }
    assert.deepEqual(await once(start(args), 'exit'), [0, null]);
    assert.equal(JSON.parse(fs.readFileSync(join(cwd, args[1], 'results.json'), 'utf8')).runs, 8);
  });

  it('are saved by forks that outlast the interval of the watchdog', async () => {
    const LD_PRELOAD = await compile('systems/slow-fork.c', cwd, '-shared', '-fPIC');
    using own = startWorker({ LD_PRELOAD, DISSENT_TEST_CHECKPOINT_MS: '60000' });
    await own.save(base);
    assert.notEqual((await own.run(base)).branchedAtNs, undefined);
  });

  it('report a busy loop in a branch as any run does', async () => {
    using own = startWorker({ DISSENT_SIM_BUSY_SECONDS: '2' });
    await own.save(base);
    const operations = [{ at: 100, thread: 0, f: 'write', key: 'k0', value: -1 }];
    const rejection = assert.rejects(own.run({ ...base, operations }), /n1 .*loop/);
    await own.nextBranch();
    await rejection;
  });
});
