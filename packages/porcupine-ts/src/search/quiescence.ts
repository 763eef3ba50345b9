/**
 * Finds quiescent points, at which no required operation is open. They split a history into
 * sections.
 *
 *     |---| |-----|   ¦   |--| |----|   ¦   |---|
 *       |-----|       ¦     |----|      ¦
 *        section           section
 *
 * At such a point, a configuration is just a state and the optional operations used. If the cache
 * keeps these, each section is searched only once per entry state.
 */

import { at, ints } from './ints.ts';
import type { Problem } from './problem.ts';

/**
 * Per required operation in return order: 1 if a quiescent point precedes it. An extra entry marks
 * the end of the history.
 */
export function quiescentPoints(
  p: Pick<Problem<unknown, unknown, unknown>, 'call' | 'return'>,
): Int32Array {
  const count = p.call.length;
  const isQuiescent = ints(count + 1);
  isQuiescent[count] = 1;
  let firstCall = Infinity;
  for (let j = count - 1; j >= 0; j -= 1) {
    firstCall = Math.min(firstCall, at(p.call, j));
    if (j === 0 || at(p.return, j - 1) < firstCall) isQuiescent[j] = 1;
  }
  return isQuiescent;
}
