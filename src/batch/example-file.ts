/**
 * Examples and the manual come with the package, so `examples/scenarios/apple-and-mango.yaml` can
 * be named in any folder.
 */

import { existsSync } from 'node:fs';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Returns the absolute path of a file of the package. */
export const packageFile = (file: string): string =>
  fileURLToPath(new URL(file, import.meta.resolve('dissent/package.json')));

/** The file if it exists, else the package's file of that name, if any. */
function shippedFile(file: string): string {
  if (existsSync(file)) return file;
  const shipped = packageFile(file);
  return existsSync(shipped) ? shipped : file;
}

export const exampleFile = (file: string): string =>
  file.startsWith('examples/') ? shippedFile(file) : file;

/** Replaces `docs/hunt.md` in a message with the path of that page. */
export const withPages = (text: string): string =>
  text.replaceAll(/(?<![\w/])docs\/[\w-]+\.md/g, (page) => relative('.', shippedFile(page)));
