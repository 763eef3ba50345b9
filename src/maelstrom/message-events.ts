/** Passes the messages between Maelstrom nodes to the reader of `events.messages`. */

import { namedMessage } from '#reports/trace/message-text';
import { type MessageSink, type Receipt, unbatched } from '../system-kind/messages/message.ts';
import type { Message } from './protocol.ts';

export interface MessageHooks {
  /** `from` wrote the message, whatever its `src`, in a process that may have stopped since. */
  onSend(message: Message, from: string, hasStopped?: boolean): void;
  onReceive(message: Message): void;
}

export function messageHooksFor(sink: MessageSink, nodes: readonly string[]): MessageHooks {
  const receipts = new WeakMap<object, readonly Receipt[]>();
  return {
    onSend({ src, dest: to, body }, from, hasStopped = false) {
      if (!nodes.includes(src) || !nodes.includes(from) || !nodes.includes(to)) return;
      // Neither may count for the process that now has this name, but the receiver acts on both.
      if (hasStopped || src !== from) {
        const label = hasStopped ? 'the last output of a process' : 'relayed by another node';
        const notice = { from: src, to, label, fields: undefined, isUndecoded: true } as const;
        receipts.set(body, [{ arrive: (when) => sink(notice).arrive(when) }]);
        return;
      }
      const read = (fields: unknown): Receipt =>
        sink({ from, to, label: 'message', fields, ...namedMessage(fields) });
      receipts.set(body, unbatched(body).map(read));
    },
    onReceive({ body }) {
      for (const receipt of receipts.get(body) ?? []) receipt.arrive('now');
    },
  };
}
