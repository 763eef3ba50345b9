/** Extends an inferred mapping by what a later run shows. */

import { isDeepStrictEqual } from 'node:util';
import { withoutUndefined } from '#packages/core/fields';
import type { Inferred } from '../../../system-kind/messages/inferred.ts';
import {
  joinedStateless,
  type MessageKey,
  type MessageMapping,
} from '../../../system-kind/messages/mapping.ts';
import { messageProblems } from '../../../system-kind/messages/schema.ts';
import { descending } from '../../../system-kind/messages/values.ts';
import type { Proposal } from '../propose/propose.ts';

type Later = Pick<Proposal, 'mappings' | 'traffic' | 'assumesTieOrder'>;

/** Without the marks for a field that may be omitted, and for the direction of a tie-breaker. */
const bare = (paths: unknown): unknown[] =>
  [paths]
    .flat()
    .map((one) =>
      typeof one === 'string' ? one.replace(descending, '').replace(/\?$| \?\? .*/, '') : one,
    );

const mayBeOmitted = (paths: unknown): boolean => JSON.stringify(paths).includes('?');

const agree = (known: MessageMapping, later: MessageMapping): boolean =>
  known.type === later.type &&
  isDeepStrictEqual(known.when, later.when) &&
  Object.entries(later).every(
    ([name, paths]) =>
      !(name in known) || isDeepStrictEqual(bare(paths), bare(Object(known)[name])),
  );

const listOf = ({ messages = {} }: Inferred, kind: string): MessageMapping[] =>
  [messages[kind as MessageKey] ?? []].flat();

/**
 * Whether they read one type of message in different ways. A field that one lacks does not count.
 */
export const disagree = (a: Inferred, b: Inferred): boolean =>
  Object.keys(a.messages ?? {}).some((kind) =>
    listOf(a, kind).some((one) => {
      const others = listOf(b, kind).filter(({ type }) => type === one.type);
      const isSame = (other: MessageMapping): boolean =>
        agree(one, other) && !one.group === !other.group;
      return others.length > 0 && !others.some(isSame);
    }),
  );

function mergedFields(
  known: MessageMapping,
  later: MessageMapping,
  learnsTie: boolean,
): MessageMapping {
  const taken = Object.entries(later).filter(([name, paths]) => {
    if (!(name in known)) return true;
    return /ballot$/i.test(name) ? learnsTie : mayBeOmitted(paths);
  });
  return { ...known, ...Object.fromEntries(taken) };
}

/**
 * Returns the later mappings without their values if the known ones describe a register for each
 * key, as in CASPaxos. A run with few updates of a key looks like one decree, and cannot refute
 * that.
 */
function withoutRegisterValues(known: Inferred, mappings: Later['mappings']): Later['mappings'] {
  const isRegister = listOf(known, 'accept').some(
    ({ group, slot, value }) => group && !slot && !value,
  );
  if (!isRegister) return mappings;
  const { accept = [], decide: _decide, ...others } = mappings;
  return { ...others, accept: [accept].flat().map(({ value: _value, ...one }) => one) };
}

/**
 * Returns the mapping with the messages and fields that it lacks, or undefined if it lacks none. A
 * run with many faults may mislead the inference. So nothing is removed, and nothing is added if
 * the two disagree about a type of message.
 */
export function extended(known: Inferred, later: Later): Inferred | undefined {
  const learnsTie = known.assumesTieOrder === true && !later.assumesTieOrder;
  const messages = { ...known.messages };
  const all = Object.values(messages).flat() as MessageMapping[];
  const isKnown = ({ type }: MessageMapping): boolean => all.some((one) => one.type === type);
  if (!(Object.values(later.mappings).flat() as MessageMapping[]).some(isKnown)) return undefined;
  const mappings = withoutRegisterValues(known, later.mappings);
  for (const kind of Object.keys(mappings) as MessageKey[]) {
    const own = [messages[kind] ?? []].flat();
    for (const one of [mappings[kind] ?? []].flat()) {
      const at = own.findIndex(({ type }) => type === one.type);
      const same = own[at];
      if (same && !agree(same, one)) return undefined;
      if (same) own[at] = mergedFields(same, one, learnsTie);
      else if (known.stateless?.includes(one.type ?? '')) return undefined;
      else own.push(one);
    }
    messages[kind] = own.length === 1 ? own[0] : own;
  }
  const result = withoutUndefined({
    ...known,
    messages,
    stateless: joinedStateless(known, later.traffic),
    assumesTieOrder: learnsTie ? undefined : known.assumesTieOrder,
  });
  const isUsable =
    isDeepStrictEqual(known.pairing, later.traffic.pairing) &&
    known.batch === later.traffic.batch &&
    messageProblems(messages).length === 0;
  return isUsable && !isDeepStrictEqual(result, known) ? result : undefined;
}
