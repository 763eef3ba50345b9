/** Load that alternates between bursts and idle periods. */

import type { Generator } from '#packages/core/generator/generator';
import { emit, pending } from '#packages/core/generator/source';
import type { TestSpec } from '../spec/spec.ts';

type Bursts = TestSpec['bursts'];

/** The fraction of the time in which clients send requests. */
export const dutyCycle = (bursts: Bursts): number =>
  bursts === undefined ? 1 : bursts.activeMs / (bursts.activeMs + bursts.idleMs);

/**
 * Restricts a generator to the active periods of `bursts`, if given. Emits nothing during idle
 * periods. No operation is due before its burst, so idle time is neither latency nor downtime.
 */
export function inBursts(bursts: Bursts, inner: Generator): Generator {
  if (bursts === undefined) return inner;
  const periodNs = (bursts.activeMs + bursts.idleMs) * 1e6;
  return {
    next(context) {
      const next = inner.next(context);
      if (next.kind === 'done') return next;
      const then = inBursts(bursts, next.then);
      if (next.kind === 'pending') return pending(then, next.untilNs);
      const { planned } = next;
      const timeNs = Math.max(planned.timeNs, context.timeNs);
      const startNs = timeNs - (timeNs % periodNs);
      if (timeNs >= startNs + bursts.activeMs * 1e6) return pending(this, startNs + periodNs);
      const isEarly = planned.kind === 'invoke' && (planned.dueNs ?? startNs) < startNs;
      return emit(isEarly ? { ...planned, dueNs: startNs } : planned, then);
    },
    update: (context, event, thread) => inBursts(bursts, inner.update(context, event, thread)),
  };
}
