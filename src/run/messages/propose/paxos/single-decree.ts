/** Checks that a Paxos with keys and without slots decides one value for each key. */

import type { MessageMapping } from '../../../../system-kind/messages/mapping.ts';
import { type Matched, matchesOf, type NoteField, responsesOf } from '../matches.ts';
import type { Sample } from '../samples.ts';

export type PaxosMappings = Partial<
  Record<'prepare' | 'promise' | 'accept' | 'accepted' | 'decide', MessageMapping | undefined>
>;

/**
 * A bug or a lost acceptance replaces a value now and then, and a register does so all the time.
 */
const valuesPerKeyMax = 2;

/**
 * Returns two accepted proposals of one key that differ, if keys have too many values on average.
 */
function replacementsIn(
  { accept = {}, accepted }: PaxosMappings,
  samples: readonly Sample[],
): Sample[] | undefined {
  const accepts = matchesOf('accept', accept, samples);
  const keyOf = ({ content }: Matched): string => `${content.slot} ${content.ballot}`;
  const granted = new Set(
    (accepted ? responsesOf('accepted', accepted, samples, accepts) : accepts).map(keyOf),
  );
  const byKey = Map.groupBy(
    accepts.filter((one) => granted.has(keyOf(one))),
    ({ content }) => content.slot,
  );
  const values = [...byKey.values()].map((own) => [
    ...new Map(own.map(({ sample, content }) => [content.value, sample])).values(),
  ]);
  const isRegister = values.flat().length > valuesPerKeyMax * byKey.size;
  return isRegister ? values.find(({ length }) => length > 1)?.slice(0, 2) : undefined;
}

/** Turns the key, which these mappings have as `slot`, into their `group`. */
export function groupedByKey(
  mappings: PaxosMappings,
  samples: readonly Sample[],
  note: NoteField,
): PaxosMappings {
  const replaced = replacementsIn(mappings, samples);
  if (replaced)
    note(
      'accept.value',
      `${String(mappings.accept?.value)} keeps changing after it was accepted for a key, which is right only for a register, as in CASPaxos`,
      { samples: replaced, isMapped: false },
    );
  const grouped = Object.entries(mappings).map(([kind, one]) => [
    kind,
    one && { ...one, group: one.slot, slot: undefined, ...(replaced && { value: undefined }) },
  ]);
  return { ...Object.fromEntries(grouped), ...(replaced && { decide: undefined }) };
}
