/** Fault coverage: which faults took effect on which roles. Being scheduled does not count. */

import { maxConcurrentTargets } from './strikes.ts';
import type { FaultFigures } from './types.ts';

/**
 * The roles of the affected nodes at the time of injection. `leader` and `follower` give their
 * role, or `leaderless` if there was no leader; the others give their number. One injection can
 * have several: a leader and two followers are a majority of five.
 */
export const hitRoles = [
  'leader',
  'follower',
  'leaderless',
  'minority',
  'majority',
  'all',
] as const;
export type HitRole = (typeof hitRoles)[number];

/** For reports: a system that names no leader may still have one. */
export const hitRoleName = (role: HitRole): string =>
  role === 'leaderless' ? 'no known leader' : role;

export interface KindCoverage {
  readonly kind: string;
  readonly installed: number;
  readonly skipped: number;
  readonly failed: number;
  /** How often it took effect on each role. Roles that it never hit are omitted. */
  readonly hit: Partial<Readonly<Record<HitRole, number>>>;
}

export interface Coverage {
  /** In order of first injection. */
  readonly kinds: readonly KindCoverage[];
  /** The required cells, such as `kill` or `kill:leader`, and how often each occurred. */
  readonly required: readonly { readonly cell: string; readonly count: number }[];
}

/** `kill:leader`, or `kill` for any role. */
export const cellPattern = new RegExp(`^[a-z][a-z0-9-]*(:(${hitRoles.join('|')}))?$`);

/** The roles that one injection hit, in a cluster of `nodes` nodes. */
export function rolesOf(
  fault: Pick<FaultFigures, 'resolved' | 'leader' | 'strikes'>,
  nodes: number,
): readonly HitRole[] {
  const { hasLeader, hasFollower, count } = whomItHit(fault);
  const share = count / nodes;
  const roles: (HitRole | false)[] = [
    hasLeader && 'leader',
    hasFollower && 'follower',
    !hasLeader && !hasFollower && 'leaderless',
    share < 0.5 && 'minority',
    share > 0.5 && share < 1 && 'majority',
    share === 1 && 'all',
  ];
  return roles.filter((role) => role !== false);
}

interface WhomItHit {
  readonly hasLeader: boolean;
  readonly hasFollower: boolean;
  /** The largest number of nodes affected at once. */
  readonly count: number;
}

function whomItHit({
  resolved,
  leader,
  strikes,
}: Pick<FaultFigures, 'resolved' | 'leader' | 'strikes'>): WhomItHit {
  if (strikes !== undefined) {
    return {
      hasLeader: strikes.some(({ wasLeader }) => wasLeader === true),
      hasFollower: strikes.some(({ wasLeader }) => wasLeader === false),
      count: maxConcurrentTargets(strikes),
    };
  }
  // Faults on links, disks and the like affect all targets from the start.
  return {
    hasLeader: leader !== undefined && resolved.includes(leader),
    hasFollower: leader !== undefined && resolved.some((node) => node !== leader),
    count: resolved.length,
  };
}

/** Whether it was installed, and did not miss what it had to act on. */
export const hadEffect = ({
  outcome,
  observation,
}: Pick<FaultFigures, 'outcome' | 'observation'>): boolean =>
  outcome.kind === 'installed' &&
  (observation?.kind !== 'missed' || observation.isOptional === true);

function kindCoverage(kind: string, faults: readonly FaultFigures[], nodes: number): KindCoverage {
  const own = faults.filter((fault) => fault.kind === kind);
  const count = (outcome: FaultFigures['outcome']['kind']) =>
    own.filter((fault) => fault.outcome.kind === outcome).length;
  const hit: Partial<Record<HitRole, number>> = {};
  for (const fault of own) {
    if (!hadEffect(fault)) continue;
    for (const role of rolesOf(fault, nodes)) hit[role] = (hit[role] ?? 0) + 1;
  }
  return {
    kind,
    installed: count('installed'),
    skipped: count('skipped') + count('aborted'),
    failed: count('failed'),
    hit,
  };
}

/** `required`: cells that match `cellPattern`. */
export function coverageOf(
  faults: readonly FaultFigures[],
  nodes: number,
  required: readonly string[],
): Coverage {
  const kinds = [...new Set(faults.map(({ kind }) => kind))].map((kind) =>
    kindCoverage(kind, faults, nodes),
  );
  const countOf = (cell: string): number => {
    const [kind, role] = cell.split(':');
    const own = kinds.find((one) => one.kind === kind);
    const asked = hitRoles.find((one) => one === role);
    return (asked === undefined ? own?.installed : own?.hit[asked]) ?? 0;
  };
  return { kinds, required: required.map((cell) => ({ cell, count: countOf(cell) })) };
}
