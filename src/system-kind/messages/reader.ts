/**
 * Reads protocol events from the messages between nodes.
 *
 * A message may leave its node long after it was composed, so the order of sending proves nothing.
 * But a response was composed after its request arrived, and thus after everything that the node
 * had sent by then. Its events record that in `composedAfter`.
 */

import type { Matched, MessageSummary } from '#checkers/invariants/log-event';
import { precedes } from '#checkers/invariants/rank';
import { shorten } from '#reports/kit/text';
import { fieldsOf } from '#reports/trace/message-fields';
import { fieldsText, isRecord } from '#reports/trace/message-text';
import { linesOf } from '../events/problems.ts';
import { type Mapped, type MessageKey, messageKinds } from './mapping.ts';
import { type Content, Matcher } from './matcher.ts';
import type { Receipt, SentMessage } from './message.ts';
import { OpenRequests } from './open-requests.ts';
import { Statements } from './statements.ts';
import { opened, scalarText, valueAt } from './values.ts';

type Subject = Pick<Content, 'group' | 'ballot' | 'slot'>;

interface Request extends Receipt {
  /** Undefined if no mapping matched it. */
  subject?: Subject & { readonly kind: MessageKey };
  /** How many messages had been sent when it arrived. */
  arrivedAfter?: number;
}

const lineMax = 240;
/** The types of the requests that carry a snapshot. */
const snapshotType =
  /(?:install|send|msg|^(?:(?:POST|PUT) .*\/)?)[_-]?snap(?:shot)?_?(?:req(?:uest)?|args|chunk)?$/i;
const typesMax = 20;
const unpaired =
  'matches only responses without a known request; map the request, and the term or ballot of a response that is a message of its own';

function lineOf({ label, fields }: SentMessage): string {
  const unwrapped = isRecord(fields)
    ? Object.fromEntries(Object.entries(fields).map(([name, one]) => [name, opened(one)]))
    : fields;
  const text = fieldsText(fieldsOf(unwrapped, { values: 40, characters: 32 }), Infinity);
  return shorten(`${label} ${text}`, lineMax);
}

/** An acceptor may respond to the learners, but a vote goes to its candidate. */
const arrivalKey = (
  kind: MessageKey,
  from: string,
  to: string,
  { group, ballot }: Subject,
): string => `${kind} ${kind === 'requestVote' ? from : ''} ${to} ${group}\n${ballot}\n`;

export class MessageReader {
  readonly #matchers: readonly Matcher[];
  readonly #emit: (node: string, event: Matched) => void;
  /** By node and group. */
  readonly #statements = new Map<string, Map<string | undefined, Statements>>();
  /** Of the first copy of each request, since a node may repeat its response to that one. */
  readonly #arrivals = new Map<string, number>();
  /** By kind, node and group: the highest term or ballot of the requests that have arrived. */
  readonly #highest = new Map<string, string>();
  /** By Maelstrom's `msg_id`. */
  readonly #open = new OpenRequests();
  readonly #matches = new Map<Matcher, { count: number; example: string; hasEntry: boolean }>();
  readonly #unpaired = new Set<Matcher>();
  readonly #types = new Set<string>();
  #sent = 0;
  #snapshots = 0;

  constructor(mapped: readonly Mapped[], emit: (node: string, event: Matched) => void) {
    this.#matchers = mapped.map((one) => new Matcher(one));
    this.#emit = emit;
  }

  started(node: string): void {
    this.#statements.delete(node);
  }

  read(message: SentMessage): Receipt {
    const { from, to, label, fields } = message;
    this.#sent += 1;
    if (this.#types.size < typesMax) this.#types.add(shorten(label, 60));
    const replyTo = scalarText(valueAt(fields, ['in_reply_to']));
    const request: Request | undefined =
      replyTo === undefined ? message.request : this.#open.take(`${to} ${from} ${replyTo}`);
    const receipt = this.#receipt(
      from,
      to,
      scalarText(valueAt(fields, ['msg_id'])),
      !request && snapshotType.test(label),
    );
    for (const matcher of this.#matchers) {
      const { kind, mapping } = matcher.mapped;
      const { respondsTo } = messageKinds[kind];
      if (
        mapping.type === undefined ? request?.subject?.kind !== respondsTo : mapping.type !== label
      )
        continue;
      const content = matcher.match(fields);
      // Terms begin at 1, so this one was not set, or marks a ping.
      if (content === undefined || (mapping.term !== undefined && Number(content.ballot) <= 0))
        continue;
      if (respondsTo !== undefined) this.#respond(matcher, message, content, request);
      else {
        const { group, ballot, slot } = content;
        receipt.subject ??= { kind, group, ballot, slot };
        // A deposed leader's thread may send the commit index that it learned from its successor.
        const isDeposed = content.commit !== undefined && this.#hasSeenHigher(kind, from, content);
        this.#state(matcher, message, isDeposed ? { ...content, commit: undefined } : content, 0);
      }
    }
    return receipt;
  }

