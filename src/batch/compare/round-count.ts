/** How many rounds a simulated comparison runs if `--rounds` is not given. */

import { levelShareAt, looks, type Stopping, stoppingAt } from '#packages/core/metrics/sequential';
import { atCommonThreshold, type Finished, tableOf } from './comparison.ts';

/** No rounds are added that would take the comparison beyond this. */
export const budgetSeconds = 180;

export const nextLook = (rounds: number): number => looks.find((look) => look > rounds) ?? rounds;

/** Undefined if it should go on to the next look. `seconds`: how long its rounds have taken. */
export async function look(
  given: Pick<Finished, 'request' | 'folder' | 'runs'>,
  rounds: number,
  seconds: number,
): Promise<Stopping | undefined> {
  const { runs } = await atCommonThreshold(given);
  if (runs.some(({ results }) => results.valid === false))
    return { reason: 'invalid', levelShare: levelShareAt(rounds, true) };
  const hasTime = (seconds / rounds) * nextLook(rounds) <= budgetSeconds;
  return stoppingAt(rounds, hasTime, (share) => tableOf(runs, share));
}
