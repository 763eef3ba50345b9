/**
 * The rules of docs/verdicts.md that the matrix does not reach, and the words of their verdicts.
 */

import assert from 'node:assert/strict';
import { huntSummary } from '#reports/hunt/console';
import { huntExitCode } from '#src/batch/formats/hunt-result';
import { hunt } from '#src/batch/hunt/hunt';
import { sweep } from '#src/batch/sweep/sweep';
import { analyze } from '#src/run/analyze/analyze';
import { runInMemory } from '#src/run/run-in-memory';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadParts } from '#src/run/spec/parts';
import { loadSystemFile } from '#src/run/spec/system-files';
import { useWarmWorker } from '#test/support/warm-worker';
import {
  fixture,
  requestOf,
  size,
  storeSystem,
  temporaryStore,
  testOf,
  workload,
} from './support.ts';

/** The verdict that a hunt gets, as text. */
async function verdictOf(defect: string, request: object = {}): Promise<string> {
  const subject = { system: await storeSystem(), systemOptions: { defect } };
  const { verdict } = await runInMemory(
    buildSpec({ ...subject, ...requestOf(defect), ...request }, 1),
  );
  if (verdict.kind === 'failed') return `${verdict.name}: ${verdict.explanation}`;
  return verdict.kind === 'undecided' ? `undecided: ${verdict.reason}` : verdict.kind;
}