  /** If the mappings are in a YAML file, their problems name its lines. */
  summary(undecoded: readonly string[], file = ''): MessageSummary {
    const mappings = this.#matchers.map((matcher) => {
      const { key, path } = matcher.mapped;
      const { count = 0, example } = this.#matches.get(matcher) ?? {};
      const problems = matcher.problems();
      if (count === 0 && this.#unpaired.has(matcher)) problems.push([path, unpaired]);
      return [key, { count, example, problems: linesOf('events', problems, file) }];
    });
    return {
      mappings: Object.fromEntries(mappings),
      types: [...this.#types],
      undecoded,
      ...(this.#snapshots > 0 && { snapshots: this.#snapshots }),
    };
  }

  #hasSeenHigher(kind: MessageKey, node: string, { group, ballot = '' }: Subject): boolean {
    const highest = this.#highest.get(`${kind} ${node} ${group}`) ?? ballot;
    return highest !== ballot && precedes(ballot, highest);
  }

  /** It must not keep the message alive. */
  #receipt(from: string, to: string, id: string | undefined, isSnapshot: boolean): Request {
    const receipt: Request = {
      arrive: (when) => {
        if (id !== undefined) this.#open.add(`${from} ${to} ${id}`, receipt);
        if (isSnapshot && receipt.arrivedAfter === undefined) this.#snapshots += 1;
        receipt.arrivedAfter ??= when === 'now' ? this.#sent : 0;
        const { subject, arrivedAfter } = receipt;
        if (subject === undefined) return;
        const { kind, group, ballot = '' } = subject;
        if (!this.#hasSeenHigher(kind, to, subject))
          this.#highest.set(`${kind} ${to} ${group}`, ballot);
        const key = arrivalKey(kind, from, to, subject);
        for (const one of subject.slot === undefined ? [key] : [key, key + subject.slot])
          if (arrivedAfter < (this.#arrivals.get(one) ?? Infinity))
            this.#arrivals.set(one, arrivedAfter);
      },
    };
    return receipt;
  }

  #respond(
    matcher: Matcher,
    message: SentMessage,
    own: Content,
    request: Request | undefined,
  ): void {
    const { kind, mapping } = matcher.mapped;
    const respondsTo = messageKinds[kind].respondsTo as MessageKey;
    const asked = request?.subject;
    const content = {
      group: own.group ?? asked?.group,
      // Some voters respond with the term that they had before the request.
      ballot: kind === 'vote' && !mapping.type ? asked?.ballot : (own.ballot ?? asked?.ballot),
      slot: own.slot ?? asked?.slot,
    };
    const key = arrivalKey(respondsTo, message.to, message.from, content) + (content.slot ?? '');
    const arrivedAfter =
      kind === 'appended' && mapping.type === undefined
        ? request?.arrivedAfter
        : this.#arrivals.get(key);
    // The response to a pre-vote may look like a vote.
    const isForOther = request !== undefined && asked?.kind !== respondsTo;
    // A promise for an unknown slot must not pass for one that covers all slots.
    const lacksSlot =
      content.slot === undefined &&
      this.#matchers.some(({ mapped }) => mapped.kind === 'prepare' && mapped.mapping.slot);
    if (arrivedAfter === undefined || isForOther || lacksSlot) this.#unpaired.add(matcher);
    else this.#state(matcher, message, content, arrivedAfter);
  }

  #state(matcher: Matcher, message: SentMessage, content: Content, composedAfter: number): void {
    const { from, to, label } = message;
    const { group } = content;
    this.#count(matcher, message, content.entries?.at(-1)?.value !== undefined);
    const groups = this.#statements.get(from) ?? new Map<string | undefined, Statements>();
    const statements = groups.get(group) ?? new Statements(from);
    this.#statements.set(from, groups.set(group, statements));
    const events = statements.of(matcher.mapped.kind, content, to);
    if (events.length === 0) return;
    const origin = {
      group,
      line: lineOf(message),
      message: { to, label, number: this.#sent, composedAfter },
    };
    for (const event of events) this.#emit(from, Object.assign(event, origin));
  }

  /** An example with an entry shows more than a heartbeat. */
  #count(matcher: Matcher, message: SentMessage, hasEntry: boolean): void {
    const known = this.#matches.get(matcher);
    if (known && (known.hasEntry || !hasEntry)) known.count += 1;
    else {
      const example = `${message.from} → ${message.to}: ${lineOf(message)}`;
      this.#matches.set(matcher, { count: (known?.count ?? 0) + 1, example, hasEntry });
    }
  }
}
