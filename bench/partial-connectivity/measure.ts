/** Simulates one cluster under one partial partition, and classifies the outcome. */

import { fileURLToPath } from 'node:url';
import { faults } from '#nemesis/index';
import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { loadSchedule } from '#nemesis/schedule/validate';
import { classifyOutcome, type Outcome, type OutcomeKind } from '#src/batch/papers/outcome';
import { type Simulated, simulate } from '#src/run/public/simulate';
import { buildSpec } from '#src/run/spec/build-spec';
import type { TestSpec } from '#src/run/spec/spec';
import type { Graph, Subject } from './cells.ts';

/** T. The durations below are multiples of it. */
export const electionTimeoutMs = 300;

/** Longer than any election that terminates. */
const holdMs = 100 * electionTimeoutMs;

/** The final window, which determines the outcome. */
const windowMs = 40 * electionTimeoutMs;

export interface Measured extends Omit<Outcome, 'kind'> {
  readonly seed: number;
  readonly outcome: OutcomeKind;
  /** Candidacies between the cut and the end. */
  readonly elections: number;
  /** The leader at the partition and at the end, or null. */
  readonly leaders: readonly [before: string | null, after: string | null];
}

/** The same test as `dissent test <system> --world sim --schedule ...` with these numbers. */
export function specOf(graph: Graph, subject: Subject, seed: number): TestSpec {
  const { system, options, isLeaderless } = subject;
  const path = fileURLToPath(new URL(`../../examples/schedules/${graph.file}`, import.meta.url));
  const schedule = loadSchedule(path, faults);
  return buildSpec(
    {
      system,
      systemOptions: { ...options, electionTimeoutMs },
      world: 'sim',
      schedule: isLeaderless ? schedule.map(withoutRoles) : schedule,
      nodes: graph.nodes,
      clients: 2 * graph.nodes,
      rate: 100,
      time: (graph.cutMs + holdMs) / 1000,
    },
    seed,
  );
}

const withoutRoles = (entry: ScheduleEntry): ScheduleEntry =>
  entry.target === 'follower' ? { ...entry, target: 'n1' } : entry;

interface Role {
  readonly timeNs: number;
  readonly node: string;
  readonly ev: 'becomeLeader' | 'becomeCandidate';
}

/**
 * Throws if the run is invalid: a partition did not take effect, the wrong node led, or a node
 * crashed.
 */
export async function measure(graph: Graph, subject: Subject, seed: number): Promise<Measured> {
  const roles: Role[] = [];
  const run = await simulate(specOf(graph, subject, seed), {
    observe: ({ ev, timeNs, node }) => {
      if (ev === 'becomeLeader' || ev === 'becomeCandidate') roles.push({ ev, timeNs, node });
    },
  });
  const which = `${subject.name}, ${graph.name}, seed ${seed}`;
  assertValid(run, which);
  const fromNs = graph.cutMs * 1e6;
  // The partition heals slightly later, once the last operations have completed or timed out.
  const untilNs = fromNs + holdMs * 1e6;
  const led = roles.filter(({ ev }) => ev === 'becomeLeader');
  const before = led.findLast(({ timeNs }) => timeNs < fromNs);
  if (!subject.isLeaderless && graph.leader !== undefined && before?.node !== graph.leader) {
    throw new Error(`${which}: ${before?.node ?? 'nobody'} led at the cut, not ${graph.leader}`);
  }
  const { kind: outcome, ...figures } = classifyOutcome(
    run.history,
    led.map(({ timeNs }) => timeNs),
    { fromNs, untilNs, lateNs: windowMs * 1e6 },
  );
  const isMeanwhile = ({ timeNs }: Role): boolean => timeNs >= fromNs && timeNs < untilNs;
  const after = led.findLast(({ timeNs }) => timeNs < untilNs);
  return {
    seed,
    outcome,
    ...figures,
    elections: roles.filter((role) => role.ev === 'becomeCandidate' && isMeanwhile(role)).length,
    leaders: [before?.node ?? null, after?.node ?? null],
  };
}

function assertValid({ faults: played, brokenNodes }: Simulated, which: string): void {
  const missing = played.find(({ outcome }) => outcome.kind !== 'installed');
  if (missing !== undefined) {
    throw new Error(`${which}: a cut did not take effect: ${JSON.stringify(missing.outcome)}`);
  }
  const [broken] = brokenNodes;
  if (broken !== undefined) throw new Error(`${which}: ${broken.node} ended: ${broken.error}`);
}
