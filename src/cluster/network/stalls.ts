/**
 * Emulates packet loss on a TCP stream. No byte goes missing: a lost segment is retransmitted after
 * a timeout, and blocks everything behind it.
 *
 *     pass  |stall   |pass        |stall            |pass
 *     ooooox          ooooooooooox                   oooo
 *
 * Each time slot represents one message, which is lost (x) with probability `loss`. Losing it k
 * times in a row stalls the link for 200 ms * 2^(k-1).
 */

import { setTimeout as delay } from 'node:timers/promises';
import { fraction, type Random } from '#packages/core/random/random';
import { limits } from '../limits.ts';

/** A random duration for the stall after a loss. */
export function stallMs(loss: number, random: Random): number {
  let losses = 0;
  while (losses < limits.retransmitBackoffMax && fraction(random) < loss) losses += 1;
  return limits.retransmitMs * 2 ** losses;
}

/** A random time until the next loss. */
export function passMs(loss: number, random: Random): number {
  let slots = 1;
  while (slots < limits.lossSlotsMax && fraction(random) >= loss) slots += 1;
  return slots * limits.lossSlotMs;
}

/**
 * Alternates between stalling and passing until aborted. The link must already be stalled. Rejects
 * if `setStalled` does.
 */
export async function alternateStalls(
  loss: number,
  random: Random,
  setStalled: (stalled: boolean) => Promise<void>,
  signal: AbortSignal,
): Promise<void> {
  const sleep = (ms: number) =>
    delay(ms, true, { signal, ref: false }).catch(() => false as boolean);
  while (await sleep(stallMs(loss, random))) {
    await setStalled(false);
    if (!(await sleep(passMs(loss, random)))) return;
    await setStalled(true);
  }
}
