/** Each simulator option either changes the run or draws a warning. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { mock } from 'node:test';
import { getOrCreate } from '#packages/core/maps';
import { environmentInWords } from '#src/batch/compare/capacity/words';
import { simulate } from '#src/run/execute/simulate';
import { runProgram } from '#src/run/programs/run-program';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { simOptionsSchema } from '#src/sim/test-options';
import { useWarmWorker } from '#test/support/warm-worker';

const fixture = (name: string) => join(import.meta.dirname, 'fixtures', name);

const slow = { min: 30, mean: 40 };
const datagrams = { 'network.transport': 'datagram' };
const slowDisk = { 'disk.bytesPerSecond': 5000 };

/** A value for each option, and the options that it depends on. */
const cases = {
  'network.transport': ['datagram'],
  'network.latencyMs': [slow],
  'network.loss': [0.2],
  'network.duplicates': [0.2, datagrams],
  'network.reordered': [0.2, datagrams],
  'network.stragglers': [0.2, datagrams],
  'network.stragglerMs': [slow, { ...datagrams, 'network.stragglers': 0.2 }],
  'network.bytesPerSecond': [50_000],
  'network.segmentBytes': [1],
  'network.clientLatencyMs': [slow],
  'disk.fsyncMs': [slow],
  'disk.atlas': ['off'],
  'disk.bytesPerSecond': [5000],
  'disk.maxTransferMs': [0.1, slowDisk],
  'disk.snapshotMs': [100],
  goroutines: [{ yields: 0.5 }],
  healsBandwidth: [true, slowDisk],
  finalChecks: [['canary', 'catch-up']],
  limits: [{ redialMsMin: 1, maxBatchBytes: 1 }],
  'clients.attemptTimeoutMs': [2],
  'clients.retryPauseMs': [7],
  statusMs: [20],
  startMs: [slow],
  stepMs: [20],
};

/** These need not change a trace, and have tests of their own. */
const checks = [
  'auditsRecovery',
  'clientRestartMs',
  'continuesPast',
  'disk.cutWrites',
  'followsEvents',
  'maxPollMs',
  'minimalFinalPhase',
  'network.lateDuplicates',
  'network.stalledBufferBytes',
  'shortFinalPhase',
  'skipsLeftoverCheck',
  'startDate',
  'stepLoop',
  'stopsAtAnomaly',
  'workBudget',
];

function nested(flat: object) {
  const options = {};
  for (const [name, value] of Object.entries(flat)) {
    const [outer, inner] = name.split('.');
    options[outer] = inner === undefined ? value : { ...options[outer], [inner]: value };
  }
  return options;
}

const at = (ms: number, fault: object, target = 'n1') => ({ at: ms, for: 200, fault, target });

const requests = {
  'a built-in algorithm': async () => ({
    system: 'raft',
    systemOptions: { compactBytes: 512 },
    schedule: [at(200, { kind: 'kill' }, 'leader'), at(700, { kind: 'damage', mode: 'wiped' })],
  }),
  'an adapter': async () => ({
    system: await loadSystemFile(fixture('echoing.yaml')),
    schedule: [at(200, { kind: 'kill' })],
  }),
  'a Maelstrom node': async () => ({
    system: 'maelstrom',
    systemOptions: { bin: fixture('syncing-node.mjs') },
    workload: 'unique-ids',
  }),
};

const small = { world: 'sim', nodes: 3, clients: 3, rate: 20, time: 1 };

describe('simulator options', () => {
  useWarmWorker();
  const warnings: string[] = [];
  before(() => void mock.method(process, 'emitWarning', (text) => warnings.push(text)));
  after(() => mock.restoreAll());

  async function traceOf(request: object, options: object): Promise<string> {
    const spec = buildSpec({ ...small, ...request, sim: nested(options) }, 1);
    if (spec.system === 'raft')
      return (await simulate(spec, { hash: true, core: 'all' })).traceHash;
    const { traceHash, events } = await runProgram({ spec, stopsAtCrash: false, logsEvents: true });
    warnings.push(...events.filter(({ kind }) => kind === 'process').map(({ text }) => text));
    return traceHash;
  }

  it('are all listed here', () => {
    const names = Object.entries(simOptionsSchema.shape).flatMap(([name, schema]) =>
      ['network', 'disk', 'clients'].includes(name)
        ? Object.keys(schema.unwrap().shape).map((inner) => `${name}.${inner}`)
        : name,
    );
    assert.deepEqual(names.toSorted(), [...Object.keys(cases), ...checks].toSorted());
  });

  for (const [subject, requestOf] of Object.entries(requests)) {
    it(`change the trace of ${subject}, or else draw a warning`, async () => {
      const request = await requestOf();
      const baselines = new Map();
      const wrong: string[] = [];
      for (const [name, [value, others]] of Object.entries(cases)) {
        const before = await getOrCreate(baselines, others, () => traceOf(request, others ?? {}));
        warnings.length = 0;
        const isSame = before === (await traceOf(request, { ...Object(others), [name]: value }));
        const warns = warnings.some((text) => text.includes(`option ${name} has no effect`));
        if (isSame !== warns) wrong.push(`${name} ${warns ? 'has an effect' : 'is ignored'}`);
      }
      assert.deepEqual(wrong, []);
    });
  }

  it('draw a warning without the option that they depend on', () => {
    buildSpec({ ...small, system: 'raft', sim: { disk: { maxTransferMs: 1 } } }, 1);
    assert.match(warnings.at(-1), /maxTransferMs has no effect with the default disk.bytesPer/);
  });

  for (const [device, copies] of [
    ['network', 2],
    ['disk', 1],
  ] as const) {
    it(`limit the throughput of a program to its ${device} bandwidth`, async () => {
      const system = await loadSystemFile(fixture('echoing.yaml'));
      for (const bytesPerSecond of [100_000, 200_000]) {
        const sim = { [device]: { bytesPerSecond } };
        const load = { system, sim, closedLoop: true, systemOptions: { bytes: 10_000 }, time: 10 };
        const spec = buildSpec({ ...small, ...load, opTimeoutMs: 5000 }, 1);
        const { history } = await runProgram({ spec, stopsAtCrash: false });
        const writes = history.filter(
          (op) => op.type === 'ok' && op.f === 'write' && op.time < 10e9,
        );
        const utilization = (writes.length * 10_000 * copies) / (10 * bytesPerSecond);
        // Responses to reads use the rest.
        assert.ok(utilization > 0.7 && utilization <= 1, String(utilization));
      }
    });
  }

  it('appear in a capacity report only if they were modelled', async () => {
    const sim = { network: { bytesPerSecond: 1000 } };
    const specOf = async (name) => buildSpec({ ...small, ...(await requests[name]()), sim }, 1);
    const claims = (spec) => environmentInWords({ spec, circumstances: {} })[0].includes('kB/s');
    assert.ok(claims(await specOf('an adapter')));
    assert.ok(!claims(await specOf('a Maelstrom node')));
  });
});
