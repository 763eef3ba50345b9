/**
 * Finds the mutants that do harm under one schedule, by group testing: most rarely change an
 * execution, so many run at once, and a group is bisected only if it differs from the control.
 */

import type { Server } from '../plant.ts';
import type { Scheduler, Trial } from './scheduler.ts';
import type { Site } from './sites.ts';

export interface Evidence {
  /** The schedules that reached the mutant, and those of them that it changed. */
  reached: number;
  changed: number;
  /** The last schedule that reached it before its screening ended. */
  lastSeed: number;
  readonly harms: { server: Server; seed: number; harm: string; trace: string }[];
}

export type Evidences = Record<string, Evidence>;
type Candidate = Site & { readonly evidence: Evidence };

const enoughHarms = 4;
/** A mutant is dropped after this many changed schedules without harm. */
const patience = 40;

export const isTrivial = ({ harms }: Evidence): boolean =>
  harms.some(({ seed, harm }) => seed === 0 || harm === 'runaway');

function isOpen({ operator, evidence }: Candidate): boolean {
  const { reached, changed, harms } = evidence;
  if (isTrivial(evidence) || harms.length >= enoughHarms) return false;
  if (harms.length > 0) return changed < 6 * patience;
  // Most swaps are equivalent, and they cannot share a group with their neighbours.
  return (operator === 'swap' ? reached : changed) < patience;
}

const masks = (one: Site, other: Site): boolean =>
  one.operator === 'swap' &&
  one.file === other.file &&
  one.start <= other.start &&
  other.end <= one.end;

/** Each is expected to differ from the control in fewer than half of the schedules. */
function groupsOf(candidates: readonly Candidate[]): Candidate[][] {
  const riskOf = ({ evidence }: Candidate) => (evidence.changed + 0.1) / (evidence.reached + 0.3);
  const groups: { risk: number; members: Candidate[] }[] = [];
  for (const one of candidates.toSorted((a, b) => riskOf(a) - riskOf(b))) {
    const group = groups.find(
      ({ risk, members }) =>
        risk + riskOf(one) < 0.6 &&
        !members.some((other) => masks(one, other) || masks(other, one)),
    );
    if (group === undefined) groups.push({ risk: riskOf(one), members: [one] });
    else {
      group.risk += riskOf(one);
      group.members.push(one);
    }
  }
  return groups.map(({ members }) => members);
}

/** Adds to `evidences`. Throws if the control fails. */
export async function findHarm(
  scheduler: Scheduler,
  { server, seed }: { readonly server: Server; readonly seed: number },
  sites: readonly Site[],
  evidences: Evidences,
): Promise<void> {
  const control = await scheduler.run(server, seed, []);
  if (control.harm) throw new Error(`${server}, schedule ${seed}: ${control.harm} in the control`);
  const differs = ({ harm, trace }: Trial): boolean => harm !== '' || trace !== control.trace;
  const run = (group: readonly Site[]) =>
    scheduler.run(
      server,
      seed,
      group.map(({ name }) => name),
    );

  async function test(group: readonly Candidate[], mustDiffer = false): Promise<boolean> {
    const [first, second] = group;
    if (first && !second) {
      const trial = await run(group);
      const { harm, trace } = trial;
      if (harm) first.evidence.harms.push({ server, seed, harm, trace });
      if (differs(trial)) first.evidence.changed += 1;
      return differs(trial);
    }
    if (!mustDiffer && !differs(await run(group))) return false;
    const middle = Math.ceil(group.length / 2);
    const isExplained = await test(group.slice(0, middle));
    await test(group.slice(middle), !isExplained);
    return true;
  }

  const reached = new Set(control.reached);
  for (const name of reached)
    evidences[name] ??= { reached: 0, changed: 0, lastSeed: 0, harms: [] };
  const candidates = sites
    .filter(({ name }) => reached.has(name))
    .map((site) => ({ ...site, evidence: evidences[site.name] as Evidence }))
    .filter(isOpen);
  for (const group of groupsOf(candidates)) await test(group);
  for (const { evidence } of candidates) {
    evidence.reached += 1;
    evidence.lastSeed = seed;
  }
}
