/** A scenario as a test has it, and what the nemesis records of it in the history. */

import { z } from 'zod';
import { remarksIn } from '#packages/core/history/long';
import type { History } from '#packages/core/history/operation';
import type { Node } from '../world/world.ts';

/** The entries of a scenario are those of the test's schedule whose `sequence` is its name. */
export const plannedScenarioSchema = z.strictObject({
  name: z.string(),
  /** The roles for which the entries' nodes stand: `n1` for the first, and so on. */
  roles: z.array(z.string()),
  /** The system reports no leader, so the hub of its traffic gets that role. */
  rolesFromTraffic: z.literal(true).optional(),
  /** The first `entries` last until the follower has missed this many acknowledged writes. */
  lag: z.strictObject({ entries: z.int().min(1), role: z.string(), writes: z.int() }).optional(),
  /** The faults are healed once the cluster has had no outage and no new leader for this long. */
  calmMs: z.number().positive(),
  /** They are healed after this long in any case. An entry with a shorter `for` ends by itself. */
  holdMs: z.number().positive(),
  /** The next scenario begins once the healed cluster has served for this long. */
  settleMs: z.number().positive(),
  /** The least outage threshold, unless the test sets one. */
  thresholdMs: z.number().min(0),
  /** The latency that the faults must add, by which the threshold is raised. */
  slowdownMs: z.number().min(0),
});
export type PlannedScenario = z.infer<typeof plannedScenarioSchema>;

/** The `f` of the remark in the history. */
export const scenarioRemark = 'scenario';

export interface LeaderSighting {
  readonly timeNs: number;
  /** The nodes that claimed leadership from then on. */
  readonly leaders: readonly Node[];
}

/** The nodes that began to claim leadership, in order, with the times. */
export const successorsIn = (sightings: readonly LeaderSighting[]) =>
  sightings.slice(1).flatMap(({ timeNs, leaders }, at) => {
    const earlier = sightings.slice(0, at + 1).map((one) => one.leaders);
    const isNew = (node: string): boolean => {
      // A paused leader gives no status, and claims its old leadership for a moment on resuming.
      const isResumed = leaders.indexOf(node) > 0 && earlier.some((one) => one.includes(node));
      return !earlier.at(-1)?.includes(node) && !isResumed;
    };
    return leaders.filter(isNew).map((node) => ({ node, timeNs }));
  });

export interface PlayedScenario {
  readonly name: string;
  /** The node of each role. */
  readonly roles: Readonly<Record<string, Node>>;
  readonly thresholdMs: number;
  /** The cluster served normally from this time until the first fault. */
  readonly readyNs: number;
  /** When the injection of the measured faults began, when their healing began, and the end. */
  readonly faultNs: number;
  readonly healNs: number;
  readonly endNs: number;
  /** Whether the faults ended because the cluster served steadily, and not because time was up. */
  readonly isCalm: boolean;
  /** Whether the healed cluster returned to normal service. */
  readonly isSettled: boolean;
  /** The acknowledged writes that the lagging follower had missed. */
  readonly missedWrites?: number;
  readonly sightings: readonly LeaderSighting[];
  /** The highest term at `faultNs`, `healNs` and `endNs`; 0 if the nodes report none. */
  readonly terms: readonly number[];
}

/** `unmet` says which precondition did not hold. */
export type ScenarioRecord = PlayedScenario | { readonly name: string; readonly unmet: string };

/** The scenarios of a run, without those that it did not reach. */
export const scenariosIn = (history: History): ScenarioRecord[] =>
  remarksIn(history).flatMap(({ f, value }) =>
    f === scenarioRemark ? [value as ScenarioRecord] : [],
  );
