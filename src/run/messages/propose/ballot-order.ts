/** Finds out whether the lower node wins among ballots of the same round. */

import { precedes } from '#checkers/invariants/rank';
import type { MessageMapping, MessageMappings } from '../../../system-kind/messages/mapping.ts';
import { matchesOf } from './matches.ts';
import type { Sample } from './samples.ts';

const roundOf = (ballot: string): string | undefined => ballot.split(',')[0];

/** Whether acceptors go on to promise a lower node in the same round, and never a higher one. */
function descends(
  prepare: MessageMapping,
  promise: MessageMapping,
  samples: readonly Sample[],
): boolean {
  const prepares = matchesOf('prepare', prepare, samples);
  const asked = new Map(prepares.map(({ sample, content }) => [sample as unknown, content]));
  const latest = new Map<string, string>();
  const descents = matchesOf('promise', promise, samples, prepares).flatMap(
    ({ sample, content }) => {
      const { group, slot, ballot = '' } = asked.get(sample.message.request) ?? content;
      const key = `${sample.message.from} ${group} ${slot} ${roundOf(ballot)}`;
      const earlier = latest.get(key) ?? ballot;
      latest.set(key, ballot);
      return earlier === ballot ? [] : precedes(ballot, earlier);
    },
  );
  return descents.length > 0 && descents.every(Boolean);
}

function reversed(mapping: MessageMapping): MessageMapping {
  const ballots = (['ballot', 'acceptedBallot', 'entryBallot'] as const).flatMap((role) => {
    const [round, node] = [mapping[role]].flat();
    return node === undefined ? [] : [[role, [round, `${node} desc`]]];
  });
  return { ...mapping, ...Object.fromEntries(ballots) };
}

export function withBallotOrder(
  mappings: Readonly<Record<string, MessageMapping>>,
  samples: readonly Sample[],
): MessageMappings {
  const { prepare, promise } = mappings;
  if (!prepare || !promise || !descends(prepare, promise, samples)) return mappings;
  return Object.fromEntries(Object.entries(mappings).map(([kind, one]) => [kind, reversed(one)]));
}
