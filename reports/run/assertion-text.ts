/** Describes the outcomes of the assertions in the program under test. */

import type { AssertionOutcome } from '#checkers/assertions';
import { duration, plain, shorten } from '../kit/text.ts';
import type { AssertionRow } from './types.ts';

const messageMax = 200;

/** Failures first, then unreached assertions. */
const order: readonly AssertionOutcome['outcome'][] = ['failed', 'never', 'reached'];

/** `failed at 5.1 s on n3`. */
function outcomeText({ claim, outcome, node, atMs }: AssertionOutcome): string {
  const where = `${atMs === undefined ? '' : ` at ${duration(atMs)}`} on ${plain(node ?? '?')}`;
  if (outcome === 'failed') return `failed${where}`;
  if (outcome === 'reached') return `first reached${where}`;
  return claim === 'unreachable' ? 'not reached' : 'not reached in this run';
}

export const assertionRows = (outcomes: readonly AssertionOutcome[]): readonly AssertionRow[] =>
  outcomes
    .toSorted((a, b) => order.indexOf(a.outcome) - order.indexOf(b.outcome))
    .map((one) => ({
      claim: one.claim,
      message: shorten(plain(one.message), messageMax),
      came: outcomeText(one),
    }));

/** The maximum number listed in a terminal. */
const linesMax = 12;

export function assertionLines(outcomes: readonly AssertionOutcome[]): readonly string[] {
  const rows = assertionRows(outcomes);
  const lines = rows
    .slice(0, linesMax)
    .map(({ claim, message, came }) => `${claim} "${message}": ${came}`);
  return rows.length > linesMax
    ? [...lines, `and ${rows.length - linesMax} more in the report`]
    : lines;
}
