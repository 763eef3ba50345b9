/** Guesses Raft's messages from the names in the paper, in lecture notes and in etcd. */

import type { MessageMapping, MessageMappings } from '../../../system-kind/messages/mapping.ts';
import { fieldsIn, integerOf } from '../../../system-kind/messages/values.ts';
import {
  commandIn,
  consentIn,
  type Fields,
  fieldNamed,
  groupIn,
  isNumeric,
  isStructure,
  type MessageType,
  pairedWith,
  refusalWord,
  responseWord,
  selected,
  valueIn,
} from './samples.ts';

const names = {
  term: [
    /^(current|curr?|candidates?|leaders?|sender|voter|follower|my|c)?(term|epoch)(id|number|num|no)?$/,
  ],
  prevIndex: [
    /^(prev|previous|pre|prefix|after|base)(log)?(entry|id)?(index|idx|len|length)$/,
    /^(last)?(log)?(index|idx)$/,
  ],
  prevTerm: [
    /^(prev|previous|pre|prefix|after|base)(log)?(entry|id)?term$/,
    /^(last|log|lastlog)term$/,
  ],
  commit: [/^(leaders?|last)?commit(ted)?(log)?(index|idx|len|length|id)?$/],
  entries: [/entries$|^(suffix|logs?|ents|(log)?entry)$/],
  entryIndex: [/^(log|entry)?(index|idx)$/],
  entryTerm: [/^(log|entry)?(term|epoch)(id|number|num|no)?$/],
  candidate: [/^candidate(id)?$/],
  preVote: /pre(vote|elect)|^(is)?pre$|dryrun/,
};

function termIn({ fields }: MessageType): MessageMapping['term'] {
  const isOwn = (value: unknown, path: string): boolean =>
    isNumeric(value) && !/(last|prev|after)[^.]*\./i.test(path);
  const term = fieldNamed(fields, names.term, isOwn)?.replace(/\?$/, '');
  if (!term?.endsWith('leader_id.term')) return term;
  // In openraft, a term may have several leaders, in the order of their IDs.
  const owner = term.replace(/term$/, 'node_id');
  return fields.some((one) => one.has(owner)) ? [term, owner] : term;
}

function notPreVote({ fields }: MessageType): MessageMapping['when'] {
  const flag = fieldNamed(fields, [names.preVote], (value) => typeof value === 'boolean');
  return flag === undefined ? undefined : { [flag]: false };
}

const isResponse = (type: MessageType): boolean =>
  responseWord.test(type.name) ||
  /grant|appended|voted|^http/.test(type.name) ||
  refusalWord.test(type.name) ||
  Object.values(consentIn(type) ?? {}).includes(true);

function responseTo(
  request: MessageType,
  types: readonly MessageType[],
  word: RegExp,
  needsTerm: boolean,
): MessageMapping | undefined {
  const paired = pairedWith(request, types);
  const separate = types.filter(
    (one) =>
      one !== request &&
      isResponse(one) &&
      !refusalWord.test(one.name) &&
      word.test(
        one.name +
          Object.keys(consentIn(one) ?? {})
            .join()
            .toLowerCase(),
      ),
  );
  for (const type of [...paired, ...separate]) {
    const [consent, term] = [consentIn(type), termIn(type)];
    const isSeparate = type.selector.type !== undefined;
    // A response without a term may only acknowledge the delivery.
    if (term === undefined && (needsTerm || !paired.includes(type) || separate.some(termIn)))
      continue;
    if (consent === undefined && !needsTerm && !/grant/.test(type.name)) continue;
    return {
      ...selected(type, consent && { ...consent, ...notPreVote(type) }),
      ...(isSeparate && { group: groupIn(type) }),
      ...((isSeparate || needsTerm) && { term }),
    };
  }
  return undefined;
}

const entriesIn = (fields: Fields, path: string | undefined): Fields[] =>
  [valueIn(fields, path) ?? []].flat().slice(0, 8).map(fieldsIn);

const isEntries = (value: unknown): boolean =>
  Array.isArray(value) ? value.length > 0 : isStructure(value);

