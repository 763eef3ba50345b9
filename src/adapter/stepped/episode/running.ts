/** Describes a node that an episode has left running, for the driver of the final phase. */

import { commonStartMs } from '../clock.ts';
import type { Effect } from '../contract.ts';
import { isMessage, type Message, type WorldNode } from '../explorer/node.ts';
import type { Running } from '../replica.ts';

/** The messages that have reached the node, and that it has not handled yet. */
export const queuedMessagesOf = ({ queued }: WorldNode): Message[] => queued.filter(isMessage);

export function runningOf(node: WorldNode): Running {
  const { name, role, term, members, timerMs, owedSyncs, unsynced, held = [] } = node;
  const toItself = queuedMessagesOf(node)
    .filter(({ from }) => from === node)
    .map(({ body }): Effect => ({ type: 'send', node: name, to: name, body }));
  const effects = [...toItself, ...unsynced, ...held];
  const nextTickMs = commonStartMs + node.nextTickMs;
  return { role, term, members, nextTickMs, timerMs, effects, owedSyncs };
}
