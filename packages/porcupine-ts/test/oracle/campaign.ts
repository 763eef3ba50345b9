/** Checks many random histories of one subject, and shrinks the first disagreement. */

import type { Operation } from '../../src/index.ts';
import { generate, larger, type Shape, small, troubled } from './generate.ts';
import {
  againstDefinition,
  Disagreement,
  type FastCount,
  fastAgainstSearch,
  knownAgainstDefinition,
  walkAgainstSearch,
} from './judge.ts';
import { type Random, random, seedOf } from './random.ts';
import { type Subject, subjects } from './subjects.ts';

export type CampaignKind = 'definition' | 'fast' | 'walk' | 'known';

export interface Campaign {
  readonly kind: CampaignKind;
  /** A key of `subjects`. */
  readonly subject: string;
  readonly seed: number;
  /** The histories to run: `from` to `to - 1`. */
  readonly from: number;
  readonly to: number;
}

export type Counts = Record<FastCount, number>;

export interface Failure {
  readonly run: number;
  readonly message: string;
  /** The shrunk history, as JSON. */
  readonly history: string;
}

export interface CampaignResult {
  readonly counts: Counts;
  readonly failure?: Failure;
}

type Comparison<Input, Output> = (
  history: readonly Operation<Input, Output>[],
) => readonly FastCount[];

/** The message of any error that the comparison throws, or undefined. */
function failureOf<Input, Output>(
  compare: Comparison<Input, Output>,
  history: readonly Operation<Input, Output>[],
): string | undefined {
  try {
    compare(history);
    return undefined;
  } catch (error) {
    return error instanceof Error ? `${error.name}: ${error.message}` : String(error);
  }
}

/** Removes operations, then compresses times, as long as the comparison still fails. */
export function shrunk<Input, Output>(
  compare: Comparison<Input, Output>,
  history: readonly Operation<Input, Output>[],
): readonly Operation<Input, Output>[] {
  let kept = history;
  for (let i = 0; i < kept.length;) {
    const fewer = kept.toSpliced(i, 1);
    if (failureOf(compare, fewer) === undefined) i += 1;
    else {
      kept = fewer;
      i = 0;
    }
  }
  const times = [
    ...new Set(kept.flatMap((op) => [op.call, op.kind === 'completed' ? op.return : op.call])),
  ];
  const rank = new Map(times.sort((a, b) => a - b).map((time, k) => [time, k]));
  const of = (time: number): number => rank.get(time) ?? 0;
  const renamed = kept.map((op) =>
    op.kind === 'completed'
      ? { ...op, call: of(op.call), return: of(op.return) }
      : { ...op, call: of(op.call) },
  );
  return failureOf(compare, renamed) === undefined ? kept : renamed;
}

function judgeOf<State, Whole, Input, Output>(
  kind: CampaignKind,
  subject: Subject<State, Whole, Input, Output>,
): Comparison<Input, Output> {
  if (kind === 'fast') return (history) => fastAgainstSearch(subject, history);
  if (kind === 'walk') return (history) => walkAgainstSearch(subject, history);
  if (kind === 'known') return (history) => knownAgainstDefinition(subject, history);
  return (history) => [againstDefinition(subject, history) ? 'ok' : 'illegal'];
}

function shapeFor(kind: CampaignKind, dice: Random): Shape {
  if (kind === 'known') return troubled(dice);
  return kind === 'definition' || dice.oneIn(2) ? small(dice) : larger(dice);
}

function run<State, Whole, Input, Output>(
  { kind, seed, from, to }: Campaign,
  subject: Subject<State, Whole, Input, Output>,
): CampaignResult {
  const counts: Counts = { ok: 0, illegal: 0, unsuited: 0 };
  const compare = judgeOf(kind, subject);
  for (let n = from; n < to; n += 1) {
    const dice = random(seedOf(seed, n));
    const history = generate(subject, dice, shapeFor(kind, dice));
    try {
      for (const counted of compare(history)) counts[counted] += 1;
    } catch {
      const smallest = shrunk(compare, history);
      const message = failureOf(compare, smallest) ?? 'it cannot be repeated';
      const failure = { run: n, message, history: JSON.stringify(smallest, undefined, 1) };
      return { counts, failure };
    }
  }
  return { counts };
}

/** Throws RangeError for an unknown subject. */
export function campaign(what: Campaign): CampaignResult {
  const subject = subjects.get(what.subject);
  if (subject === undefined) {
    throw new RangeError(
      `subject ${JSON.stringify(what.subject)}. Allowed: ${[...subjects.keys()].join('; ')}`,
    );
  }
  return subject((one) => run(what, one));
}

/** Throws Disagreement with the seed and the shrunk history. */
export function mustAgree(what: Campaign): Counts {
  const { counts, failure } = campaign(what);
  if (failure === undefined) return counts;
  throw new Disagreement(
    `${what.subject}, seed ${what.seed}, history ${failure.run}: ${failure.message}\n${failure.history}`,
  );
}
