/** Describes a fault in a sentence, for HTML, the terminal, Markdown and JUnit. */

import { faults, type Subject } from '#nemesis/index';
import { type FaultClass, keyOf } from '#packages/core/metrics/alike';
import { faultFree, wholeRun } from '#packages/core/metrics/episodes';
import type { Titled } from '../compare/types.ts';
import { hitOf, type Injection, rangesOf } from './fault-name.ts';
import { listed } from './text.ts';

/** Detects a custom fault's sentence that interpolated a missing parameter. */
const missingParameter = /\b(undefined|NaN)\b/;

/**
 * Returns a clause without a time or full stop. Omit `parameters` to describe several injections at
 * once.
 */
export function faultInWords(kind: string, subject: Subject, parameters: unknown = {}): string {
  const fault = faults.get(kind);
  // A stored or edited schedule may have parameters of any kind.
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
export function firingInWords(fault: Injection): string {
  const { kind, strikes = [], parameters } = fault;
  const isCutOff = strikes.some((strike) => strike.kind === 'cut');
  const subject = { ...subjectOf(fault, hitOf(fault)), isCutOff };
  const direction = isRollback(fault) ? ' (a rollback)' : '';
  const details = direction + shutdownsInWords(fault) + diskCallsInWords(fault);
  return faultInWords(kind, subject, parameters) + details;
}

/** ` (triggered at n1 between "create log.tmp" and "write log.tmp")`, or nothing. */
function diskCallsInWords({ diskCalls }: Injection): string {
  if (diskCalls === undefined) return '';
  const { node, after, before } = diskCalls;
  return ` (triggered at ${node} between "${after}" and "${before}")`;
}

/** The same fault upgrades a node and rolls it back, so only its evidence tells which it did. */
function isRollback({ observation }: Injection): boolean {
  const { 'nodes rolled back': back, 'nodes upgraded': all } = Object(Object(observation).counts);
  return back !== undefined && back === all;
}

const shutdownsShown = 3;

/** ` (n1 exited with code 0 after 12 ms)`, or nothing if the fault sent no SIGTERM. */
function shutdownsInWords({ strikes = [] }: Injection): string {
  const all = strikes.flatMap(({ node, outcome }) => (outcome ? `${node} ${outcome}` : []));
  const more = all.length > shutdownsShown ? `, and ${all.length - shutdownsShown} more` : '';
  return all.length === 0 ? '' : ` (${all.slice(0, shutdownsShown).join(', ')}${more})`;
}

/** The role suffixes for nodes isolated from the majority, and for nodes affected one at a time. */
const cutOff = / cut off$/;
const inTurn = / in turn$/;

const oneAtATime = ', one at a time';
const oneWay = new Map<unknown, string>([
  ['in', ' (inbound only)'],
  ['out', ' (outbound only)'],
]);

/** Describes all injections of a class: `the leader is killed`, `the whole run`. */
export function roleInWords({ fault, role, parameters }: FaultClass): string {
  if (fault === wholeRun) return 'the whole run';
  if (fault === faultFree) return 'no fault is in effect';
  const name = role.replace(cutOff, '').replace(inTurn, '');
  const subject = roles.get(name) ?? subjectOf({ target: name, resolved: name.split(',') });
  const isCutOff = cutOff.test(role);
  // The sentence of nodes that are cut off is the same for every shape and direction.
  const way = isCutOff ? (oneWay.get(parameters?.['direction']) ?? '') : '';
  const words = faultInWords(fault, { ...subject, isCutOff }, parameters) + way;
  return inTurn.test(role) && !words.includes(oneAtATime) ? words + oneAtATime : words;
}

/** ` (style: drop)`: the parameters in which a class differs from others with its sentence. */
function distinction({ parameters = {} }: FaultClass, namesakes: readonly FaultClass[]): string {
  const differing = Object.entries(parameters).filter(([name, value]) =>
    namesakes.some((other) => !isDeepEqual(other.parameters?.[name], value)),
  );
  const each = differing.map(
    ([name, value]) => `${name}: ${typeof value === 'string' ? value : JSON.stringify(value)}`,
  );
  return each.length === 0 ? '' : ` (${each.join(', ')})`;
}

const isDeepEqual = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

/** Unlike faults get different titles, even if their sentence omits the difference. */
export const titled = <Row extends FaultClass>(rows: readonly Row[]): (Row & Titled)[] => {
  const classes = [...new Map(rows.map((row) => [keyOf(row), row])).values()];
  const titles = new Map(
    [...Map.groupBy(classes, roleInWords)].flatMap(([words, namesakes]) =>
      namesakes.map((one) => [keyOf(one), words + distinction(one, namesakes)] as const),
    ),
  );
  return rows.map((row) => ({ ...row, title: titles.get(keyOf(row)) ?? '' }));
};
