/**
 * Infers the roles of Raft nodes that report none from the messages that they send: only a
 * candidate requests votes, and only a leader sends entries. It needs a mapping (`Mapped`), which
 * says which of the program's messages and fields correspond to those of Raft.
 */

import { namedMessage } from '#reports/trace/message-text';
import type { EventSources } from '../../system-kind/events/recorder.ts';
import { partsOf } from '../../system-kind/messages/batch.ts';
import { Directions } from '../../system-kind/messages/direction.ts';
import { type Inferred, sourcesWith } from '../../system-kind/messages/inferred.ts';
import type { Mapped, MessageKey } from '../../system-kind/messages/mapping.ts';
import { Matcher } from '../../system-kind/messages/matcher.ts';
import { type SentMessage, unbatched } from '../../system-kind/messages/message.ts';
import { unwrapped } from '../../system-kind/messages/presets.ts';
import { opened } from '../../system-kind/messages/values.ts';
import type { Effect } from './contract.ts';
import type { Payload } from './payload.ts';

type RoleEffect = Extract<Effect, { type: 'role' }>;

/** Returns the effect that the sender of a message would have reported, if its role has changed. */
export type RoleReader = (
  node: string,
  known: { readonly role: string; readonly term: number },
  body: Payload,
) => RoleEffect | undefined;

const senderRoles: Partial<Record<MessageKey, RoleEffect['role']>> = {
  requestVote: 'candidate',
  appendEntries: 'leader',
  installSnapshot: 'leader',
  vote: 'follower',
  appended: 'follower',
  rejected: 'follower',
};

/**
 * Returns whether the inferred role is a change that can follow the known one. The check is needed
 * because a thread may send a message after its node has already changed its role.
 */
const isValidRoleChange = (
  known: Parameters<RoleReader>[1],
  { role, term }: RoleEffect,
): boolean =>
  // Within one term, no node becomes a candidate, and no leader steps down.
  term === known.term
    ? role !== known.role && role !== 'candidate' && known.role !== 'leader'
    : term > known.term;

function roleReaderOf(mapped: readonly Mapped[]): RoleReader {
  const library = mapped[0]?.library;
  const matchers = mapped.flatMap((one) => (one.mapping.type ? new Matcher(one) : []));
  const directions = new Directions(mapped);
  function effectOf(node: string, sent: SentMessage): RoleEffect | undefined {
    const message = library ? unwrapped(library, sent) : sent;
    const { label, qualified, fields } = message;
    const all = matchers.filter(
      (one) => [label, qualified].includes(one.mapped.mapping.type) && one.match(fields),
    );
    const matching = directions.filter(all, (one) => one.mapped, message);
    const [first] = matching;
    if (!first || matching.some((one) => one.mapped.kind === 'preVote')) return undefined;
    const [role, term] = [senderRoles[first.mapped.kind], Number(first.match(fields)?.ballot)];
    return role && Number.isSafeInteger(term)
      ? { type: 'role', node, role, term, isFromMessage: true }
      : undefined;
  }
  // A body may be a batch, so it is split into messages. The last that changes the role counts.
  return (node, known, body) =>
    unbatched(opened(body.value))
      .map((fields) => ({
        from: node,
        to: node,
        label: 'message',
        fields,
        ...namedMessage(fields),
      }))
      .flatMap((sent) => partsOf(sent, mapped[0]?.traffic.batch) ?? sent)
      .map((sent) => effectOf(node, sent))
      .findLast((effect) => effect && isValidRoleChange(known, effect));
}

/**
 * Returns a role reader if a hunt has seen that the nodes report no roles, and otherwise undefined.
 */
export const roleReaderFor = (
  sources: EventSources,
  inferred: Inferred | undefined,
): RoleReader | undefined =>
  inferred?.roles && roleReaderOf(sourcesWith(sources, inferred).mapped ?? []);
