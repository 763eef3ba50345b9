/**
 * Detects clients that write a number and read it back as a string, as over HTTP: 1 and "1" are
 * different values.
 */

import type { History } from './operation.ts';

type Atom = string | number;

/** The strings and numbers nested in a value. */
function* atomsOf(value: unknown): Generator<Atom> {
  if (typeof value === 'string' || typeof value === 'number') yield value;
  else if (typeof value === 'object' && value !== null)
    for (const part of Object.values(value)) yield* atomsOf(part);
}

const otherForm = (atom: Atom): Atom | undefined => {
  if (typeof atom === 'number') return String(atom);
  return String(Number(atom)) === atom ? Number(atom) : undefined;
};

/** Returns a hint if a violation may come from confusing a number with its string form. */
export function numberOrText(history: History, witness: History): string | undefined {
  const returned = new Set<Atom>();
  for (const { type, value } of witness)
    if (type === 'ok')
      for (const atom of atomsOf(value)) if (otherForm(atom) !== undefined) returned.add(atom);
  if (returned.size === 0) return undefined;
  const requested = new Set<Atom>();
  for (const { type, value } of history)
    if (type === 'invoke') for (const atom of atomsOf(value)) requested.add(atom);
  for (const atom of returned) {
    const other = otherForm(atom);
    if (other === undefined || requested.has(atom) || !requested.has(other)) continue;
    return `${JSON.stringify(atom)} was returned, but requests contain only ${JSON.stringify(other)}: a number and a string are different values. If they are the same value, record both in the same way.`;
  }
  return undefined;
}
