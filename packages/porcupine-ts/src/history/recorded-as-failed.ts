/**
 * Finds operations that are recorded as failed although their effect was observed, usually timeouts
 * that a client reported as failures. Such a violation disappears when its witness is checked again
 * with that one failure as indeterminate.
 */

import { canonical as identity } from '../canonical.ts';
import type { Verdict } from '../result.ts';
import { type History, isRefusal, type Operation } from './operation.ts';
import { type Pair, pairs } from './pairs.ts';
import { show } from './source.ts';

/** The time limit of the search, which also gets only a fraction of the check's remaining time. */
const searchMsMax = 500;
const searchShare = 0.2;
/** Failures that are tried for one violation, the likeliest first. */
const triedMax = 100;

/** The outcome of these functions cannot affect the state. */
const readOnly: ReadonlySet<string> = new Set(['read', 'get', 'contains', 'poll', 'look']);

/** Checks a part of the history. A part that proves nothing is `ok`. */
export type JudgePart = (part: History, timeLimitMs: number) => Verdict | Promise<Verdict>;

/** The primitives nested in a value. */
function atoms(value: unknown, into = new Set<string>()): ReadonlySet<string> {
  if (typeof value !== 'object' || value === null) return into.add(identity(value));
  for (const part of Object.values(value)) atoms(part, into);
  return into;
}

/**
 * A failed precondition is a definite response: advice to record it as indeterminate would hide the
 * bug.
 */
const mayBeMisrecorded = ({ invoke, completion }: Pair): boolean =>
  completion?.type === 'fail' && !readOnly.has(invoke.f) && !isRefusal(completion);

const eventsOf = (some: readonly Pair[]): Operation[] =>
  some
    .flatMap(({ invoke, completion }) => [invoke, completion])
    .filter((op) => op !== undefined)
    .sort((a, b) => a.index - b.index);

/** The complete pairs of a witness's events. */
function proofOf(witness: History, all: readonly Pair[]): readonly Pair[] {
  const named = new Set(witness.map(({ index }) => index));
  return all.filter(
    ({ invoke, completion }) => named.has(invoke.index) || named.has(completion?.index ?? -1),
  );
}

/** Failures on the same key that share a value with a response come first. */
function likeliest(failures: readonly Pair[], witness: History): readonly Pair[] {
  const returned = new Set<string>();
  for (const { type, value } of witness) if (type === 'ok') atoms(value, returned);
  const keys = new Set(witness.map(({ key }) => key));
  const isSeen = ({ invoke: { value } }: Pair): boolean => !isDisjoint(atoms(value), returned);
  const near = failures.filter(({ invoke }) => keys.has(invoke.key));
  return [...near.filter(isSeen), ...near.filter((pair) => !isSeen(pair))].slice(0, triedMax);
}

const isDisjoint = (one: ReadonlySet<string>, other: ReadonlySet<string>): boolean =>
  ![...one].some((value) => other.has(value));

/** The witness, with this failure changed to `info`. */
function withIndeterminate(proof: readonly Pair[], { invoke, completion }: Pair): Operation[] {
  const others = proof.filter((pair) => pair.invoke.index !== invoke.index);
  const end = completion === undefined ? undefined : ({ ...completion, type: 'info' } as const);
  return eventsOf([...others, { invoke, completion: end }]);
}

async function findFailure(
  all: readonly Pair[],
  witness: History,
  check: JudgePart,
  endMs: number,
): Promise<Pair | undefined> {
  const verdict = (part: History): Verdict | Promise<Verdict> =>
    check(part, Math.max(1, endMs - performance.now()));
  const tried = likeliest(all.filter(mayBeMisrecorded), witness);
  if (tried.length === 0) return undefined;
  const proof = proofOf(witness, all);
  if ((await verdict(eventsOf(proof))) !== 'illegal') return undefined;
  for (const failure of tried) {
    if (performance.now() >= endMs) return undefined;
    if ((await verdict(withIndeterminate(proof, failure))) === 'ok') return failure;
  }
  return undefined;
}

function hintFor({ invoke, completion }: Pair, all: readonly Pair[]): string {
  const { f, key, value, process, processName } = invoke;
  const isSame = (other: Operation): boolean =>
    other.f === f && other.key === key && identity(other.value) === identity(value);
  const isOnly = all.filter((pair) => isSame(pair.invoke)).length === 1;
  const what = value === undefined || value === null ? f : `${f} of ${show(value)}`;
  const error = completion?.error === undefined ? '' : ` (${completion.error})`;
  return `${isOnly ? 'The only' : 'One'} ${what}, by process ${processName ?? process}, is recorded as failed${error}, so it had no effect. If it is indeterminate, as after a timeout, record it as info instead of fail, which resolves this anomaly.`;
}

/**
 * For the witness of each violation, a sentence about the failure that explains it, if there is
 * one. `timeLimitMs`: the check's remaining time.
 */
export async function recordedAsFailed(
  history: History,
  violations: readonly History[],
  check: JudgePart,
  timeLimitMs: number,
): Promise<readonly (string | undefined)[]> {
  const all = pairs(history);
  if (!all.some(mayBeMisrecorded)) return violations.map(() => undefined);
  const endMs = performance.now() + Math.min(searchMsMax, timeLimitMs * searchShare);
  const found: (string | undefined)[] = [];
  for (const witness of violations) {
    const failure = await findFailure(all, witness, check, endMs);
    found.push(failure === undefined ? undefined : hintFor(failure, all));
  }
  return found;
}
