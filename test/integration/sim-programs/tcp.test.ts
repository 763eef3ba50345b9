/** Bugs that only half-open connections, short reads and full buffers expose. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { programStrategy } from '#src/batch/hunt/generate/program';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { useWarmWorker } from '#test/support/warm-worker';

const load = () => loadSystemFile(join(import.meta.dirname, 'fixtures', 'log-stream.yaml'));

async function verdictOf(bug: string, request: object, stored = {}): Promise<string> {
  const common = { system: await load(), systemOptions: { bug }, world: 'sim', nodes: 2, time: 6 };
  const spec = buildSpec({ ...common, rate: 10, ...request }, 1);
  const { verdict } = await runSimulated({ ...spec, ...stored });
  return verdict.kind === 'failed' ? verdict.name : verdict.kind;
}

const stopping = (kind: string) => ({
  schedule: [{ at: 2000, for: 1000, fault: { kind }, target: 'n1' }],
});
const largeValues = { workloadOptions: { valueSize: 8000 } };

describe('TCP between simulated programs', () => {
  useWarmWorker();
  it('leaves a follower without keepalive waiting after a power loss, but not after a kill', async () => {
    assert.match(await verdictOf('half-open', stopping('power-loss')), /eventual/);
    assert.equal(await verdictOf('half-open', stopping('kill')), 'passed');
    assert.equal(await verdictOf('none', stopping('power-loss')), 'passed');
  });

  it('cuts large messages by default, and small ones with small segments', async () => {
    for (const request of [largeValues, { sim: { network: { segmentBytes: 1 } } }]) {
      assert.match(await verdictOf('framing', request), /eventual/);
      assert.equal(await verdictOf('none', request), 'passed');
    }
  });

  for (const fault of [
    { kind: 'pause' },
    { kind: 'partition', style: 'hold' },
    { kind: 'partition', style: 'hold', connections: 'one' },
  ])
    it(`fills the buffers of a connection behind ${JSON.stringify(fault)}, on request`, async () => {
      const stall = { schedule: [{ at: 2000, for: 5000, fault, target: 'n2' }] };
      const small = { ...stall, sim: { network: { stalledBufferBytes: 20 } } };
      assert.match(await verdictOf('overflow', small), /eventual/);
      assert.equal(await verdictOf('overflow', stall), 'passed');
      assert.equal(await verdictOf('none', small), 'passed');
    });

  it('frees the buffers when the stall ends', async () => {
    const schedule = [{ at: 0, for: 1, fault: { kind: 'pause' }, target: 'n2' }];
    const sim = { network: { stalledBufferBytes: 1 } };
    assert.equal(await verdictOf('overflow', { schedule, sim, rate: 2000, time: 0.2 }), 'passed');
  });

  it('resets a connection with a full window once its hung peer has restarted', async () => {
    const schedule = [
      { at: 1000, for: 2001, fault: { kind: 'pause' }, target: 'n2' },
      { at: 3000, for: 1, fault: { kind: 'power-loss' }, target: 'n2' },
    ];
    const sim = { network: { stalledBufferBytes: 20 } };
    assert.equal(await verdictOf('backpressure', { schedule, sim }), 'passed');
  });

  it('has small segments and buffers in a minority of the tests of a hunt', async () => {
    const system = await load();
    const specs = Array.from({ length: 100 }, (_, i) => programStrategy.generate({ system }, i));
    for (const option of ['segmentBytes', 'stalledBufferBytes']) {
      const { length } = specs.filter(({ sim }) => sim.network[option]);
      assert.ok(length > 0 && length < 30, `${option}: ${length}`);
    }
  });
});
