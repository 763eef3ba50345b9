import assert from 'node:assert/strict';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { buildSpec } from '#src/run/spec/build-spec';

describe('CASPaxos under contention for one register', () => {
  it('serves every node although slow disks compact their logs constantly', async () => {
    const draft = {
      system: 'caspaxos',
      world: 'sim',
      nodes: 6,
      workload: 'log',
      clients: 9,
      rate: 150,
      time: 0.1,
      opTimeoutMs: 180,
      systemOptions: { electionTimeoutMs: 60, heartbeatMs: 6, compactBytes: 1000, compactRatio: 1 },
      sim: {
        network: { transport: 'stream', latencyMs: { min: 1, mean: 4 } },
        disk: { fsyncMs: { min: 1, mean: 8 } },
        clients: { attemptTimeoutMs: 60, retryPauseMs: 10 },
      },
    } as const;
    const stalled: number[] = [];
    for (let seed = 1; seed <= 30; seed += 1) {
      const { verdict } = await runSimulated(buildSpec(draft, seed), { by: ['liveness'] });
      if (verdict.kind === 'failed') stalled.push(seed);
    }
    assert.deepEqual(stalled, []);
  });
});
