/** Edits stored JSON before any schema has checked it. */

export type Fields = Readonly<Record<string, unknown>>;

export const without = (fields: Fields, ...names: readonly string[]): Fields =>
  Object.fromEntries(Object.entries(fields).filter(([name]) => !names.includes(name)));
