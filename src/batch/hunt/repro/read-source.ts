/** Reads a file that a trace names, for the excerpts of a report. */

import { readFileSync, statSync } from 'node:fs';

/**
 * The names of source files. Only these are read, because the tested program chooses the path, and
 * a report may be published.
 */
const sourceName =
  /\.([cm]?[jt]sx?|go|py|rs|java|kt|scala|clj[cs]?|[ch](pp|xx)?|cc|cs|fs|rb|exs?|erl|hs|ml|zig|swift|lua)$/;
const bytesMax = 2_000_000;

/**
 * Returns the text of a source file, or undefined if it is of another type, too large or
 * unreadable.
 */
export function readSource(file: string): string | undefined {
  if (!sourceName.test(file)) return undefined;
  try {
    const stats = statSync(file);
    if (!stats.isFile() || stats.size > bytesMax) return undefined;
    return new TextDecoder().decode(readFileSync(file));
  } catch {
    return undefined;
  }
}
