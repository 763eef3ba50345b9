/**
 * Guesses the fields that state a position in a log. Names only suggest one: `lastLogIndex` may be
 * a length. So each is compared with the entries that the leaders sent.
 */

import type { Content } from '#checkers/protocol/step';
import type { MessageMapping } from '../../../system-kind/messages/mapping.ts';
import { type Matched, matchesOf, type NoteOmission } from './matches.ts';
import { numberIn, shifted, withAbsence } from './raft-log.ts';
import {
  type Fields,
  fieldNamed,
  isBoolean,
  isNumeric,
  type MessageType,
  marked,
  pathsIn,
  type Sample,
  sole,
  valueIn,
} from './samples.ts';

const names = {
  lastIndex: [
    /^(candidates?|c|my)?(last|latest)(log)?(entry)?(id|identifier)?(index|idx|ind|i|pos|position)$|^lli$/,
    /^(candidates?|c|last)?(log)?(index|idx|len|length|size)$/,
  ],
  lastTerm: [
    /^(candidates?|c|my)?(last|latest|log)(log)?(entry)?(id|identifier)?(term|epoch|t)$|^llt$/,
  ],
  match: /^(last)?(match(ed)?|ack(ed)?)(log)?(index|idx|ind|len|length)?$|^mi$/,
  /** Beside a paired request, these are usually the end of the log, whether or not it matches. */
  end: /^(last|current|next)?(log|appended|entry)?(index|idx)$|^next$/,
  /** A type that needs no flag, because rejections have another. */
  success: /(appended|accepted|success)$/i,
  conflict: /^(\w*conflict|\w*mismatch)$/i,
  snapshotIndex: [/^(last(included?|log|logid)?|snap(shot)?(last)?|meta(data)?)(index|idx)$/],
  snapshotTerm: [/^(last(included?|log)?|snap(shot)?(last)?|meta(data)?)term$/],
};

const fieldsOf = (matches: readonly Matched[]) => matches.map(({ sample }) => sample.fields);

/** The fields besides the term whose numbers vary. */
function numbersIn(matches: readonly Matched[], { term }: MessageMapping): string[] {
  const fields = fieldsOf(matches);
  const varies = (path: string): boolean =>
    new Set(fields.map((one) => numberIn(one, path))).size > 1;
  return pathsIn(fields, isNumeric).flatMap((path) =>
    path !== term && varies(path) ? (marked(fields, path) ?? []) : [],
  );
}

const leadershipOf = ({ sample, content }: Matched, leader = sample.message.from): string =>
  `${leader} ${content.group} ${content.ballot}`;

interface Exchange {
  readonly response: Sample;
  readonly append: Content;
  /** The last index that the leader had sent on this link. */
  readonly highest: number;
}

/** The sum of these fields with its offset, if it behaves like a match index. */
function matchIndexOf(
  paths: readonly string[],
  exchanges: readonly Exchange[],
): string | undefined {
  const gaps = exchanges.map(({ response, append, highest }) => {
    const stated = paths.reduce((sum, path) => sum + numberIn(response.fields, path), 0);
    return {
      hasEntries: append.lastIndex !== append.prevIndex,
      own: (append.lastIndex ?? 0) - stated,
      room: highest - stated,
    };
  });
  const filled = gaps.filter(({ hasEntries }) => hasEntries);
  const offset = [0, -1].find(
    (one) =>
      gaps.every(({ room }) => room >= one) &&
      2 * filled.filter(({ own }) => own === one).length > filled.length,
  );
  return offset === undefined ? undefined : shifted(paths.join(' + '), offset);
}

/** The only index that has a term of its own, such as `base.index` with `base.term`. */
function positionIn(all: readonly Fields[], { term }: MessageMapping): string[] {
  const paths = pathsIn(all, isNumeric).filter((path) => path !== term);
  const pairs = paths.flatMap((index) => {
    const wanted = index.toLowerCase().replace(/(index|idx)$/, 'term');
    const own = paths.find((path) => path !== index && path.toLowerCase() === wanted);
    return own === undefined ? [] : [[index, own]];
  });
  return sole(pairs) ?? [];
}

export class Positions {
  readonly #samples: readonly Sample[];
  readonly #omit: NoteOmission;
  readonly #appends: ReadonlyMap<string, readonly Matched[]>;
  readonly #startsAtZero: boolean;

