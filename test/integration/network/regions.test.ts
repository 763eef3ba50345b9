import assert from 'node:assert/strict';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { attemptsIn } from '#src/batch/measured-run';
import { buildSpec, runTest } from '#src/index';
import { evidenceOf, readRecorded } from '#src/run/folder/recorded';
import { skip } from '#test/support/skip';

const regions = { nodes: ['a', 'b', 'c'], rttMs: { a: { b: 200, c: 300 }, b: { c: 400 } } };

/** By leader, for the clients of n1, n2 and n3. */
const predictedMs = { n1: [200, 400, 500], n2: [400, 200, 600], n3: [600, 700, 300] };

describe('regions on real processes', () => {
  for (const network of ['proxies', 'namespaces']) {
    it(`predict Raft's write latency with ${network}`, async function () {
      if (network === 'namespaces' && process.getuid() !== 0) skip(this, 'needs root');
      await using store = await mkdtempDisposable(join(tmpdir(), 'dissent-regions-'));
      const load = {
        clients: 6,
        closedLoop: true,
        time: 7,
        recoveryTimeoutMs: 60_000,
        workloadOptions: { readShare: 0, cas: false },
      };
      const spec = buildSpec(
        {
          system: 'raft',
          systemOptions: { electionTimeoutMs: 1500 },
          nodes: 3,
          network,
          regions,
          ...load,
        },
        1,
      );
      const { folder, results } = await runTest(spec, { store: store.path });
      assert.equal(results.valid, true, results.reasons.join('; '));
      const recorded = await readRecorded(folder);
      const { leaderships } = await evidenceOf(recorded);
      const writes = [...attemptsIn(recorded.history, spec)].filter(
        ({ invoke, outcome }) => invoke.f === 'write' && outcome === 'ok',
      );
      for (const [i, node] of ['n1', 'n2', 'n3'].entries()) {
        const own = writes.filter(({ invoke }) => invoke.node === node);
        const excesses = own.flatMap(({ invoke, completion }) => {
          const [fromMs, toMs] = [invoke.time / 1e6, completion.time / 1e6];
          const leader = leaderships.find(
            ({ startMs, endMs }) => startMs <= fromMs && toMs <= endMs,
          );
          return leader ? toMs - fromMs - predictedMs[leader.node][i] : [];
        });
        // A busy machine only adds latency. A delay that applied twice would add at least the
        // shortest round trip.
        const ms = Math.min(...excesses);
        assert.ok(ms > -10 && ms < 190, `${node}: ${ms} ms more than predicted`);
      }
    });
  }
});
