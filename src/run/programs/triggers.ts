/** Trigger events of a simulated program: its log lines, disk operations and assertions. */

import type { Trigger, WatchEvents } from '#nemesis/schedule/trigger';
import type { NodeEvent } from '../../sim/runtime/kernel/simulation.ts';

function matcherOf(on: Trigger): (event: NodeEvent) => boolean {
  if (on.log === undefined) return ({ source, text }) => on[source] === text;
  const pattern = new RegExp(on.log);
  return ({ source, text }) => source === 'log' && pattern.test(text);
}

/**
 * Connects the events of simulated nodes to the triggers that wait for them. `emit` is called in an
 * event of a node. `inHarness` runs a listener right after that, in an event of the harness.
 */
export function programEvents(inHarness: (run: () => void) => void): {
  readonly emit: (event: NodeEvent) => void;
  readonly watchEvents: WatchEvents;
} {
  const watchers = new Set<(event: NodeEvent) => void>();
  return {
    emit(event) {
      for (const watcher of watchers) watcher(event);
    },
    watchEvents(on, listener) {
      const matches = matcherOf(on);
      const watcher = (event: NodeEvent): void => {
        const { node, text } = event;
        if (matches(event)) inHarness(() => watchers.has(watcher) && listener({ node, text }));
      };
      watchers.add(watcher);
      return () => watchers.delete(watcher);
    },
  };
}
