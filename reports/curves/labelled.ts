/** Puts short labels in place of the systems' names in a sheet. Stored results keep the names. */

import { legendOf, relabeller } from '../compare/labelled.ts';
import type { Sheet } from './sheet.ts';

/** The fields of a sheet that hold commands, paths and identifiers instead of text. */
const verbatim = new Set(['command', 'folders', 'path', 'anchor', 'id', 'name', 'look', 'valid']);

export function labelledSheet(sheet: Sheet, names: readonly string[]): Sheet {
  const relabel = relabeller(names);
  const visit = (value: unknown): unknown => {
    if (typeof value === 'string') return relabel(value);
    if (Array.isArray(value)) return value.map(visit);
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(
      Object.entries(value).map(([key, one]) => [key, verbatim.has(key) ? one : visit(one)]),
    );
  };
  const shown = visit(sheet) as Sheet;
  return { ...shown, notes: [...legendOf(names), ...shown.notes] };
}
