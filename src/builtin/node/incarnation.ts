/**
 * Incarnation numbers, which let a restarted node ignore responses meant for an earlier process.
 */

import { type Files, inFolder, writeDurably } from './durable-file.ts';

const fileName = 'incarnation';

/** Whether a node has ever completed recovery in this directory. */
export const wasStartedBefore = (directory: string, files: Files): boolean =>
  files.exists(inFolder(directory, fileName));

/**
 * A number larger than at every earlier start from this directory; recorded durably before it is
 * returned. Based on the wall clock (ms), so that it is also new after the directory was wiped.
 * Throws on an I/O error or a malformed file.
 */
export function nextIncarnation(directory: string, wallClockMs: number, files: Files): number {
  files.makeDirectory(directory);
  const path = inFolder(directory, fileName);
  let last = 0;
  if (files.exists(path)) {
    const text = new TextDecoder().decode(files.read(path));
    last = /^\d{1,15}\n$/.test(text) ? Number(text) : Number.NaN;
    if (Number.isNaN(last)) throw new Error(`${path} does not hold the number of the last start`);
  }
  const incarnation = Math.max(last + 1, Math.trunc(wallClockMs));
  writeDurably(path, new TextEncoder().encode(`${incarnation}\n`), files);
  return incarnation;
}
