/** What a comparison says about the conditions of its figures, and before its last round. */

import assert from 'node:assert/strict';
import { existsSync, globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compareSummary } from '#reports/compare/console';
import { compare } from '#src/batch/compare/compare';
import { conclude, reportSoFar, runOf } from '#src/batch/compare/comparison';
import { readResults } from '#src/run/folder/folder';

describe('the figures of a comparison', () => {
  const store = mkdtempSync(join(tmpdir(), 'dissent-conditions-'));
  after(() => rmSync(store, { recursive: true }));

  const systems = ['raft', 'paxos'];
  // The requests of the paused follower's client time out, while the others are served.
  const schedule = [{ at: 700, for: 1500, fault: { kind: 'pause' }, target: 'follower' }];
  const load = { nodes: 3, clients: 3, rate: 90, time: 3, opTimeoutMs: 200, world: 'sim' };
  const request = { ...load, systems, rounds: 4, seed: 1, schedule };
  const runs = [];
  let summary = '';

  before(async () => {
    const { folder, result } = await compare(request, { store });
    summary = compareSummary(result);
    for (let round = 1; round <= request.rounds; round += 1) {
      for (const system of systems) {
        const [own] = globSync(join(folder, `runs/round-${round}-${system}/2*`));
        runs.push(
          await runOf(folder, { system, round }, { folder: own, results: readResults(own) }),
        );
      }
    }
  });

  /** The runs of paxos are ten times as slow, and a hundred times on a saturated host. */
  function finishedWith(saturatedRounds, more = {}) {
    const measured = runs.map((run) => {
      const isSaturated = run.system === 'paxos' && saturatedRounds.includes(run.round);
      const harness = {
        hostUtilization: isSaturated ? 0.96 : 0.6,
        cpuSeconds: 0,
        cores: 2,
        seconds: 3,
      };
      const latencyDuringP50Ms = isSaturated ? 100 : run.system === 'paxos' ? 10 : 1;
      const episodes = run.episodes.map((one) => ({
        ...one,
        figures: { ...one.figures, latencyDuringP50Ms },
      }));
      return {
        ...run,
        spec: { ...run.spec, ...more },
        episodes,
        results: { ...run.results, harness },
      };
    });
    const folder = mkdtempSync(join(store, 'again-'));
    return { request, folder, runs: measured, startedAt: '', interrupted: false };
  }

  const medianIn = ({ table }) => table.find(({ metric }) => metric === 'latencyDuringP50Ms');

  it('show a percentile that is only the timeout as such', () =>
    assert.match(summary, /The whole run +raft .* [\d.]+ ms +timeout\n/));

  it('do not let a timeout make a system the better one', async () => {
    const finished = finishedWith([]);
    for (const { episodes } of finished.runs.filter(({ system }) => system === 'raft'))
      for (const one of episodes) one.timedOut = ['latencyDuringP50Ms'];
    assert.equal(medianIn((await conclude(finished)).result).verdict.kind, 'not-ranked');
  });

  it('leave a round on a saturated host out of the latency of all systems', async () => {
    const { result } = await conclude(finishedWith([2]));
    const { values, verdict } = medianIn(result);
    assert.deepEqual([values.raft.n, values.paxos.mean, verdict.better], [3, 10, 'raft']);
    assert.equal(result.table[0].values.raft.n, 4);
    assert.match(
      compareSummary(result),
      /saturated in round 2 \(96 % busy\), so latency is that of/,
    );
  });

  it('do not rank latency if every round was saturated, except in a closed loop', async () => {
    const { result } = await conclude(finishedWith([1, 2, 3, 4]));
    assert.match(compareSummary(result), /in rounds 1, 2, 3 and 4 .* not ranked.* 100 ms †/s);
    const closed = await conclude(finishedWith([1, 2, 3, 4], { closedLoop: true }));
    assert.equal(medianIn(closed.result).verdict.better, 'raft');
  });

  it('claim no significance before the last round, and leave the comparison unfinished', () => {
    const finished = { ...finishedWith([]), request: { ...request, rounds: 5 } };
    const soFar = reportSoFar(finished);
    const tested = soFar.table.filter(({ verdict }) => !verdict.sentence.includes('tested once'));
    assert.deepEqual(new Set(tested.map(({ verdict }) => verdict.kind)), new Set(['too-few']));
    assert.match(compareSummary(soFar), /^\nPreliminary results, after round 4 of 5\./);
    assert.doesNotMatch(compareSummary(soFar), /significance test needs/);
    const exists = (file) => existsSync(join(finished.folder, file));
    assert.deepEqual(['report.html', 'results.json', 'junit.xml'].map(exists), [
      true,
      false,
      false,
    ]);
  });
});
