/** Whether the mappings of `events.messages` saw what their invariants need. */

import { plain } from 'porcupine-ts/plain';
import { type Miss, missed, type Observation } from '#packages/core/observation';
import type { DeclaredPattern, MessageSummary } from './log-event.ts';

export const isMessageKey = (key: string): boolean => key.startsWith('messages.');

const decodingRemedy =
  'turn off TLS and compression; for a binary format, declare `framing` with `proto` and `envelope`, or with a `decoder` (docs/messages.md)';

export function undecodedMiss({ undecoded }: Pick<MessageSummary, 'undecoded'>): Miss | undefined {
  if (undecoded.length === 0) return undefined;
  return {
    cause: `some traffic between the nodes is ${undecoded.join(', or ')}`,
    remedy: decodingRemedy,
  };
}

/** Undefined if the mapping matched, and all of its fields exist. */
export function mappingMiss(
  key: string,
  isOptional: boolean,
  summary: MessageSummary | undefined,
): Miss | undefined {
  if (summary === undefined)
    return {
      cause: 'the traces end before their summary of the messages',
      remedy: 'repeat the run',
    };
  if (summary.isUnread)
    return {
      cause: 'the messages of a real cluster are not read',
      remedy: 'use --world sim',
      isOptional: true,
    };
  const { count = 0, problems: [problem] = [] } = summary.mappings[key] ?? {};
  if (summary.inferred && isOptional && (problem !== undefined || count === 0))
    return {
      cause: plain(`the inferred mapping of ${key} did not match`),
      remedy: 'run more tests, or review the mapping that `dissent adapter --save-mapping` saves',
      isOptional: true,
    };
  if (problem !== undefined)
    return {
      cause: plain(problem),
      remedy: 'correct it, or end the path with ? if messages omit a zero value',
    };
  if (count > 0) return undefined;
  const undecoded = undecodedMiss(summary);
  const seen =
    undecoded?.cause ?? `the types sent are: ${summary.types.toSorted().join(', ') || 'none'}`;
  return {
    cause: plain(`no message matched events.${key}; ${seen}`),
    remedy:
      undecoded?.remedy ?? `check its \`type\` and \`when\`, or list ${key} in events.optional`,
    ...(isOptional && { isOptional }),
  };
}

/** One mapping that fails leaves its invariant untested, whatever the others gave. */
export function missOfMappings(
  patterns: readonly DeclaredPattern[],
  summary: MessageSummary | undefined,
): Miss | undefined {
  const misses = patterns
    .filter(([key]) => isMessageKey(key))
    .flatMap(([key, , details]) => mappingMiss(key, details?.isOptional === true, summary) ?? []);
  return (
    misses.find(({ isOptional }) => !isOptional) ??
    (misses.length === patterns.length ? misses[0] : undefined)
  );
}

/** It may belong to another protocol, such as gossip, so it is only reported. */
export function undecodedTraffic(summary: MessageSummary | undefined): Record<string, Observation> {
  const miss = summary && undecodedMiss(summary);
  return miss ? { 'undecoded-traffic': missed({ ...miss, isOptional: true }) } : {};
}
