/**
 * What mapped messages show of the replicated logs. A node holds the entries that it sends, and
 * those that it acknowledges. Nothing is inferred from the protocol's rules, which it may break.
 */

import { getOrCreate } from '#packages/core/maps';
import { shorten } from '#reports/kit/text';
import { differ } from '#reports/state/replica';
import type { LogEntry, Observation, StateChange } from '#reports/state/types';
import { fieldsOf } from '#reports/trace/message-fields';
import { fieldsText } from '#reports/trace/message-text';
import { type Mapped, messageKinds } from '../../system-kind/messages/mapping.ts';
import { type Content, Matcher } from '../../system-kind/messages/matcher.ts';
import type { Receipt, SentMessage } from '../../system-kind/messages/message.ts';
import {
  fieldsIn,
  integerOf,
  opened,
  scalarText,
  stepsOf,
  valueAt,
} from '../../system-kind/messages/values.ts';

/** An append, or an accept request. */
interface Offer {
  readonly kind: Mapped['kind'];
  readonly content: Content;
  readonly entries: readonly LogEntry[];
  /** Maelstrom's `msg_id`. */
  readonly id: string | undefined;
  readonly arrivalMs: number;
}

const commandMax = 160;
/** Of one link. Many requests never get a response. */
const openMax = 256;

function commandIn(root: unknown, paths: string | readonly string[] = []): string | undefined {
  const texts = [paths].flat().map((path) => {
    const value = opened(valueAt(root, stepsOf(path)));
    return fieldsText(fieldsOf(value, { values: 20, characters: 24 }), commandMax);
  });
  return shorten(texts.join(' ').trim(), commandMax) || (texts.length > 0 ? 'empty' : undefined);
}

function entriesIn({ kind, mapping }: Mapped, content: Content, fields: unknown): LogEntry[] {
  const { entries = [], slot, ballot, value: checksum } = content;
  if (kind !== 'appendEntries') {
    const index = integerOf(slot);
    const text = commandIn(fields, mapping.value);
    return index === undefined ? [] : [{ index, ballot, checksum, text }];
  }
  const items = [opened(valueAt(fields, stepsOf(String(mapping.entries)))) || []].flat();
  return entries.map(({ index, term, value }, at) => ({
    index,
    term,
    checksum: value,
    text: value && commandIn(items.at(at - entries.length), mapping.entryValue),
  }));
}

const lastIndexOf = (offer: Offer | undefined): number | undefined => offer?.entries.at(-1)?.index;

/** Such as etcd's `index`, or `match_index`. */
const indexesIn = (fields: unknown): unknown[] =>
  [...fieldsIn(fields)].flatMap(([path, value]) =>
    /(^|\.)(match\w*|index)$/i.test(path) ? (integerOf(value) ?? []) : [],
  );

export class Replication {
  readonly #matchers: readonly Matcher[];
  readonly #emit: (change: StateChange) => void;
  readonly #offers = new WeakMap<Receipt, Offer>();
  /** By receiver and sender. */
  readonly #open = new Map<string, Map<string, Offer[]>>();
  /** By node, and by group and subject: what was last emitted. Most messages repeat it. */
  readonly #known = new Map<string, Map<string, string>>();
  /** By node, group and index: those that were emitted. */
  readonly #entries = new Map<string, Map<string | undefined, Map<number, LogEntry>>>();

  constructor(mapped: readonly Mapped[], emit: (change: StateChange) => void) {
    const kinds = ['appendEntries', 'appended', 'accept', 'accepted', 'decide'];
    this.#matchers = mapped.flatMap((one) => (kinds.includes(one.kind) ? new Matcher(one) : []));
    this.#emit = emit;
  }

  started(node: string): void {
    this.#known.delete(node);
    this.#entries.delete(node);
    this.#open.delete(node);
  }

