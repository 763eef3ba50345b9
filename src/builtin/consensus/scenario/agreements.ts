/**
 * Groups a scenario's nodes by matching durable state. The scenario runner determines whether a
 * group is a quorum.
 */

import type { QuorumSizes } from '#packages/core/quorum';
import { type Agreement, ballotName, type Facts, type OnDisk } from './terms.ts';

/**
 * Groups nodes by the statements that `wordsOf` returns for them, in order of first appearance. The
 * node names complete each statement.
 */
export function agreed(
  disks: readonly OnDisk[],
  quorum: keyof QuorumSizes | undefined,
  wordsOf: (facts: Facts) => readonly string[],
): readonly Agreement[] {
  const groups = new Map<string, string[]>();
  for (const { node, facts } of disks) {
    for (const words of wordsOf(facts)) groups.set(words, [...(groups.get(words) ?? []), node]);
  }
  return [...groups].map(([words, nodes]) => ({ words, nodes, ...(quorum && { quorum }) }));
}

/** Groups acceptors by promised ballot. */
export const promisedBy = (disks: readonly OnDisk[]): readonly Agreement[] =>
  agreed(disks, 'elect', ({ promised }) =>
    promised === undefined ? [] : [`ballot ${ballotName(promised)} is the highest promised at`],
  );

/** Groups replicas by view. */
export const enteredBy = (disks: readonly OnDisk[]): readonly Agreement[] =>
  agreed(disks, 'elect', ({ term }) => [`view ${term} is the last one entered by`]);
