/**
 * Describes a node that an episode has left running, so that the step loop can continue it in the
 * final phase.
 */

import type { Effect } from '../contract.ts';
import { type EpisodeNode, isMessage, type Message } from '../explorer/node.ts';
import type { Running } from '../replica.ts';

/** Returns the messages that have reached the node, but that it has not handled yet. */
export const queuedMessagesOf = ({ queued }: EpisodeNode): Message[] => queued.filter(isMessage);

/** Returns the node's role, timers and unfinished effects, including its messages to itself. */
export function runningOf(node: EpisodeNode): Running {
  const { name, role, term, members, deadlines, unreportedSyncs, disk, held = [] } = node;
  const toItself = queuedMessagesOf(node)
    .filter(({ from }) => from === node)
    .map(({ body }): Effect => ({ type: 'send', node: name, to: name, body }));
  const effects = [...toItself, ...disk.unsynced, ...held];
  return { role, term, members, deadlines, effects, unreportedSyncs };
}
