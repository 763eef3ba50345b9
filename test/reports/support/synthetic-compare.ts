/** A synthetic comparison in which the second system is slightly slower. */

import { faultLooks } from '#nemesis/index';
import { firingsOf } from '#packages/core/metrics/alike';
import { attemptsOf } from '#packages/core/metrics/attempts';
import { compareEpisodes } from '#packages/core/metrics/compare';
import { type Episode, episodesOf } from '#packages/core/metrics/episodes';
import { throughput } from '#packages/core/metrics/throughput';
import { type Bin, binsOf, pooled } from '#packages/core/metrics/timeline';
import { headlines } from '#reports/compare/text';
import type { ComparedRun, CompareReportData } from '#reports/compare/types';
import { firingInWords, titled } from '#reports/kit/fault-sentence';
import { syntheticRun } from './synthetic.ts';

export interface SyntheticCompareOptions {
  readonly rounds?: number;
  readonly seconds?: number;
}

const systems = ['raft', 'paxos'] as const;

interface Made {
  readonly part: ComparedRun;
  readonly bins: readonly Bin[];
  readonly episodes: readonly Episode[];
}

function comparedRun(system: string, round: number, seconds: number): Made {
  const { history, leaderships, results } = syntheticRun({ seed: round, seconds });
  const slower = system === 'paxos' ? 1.5 : 1;
  const stretched = history.map((op) => ({ ...op, time: Math.round(op.time * slower) }));
  const faults = results.faults.map((fault) => ({
    ...fault,
    startMs: fault.startMs * slower,
    endMs: fault.endMs * slower,
  }));
  const ms = 1e6;
  const episodes = episodesOf({
    history: stretched,
    faults: faults.map((fault) => ({
      ...fault,
      strikes: [],
      startNs: fault.startMs * ms,
      endNs: fault.endMs * ms,
    })),
    workloadEndNs: seconds * slower * 1e9,
    leaderships,
    electionsNs: leaderships.map(({ startMs }) => startMs * ms),
    samples: [0, seconds * 1e9].map((timeNs, i) => ({
      timeNs,
      node: 'n1',
      pid: 1,
      counters: { messagesSent: i * 9000, bytesSent: i * 2e6, fsyncs: i * (2000 + round) },
    })),
  });
  return {
    episodes,
    bins: binsOf(attemptsOf(stretched), 200, seconds * 5),
    part: {
      durationMs: seconds * 1000,
      system,
      valid: true,
      exitCode: 0,
      reasons: [],
      report: `runs/round-${round}-${system}/2026-03-01/report.html`,
      throughput: throughput(attemptsOf(stretched), 250),
      faults,
      faultWords: faults.map(firingInWords),
      leaderships,
    },
  };
}

/** Deterministic for given options. */
export function syntheticCompare({
  rounds = 5,
  seconds = 12,
}: SyntheticCompareOptions = {}): CompareReportData {
  const all = Array.from({ length: rounds }, (_, i) =>
    systems.map((system) => comparedRun(system, i + 1, seconds)),
  );
  const episodes = all.map((round) =>
    Object.fromEntries(round.map((run) => [run.part.system, run.episodes])),
  );
  const table = titled(compareEpisodes(episodes));
  return {
    version: 1,
    valid: true,
    systems,
    workload: 'register',
    claim: 'Each key behaves like one atomic register.',
    nodes: ['n1', 'n2', 'n3', 'n4', 'n5'],
    clients: 10,
    rate: 200,
    time: seconds,
    seed: 1,
    nemesis: ['kill', 'partition', 'pause'],
    startedAt: '2026-03-01T12:00:00.000Z',
    command: 'npx dissent compare raft paxos --seed 1',
    controls: { nodes: '5', heartbeatMs: '50', checkQuorum: 'true' },
    differences: { raft: { preVote: 'true' }, paxos: {} },
    faultLooks: faultLooks(),
    headlines: headlines({ systems, rounds, time: seconds, table }),
    warnings: [],
    table,
    isSameSchedule: true,
    verdicts: Object.fromEntries(systems.map((system) => [system, all.map(() => 'linearizable')])),
    network: 'Toxiproxy server: embedded',
    timeline: {
      binMs: 200,
      systems: Object.fromEntries(
        systems.map((system, at) => [
          system,
          pooled(
            all.map((runs) => runs[at]?.bins ?? []),
            200,
          ),
        ]),
      ),
    },
    firings: titled(firingsOf(episodes)),
    rounds: all.map((runs, i) => ({
      round: i + 1,
      seed: i + 1,
      runs: runs.map(({ part }) => part),
    })),
    durationMs: seconds * 1500,
  };
}
