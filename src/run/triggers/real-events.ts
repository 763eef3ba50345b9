/**
 * Trigger events of real processes: disk operations come from the fault-injecting file system, and
 * all others from files.
 */

import { triggersOf, type WatchEvents } from '#nemesis/schedule/trigger';
import type { World } from '#nemesis/world/world';
import { type CallGap, gapMatcher } from '#packages/faulty-folder/model/calls';
import type { TestSpec } from '../spec/spec.ts';
import { fileEvents } from './file-events.ts';
import type { PointObserver } from './observer.ts';

/** Whether any trigger of the schedule waits for a disk call. */
export const watchesDisks = ({ schedule }: TestSpec): boolean =>
  schedule.flatMap(triggersOf).some(({ disk, before }) => (disk ?? before) !== undefined);

const leaderPollMs = 50;

type OnCall = (node: string, gap: CallGap) => void;

function watchCalls(
  { disks }: World,
  nodes: readonly string[],
  onCall: OnCall,
  stop?: CallGap,
): () => void {
  const ends = nodes.map((node) => disks.watchCalls?.(node, (gap) => onCall(node, gap), stop));
  return () => {
    for (const end of ends) end?.();
  };
}

/**
 * Passes a real cluster's log lines and disk calls to the observer, until the result is disposed.
 */
export function observePoints(
  observer: PointObserver,
  world: World,
  watch: WatchEvents,
  nowNs: () => number,
): Disposable {
  const watches = new DisposableStack();
  watches.defer(watch({ log: '.' }, ({ node, text }) => observer.line(node, text, nowNs() / 1e6)));
  watches.defer(
    watchCalls(world, world.nodes, (node, gap) => observer.call(node, gap, nowNs() / 1e6)),
  );
  return watches;
}

/**
 * Returns a watcher for the triggers of a real cluster, on its logs, traces and disk calls. `nodes`
 * include those that may join later.
 */
export function realEvents(
  world: World,
  nodes: readonly string[],
  folder: string,
  guard: (poll: () => void) => void,
  pollsLeaders = false,
): WatchEvents {
  const inFiles = fileEvents(folder, guard);
  return (on, listener) => {
    const { disk: text, before, after } = on;
    if (before !== undefined) {
      const matches = gapMatcher({ before, after });
      const onCall: OnCall = (node, gap) => matches(gap) && listener({ node, text: gap.before });
      return watchCalls(
        world,
        on.node ? [on.node] : nodes,
        onCall,
        on.delay ? undefined : { before, after },
      );
    }
    if (pollsLeaders && on.event !== undefined) {
      // A status request records a new leader in its trace.
      const timer = setInterval(() => void world.leaders().catch(() => []), leaderPollMs);
      const end = inFiles(on, listener);
      return () => {
        clearInterval(timer);
        end();
      };
    }
    if (text === undefined) return inFiles(on, listener);
    return world.disks.watch?.(text, (node) => listener({ node, text })) ?? (() => undefined);
  };
}
