/** Passes the messages between Maelstrom nodes to the reader of `events.messages`. */

import { namedMessage } from '#reports/trace/message-text';
import { type MessageSink, type Receipt, unbatched } from '../system-kind/messages/message.ts';
import type { Message } from './protocol.ts';

export interface MessageHooks {
  /** `from` wrote the message, whatever its `src`. */
  onSend(message: Message, from: string): void;
  onReceive(message: Message): void;
}

export function messageHooksFor(sink: MessageSink, nodes: readonly string[]): MessageHooks {
  const receipts = new WeakMap<object, readonly Receipt[]>();
  return {
    onSend({ src, dest: to, body }, from) {
      if (src !== from || !nodes.includes(from) || !nodes.includes(to)) return;
      const read = (one: unknown): Receipt => {
        const { label = 'message', fields = one } = namedMessage(one) ?? {};
        return sink({ from, to, label, fields });
      };
      receipts.set(body, unbatched(body).map(read));
    },
    onReceive({ body }) {
      for (const receipt of receipts.get(body) ?? []) receipt.arrive('now');
    },
  };
}
