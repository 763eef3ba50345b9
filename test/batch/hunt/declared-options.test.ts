import assert from 'node:assert/strict';
import { describedSystem } from '#src/adapter/described';
import { realStrategy } from '#src/batch/hunt/generate/real';
import { usesOneKey } from '#src/run/recovery/sentinel';
import { addSystem } from '#src/systems/index';

describe('an adapter that declares a single key', () => {
  const workloadOptions = {
    register: { activeKeys: 1, operationsPerKey: 1_000_000 },
    consensus: { activeKeys: 1, proposalsPerKey: 1_000_000 },
  };

  for (const workload of Object.keys(workloadOptions)) {
    it(`stays on it in every test of ${workload}`, () => {
      const system = `one-key-${workload}`;
      const client = { read: { GET: '/' }, write: { PUT: '/', body: '{value}' } };
      // With `consensus` as its only workload, a system is single-decree and gets drawn keys.
      const adapter = { name: system, command: 'kv {client}', client, workloads: [workload] };
      const file = `${system}.yaml`;
      addSystem(describedSystem({ ...adapter, defaults: { workloadOptions } }, file), file);
      const specs = Array.from({ length: 60 }, (_, seed) =>
        realStrategy.generate({ system, workload }, seed),
      );
      assert.deepEqual(
        specs.filter((spec) => !usesOneKey(spec)).map(({ seed }) => seed),
        [],
      );
    });
  }
});
