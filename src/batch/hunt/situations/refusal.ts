/**
 * Recognizes a cluster that refuses to run with an even number of nodes. A hunt tries such a size
 * although the adapter has not declared it, so a refusal is excused, and is no failure.
 */

import { messageOf } from '#packages/core/errors';
import { excuse, excused } from '#packages/core/excuse';
import { fieldOf } from '#packages/core/fields';
import { shorten } from '#reports/kit/text';
import { symptomsIn } from '../../../run/analyze/verdict.ts';
import type { Outcome } from '../../../run/outcome.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import type { Attempt } from '../attempt.ts';
import { declaredSpace } from '../generate/declared.ts';
import { factsOf } from '../search-coverage.ts';
import type { HuntSubject } from '../subject.ts';

const hasGuessedSize = ({ focus }: TestSpec, subject: HuntSubject): boolean =>
  focus === 'even-cluster' && (subject.nodes ?? declaredSpace(subject)?.nodes) === undefined;

/**
 * Returns an idle, excused result for a test whose cluster did not start, if the hunt only guessed
 * that its size is supported; otherwise undefined.
 */
export function refusalOf(
  seed: number,
  spec: TestSpec,
  subject: HuntSubject,
  error: unknown,
): Attempt | undefined {
  if (!hasGuessedSize(spec, subject)) return undefined;
  const verdict = { kind: 'idle' } as const;
  const [reason = ''] = messageOf(error).split('\n', 1);
  const observation = excused([excuse('refused-size', shorten(reason, 120))]);
  const claims = [{ kind: 'scenario', name: 'even-cluster', observation, tests: 1 } as const];
  const facts = factsOf({ spec, outcome: { verdict, history: [], claims } }, subject);
  return { seed, verdict, virtualSeconds: 0, coverage: {}, facts };
}

/**
 * Applies `refusalOf` to a finished test whose only failure is that nodes exited before any
 * response, and before an election or while the cluster formed. Returns undefined for any other
 * test.
 */
export function refusalIn(
  seed: number,
  spec: TestSpec,
  subject: HuntSubject,
  { verdict, history, invariants }: Outcome,
): Attempt | undefined {
  if (verdict.kind !== 'failed' || verdict.by !== 'crash') return undefined;
  const first = history.find(({ f, type }) => f === 'node-exit' || type === 'invoke');
  const isRefusal =
    first?.f === 'node-exit' &&
    history.every(({ type }) => type !== 'ok') &&
    (fieldOf(first.value, 'isInFormation') === true ||
      !fieldOf(invariants?.['eventCounts'], 'becomeLeader')) &&
    symptomsIn(verdict).every(({ by }) => by === 'crash' || by === 'liveness');
  return isRefusal ? refusalOf(seed, spec, subject, verdict.explanation) : undefined;
}
