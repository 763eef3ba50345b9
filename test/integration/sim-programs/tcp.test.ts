/** Bugs that only half-open connections and short reads expose. */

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

  it('has small segments in a minority of the tests of a hunt', async () => {
    const system = await load();
    const specs = Array.from({ length: 100 }, (_, i) => programStrategy.generate({ system }, i));
    const { length } = specs.filter(({ sim }) => sim.network.segmentBytes === 1);
    assert.ok(length > 0 && length < 30, String(length));
  });
});
