/** What an inferred mapping assumes, for the explanation of a violation that rests on it. */

import type { Assumption } from '#checkers/invariants/log-event';
import { memoizedByIdentity } from '#packages/core/memoized';
import { isRecord } from '#reports/trace/message-text';
import type { Mapped } from './mapping.ts';

function flowText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(flowText).join(', ')}]`;
  if (!isRecord(value)) return String(value);
  const fields = Object.entries(value).map(([name, one]) => `${name}: ${flowText(one)}`);
  return `{ ${fields.join(', ')} }`;
}

/** Each mapping as an adapter would have it. */
export const assumptionsOf = memoizedByIdentity((mapped: readonly Mapped[]): Assumption[] =>
  mapped.map(({ kind, mapping, isSingleDecree }) => {
    const { slot: _, ...withoutSlot } = mapping;
    const text = `${kind}: ${flowText(isSingleDecree ? withoutSlot : mapping)}`;
    return { kind, type: mapping.type, text };
  }),
);
