/** What a system's patterns make possible, and which further ones would add to it. */

import { rules } from '#checkers/invariants/facts';
import { catalogue } from '#packages/core/invariant-catalogue';
import { type Mapped, showsLeaders, yieldOf } from '../messages/mapping.ts';
import type { EventOffer } from '../protocol.ts';
import { eventKinds } from './events.ts';
import { hasPattern, invariantsOf, type Pattern, patternsOf } from './patterns.ts';

const paxosKeys = ['promise', 'accept', 'decide'];
const raftKeys = ['vote', 'apply'];

const namesOf = (pattern: Pattern): string[] => invariantsOf(pattern, (id) => catalogue[id].name);

/** `otherNames` are the events that come from status polls or from `roleIn`. */
export function offerOf(
  patterns: readonly Pattern[],
  otherNames: readonly string[] = [],
  mapped: readonly Mapped[] = [],
): EventOffer {
  const declared = patterns.map((pattern) => {
    const { key, event, isPreset, isOptional } = pattern;
    return { key, event: event.ev, isPreset, isOptional, invariants: namesOf(pattern) };
  });
  const ofMessages = mapped.map((one) => {
    const invariants = yieldOf(one).invariants.map((id) => catalogue[id].name);
    return { key: one.key, event: '', isPreset: false, isOptional: one.isOptional, invariants };
  });
  const keys = patterns.map(({ key }) => key);
  const foreign = [...keys, ...mapped.map(({ kind }) => kind)].some((key) =>
    paxosKeys.includes(key),
  )
    ? raftKeys
    : paxosKeys;
  const missing = Object.entries(eventKinds)
    .filter(([key, { ev }]) => rules.has(ev) && !keys.includes(key) && !foreign.includes(key))
    .map(([key, { example }]) => ({
      key,
      line: `${key}: '${example}'`,
      invariants: patternsOf({ [key]: example }).flatMap(namesOf),
    }));
  const sent = mapped.flatMap((one) => yieldOf(one).events);
  const names = [...new Set([...declared.map(({ event }) => event), ...otherNames, ...sent])];
  return {
    names,
    logsLeaders: hasPattern(patterns, 'leader') || showsLeaders(mapped),
    readsMessages: mapped.length > 0,
    mapped,
    declared: [...declared, ...ofMessages],
    missing,
  };
}