  constructor(types: readonly MessageType[], append: MessageMapping, omit: NoteOmission) {
    this.#samples = types.flatMap(({ samples }) => samples).sort((a, b) => a.order - b.order);
    this.#omit = omit;
    const appends = matchesOf('appendEntries', append, this.#samples);
    this.#appends = Map.groupBy(appends, (one) => leadershipOf(one));
    this.#startsAtZero = appends.some(({ content }) => content.prevIndex === -1);
  }

  /** Where names do not tell, any field that agrees with the logs of the winners will do. */
  ofCandidate(mapping: MessageMapping): MessageMapping {
    const requests = matchesOf('requestVote', mapping, this.#samples);
    const fields = fieldsOf(requests);
    const [index, lastTerm] = [names.lastIndex, names.lastTerm].map((one) =>
      fieldNamed(fields, one),
    );
    if (index && lastTerm) return this.#endOfLog(requests, index, lastTerm, this.#omit);
    const others = numbersIn(requests, mapping);
    const fitting = (index ? [index] : others).flatMap((one) =>
      (lastTerm ? [lastTerm] : others)
        .filter((other) => other !== one)
        .map((other) => this.#endOfLog(requests, one, other, () => undefined, true))
        .filter(({ lastIndex }) => lastIndex),
    );
    return sole(fitting) ?? {};
  }

  /** A winner's log ended just before the first entry of its term. */
  #endOfLog(
    requests: readonly Matched[],
    index: string,
    lastTerm: string,
    omit: NoteOmission,
    needsEntries = false,
  ): MessageMapping {
    // A later copy may have been composed after the election.
    const won = [...Map.groupBy(requests, (one) => leadershipOf(one)).values()].flatMap(
      ([first]) => {
        const { sample, content } = first as Matched;
        const terms = this.#termsOf(first as Matched);
        const end = terms
          .entries()
          .reduce(
            (least, [at, term]) =>
              String(term) === content.ballot ? Math.min(least, at - 1) : least,
            Infinity,
          );
        const term = numberIn(sample.fields, lastTerm);
        const offset =
          (terms.get(end) ?? term) === term ? end - numberIn(sample.fields, index) : Number.NaN;
        return end < Infinity ? { offset, isEmpty: term <= 0 } : [];
      },
    );
    // An empty log may be stated as 0 in any convention, so it justifies no offset.
    const filled = won.filter(({ isEmpty }) => !isEmpty);
    const offset = sole([
      ...new Set((filled.length > 0 || needsEntries ? filled : won).map((one) => one.offset)),
    ]);
    if (offset === 0 || (filled.length > 0 && Math.abs(offset ?? 0) === 1))
      return {
        lastIndex: offset
          ? shifted(index, offset)
          : withAbsence(index, this.#startsAtZero && index.includes('.')),
        lastTerm,
      };
    const cause =
      won.length > 0
        ? 'differ from the end of the log that the winner then sent'
        : 'could not be compared with the log of a winner';
    omit('requestVote.lastIndex', `${index} and ${lastTerm} ${cause}`);
    return {};
  }

  /** An acknowledgement mostly names the last entry that was sent, and never a later one. */
  ofAcknowledgement(mapping: MessageMapping, excludesRejections: boolean): MessageMapping {
    const responses = this.#responses(mapping);
    const isPaired = responses.every(({ sample }) => sample.message.request);
    const index = fieldNamed(
      fieldsOf(responses),
      isPaired ? [names.match] : [names.match, names.end],
    );
    const isSuccess = mapping.when !== undefined || names.success.test(mapping.type ?? '');
    if (!isSuccess && !excludesRejections) return {};
    const exchanges = this.#exchanges(responses);
    const named = index && matchIndexOf([index], exchanges);
    // A paired response needs none, so a guess is not worth its risk.
    const paths = named || isPaired ? [] : numbersIn(responses, mapping);
    const sums = paths.flatMap((one, i) => paths.slice(i + 1).map((other) => [one, other]));
    const [single, sum] = [paths.map((one) => [one]), sums].map((all) =>
      sole(all.flatMap((one) => matchIndexOf(one, exchanges) ?? [])),
    );
    const found = named ?? single ?? sum;
    if (found !== undefined) return { index: found };
    if (index !== undefined)
      this.#omit(
        'appended.index',
        `${index} differs from the last index of the appends that it acknowledges`,
      );
    return {};
  }

  /** The opposite of the condition for success. Its indexes are often mere hints. */
  rejection(appended: MessageMapping): MessageMapping | undefined {
    const { when = {}, ...others } = appended;
    const conditions = Object.entries(when);
    const [flag, value] = conditions.find(([, one]) => isBoolean(one)) ?? conditions.at(-1) ?? [];
    if (flag === undefined) return undefined;
    const { [flag]: _, ...selector } = when;
    const all = fieldsOf(this.#responses({ ...others, when: selector }));
    const opposite = isBoolean(value)
      ? !value
      : all.map((one) => valueIn(one, flag)).find((one) => names.conflict.test(String(one)));
    if (opposite === undefined) return undefined;
    const path = marked(all, flag.replace(/\?$/, '')) ?? flag;
    const rejected = { ...appended, when: { ...selector, [path]: opposite as boolean | string } };
    if (this.#responses(appended).some(({ sample }) => sample.message.request)) return rejected;
    // Without its request, it must say which append it rejects.
    const prevIndex = this.#rejectedIndex(rejected);
    return prevIndex === undefined ? undefined : { ...rejected, prevIndex };
  }

  /** Both responses, if this type is a rejection: it mostly makes the leader go back in its log. */
  rejectionOfType(
    mapping: MessageMapping,
    appended: MessageMapping,
  ): Record<'appended' | 'rejected', MessageMapping> | undefined {
    const own = this.#responses(mapping);
    // A later sample adds nothing, and each takes a search.
    const exchanges = this.#exchanges(own.filter(({ sample }) => !sample.isLost).slice(0, 50));
    const retreats = exchanges.filter(({ response: { message, order }, append }) => {
      const next = this.#appends
        .get(`${message.to} ${append.group} ${append.ballot}`)
        ?.find(({ sample }) => sample.message.to === message.from && sample.order > order);
      return (next?.content.prevIndex ?? Infinity) < (append.prevIndex ?? 0);
    });
    if (2 * retreats.length <= exchanges.length) return undefined;
    const rejections = new Set(own.map(({ sample }) => sample));
    const successes = this.#responses(appended).filter(({ sample }) => !rejections.has(sample));
    const type = sole([...new Set(successes.map(({ sample }) => sample.message.label))]);
    const isPaired = own.every(({ sample }) => sample.message.request);
    const prevIndex = isPaired ? undefined : this.#rejectedIndex(mapping);
    if (type === undefined || !(isPaired || prevIndex)) return undefined;
    return { appended: { type, ...appended }, rejected: { ...mapping, prevIndex } };
  }

  /** A hint may equal the previous index of a later append, but not always of an earlier one. */
  #rejectedIndex(mapping: MessageMapping): string | undefined {
    const rejections = this.#responses(mapping).flatMap((one) => {
      const { from, to } = one.sample.message;
      const earlier = (this.#appends.get(leadershipOf(one, to)) ?? []).filter(
        ({ sample }) => sample.message.to === from && sample.order < one.sample.order,
      );
      const indexes = new Set(earlier.map(({ content }) => content.prevIndex));
      return indexes.size > 0 ? { fields: one.sample.fields, indexes } : [];
    });
    const all = rejections.map(({ fields }) => fields);
    const fits = (path: string): boolean =>
      rejections.every(({ fields, indexes }) => indexes.has(numberIn(fields, path))) &&
      // Only the first appends of a leader tell the two apart.
      rejections.some(({ fields, indexes }) => indexes.size === 1 && numberIn(fields, path) > 0);
    return marked(
      all,
      sole(pathsIn(all, isNumeric).filter((path) => path !== mapping.term && fits(path))),
    );
  }

  /** A snapshot ends at an entry of the leader's log. */
  snapshot(mapping: MessageMapping): MessageMapping | undefined {
    const requests = matchesOf('installSnapshot', mapping, this.#samples);
    const all = fieldsOf(requests);
    const named = [names.snapshotIndex, names.snapshotTerm].map((one) => fieldNamed(all, one));
    const [lastIndex, lastTerm] = named[0] ? named : positionIn(all, mapping);
    if (lastIndex === undefined) {
      this.#omit('installSnapshot', 'no field is known to be its last index');
      return undefined;
    }
    const fits = Map.groupBy(requests, (one) => leadershipOf(one))
      .values()
      .every((own) => {
        const terms = this.#termsOf(own[0] as Matched);
        const end = terms.keys().reduce((a, b) => Math.max(a, b), 0) || Infinity;
        return own.every(({ sample: { fields } }) => {
          const [index, term] = [numberIn(fields, lastIndex), numberIn(fields, lastTerm)];
          return index <= end && (lastTerm === undefined || (terms.get(index) ?? term) === term);
        });
      });
    if (fits) return { ...mapping, lastIndex, lastTerm };
    this.#omit('installSnapshot', `${lastIndex} does not name an entry of the leader's log`);
    return undefined;
  }

  /** By index, in the log that the sender showed as the leader of that term. */
  #termsOf(message: Matched): Map<number, number> {
    const appends = this.#appends.get(leadershipOf(message)) ?? [];
    return new Map(
      appends
        .flatMap(({ content }) => content.entries ?? [])
        .map(({ index, term }) => [index, term]),
    );
  }

  #responses(mapping: MessageMapping): Matched[] {
    return matchesOf('appended', mapping, this.#samples, [...this.#appends.values()].flat());
  }

  /** Each response with its append, or else with the latest on its link. */
  #exchanges(responses: readonly Matched[]): Exchange[] {
    const appends = [...this.#appends.values()].flat();
    const contents = new Map<unknown, Content>(
      appends.map(({ sample, content }) => [sample, content]),
    );
    const links = new Map<string, { append: Content; highest: number }>();
    return [...appends, ...responses]
      .sort((a, b) => a.sample.order - b.sample.order)
      .flatMap((one) => {
        const { sample, content } = one;
        const { from, to, request } = sample.message;
        if (contents.has(sample)) {
          const key = `${to} ${leadershipOf(one)}`;
          links.set(key, {
            append: content,
            highest: Math.max(links.get(key)?.highest ?? 0, content.lastIndex ?? 0),
          });
          return [];
        }
        const paired = contents.get(request);
        const link = links.get(
          `${from} ${leadershipOf({ sample, content: paired ?? content }, to)}`,
        );
        return link
          ? { response: sample, append: paired ?? link.append, highest: link.highest }
          : [];
      });
  }
}
