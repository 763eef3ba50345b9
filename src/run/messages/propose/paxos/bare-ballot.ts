/**
 * Handles a prepare whose whole body is its ballot. serde writes `Prepare(Ballot(round, node))` as
 * `[round, node]`, so no path leads to that ballot.
 */

import type { MessageMappings } from '../../../../system-kind/messages/mapping.ts';
import { fractionOf, spreadOf, textAt, valuesAt } from '../columns.ts';
import { isScalar, type MessageType, pathsIn, sampleOf } from '../samples.ts';

/** Returns the prepares with each body as field `0`, if accept requests repeat those bodies. */
export function withNestedBallot(
  prepare: MessageType,
  accept: MessageType,
): MessageType | undefined {
  const isFlatTuple = (body: unknown): boolean => Array.isArray(body) && body.every(isScalar);
  if (!prepare.samples.every(({ message }) => isFlatTuple(message.fields))) return undefined;
  const samples = prepare.samples.map((one) => ({
    ...one,
    ...sampleOf({ ...one.message, fields: [one.message.fields] }, one.order),
  }));
  const ballots = valuesAt(samples, '0');
  const isRepeated = pathsIn(accept.fields, Array.isArray).some(
    (path) => fractionOf(spreadOf(accept.samples), (one) => ballots.has(textAt(one, path))) > 0.5,
  );
  return isRepeated ? { ...prepare, samples, fields: samples.map((one) => one.fields) } : undefined;
}

/** Converts the paths that were found with `withNestedBallot` to those of the real messages. */
export function withBareBallot(mappings: MessageMappings): MessageMappings {
  const [prepare] = [mappings.prepare ?? []].flat();
  if (prepare === undefined) return mappings;
  const ballot = [prepare.ballot ?? []].flat().map((path) => path.replace(/^0\./, ''));
  return { ...mappings, prepare: { ...prepare, ballot } };
}
