import assert from 'node:assert/strict';
import type { ReportData } from '#reports/run/types';
import { fullBuffersPrefix } from '#reports/trace/event-log';
import { defaultSimOptions } from '#src/batch/hunt/builtin/simulator';
import { explain, pageFrom } from '#src/batch/hunt/repro/explain';
import { type Repro, reproOf, scripted } from '#src/batch/hunt/repro/repro';
import { recordSimulated, runSimulated } from '#src/batch/hunt/run-simulated';
import { withBackgroundFaults } from '#src/run/analyze/background-faults';
import { specSchema, type TestSpec } from '#src/run/spec/spec';
import { simulate } from '#src/sim-api';
import { systems } from '#src/systems/index';

/**
 * A leader that serves reads without confirming its leadership returns stale ones once it is paused
 * and replaced.
 */
function unconfirmedReads(seed: number): TestSpec {
  const options = { reads: 'local-leader', checkQuorum: false, electionTimeoutMs: 100 };
  return specSchema.parse({
    name: 'careless',
    system: 'raft',
    systemOptions: systems.get('raft')?.options.parse({ ...options, heartbeatMs: 20 }),
    workload: 'register',
    workloadOptions: { activeKeys: 1, operationsPerKey: 200, readShare: 0.6 },
    nemesis: [],
    nodes: 3,
    clients: 6,
    rate: 200,
    time: 1.2,
    opTimeoutMs: 800,
    recoveryTimeoutMs: 4000,
    checkTimeoutMs: 4000,
    seed,
    world: 'sim',
    trace: true,
    schedule: [{ at: 400, for: 400, fault: 'pause', target: 'leader' }],
  });
}

/** A test that violates an invariant, as a hunt would save it. */
async function failing(): Promise<Repro> {
  for (let seed = 1; seed <= 20; seed += 1) {
    const generated = unconfirmedReads(seed);
    const spec = scripted({ spec: generated, outcome: await runSimulated(generated) });
    const outcome = await recordSimulated(spec);
    if (outcome.verdict.kind !== 'failed' || outcome.verdict.by !== 'invariant') continue;
    return reproOf({ spec, outcome }, { seed, faults: 1, operations: 200, tried: 0 });
  }
  throw new Error('unconfirmed reads are no longer detected: this test needs another bug');
}

