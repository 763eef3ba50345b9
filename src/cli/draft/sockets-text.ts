/** The adapter of the server around a library that has its own sockets. */

import type { ServerDraft } from './sockets.ts';
import { fields, lineOf, stageLine } from './text.ts';

const request = (f: string, ...values: readonly string[]): string =>
  `send: ['${[f, '{clientId}.{requestNumber}', ...['key', ...values].map((one) => `{${one}|url}`)].join('/')}']`;

const rest = String.raw`
# electionTimeoutMs: 1000     # the library's shortest election timeout; if omitted, it is measured
tolerates: minority
# excludeFaults: [kill]     # if the library stores nothing
${stageLine}
values: integers     # this line and the next keep commands short; to test long ones, remove both
maxValueSize: 24

events:
  apply: 'event: applied (?<index>\d+) (?<value>\S+)'
  snapshot: 'event: installed snapshot (?<index>\d+)'
  # If the node reports its role to the glue:
  # leader: 'event: leader in term (?<term>\d+)'
  # candidate: 'event: candidate in term (?<term>\d+)'
  # follower: 'event: follower in term'

# The requests of the glue.
ready: { send: [PING] }
client:
  read: { ${request('read')} }
  write: { ${request('write', 'value')} }
  delete: { ${request('delete')} }
  cas: { ${request('cas', 'from', 'to')}, no: 0 }
  add: { ${request('add', 'delta')} }
  refused: REFUSED
  indeterminate: UNKNOWN
`;

/** `needsNamespaces`: the library may use UDP, or know its nodes by their addresses. */
export function socketsText(
  { words, go, env, note }: ServerDraft,
  {
    name,
    build,
    needsNamespaces,
  }: { name: string; build?: string | undefined; needsNamespaces: boolean },
): string {
  const command = `${lineOf(words)} {number} {dir} {client} {peer} {peers}`;
  return [
    "# See docs/own-sockets.md in Dissent's manual.",
    fields({ name, world: 'sim', repros: 'repros', build, go }),
    fields({ command }) + (note ? `     # ${note}` : ''),
    fields({ env, peers: '{number}={host}:{port}', cwd: '{dir}' }),
    `${needsNamespaces ? '' : '# '}network: namespaces     # for real processes that use UDP, or know each other by their addresses`,
    rest,
  ].join('\n');
}