function logIn(type: MessageType): MessageMapping {
  // Then an index and a term do not identify an entry.
  if (Array.isArray(termIn(type))) return {};
  const { fields } = type;
  const entries = fieldNamed(fields, names.entries, isEntries);
  const items = fields.flatMap((one) => entriesIn(one, entries));
  const [prevIndex, entryIndex] = [
    fieldNamed(fields, names.prevIndex),
    fieldNamed(items, names.entryIndex),
  ];
  const [entryTerm, commit] = [
    fieldNamed(items, names.entryTerm),
    fieldNamed(fields, names.commit),
  ];
  if (entryTerm === undefined || (prevIndex ?? entryIndex) === undefined) return {};
  const numberIn = (one: Fields, path: string | undefined): number =>
    integerOf(valueIn(one, path)) ?? 0;
  const firsts = fields.flatMap((one) =>
    entriesIn(one, entries)
      .slice(0, 1)
      .map((entry) => ({
        counted: numberIn(one, prevIndex) + 1,
        own: numberIn(entry, entryIndex),
        commit: numberIn(one, commit),
      })),
  );
  const hasOwn = firsts.some(({ own }) => own > 0);
  const follows =
    prevIndex !== undefined && (!hasOwn || firsts.every(({ counted, own }) => counted === own));
  // If new entries already seem committed, the commit index counts from another base.
  const isAligned = firsts.some(
    (one) => one.commit > 0 && one.commit < (follows ? one.counted : one.own),
  );
  const resendsAll = firsts.every(({ counted }) => counted <= 1);
  return {
    ...(follows && { prevIndex, prevTerm: fieldNamed(fields, names.prevTerm) }),
    ...((isAligned || resendsAll) && { commit }),
    entries,
    ...((hasOwn || !follows) && { entryIndex }),
    entryTerm,
    entryValue: commandIn(items),
  };
}

/** By their numbers in etcd's raft.proto, which raft-rs shares. */
const etcdNames: Readonly<Record<string, string>> = {
  3: 'msgapp',
  4: 'msgappresp',
  5: 'msgvote',
  6: 'msgvoteresp',
  8: 'msgheartbeat',
};

function withEtcdName(type: MessageType): MessageType {
  const isEtcd = fieldNamed(type.fields, [/^rejecthint$/]) !== undefined;
  return { ...type, name: (isEtcd && /^\d$/.test(type.name) && etcdNames[type.name]) || type.name };
}

export function raftMappings(all: readonly MessageType[]): MessageMappings {
  const types = all.map(withEtcdName).filter(({ name }) => !names.preVote.test(name));
  const requests = types.filter((one) => termIn(one) !== undefined && !isResponse(one));
  const has = ({ fields }: MessageType, patterns: readonly RegExp[]): boolean =>
    fieldNamed(fields, patterns, Boolean) !== undefined;
  const campaign =
    requests.find(({ name }) => /vote/.test(name)) ??
    requests.find((one) => has(one, names.candidate));
  const appends = requests
    .filter(
      (one) =>
        one !== campaign &&
        (/app(end|$)|heartbeat$|replicate|logrequest/.test(one.name) ||
          has(one, names.prevIndex.slice(0, 1))),
    )
    .map((type) => ({
      type,
      mapping: { ...type.selector, group: groupIn(type), term: termIn(type), ...logIn(type) },
    }))
    .sort((a, b) => Number(!a.mapping.entries) - Number(!b.mapping.entries))
    // Some followers send heartbeats too.
    .filter(({ type, mapping }) => mapping.entries !== undefined || hasOneSenderPerTerm(type));
  const [append] = appends;
  return {
    ...(campaign && {
      requestVote: {
        ...selected(campaign, notPreVote(campaign)),
        group: groupIn(campaign),
        term: termIn(campaign),
      },
      vote: responseTo(campaign, types, /vote|grant/, false),
    }),
    ...(append && {
      appendEntries: appends.length > 1 ? appends.map(({ mapping }) => mapping) : append.mapping,
      appended: responseTo(append.type, types, /app(end|resp)|replicat|logresp/, true),
    }),
  };
}

function hasOneSenderPerTerm(type: MessageType): boolean {
  const paths = [termIn(type), groupIn(type)].flat();
  const terms = Map.groupBy(type.samples, ({ fields }) =>
    paths.map((path) => valueIn(fields, path)).join(),
  );
  return terms.values().every((own) => new Set(own.map(({ message }) => message.from)).size === 1);
}
