/** Reads the cluster's members from the response to a YAML adapter's `members`. */

import type { At } from '../system.ts';
import { filled } from '../template.ts';
import { type Adapter, succeeded } from './commands.ts';
import { nodeValues, peerValues } from './placeholders.ts';
import { excerpt, fieldIn, isSet, parseJson, type Response, valueAt } from './responses.ts';
import type { MembersRequest } from './schema.ts';

interface Member {
  /** The node's name, or the server's own name for a member that matches no node. */
  readonly node: string;
  readonly id?: string;
  readonly isLearner?: boolean;
}

const isScalar = (value: unknown): boolean => value !== undefined && typeof value !== 'object';

export const namesIn = (text: string): readonly string[] => [...new Set(text.match(/\bn\d+\b/g))];

/** The items of a list, or the entries of a mapping with their keys. */
function entriesIn(list: unknown, { field }: MembersRequest, response: Response) {
  // A joint configuration is a list of lists.
  if (Array.isArray(list)) return list.flat().map((one: unknown) => [one, one] as const);
  if (typeof list === 'object' && list !== null) return Object.entries<unknown>({ ...list });
  const problem = field === undefined ? 'is no JSON list' : `has no list at ${field}`;
  throw new Error(`the response ${problem}: ${excerpt(response)}`);
}

/** The members according to the node `at`. */
export async function membersAt(
  request: MembersRequest,
  adapter: Adapter,
  at: At,
): Promise<readonly Member[]> {
  const { field, name, each, id, learner } = request;
  const response = await succeeded(request, adapter, at);
  const values = nodeValues(adapter.described, at);
  const list = field === undefined ? parseJson(response.text) : fieldIn(response, field, values);
  if ((field ?? name ?? each ?? id ?? learner) === undefined && !Array.isArray(list)) {
    const names = namesIn(response.text ?? '');
    if (names.length > 0) return names.map((node) => ({ node }));
    throw new Error(`the response names no node, so add members.field: ${excerpt(response)}`);
  }
  const nodes = at.potentialNodes ?? at.nodes;
  const spellings = (node: string): readonly string[] =>
    each === undefined
      ? [node, node.slice(1)]
      : [filled(each, peerValues(adapter.described, at, node))];
  const members = entriesIn(list, request, response).flatMap(([key, entry]) => {
    const listed = name === undefined ? key : valueAt(entry, name, values);
    // A member that has never started may have no name yet.
    if (!isScalar(listed) || listed === '') return [];
    const node = nodes.find((one) => spellings(one).includes(String(listed))) ?? String(listed);
    const found = id === undefined ? undefined : valueAt(entry, id, values);
    const flag = learner && valueAt(entry, learner.field, values);
    const isLearner = learner?.is === undefined ? isSet(flag) : String(flag) === String(learner.is);
    return [{ node, isLearner, ...(isScalar(found) && { id: String(found) }) }];
  });
  if (members.length > 0) return members;
  throw new Error(`no member has a name, so check members.name: ${excerpt(response)}`);
}
