/**
 * Begins a workload with operations that are not paced. A short test at a low rate would otherwise
 * never fill a segment, a batch or a cache. Only the leader's clients send them, because a redirect
 * doubles the cost of a request.
 */

import type { Generator } from '#packages/core/generator/generator';
import { at, emit, pending, sooner } from '#packages/core/generator/source';
import type { TestSpec } from '../spec/spec.ts';
import { gapNs } from './aimed-requests.ts';
import { atNodes, type Placement } from './choosing.ts';

/** Returns the workload, which continues as `paced` makes it once its preload is over. */
export function withPreload(
  workload: Generator,
  { operations, ms }: NonNullable<TestSpec['preload']>,
  placement: Placement,
  paced: (rest: Generator) => Generator,
): Generator {
  const untilNs = ms * 1e6;
  const wrap = (inner: Generator, left: number, latestNs: number): Generator => ({
    next(context) {
      if (left <= 0 || context.timeNs >= untilNs) return paced(inner).next(context);
      const leaders = placement.leaders();
      const next = inner.next(leaders.length > 0 ? atNodes(context, leaders, placement) : context);
      if (next.kind === 'done') return next;
      if (next.kind === 'pending')
        return pending(wrap(next.then, left, latestNs), sooner(next.untilNs, untilNs));
      const timeNs = Math.max(next.planned.timeNs, context.timeNs, latestNs + gapNs);
      return emit(at(next.planned, timeNs), wrap(next.then, left, timeNs));
    },
    update: (context, event, thread) =>
      wrap(inner.update(context, event, thread), left - Number(event.type === 'ok'), event.time),
  });
  return wrap(workload, operations, 0);
}
