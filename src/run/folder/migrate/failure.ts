/** The results of early releases have no `failure`, so it is inferred from their other fields. */

import { exitCodes } from '#packages/core/errors';
import type { FoundBy } from '../../analyze/verdict.ts';

interface Inferred {
  readonly by: FoundBy;
  readonly name: string;
  readonly explanation: string;
}

interface RunOutcome<Failure> {
  readonly exitCode: number;
  readonly reasons: readonly string[];
  readonly failure?: Failure | undefined;
  readonly checkers?: Readonly<Record<string, unknown>> | undefined;
}

/** Returns the failure of a run, or undefined if it did not fail. */
export async function failureOf<Failure>(
  run: RunOutcome<Failure>,
): Promise<Failure | Inferred | undefined> {
  const { exitCode, reasons, failure, checkers = {} } = run;
  if (exitCode !== exitCodes.violation && exitCode !== exitCodes.notRecovered) return undefined;
  if (failure !== undefined) return failure;
  // Loads all checkers, which current results do not need.
  const { sameCrash, verdictOf } = await import('../../analyze/verdict.ts');
  const verdict = verdictOf(checkers as Parameters<typeof verdictOf>[0], []);
  if (verdict.kind === 'failed') {
    const { by, name, explanation } = verdict;
    return { by, name, explanation };
  }
  const [explanation = 'no reason is recorded'] = reasons;
  if (exitCode === exitCodes.violation) {
    const by = explanation.includes(' ended by itself: ') ? 'crash' : 'checker';
    return { by, name: sameCrash(explanation), explanation };
  }
  return { by: 'liveness', name: ruleOf(explanation) ?? sameCrash(explanation), explanation };
}

/** Liveness rules by the messages of older releases. */
const rules: readonly (readonly [RegExp, string])[] = [
  [/did not serve any client/, 'healed-cluster-serves'],
  [/answered none of|served none of/, 'calm-majority-serves'],
];

const ruleOf = (reason: string): string | undefined =>
  rules.find(([pattern]) => pattern.test(reason))?.[1];