describe('the evidence for a pass', () => {
  useWarmWorker();
  const store = temporaryStore();

  it('lacks a write after the heal, also when the run is analyzed again', async () => {
    const { folder } = await testOf('write-error-all-restart', store());
    const { exitCode, reasons, evidence } = (await analyze(folder)).results;
    assert.equal(exitCode, 3);
    assert.match(reasons.join(), /^write at n1, n2 kept failing with "500: the log is closed"/);
    assert.ok((evidence?.harm.betweenMs?.[0] ?? Infinity) < 2000, 'it began at the last write');
  });

  it('says that no write ever succeeded, and quotes a refusal', async () => {
    const { results } = await testOf('write-refusal-all-start', store());
    assert.match(results.evidence?.headline ?? '', /no write to broken-store ever succeeded/);
    assert.match(results.reasons.join(), /^no write ever succeeded: .*"refused with 503: not now"/);
  });

  it('reads the final write back at every node, if no client wrote after the restart', async () => {
    const late = {
      time: 1,
      schedule: [{ at: 800, for: 5000, target: 'n2', fault: { kind: 'kill' } }],
    };
    for (const scope of ['all', 'node']) {
      assert.match(
        await verdictOf(`write-stale-${scope}-restart`, late),
        /^writes-are-visible: n\d acknowledged \d+ writes/,
      );
    }
    assert.equal(await verdictOf('none', late), 'passed');
  });

  it('names an unreadable key', async () => {
    assert.match(
      await verdictOf('read-error-key-restart'),
      /^data-is-readable: .* k1 .*the log is closed/,
    );
  });

  it('finds a stall of the writes that ends before the heal', async () => {
    assert.match(
      await verdictOf('write-stall-all-restart', { time: 9 }),
      /^calm-majority-serves: .* writes: "500: stalled"/,
    );
  });

  it('quotes the exception of a traceback instead of its source lines', async () => {
    const { results } = await testOf('write-traceback-all-restart', store());
    const text = results.evidence?.steps.map((step) => step.text).join('\n') ?? '';
    assert.match(text, /kept logging: KeyError: 'segment' \(store.py:4\)/);
    assert.doesNotMatch(text, /self\./);
  });

  it('claims no eventual agreement on lost writes', async () => {
    const agrees = async (defect: string) =>
      /"stillHolds":\[[^\]]*"eventual"/.test(
        JSON.stringify((await testOf(defect, store())).results),
      );
    assert.equal(await agrees('write-stale-all-start'), false);
    assert.equal(await agrees('write-stale-all-restart'), false);
  });

  it('needs every replica to serve its own reads under eventual consistency', async () => {
    const eventual = { consistencyModels: ['eventual'] };
    assert.match(
      await verdictOf('both-refusal-node-start', { ...eventual, nodes: 3 }),
      /^undecided: .* unread on n2: .* redirected to n3/,
    );
    assert.equal(await verdictOf('both-leader-all-start', { ...eventual, nodes: 3 }), 'passed');
    assert.equal(await verdictOf('both-warmup-node-restart', eventual), 'passed');
    const { results } = await testOf('both-refusal-node-restart', store(), eventual);
    assert.match(results.checkers['eventual']?.reason ?? '', /no final read on n2/);
  });

  it('tells a node that keeps refusing from the follower of a leader-only store', async () => {
    assert.match(
      await verdictOf('both-refusal-node-restart'),
      /^healed-cluster-serves: \w+ at n2 .*503: not now/,
    );
    assert.match(
      await verdictOf('write-forwarding-node-restart'),
      /^healed-cluster-serves: write at n2 .*cannot forward/,
    );
    const three = { nodes: 3 };
    assert.match(
      await verdictOf('read-refusal-node-start', three),
      /^undecided: read at n2 .*not now.* although n1 and n3 served it/,
    );
    for (const defect of ['leader-all-start', 'sharded-all-start', 'warmup-node-restart']) {
      assert.equal(await verdictOf(`both-${defect}`, three), 'passed', defect);
    }
  });

  for (const [title, request] of Object.entries({
    'each key is written once': { workloadOptions: { operationsPerKey: 1 } },
    'writes that change nothing succeed': { workload: 'set', workloadOptions: { activeKeys: 1 } },
  })) {
    it(`lacks a write of the workload if ${title}`, async () => {
      const test = { ...request, system: await loadSystemFile(fixture('cas.yaml')) };
      assert.match(
        await verdictOf('write-error-workload-restart', test),
        /^undecided: .*the log is closed/,
      );
      assert.equal(await verdictOf('write-outage-workload-restart', test), 'passed');
    });
  }

  it('skips a test whose faults left no write a success, unless the store is broken', async () => {
    const schedule = [{ at: 0, for: 5000, target: 'all', fault: { kind: 'kill' } }];
    const starved = { schedule, rate: 4 };
    assert.equal(await verdictOf('none', starved), 'idle');
    assert.match(await verdictOf('write-error-all-start', starved), /^healed-cluster-serves/);
  });

  it('blames neither a timeout that is too short, nor a store that rejects the key of probes', async () => {
    const hasty = { opTimeoutMs: 120, time: 1, schedule: [] };
    assert.equal(await verdictOf('read-slow-key-start', hasty), 'passed');
    assert.equal(
      await verdictOf('read-slow-key-start', { ...hasty, recoveryTimeoutMs: 400 }),
      'idle',
    );
    assert.equal(await verdictOf('both-error-probe-start'), 'passed');
  });

  for (const defect of ['both-backlog-all-restart', 'both-deadline-all-restart']) {
    it(`lets the queue of a slow store drain: ${defect}`, async () => {
      assert.equal(await verdictOf(defect, { recoveryTimeoutMs: 60_000 }), 'passed');
    });
  }

  it('asks of a custom workload only what it does', async () => {
    const workloadFile = fixture('custom.ts');
    await loadParts({ workloadFile });
    const only = (f: string) => ({
      workloadFile,
      workload: 'one-function',
      workloadOptions: { f },
    });
    assert.equal(await verdictOf('write-error-all-start', only('read')), 'passed');
    assert.equal(await verdictOf('read-error-all-start', only('put')), 'passed');
    assert.equal(await verdictOf('none', { ...only('buy'), time: 7, schedule: [] }), 'passed');
    assert.match(await verdictOf('write-error-key-restart', only('put')), /^undecided: put at/);
  });

  it("repeats the workload's write for a native client without a key for probes", async () => {
    const system = await loadSystemFile(fixture('native.ts'));
    const schedule = [{ at: 800, for: 400, target: 'n1', fault: { kind: 'kill' } }];
    const native = {
      system,
      schedule,
      workload: 'counter',
      workloadOptions: {},
      nodes: 1,
      clients: 1,
    };
    assert.equal(await verdictOf('write-outage-all-restart', native), 'passed');
    assert.match(
      await verdictOf('write-error-all-restart', native),
      /^healed-cluster-serves: add at n1/,
    );
  });

  it('does so for a Maelstrom node', async () => {
    const node = (...args: string[]) => ({
      system: 'maelstrom',
      systemOptions: { bin: fixture('counter-node.mjs'), args },
      workload: 'g-counter',
      workloadOptions: {},
      nodes: 1,
      schedule: [],
    });
    assert.equal(await verdictOf('none', node()), 'passed');
    assert.match(await verdictOf('none', node('full')), /^healed-cluster-serves: add at .*full/);
  });

  it('quotes a new node that cannot join a healed cluster', async () => {
    const system = await loadSystemFile(fixture('join.yaml'));
    const request = { system, ...workload, nodes: 3, time: 3, rate: 10 };
    const schedule = [
      { at: 500, for: 500, target: 'n2', fault: { kind: 'membership', change: 'add' } },
    ];
    assert.match(
      await verdictOf('none', { ...request, systemOptions: {}, schedule }),
      /^undecided: the new node n4 .*FATAL: the snapshot has a bad checksum/,
    );
  });

  it('is missing in a hunt whose faults never take effect', async () => {
    const request = { system: await storeSystem(), ...workload, ...size, runs: 1, workers: 1 };
    const faultFiles = [fixture('no-effect.ts')];
    const result = await hunt({ ...request, faultFiles, nemesis: ['no-effect'], out: store() });
    assert.equal(huntExitCode(result), 2);
    assert.match(huntSummary(result).join(), /no fault took effect/);
    assert.equal(huntExitCode(await hunt({ ...request, nemesis: ['none'], out: store() })), 0);
  });

  it('is missing in a hunt in which one kind of operation never succeeds', async () => {
    const workloadFile = fixture('custom.ts');
    await loadParts({ workloadFile });
    const custom = { workloadFile, workload: 'one-function', workloadOptions: { f: 'refund' } };
    const limits = { ...size, runs: 2, workers: 1, nemesis: ['none'], out: store() };
    const result = await hunt({ system: await storeSystem(), ...custom, ...limits });
    assert.deepEqual([huntExitCode(result), result.undecided], [2, 0]);
    assert.match(huntSummary(result).join(), /no refund .* ever succeeded: "aborted: conflict"/);
  });

  it('decides the exit code of a command that measures', async () => {
    const request = {
      fault: 'slow-link',
      from: '1ms',
      to: '5ms',
      runs: 1,
      nodes: 2,
      rate: 20,
      seed: 1,
    };
    for (const [defect, code] of [
      ['write-error-node-start', 3],
      ['write-error-key-start', 2],
    ]) {
      const system = `${await storeSystem()}:defect=${defect}`;
      const { exitCode } = await sweep({ ...request, system, world: 'sim' }, { store: store() });
      assert.equal(exitCode, code);
    }
  });
});
