/**
 * Clock faults on real nodes. The rates of overlapping faults multiply, and each fault heals
 * independently.
 */

import { Claims } from '#nemesis/world/claims';
import { combinedRate, slowestRate } from '#nemesis/world/clock-rate';
import type { TimerReading } from '#nemesis/world/meters';
import { all, serial } from '#nemesis/world/serial';
import type { ClockReading, Node, World } from '#nemesis/world/world';
import { Unavailable } from '#nemesis/world/world';

/** Exclusive control of one node's clock. Calls do not overlap. */
export interface NodeClock {
  /**
   * Steps the clock by `offsetMs` and sets its rate. A node that is down or paused gets the change
   * when it comes back. Resolves with a reading taken afterwards; `isDrift` asks to verify the rate
   * too. Rejects if the change did not take effect, with `Unavailable` if it is unsupported.
   */
  adjust(offsetMs: number, rate: number, isDrift: boolean): Promise<ClockReading>;
  /** Sets the rate without stepping the clock. Idempotent. */
  restore(rate: number): Promise<void>;
  /** Whether the program has ever read the skewed clock; undefined if that is not known. */
  wasRead?(): Promise<boolean | undefined>;
  timers?(): TimerReading;
}

/** `nodes` is empty if the system does not support clock faults; `reason` then says why. */
export function clocksOf(nodes: ReadonlyMap<Node, NodeClock>, reason: string): World['clocks'] {
  const claims = new Claims<number>();
  const serialize = serial();
  const clockOf = (node: Node): NodeClock => {
    const clock = nodes.get(node);
    if (clock === undefined) {
      throw new Unavailable(nodes.size > 0 ? `no such node: ${node}` : reason);
    }
    return clock;
  };
  return {
    async adjust(owner, node, { offsetMs = 0, rate = 1 }) {
      const clock = clockOf(node);
      if (!isRate(rate)) {
        throw new RangeError(
          `a clock cannot run at ${rate} times the right rate; allowed: ${slowestRate} to ${1 / slowestRate}`,
        );
      }
      if (rate !== 1) claims.add(owner, node, rate);
      return serialize(node, () =>
        clock.adjust(offsetMs, combinedRate(claims.on(node)), rate !== 1),
      );
    },
    release: (owner) =>
      all(
        claims.withdraw(owner).map((node) =>
          serialize(node, async () => {
            await clockOf(node).restore(combinedRate(claims.on(node)));
            claims.finish(owner, node);
          }),
        ),
      ),
  };
}

const isRate = (rate: number): boolean => rate >= slowestRate && rate <= 1 / slowestRate;
