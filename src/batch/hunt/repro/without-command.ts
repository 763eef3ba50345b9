/**
 * Masks a client's command in the name of an event. A log line that quotes a command shows that its
 * statement ran, whichever operation the clients had sent. Other words stay, even in quotes: they
 * may be the message of a structured log, or the type of a message between nodes.
 */

import { logLineMark } from '../../../run/triggers/observer.ts';

/** `append` is omitted, because it is also a message of Raft. */
const operations = ['read', 'write', 'cas', 'delete', 'add', 'get', 'put', 'set'];

/** The template of a long line may end within the name of an operation. */
const beginnings = operations.flatMap((name) => Array.from(name, (_, i) => name.slice(0, i + 1)));

const named = `(?:${operations.join('|')})`;
const quoted = String.raw`(?<=["'])(?:${named}(?=\\*["'])|(?:${beginnings.join('|')})\\*$)`;

const command = new RegExp(
  [
    // The operands follow in the same object, unless that object is the whole line.
    String.raw`(?<=.\{[^{}]*)${quoted}[^}]*`,
    quoted,
    // The form of the glue, such as `write/7.31/k0/12`.
    String.raw`\b${named}/#[\w#./%-]*`,
  ].join('|'),
  'gi',
);

/** Names of operations differ in length, so the templates of one statement end at other places. */
const keptCharacters = 90;

export function withoutCommand(event: string): string {
  if (!event.startsWith(logLineMark)) return event;
  const text = event.slice(logLineMark.length + 1, -1);
  const masked = text.replace(command, '#');
  if (masked === text) return event;
  // A longer command may have pushed the closing brackets out of the template.
  return `${logLineMark}"${masked.slice(0, keptCharacters).replace(/[\\"')\]}]+$/, '')}"`;
}