  /** `arrivalMs` is infinite for a lost message. */
  read(message: SentMessage, timeMs: number, arrivalMs: number): Receipt {
    const { from, to, label, fields } = message;
    const receipt = { arrive: () => undefined };
    const show = (seen: Observation): void => this.#show(from, timeMs, seen);
    for (const matcher of this.#matchers) {
      const { kind, mapping } = matcher.mapped;
      const isRequest = messageKinds[kind].respondsTo === undefined;
      const content = isRequest && mapping.type === label ? matcher.match(fields) : undefined;
      if (content === undefined) continue;
      const { group, commit, value } = content;
      const entries = entriesIn(matcher.mapped, content, fields);
      if (kind === 'decide') {
        if (value) show({ group, entries: entries.map((one) => ({ ...one, isDecided: true })) });
        continue;
      }
      if (kind === 'appendEntries') show({ group, entries, sentCommit: commit });
      const id = scalarText(valueAt(fields, ['msg_id']));
      const offer = { kind, content, entries, id, arrivalMs };
      this.#offers.set(receipt, offer);
      const open = this.#openAt(to, from);
      if (arrivalMs < Infinity && open.push(offer) > openMax) open.shift();
    }
    if (!this.#offers.has(receipt)) this.#readResponse(message, timeMs).forEach(show);
    return receipt;
  }

  #openAt(node: string, sender: string): Offer[] {
    const links = getOrCreate(this.#open, node, () => new Map<string, Offer[]>());
    return getOrCreate(links, sender, () => []);
  }

  #readResponse(message: SentMessage, timeMs: number): Observation[] {
    const { from, to, label, fields, request } = message;
    const open = this.#openAt(from, to);
    const replyTo = scalarText(valueAt(fields, ['in_reply_to']));
    const paired = replyTo
      ? open.findLast(({ id }) => id === replyTo)
      : request && this.#offers.get(request);
    const matchers = this.#matchers.filter(({ mapped: { kind, mapping } }) => {
      const { respondsTo } = messageKinds[kind];
      return respondsTo && (mapping.type ? mapping.type === label : paired?.kind === respondsTo);
    });
    const own = matchers.map((one) => one.match(fields)).find(Boolean);
    if (own === undefined) {
      if (matchers[0]?.mapped.kind !== 'appended') return [];
      if (paired === undefined)
        open.splice(0, open.length, ...open.filter((one) => one.arrivalMs > timeMs));
      const [first] = paired?.entries ?? [];
      const place = first ? ` at index ${first.index}, term ${first.term}` : '';
      return [{ group: paired?.content.group, rejected: `an append of ${to}${place}` }];
    }
    const offer = paired ?? takeAcknowledged(open, own, fields, timeMs);
    if (offer === undefined) return [];
    const { entries, content } = offer;
    const { group, commit } = content;
    if (offer.kind === 'accept') return [{ group, entries }];
    const toldCommit = commit && Math.min(commit, lastIndexOf(offer) ?? 0);
    return [
      { group, role: 'follower', term: own.ballot },
      { group, entries, toldCommit, rejected: '' },
    ];
  }

  /** The retransmissions of a stall would otherwise crowd out the rest of the run. */
  #newEntries(node: string, { group, entries = [] }: Observation): LogEntry[] {
    const groups = getOrCreate(this.#entries, node, () => new Map());
    const log: Map<number, LogEntry> = getOrCreate(groups, group, () => new Map());
    return entries.filter((entry) => {
      const old = log.get(entry.index);
      const fields = ['term', 'ballot', 'checksum', 'isDecided'] as const;
      if (old && fields.every((key) => (entry[key] ?? old[key]) === old[key])) return false;
      // A replacement also drops the later entries from the page.
      if (old && differ(old, entry)) log.clear();
      log.set(entry.index, entry);
      return true;
    });
  }

  #show(node: string, timeMs: number, all: Observation): void {
    const seen = { ...all, entries: this.#newEntries(node, all) };
    const known = getOrCreate(this.#known, node, () => new Map<string, string>());
    const [key, text] = [`${seen.group} ${seen.role}`, JSON.stringify(seen)];
    if (known.get(key) !== text || seen.rejected) this.#emit({ ...seen, node, timeMs });
    known.set(key, text);
  }
}

/**
 * The request of a response that is a message of its own: the one whose last index it names, or
 * else the only one that it can belong to.
 */
function takeAcknowledged(
  open: Offer[],
  { group, ballot, slot }: Content,
  fields: unknown,
  timeMs: number,
): Offer | undefined {
  const arrived = open.filter(
    ({ content, arrivalMs }) =>
      arrivalMs <= timeMs &&
      content.group === group &&
      content.ballot === ballot &&
      (slot ?? content.slot) === content.slot,
  );
  const named = slot === undefined ? indexesIn(fields) : [];
  const possible = arrived.filter((one) => named.length === 0 || named.includes(lastIndexOf(one)));
  const [first] = possible;
  if (!first || possible.some((one) => lastIndexOf(one) !== lastIndexOf(first))) return undefined;
  open.splice(open.indexOf(first), 1);
  return first;
}
