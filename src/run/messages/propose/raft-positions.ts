/**
 * Guesses the fields that state a position in a log. Names only suggest one: `lastLogIndex` may be
 * a length. So each is compared with the entries that the leaders sent.
 */

import type { Content } from '#checkers/protocol/step';
import type { MessageMapping } from '../../../system-kind/messages/mapping.ts';
import { stepsOf } from '../../../system-kind/messages/values.ts';
import { fractionOf } from './columns.ts';
import { type Matched, matchesOf, type NoteField } from './matches.ts';
import { numberIn, shifted, withAbsence } from './raft-log.ts';
import {
  type Fields,
  fieldNamed,
  isBoolean,
  isNumeric,
  marked,
  normalized,
  parentOf,
  pathsIn,
  type Sample,
  sole,
} from './samples.ts';
import { statusesAt } from './statuses.ts';

const names = {
  lastIndex: [
    /^(candidates?|c|my)?(last|latest)(log)?(entry)?(id|identifier)?(index|idx|ind|i|pos|position)$|^lli$/,
    /^(candidates?|c|last)?(log)?(index|idx|len|length|size)$/,
  ],
  lastTerm: [
    /^(candidates?|c|my)?(last|latest|log)(log)?(entry)?(id|identifier)?(term|epoch|t)$|^llt$/,
  ],
  match: /^(last)?(match(ed)?|ack(ed)?|accepted)(log)?(index|idx|ind|len|length)?$|^mi$/,
  /** Beside a paired request, these are usually the end of the log, whether or not it matches. */
  end: /^(last|current|next)?(log|appended|entry)?(index|idx)$|^next$/,
  /** A type that needs no flag, because rejections have another. */
  success: /(appended|accepted|success)$/i,
  conflict: /^(\w*conflict|\w*mismatch)$/i,
  snapshotIndex: [/^(last(included?|log|logid)?|snap(shot)?(last)?|meta(data)?)(index|idx)$/],
  snapshotTerm: [/^(last(included?|log)?|snap(shot)?(last)?|meta(data)?)term$/],
};

/** Whether the index of a mapping is one field whose name says that it is a match index. */
export const isNamedMatchIndex = (index: string): boolean =>
  stepsOf(index).some((name) => names.match.test(normalized(name)));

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

/** The request of a candidate that was elected, and the append that shows where its log ended. */
interface Win {
  readonly request: Sample;
  readonly append: Sample;
  readonly end: number;
  /** Of the entry at `end`, if an append shows it. */
  readonly term: number | undefined;
}

/** Compares two fields of each winner's request with the end of its log. */
const statedEnds = (wins: readonly Win[], index: string, lastTerm: string) =>
  wins.map((win) => {
    const term = numberIn(win.request.fields, lastTerm);
    const offset = win.end - numberIn(win.request.fields, index);
    return {
      win,
      offset,
      hasTerm: (win.term ?? term) === term,
      isEmpty: win.term === undefined && (term <= 0 || win.end < 0),
    };
  });

interface Exchange {
  readonly response: Sample;
  readonly request: Sample;
  readonly append: Content;
  /** The last index that the leader had sent on this link. */
  readonly highest: number;
}

/** The sum of these fields with its offset, if it behaves like a match index. */
function matchIndexOf(
  paths: readonly string[],
  exchanges: readonly Exchange[],
): string | undefined {
  // With several appends in flight, only the last response is likely to be that of the latest.
  const lastResponses = new Map(exchanges.map(({ request, response }) => [request, response]));
  const gaps = exchanges.map(({ request, response, append, highest }) => {
    const stated = paths.reduce((sum, path) => sum + numberIn(response.fields, path), 0);
    return {
      isTelling: append.lastIndex !== append.prevIndex && lastResponses.get(request) === response,
      own: (append.lastIndex ?? 0) - stated,
      room: highest - stated,
    };
  });
  const filled = gaps.filter(({ isTelling }) => isTelling);
  const offset = [0, -1].find(
    (one) =>
      gaps.every(({ room }) => room >= one) &&
      2 * filled.filter(({ own }) => own === one).length > filled.length,
  );
  return offset === undefined ? undefined : shifted(paths.join(' + '), offset);
}