describe('the HTML report of a repro', function () {
  this.timeout(120_000);
  let repro: Repro;
  let data: ReportData;

  before(async () => {
    repro = await failing();
    data = await explain(repro, 'npx dissent replay x.repro.json');
  });

  it('is deterministic and under 1 MB', async () => {
    const { html } = pageFrom(data);
    assert.equal(data.test.warning, undefined);
    assert.ok(html.length < 1_000_000);
    assert.ok(pageFrom(await explain(repro, 'npx dissent replay x.repro.json')).html === html);
  });

  it('has the fault, the new leader and the two events that violate the invariant as evidence', () => {
    const steps = data.results.evidence.steps;
    const textOf = (kind) =>
      steps.flatMap((step) => (step.kind === kind ? step.text : [])).join('\n');
    assert.match(textOf('fault'), /the leader \(n\d\) is paused/);
    assert.match(textOf('leader'), /^n\d becomes leader in term 2/);
    assert.match(
      textOf('protocol'),
      /^n\d responds .*\nn\d serves read .* without confirming its leadership\.$/,
    );
  });

  it('has every message between the nodes', () => {
    const messages = data.events.list.filter(({ kind }) => kind === 'message');
    assert.equal(data.events.hasEveryMessage, true);
    assert.ok(messages.some(({ label }) => label === 'heartbeat t1'));
    assert.ok(
      messages.every(({ node, to, timeMs, endMs = timeMs }) => node !== to && endMs >= timeMs),
    );
  });

  it('lists the options that are not the default', () => {
    const options = data.test.more['non-default options'];
    assert.match(options, /reads="local-leader"/);
    assert.doesNotMatch(options, /preVote/);
  });

  it('warns if the replay does not reproduce the recorded failure', async () => {
    const other = await explain({ ...repro, failure: { ...repro.failure, name: 'I1 else' } });
    assert.match(other.test.warning, /A different failure was recorded: invariant else/);
    const passing = await explain({
      ...repro,
      spec: { ...repro.spec, schedule: [], operations: [] },
    });
    assert.match(passing.test.warning, /The failure no longer occurs/);
    assert.equal(passing.results.evidence, undefined);
  });

  it('names the background faults of the network', async () => {
    const textsWith = (network) =>
      withBackgroundFaults(
        [],
        Object({ sim: { network: { ...defaultSimOptions.network, ...network } } }),
      )
        .map(({ text }) => text)
        .join();
    assert.match(
      textsWith({ stalledBufferBytes: 9 }),
      /stalled connection takes only 9 more bytes/,
    );
    assert.equal(textsWith({ stalledBufferBytes: 0 }), '');
    assert.match(
      textsWith({ transport: 'datagram', loss: 0.15, stragglers: 0.02 }),
      /15 % are lost and 2 % are delayed by about 300 ms/,
    );
    assert.equal(textsWith({ duplicates: 0.1 }), '');
    const { sim = defaultSimOptions } = repro.spec;
    const lossy = { ...sim, network: { ...sim.network, loss: 1e-6 } };
    const { results } = await explain({ ...repro, spec: { ...repro.spec, sim: lossy } }, '', true);
    assert.match(results.evidence.steps[0].text, /^Background faults: .*0.0001 % are lost/);
  });

  it('names the last connection that filled its buffers, and omits buffers that never filled', () => {
    const sim = { network: { ...defaultSimOptions.network, stalledBufferBytes: 9 } };
    const harm = { kind: 'log', timeMs: 30, text: 'panic' };
    const textsAfter = (...times) => {
      const filled = (timeMs) => ({
        kind: 'process',
        node: 'n1',
        timeMs,
        text: `${fullBuffersPrefix}n2`,
      });
      const steps = withBackgroundFaults(
        [harm],
        { sim },
        { list: times.map(filled), isPartial: false },
      );
      return steps.map(({ timeMs, text }) => `${timeMs} ${text.split('.')[0]}`);
    };
    assert.deepEqual(textsAfter(10, 20, 40), ['20 n1 has filled its buffers to n2', '30 panic']);
    assert.deepEqual(textsAfter(40), ['30 panic']);
  });

  it('begins with the kills in the first start, whatever else it has', () => {
    const crash = { kind: 'log', timeMs: 7, text: 'assertion failed' };
    const lossy = { network: { ...defaultSimOptions.network, loss: 0.1 } };
    for (const [steps, sim] of [[[]], [[crash]], [[crash], lossy]]) {
      const [first, ...others] = withBackgroundFaults(steps, { startCrash: 4, sim });
      assert.match(first.text, /killed in its first start.* before its disk call 4,/);
      assert.deepEqual(others, withBackgroundFaults(steps, { sim }));
    }
  });

  it('does not count the empty batches of the log as discarded writes', async () => {
    const schedule = [300, 900].map((at) => ({
      at,
      for: 100,
      fault: { kind: 'power-loss', unsynced: 'lost' },
      target: 'all',
    }));
    const texts = new Set();
    const witness = (event) => event.kind === 'crash' && texts.add(event.discarded);
    await simulate(
      {
        ...repro.spec,
        schedule,
        operations: [{ at: 1100, thread: 0, f: 'read', key: 'k0', value: null }],
      },
      { witness },
    );
    assert.deepEqual([...texts], ['everything written had been synced']);
  });

  it('shows what a power loss discarded', async () => {
    const schedule = [
      { at: 200, for: 600, fault: { kind: 'disk', mode: 'slow', fsyncMs: 300 }, target: 'leader' },
      { at: 300, for: 100, fault: { kind: 'power-loss', unsynced: 'lost' }, target: 'all' },
    ];
    const { events } = await explain({ ...repro, spec: { ...repro.spec, schedule } });
    const texts = events.list.flatMap(({ kind, text, timeMs }) =>
      kind === 'disk' && timeMs === 300 ? text : [],
    );
    assert.equal(texts.length, 3);
    assert.ok(texts.includes('everything written had been synced'));
    assert.ok(
      texts.some((text) =>
        /^not synced and discarded: \d+ writes? to wal\S* \(\d+ bytes\)$/.test(text),
      ),
      texts.join(),
    );
  });
});
