/**
 * A policy chooses the actions of an episode. The adversary, the replay of a stored list and the
 * fault-free phase are policies.
 */

import type { Action, Link } from '../../../system-kind/episode.ts';
import type { Effect } from '../contract.ts';
import type { EpisodeState } from './state.ts';

export interface Policy {
  /** Returns the next action, or undefined at the end of the episode. */
  next(): Action | undefined;
  /** Called with the effects of an action's step, before `EpisodeState` performs them. */
  react?(action: Action, effects: readonly Effect[]): void;
  /**
   * Called after each action. After the first step, which starts the nodes, `action` is undefined.
   */
  follow?(action: Action | undefined): void;
}

export function replayOf(actions: readonly Action[]): Policy {
  let position = 0;
  return { next: () => actions[position++] };
}

/** Bounds the added deliveries, in case the nodes answer each other without end. */
const addedDeliveriesMax = 5000;

/**
 * Replays the actions. On the given links, a message that no action delivers arrives at once
 * instead of being lost.
 */
export function losslessReplayOf(
  { outbox }: EpisodeState,
  actions: readonly Action[],
  links: readonly Link[],
): Policy {
  const lossless = new Set(links.map((link) => link.join()));
  const delivered = new Set(
    actions.flatMap((one) =>
      one.do === 'deliver' ? [one.from, one.node, one.by, one.nth].join() : [],
    ),
  );
  const lastId = actions.reduce((last, { id }) => Math.max(last, id), 0);
  const replay = replayOf(actions);
  let [outboxPosition, added] = [0, 0];
  return {
    next() {
      for (
        let sent = outbox[outboxPosition];
        sent && added < addedDeliveriesMax;
        sent = outbox[outboxPosition]
      ) {
        outboxPosition += 1;
        const [from, node, { by, nth, shape }] = [sent.from.name, sent.to.name, sent];
        if (lossless.has([from, node].join()) && !delivered.has([from, node, by, nth].join()))
          return { do: 'deliver', id: lastId + ++added, node, from, by, nth, shape };
      }
      return replay.next();
    },
  };
}
