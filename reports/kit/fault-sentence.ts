/** Describes a fault in a sentence, for HTML, the terminal, Markdown and JUnit. */

import { faults, type Subject } from '#nemesis/index';
import type { Firing } from '#packages/core/metrics/alike';
import type { ComparedMetric } from '#packages/core/metrics/compare';
import { faultFree, wholeRun } from '#packages/core/metrics/episodes';
import type { FaultFigures } from '#packages/core/metrics/types';
import type { Titled } from '../compare/types.ts';
import { hitOf, rangesOf } from './fault-name.ts';
import { listed } from './text.ts';

/** Detects a custom fault's sentence that interpolated a missing parameter. */
const missingParameter = /\b(undefined|NaN)\b/;

/**
 * Returns a clause without a time or full stop. Omit `parameters` to describe several injections at
 * once.
 */
export function faultInWords(kind: string, subject: Subject, parameters: unknown = {}): string {
  const fault = faults.get(kind);
  // A schedule that was edited by hand, or one of an older version, may have parameters of any
  // kind.
  const parsed = fault?.schema.safeParse(parameters);
  // A fault may record more than its schema accepts (`drawn`).
  const hasOnlyExtras = parsed?.error?.issues.every(({ code }) => code === 'unrecognized_keys');
  const known = hasOnlyExtras === true ? { success: true, data: parameters } : parsed;
  try {
    const words = fault?.sentence?.(
      subject,
      (known?.success === true ? known.data : undefined) ?? {},
    );
    if (words !== undefined && !missingParameter.test(words)) return words;
  } catch {
    // The sentence needs parameters, so fall back to the generic one.
  }
  return `${kind} on ${subject.who}`;
}

/** The subject for each target or affected role. */
const roles = new Map<string, Subject>([
  ['leader', { who: 'the leader', isOne: true }],
  ['follower', { who: 'a follower', isOne: true }],
  ['followers', { who: 'all followers', isOne: false }],
  ['one', { who: 'any one node', isOne: true }],
  ['minority', { who: 'a minority of the nodes', isOne: true }],
  ['minority with the leader', { who: 'a minority with the leader', isOne: true }],
  ['minority without the leader', { who: 'a minority without the leader', isOne: true }],
  ['majority', { who: 'a majority of the nodes', isOne: true }],
  ['majority with the leader', { who: 'a majority with the leader', isOne: true }],
  ['majority without the leader', { who: 'a majority without the leader', isOne: true }],
  ['all', { who: 'all nodes', isOne: false }],
  ['trigger', { who: 'the node of the trigger', isOne: true }],
]);

interface Aimed {
  readonly target: string;
  readonly resolved: readonly string[];
  /** The leader at the time of injection. */
  readonly leader?: string;
}

/** `the leader (n3)`, `n1 and n2`; or the target if no node was affected. */
export function subjectOf({ target, resolved, leader }: Aimed, hit = resolved): Subject {
  if (hit.length === 0) return roles.get(target) ?? { who: target, isOne: true };
  const names = listed(rangesOf(hit));
  const known = leader ?? (target === 'leader' ? resolved[0] : undefined);
  const isLeader = hit.length === 1 && hit[0] === known;
  return { who: isLeader ? `the leader (${names})` : names, isOne: hit.length === 1 };
}

/**
 * Describes one injection: `the leader (n3) is killed`. For a partition, it names the nodes left
 * without a majority.
 */
export function firingInWords(fault: FaultFigures): string {
  const { kind, strikes = [], parameters } = fault;
  const isCutOff = strikes.some((strike) => strike.kind === 'cut');
  const subject = { ...subjectOf(fault, hitOf(fault)), isCutOff };
  const direction = isRollback(fault) ? ' (a rollback)' : '';
  return faultInWords(kind, subject, parameters) + direction + shutdownsInWords(fault);
}

/** The same fault upgrades a node and rolls it back, so only its evidence tells which it did. */
function isRollback({ observation }: FaultFigures): boolean {
  const { 'nodes rolled back': back, 'nodes upgraded': all } = Object(Object(observation).counts);
  return back !== undefined && back === all;
}

const shutdownsShown = 3;

/** ` (n1 exited with code 0 after 12 ms)`, or nothing if the fault sent no SIGTERM. */
export function shutdownsInWords({ strikes = [] }: FaultFigures): string {
  const all = strikes.flatMap(({ node, outcome }) => (outcome ? `${node} ${outcome}` : []));
  const more = all.length > shutdownsShown ? `, and ${all.length - shutdownsShown} more` : '';
  return all.length === 0 ? '' : ` (${all.slice(0, shutdownsShown).join(', ')}${more})`;
}

/** The role suffixes for nodes isolated from the majority, and for nodes affected one at a time. */
const cutOff = / cut off$/;
const inTurn = / in turn$/;

/** Describes all injections of a kind on one role: `the leader is killed`, `the whole run`. */
export function roleInWords({ fault, role }: Pick<ComparedMetric, 'fault' | 'role'>): string {
  if (fault === wholeRun) return 'the whole run';
  if (fault === faultFree) return 'no fault is in effect';
  const name = role.replace(cutOff, '').replace(inTurn, '');
  const subject = roles.get(name) ?? subjectOf({ target: name, resolved: name.split(',') });
  const words = faultInWords(fault, { ...subject, isCutOff: cutOff.test(role) });
  return inTurn.test(role) ? `${words}, one at a time` : words;
}

export const titled = <Row extends ComparedMetric | Firing>(rows: readonly Row[]) =>
  rows.map((row): Row & Titled => ({ ...row, title: roleInWords(row) }));
