/**
 * Turns what a program's own clients did, other than their messages, into events of the timeline.
 */

import { plain } from '../kit/text.ts';
import type { RunEvent } from '../run/types.ts';
import type { ClientEventKind, LoggedEvent } from './event-log.ts';
import { parseJson } from './message-text.ts';

type Logged = LoggedEvent & { readonly kind: Exclude<ClientEventKind, 'call'> };

function wordsOf({ kind, node, to, text }: Logged): Pick<RunEvent, 'text'> & Partial<RunEvent> {
  switch (kind) {
    case 'request': {
      const words = [parseJson(text)].flat().map((word) => plain(String(word)));
      const [f, key = ''] = words;
      const label = words.join(' ');
      return { label, text: `began “${label}”`, key, isRead: f === 'read' };
    }
    case 'return':
      return { label: 'returns', text };
    case 'disconnect':
      return { label: 'disconnected', text: `lost its connection to ${to}` };
    case 'client-fault':
      return { label: 'fault', text };
    case 'client-crash':
      return { label: 'crash', text: 'crashed' };
    case 'applied':
      return { label: `applies ${text}`, text: `applied index ${text}`, index: Number(text) };
    case 'late-call':
      return {
        node: plain(to ?? ''),
        label: 'late request',
        text: `received a request of ${node} after its connection had broken`,
      };
  }
}

export function clientEvent(event: Logged): RunEvent {
  const { timeNs, node, kind: stage, request } = event;
  const words = wordsOf(event);
  const at = { timeMs: timeNs / 1e6, node: plain(node) };
  return { ...at, kind: 'protocol', stage, request, ...words, text: plain(words.text) };
}
