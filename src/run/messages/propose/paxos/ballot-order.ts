/** Finds out from the acceptors' responses how ballots of the same round are ordered. */

import { precedes } from '#checkers/invariants/rank';
import type { MessageMapping } from '../../../../system-kind/messages/mapping.ts';
import { hasOneSenderPerValue, isFixedBy, textAt, valuesAt } from '../columns.ts';
import { type Matched, matchesOf, responsesOf } from '../matches.ts';
import { isScalar, parentOf, pathsIn, type Sample, sole } from '../samples.ts';
import type { PaxosMappings } from './single-decree.ts';

type Change = readonly [earlier: string, later: string];

/** Returns each change between the ballots that one acceptor granted in one instance. */
function changesIn(
  { prepare, promise, accept, accepted }: PaxosMappings,
  samples: readonly Sample[],
): Change[] {
  if (!prepare || !promise) return [];
  const grants = [
    ...responsesOf('promise', promise, samples, matchesOf('prepare', prepare, samples)),
    ...(accept && accepted
      ? responsesOf('accepted', accepted, samples, matchesOf('accept', accept, samples))
      : []),
  ].sort((a, b) => a.sample.order - b.sample.order);
  const latest = new Map<string, string>();
  return grants.flatMap(({ sample, content: { group, slot, ballot = '' } }): Change[] => {
    const key = `${sample.message.from} ${group} ${prepare.slot && slot}`;
    const earlier = latest.get(key) ?? ballot;
    latest.set(key, ballot);
    return earlier === ballot ? [] : [[earlier, ballot]];
  });
}

const isTie = ([earlier, later]: Change): boolean => earlier.split(',')[0] === later.split(',')[0];
const isDescent = ([earlier, later]: Change): boolean => precedes(later, earlier);

/** Whether the ballot has a tie-breaker whose direction no acceptor has shown. */
export const lacksTie = (mappings: PaxosMappings, samples: readonly Sample[]): boolean =>
  [mappings.prepare?.ballot].flat().length > 1 && !changesIn(mappings, samples).some(isTie);

function withBallots(
  mappings: PaxosMappings,
  change: (parts: string[]) => string[],
): PaxosMappings {
  const changed = (mapping: MessageMapping): MessageMapping => {
    const ballots = (['ballot', 'acceptedBallot', 'entryBallot'] as const).flatMap((role) =>
      mapping[role] === undefined ? [] : [[role, change([mapping[role]].flat())]],
    );
    return { ...mapping, ...Object.fromEntries(ballots) };
  };
  return Object.fromEntries(
    Object.entries(mappings).map(([kind, one]) => [kind, one && changed(one)]),
  );
}

/** Reverses the tie-breaker, or compares it first, if that is the order that acceptors follow. */
export function withBallotOrder(
  mappings: PaxosMappings,
  samples: readonly Sample[],
): PaxosMappings {
  if ([mappings.prepare?.ballot].flat().length < 2) return mappings;
  const changes = changesIn(mappings, samples);
  const ties = changes.filter(isTie);
  if (ties.length > 0 && ties.every(isDescent))
    return withBallots(mappings, (parts) =>
      parts.map((part, i) => (i > 0 ? `${part} desc` : part)),
    );
  const nodeFirst = withBallots(mappings, (parts) => [...parts.slice(1), ...parts.slice(0, 1)]);
  return changes.some(isDescent) && !changesIn(nodeFirst, samples).some(isDescent)
    ? nodeFirst
    : mappings;
}

/**
 * Adds the proposer's ID to a round that it stands beside, as in `Prepare(round, node)`, if
 * acceptors use it to break ties.
 */
export function withTieBreaker(mappings: PaxosMappings, samples: readonly Sample[]): PaxosMappings {
  const { prepare } = mappings;
  const round = prepare?.ballot;
  if (!prepare || typeof round !== 'string') return mappings;
  const samplesIn = (matches: readonly Matched[]): Sample[] => matches.map(({ sample }) => sample);
  const prepares = samplesIn(matchesOf('prepare', prepare, samples));
  if (hasOneSenderPerValue(prepares, round)) return mappings;
  const isInAllBallots = (node: string): boolean => {
    const known = valuesAt(prepares, [round, node]);
    return Object.values(mappings).every(
      (one) =>
        !one?.ballot ||
        samplesIn(matchesOf('prepare', one, samples)).every((sample) =>
          known.has(textAt(sample, [String(one.ballot), node])),
        ),
    );
  };
  const fitting = pathsIn(
    prepares.map(({ fields }) => fields),
    isScalar,
  )
    .filter(
      (path) =>
        parentOf(path) === parentOf(round) &&
        isFixedBy('from', prepares, path) &&
        hasOneSenderPerValue(prepares, path) &&
        isInAllBallots(path),
    )
    .map((node) => withBallots(mappings, (parts) => [...parts, node]))
    .filter((one) => new Set(changesIn(one, samples).filter(isTie).map(isDescent)).size === 1);
  return sole(fitting) ?? mappings;
}
