/**
 * The format version and the Dissent version: the first two fields of every stored or printed JSON
 * document.
 */

import { readFileSync } from 'node:fs';
import { BadInput } from './errors.ts';

/**
 * Incremented when a stored field changes its meaning or goes. `src/run/folder/migrate` converts
 * lower formats.
 */
export const formatVersion = 2;

function packageVersion(): string {
  const text = readFileSync(new URL(import.meta.resolve('dissent/package.json')), 'utf8');
  return (JSON.parse(text) as { readonly version: string }).version;
}

/** The version of this Dissent, such as `0.1.0`. */
export const dissentVersion: string = packageVersion();

export interface Stamp {
  readonly formatVersion: number;
  readonly dissentVersion: string;
}

/** The document with the two version fields first. */
export const stamped = <T extends object>(document: T): Stamp & T => {
  const stamp = { formatVersion, dissentVersion };
  return { ...stamp, ...document, ...stamp };
};

/** A stored document as text: stamped and indented. */
export const documentText = (document: object): string =>
  `${JSON.stringify(stamped(document), null, 2)}\n`;

/** Throws BadInput for a document of a newer format. `source` names the file. */
export function refuseNewer(document: unknown, source: string): void {
  if (typeof document !== 'object' || document === null) return;
  const { formatVersion: format, dissentVersion: writer } = document as Partial<Stamp>;
  if (typeof format !== 'number' || format <= formatVersion) return;
  throw new BadInput(
    `${source} was written by a newer Dissent (${String(writer)}, format ${format}); this is ${dissentVersion}, which reads formats up to ${formatVersion}.\n` +
      `next: install Dissent ${String(writer)} or newer`,
  );
}