/** Returns the fields, and the sums of two, that behave like a match index. */
function matchIndexesIn(
  responses: readonly Matched[],
  mapping: MessageMapping,
  exchanges: readonly Exchange[],
): [singles: string[], sums: string[]] {
  const paths = numbersIn(responses, mapping);
  const singles = paths.map((one) => matchIndexOf([one], exchanges));
  const addends = paths.filter((_, i) => singles[i] === undefined);
  const sums = addends.flatMap((one, i) =>
    addends.slice(i + 1).flatMap((other) => matchIndexOf([one, other], exchanges) ?? []),
  );
  return [singles.filter((one) => one !== undefined), sums];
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
  readonly #note: NoteField;
  readonly #appends: ReadonlyMap<string, readonly Matched[]>;
  readonly #startsAtZero: boolean;

  constructor(samples: readonly Sample[], append: MessageMapping, note: NoteField) {
    this.#samples = samples;
    this.#note = note;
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
    const wins = this.#wins(requests);
    if (index && lastTerm) return this.#namedEndOfLog(wins, index, lastTerm);
    const others = numbersIn(requests, mapping);
    const fitting = (index ? [index] : others).flatMap((one) =>
      (lastTerm ? [lastTerm] : others).flatMap((other) => {
        const filled = statedEnds(wins, one, other).filter(({ isEmpty }) => !isEmpty);
        const offset = sole([...new Set(filled.map((end) => end.offset))]) ?? Infinity;
        const fits = other !== one && Math.abs(offset) <= 1 && filled.every((end) => end.hasTerm);
        return fits ? this.#endOfLog(one, offset, other) : [];
      }),
    );
    return sole(fitting) ?? {};
  }

  /** A winner's log ended just before the first entry of its term. */
  #wins(requests: readonly Matched[]): Win[] {
    return [...Map.groupBy(requests, (one) => leadershipOf(one))].flatMap(
      ([leadership, copies]) => {
        // A later copy may have been composed after the election.
        const first = copies[0] as Matched;
        const terms = this.#termsOf(first);
        const end = terms
          .entries()
          .reduce(
            (least, [at, term]) =>
              String(term) === first.content.ballot ? Math.min(least, at - 1) : least,
            Infinity,
          );
        const append = this.#appends
          .get(leadership)
          ?.find(({ content }) => (content.lastIndex ?? 0) > end);
        return append
          ? { request: first.sample, append: append.sample, end, term: terms.get(end) }
          : [];
      },
    );
  }

  #endOfLog(index: string, offset: number, lastTerm: string): MessageMapping {
    const lastIndex = offset
      ? shifted(index, offset)
      : withAbsence(index, this.#startsAtZero && index.includes('.'));
    return { lastIndex, lastTerm };
  }

  #namedEndOfLog(wins: readonly Win[], index: string, lastTerm: string): MessageMapping {
    const ends = statedEnds(wins, index, lastTerm);
    // An empty log may be stated as 0 in any convention, so it justifies no offset.
    const filled = ends.filter(({ isEmpty }) => !isEmpty);
    if (filled.length === 0 && ends[0]?.offset !== 0) {
      this.#note(
        'requestVote.lastIndex',
        `${index} and ${lastTerm} could not be compared with the log of a winner`,
      );
      return {};
    }
    const offset = [0, -1, 1].find((one) => filled.some((end) => end.offset === one)) ?? 0;
    const wrong = filled.find((one) => one.offset !== offset || !one.hasTerm);
    if (wrong === undefined) return this.#endOfLog(index, offset, lastTerm);
    const { request, append, end, term } = wrong.win;
    // An index that is always off by the same amount may count from another base.
    const isMapped = wrong.offset === offset || ends.some((one) => one.offset !== wrong.offset);
    const stated = [index, lastTerm]
      .map((path) => `${path}=${numberIn(request.fields, path)}`)
      .join(' and ');
    this.#note(
      'requestVote.lastIndex',
      `${request.message.from} campaigned with ${stated}, but its log ended at index ${end}${term ? ` of term ${term}` : ''}`,
      { samples: [request, append], isMapped },
    );
    return isMapped ? this.#endOfLog(index, offset, lastTerm) : {};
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
    // Under a name such as `lastIndex`, the field may rightly be the end of the follower's log.
    const isMatch = index === fieldNamed(fieldsOf(responses), [names.match]);
    // A paired response needs no index, so a guess is not worth its risk.
    const [singles, sums] =
      (named && isMatch) || isPaired ? [[], []] : matchIndexesIn(responses, mapping, exchanges);
    // The end of a log is one field. A sum repeats the append, which only a match index does.
    const found = (named && isMatch ? named : sole(sums)) ?? named ?? sole(singles);
    if (found !== undefined) return { index: found };
    if (index === undefined) return {};
    const excessOf = ({ response, append }: Exchange): number =>
      numberIn(response.fields, index) - (append.lastIndex ?? 0);
    const wrong =
      exchanges.find((one) => numberIn(one.response.fields, index) > one.highest) ??
      exchanges.find((one) => isPaired && excessOf(one) !== 0);
    const isMapped = isMatch && fractionOf(exchanges, (one) => excessOf(one) === 0) > 0.5;
    this.#note(
      'appended.index',
      `${index} differs from the last index of the append that it acknowledges`,
      wrong && { samples: [wrong.request, wrong.response], isMapped },
    );
    return wrong && isMapped ? { index } : {};
  }

  /**
   * Returns every field, and every sum of two, that behaves like the match index of these
   * responses.
   */
  matchIndexes(mapping: MessageMapping): string[] {
    const responses = this.#responses(mapping);
    return matchIndexesIn(responses, mapping, this.#exchanges(responses)).toReversed().flat();
  }

  /** The opposite of the condition for success. Its indexes are often mere hints. */
  rejection(appended: MessageMapping): MessageMapping | undefined {
    const { when = {}, ...others } = appended;
    const conditions = Object.entries(when);
    const [flag, value] = conditions.find(([, one]) => isBoolean(one)) ?? conditions.at(-1) ?? [];
    if (flag === undefined) return undefined;
    const { [flag]: _, ...selector } = when;
    const responses = this.#responses({ ...others, when: selector });
    const path = value === '*' ? parentOf(flag) : flag.replace(/\?$/, '');
    const mappingOf = (status: MessageMapping['when']): MessageMapping => ({
      ...appended,
      when: { ...selector, ...status },
    });
    const statuses = statusesAt(
      responses.map(({ sample }) => sample),
      path,
    ).filter((one) => one[flag] !== value);
    const opposite = isBoolean(value)
      ? { [marked(fieldsOf(responses), path) ?? flag]: !value }
      : (sole(
          statuses.filter((one) => this.#makesLeaderRetreat(this.#responses(mappingOf(one)))),
        ) ?? statuses.find((one) => names.conflict.test(Object.values(one).join())));
    if (opposite === undefined) return undefined;
    const rejected = mappingOf(opposite);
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
    if (!this.#makesLeaderRetreat(own)) return undefined;
    const rejections = new Set(own.map(({ sample }) => sample));
    const successes = this.#responses(appended).filter(({ sample }) => !rejections.has(sample));
    const type = sole([...new Set(successes.map(({ sample }) => sample.message.label))]);
    const isPaired = own.every(({ sample }) => sample.message.request);
    const prevIndex = isPaired ? undefined : this.#rejectedIndex(mapping);
    if (type === undefined || !(isPaired || prevIndex)) return undefined;
    return { appended: { type, ...appended }, rejected: { ...mapping, prevIndex } };
  }

  /** Whether the leader mostly goes back in its log after these responses. */
  #makesLeaderRetreat(responses: readonly Matched[]): boolean {
    // A later sample adds nothing, and each takes a search.
    const exchanges = this.#exchanges(
      responses.filter(({ sample }) => !sample.isLost).slice(0, 50),
    );
    const retreats = exchanges.filter(({ response: { message, order }, append }) => {
      const next = this.#appends
        .get(`${message.to} ${append.group} ${append.ballot}`)
        ?.find(({ sample }) => sample.message.to === message.from && sample.order > order);
      return (next?.content.prevIndex ?? Infinity) < (append.prevIndex ?? 0);
    });
    return 2 * retreats.length > exchanges.length;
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
      this.#note('installSnapshot', 'no field is known to be its last index');
      return undefined;
    }
    const misfit = (offset: number): Matched | undefined =>
      [...Map.groupBy(requests, (one) => leadershipOf(one)).values()].flatMap((own) => {
        const terms = this.#termsOf(own[0] as Matched);
        const end = terms.keys().reduce((a, b) => Math.max(a, b), 0) || Infinity;
        return own.filter(({ sample: { fields } }) => {
          const [index, term] = [numberIn(fields, lastIndex) + offset, numberIn(fields, lastTerm)];
          return index > end || (lastTerm !== undefined && (terms.get(index) ?? term) !== term);
        });
      })[0];
    const wrong = misfit(0);
    // An index that fits with an offset may be a length, or count from another base.
    const isMapped = !wrong || Boolean(named[0] && misfit(-1) && misfit(1));
    if (wrong)
      this.#note(
        'installSnapshot',
        `${[lastIndex, lastTerm ?? []].flat().join(' with ')} does not name an entry of the leader's log`,
        { samples: [wrong.sample], isMapped },
      );
    return isMapped ? { ...mapping, lastIndex, lastTerm } : undefined;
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
    const links = new Map<string, { request: Sample; append: Content; highest: number }>();
    return [...appends, ...responses]
      .sort((a, b) => a.sample.order - b.sample.order)
      .flatMap((one) => {
        const { sample, content } = one;
        const { from, to, request } = sample.message;
        if (contents.has(sample)) {
          const key = `${to} ${leadershipOf(one)}`;
          links.set(key, {
            request: sample,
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
          ? {
              response: sample,
              request: paired ? (request as Sample) : link.request,
              append: paired ?? link.append,
              highest: link.highest,
            }
          : [];
      });
  }
}
