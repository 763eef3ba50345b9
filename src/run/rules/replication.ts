/** The rules on defects that clients do not notice while a majority serves. */

import { quotedError } from '#packages/core/metrics/client-errors';
import { type RecordOf, recordsOf } from './probes.ts';
import type { Rule } from './rule.ts';

/**
 * Returns the nodes whose index is below the highest. If no node reports an index, all are behind.
 */
export function laggingNodes(indices: readonly (readonly [string, number])[]): string[] {
  const highest = Math.max(0, ...indices.map(([, index]) => index));
  return indices.flatMap(([node, index]) => (index < highest ? node : []));
}

/** Each distinct membership, with the nodes that report it. */
export const distinctViews = (views: RecordOf<'members'>['views']): string[] =>
  [...Map.groupBy(Object.keys(views), (node) => views[node]?.toSorted().join(', '))].map(
    ([members, nodes]) => `{${members}} at ${nodes.join(', ')}`,
  );

const lagText = (index: number): string =>
  index < 0 ? 'applied nothing' : `stayed at index ${index}`;

export const nodesEndAlike: Rule = {
  name: 'nodes-end-alike',
  requires:
    'The replicas converge on one commit index and one membership, if they report them, and every voter applies what the others have. If all logged commits before the faults, none stops both storing and committing.',
  assumes:
    "Followers learn their leader's commit index without requests. A new leader may need a write first.",
  otherwise: 'liveness failure',
  needs: ['commit indices', 'applied indices'],
  check: ({ probes }) => [
    ...recordsOf(probes, 'commits').flatMap(({ indices, fromNs, untilNs }) => {
      const behind = laggingNodes(Object.entries(indices));
      const explanation = `${behind.join(', ')} did not reach the highest commit index`;
      return behind.length === 0 ? [] : { explanation, fromNs, untilNs };
    }),
    ...recordsOf(probes, 'idle-replica')
      .filter(({ excuse }) => excuse === undefined)
      .map(({ node, writes, fromNs, untilNs }) => ({
        explanation: `${node} neither stored nor applied any of ${writes} writes that were acknowledged`,
        fromNs,
        untilNs,
      })),
    ...recordsOf(probes, 'applied')
      .filter(({ index, goal, excuse }) => index < goal && excuse === undefined)
      .map(({ node, index, goal, fromNs, untilNs }) => ({
        explanation: `${node} ${lagText(index)}, although the other voters applied index ${goal}`,
        fromNs,
        untilNs,
      })),
    ...recordsOf(probes, 'members').flatMap(({ views, fromNs, untilNs }) => {
      const distinct = distinctViews(views);
      const explanation = `the members kept reporting different voters: ${distinct.join('; ')}`;
      return distinct.length < 2 ? [] : { explanation, fromNs, untilNs };
    }),
  ],
};

/** A violation is only inconclusive, because a design may have a single learner or a witness. */
export const followersApply: Rule = {
  name: 'followers-apply',
  requires:
    'Once further writes have followed an entry, more than one node applies it, and so does every voter that stores it.',
  assumes:
    'Followers learn what is committed, unless a written Paxos mapping has no `decide`, or they store nothing. A witness shows its commit index.',
  otherwise: 'inconclusive',
  needs: ['applied indices'],
  check: ({ probes }) =>
    recordsOf(probes, 'applied')
      .filter(({ isDoubtful }) => isDoubtful)
      .slice(0, 1)
      .map(({ node, index, goal, excuse }) =>
        excuse === 'log-only-voter'
          ? {
              explanation: `${node} stored writes but applied nothing`,
              suffix:
                '; if it is a witness, add `committed` to `leads`, or put it in a group without clients',
            }
          : {
              explanation: `only one node applied index ${goal}, and ${node} ${lagText(index)}`,
              suffix:
                '; if followers never apply by design, return no `apply` effects, or omit `events.apply`',
            },
      ),
};

export const callsReturn: Rule = {
  name: 'calls-return',
  requires:
    "Every call of a program's [own client](own-clients.md) returns, while others write. A client is awaited as long as it tries other nodes.",
  assumes: 'A client repeats a request, or gives up, if its node never responds.',
  otherwise: 'liveness failure',
  needs: ['open calls'],
  check: ({ probes }) =>
    recordsOf(probes, 'calls').flatMap(({ open, fromNs, untilNs }) => {
      const calls = open.map(({ client, f, key }) => `${client} from its ${f} of ${key}`);
      const explanation = `a client did not return: ${calls.join(', ')}`;
      return open.length === 0 ? [] : { explanation, fromNs, untilNs };
    }),
};

export const newNodesJoin: Rule = {
  name: 'new-nodes-join',
  requires: 'A new node that could not join during the faults can start after them.',
  assumes: 'A join may be repeated.',
  otherwise: 'inconclusive',
  check: ({ probes }) =>
    recordsOf(probes, 'failed-join').map(({ node, line }) => ({
      explanation: `the new node ${node} kept exiting with ${quotedError(line)}`,
    })),
};
