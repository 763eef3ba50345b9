/**
 * Finds the pre-votes, and the types that only pass a client's request on, for `events.stateless`.
 */

import type { Mapped, Selector } from '../../../system-kind/messages/mapping.ts';
import { isStatelessType } from '../../../system-kind/messages/unmapped.ts';
import { fractionOf, textAt } from './columns.ts';
import { matchesOf } from './matches.ts';
import { preVoteName } from './pre-votes.ts';
import {
  entriesIn,
  isNumeric,
  type MessageType,
  pathsIn,
  type Sample,
  samplesOf,
} from './samples.ts';

const clientField = /^(\w+\.)?(key|client_?(id)?)$/i;
const protocolField = /term|ballot|round|epoch|slot|instance|index|commit|snap/i;

function hasOnlyClientFields({ selector, fields }: MessageType): boolean {
  const paths = [...new Set(fields.flatMap((one) => [...one.keys()]))];
  return (
    paths.some((path) => clientField.test(path)) &&
    ![selector.type ?? '', ...paths].some((name) => protocolField.test(name))
  );
}

/** By command: the number of the first append or accept request that carried it. */
function firstProposals(
  mapped: readonly Mapped[],
  samples: readonly Sample[],
): Map<string, number> {
  const proposals = mapped.flatMap(({ kind, mapping }) => {
    const [path] = [mapping.entryValue ?? mapping.value].flat();
    if (path === undefined || kind === 'decide') return [];
    return matchesOf(kind, mapping, samples).flatMap(({ sample }) =>
      (kind === 'accept' ? [sample.fields] : entriesIn(sample.fields, String(mapping.entries))).map(
        (fields) => [textAt({ fields }, path), sample.order] as const,
      ),
    );
  });
  return new Map(proposals.reverse());
}

/**
 * Whether a type carries commands before they are proposed, which no decision or snapshot can.
 * Undefined if it carries none of the proposed commands.
 */
function introducesCommands(
  { samples, fields }: MessageType,
  proposed: ReadonlyMap<string, number>,
): boolean | undefined {
  for (const path of pathsIn(fields, (value) => !isNumeric(value))) {
    const firstSent = new Map(samples.toReversed().map((one) => [textAt(one, path), one.order]));
    const known = [...firstSent].filter(([command]) => proposed.has(command));
    if (known.length > 1)
      return fractionOf(known, ([command, order]) => order < (proposed.get(command) ?? 0)) > 0.5;
  }
  return undefined;
}

/**
 * Returns the unmapped message types that belong to pre-votes, or seem to forward clients'
 * requests.
 */
export function statelessTypes(
  types: readonly MessageType[],
  mapped: readonly Mapped[],
): (string | Selector)[] {
  const samples = samplesOf(types);
  const proposed = firstProposals(mapped, samples);
  const matched = new Set(
    mapped
      .flatMap(({ kind, mapping }) => matchesOf(kind, mapping, samples))
      .map(({ sample }) => sample),
  );
  const isStateless = (type: MessageType): boolean =>
    type.samples.every((one) => !one.message.request && !matched.has(one)) &&
    (preVoteName.test(type.name) ||
      (introducesCommands(type, proposed) ?? hasOnlyClientFields(type)));
  const byLabel = Map.groupBy(types, ({ selector }) => selector.type ?? '');
  return [...byLabel].flatMap(([label, own]): (string | Selector)[] => {
    const stateless = isStatelessType(label) ? [] : own.filter(isStateless);
    if (stateless.length === own.length) return [label];
    return stateless.map(({ selector }) => selector).filter(({ when }) => when);
  });
}
