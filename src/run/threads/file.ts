/**
 * The thread dumps in a run folder. The verdict does not depend on them, so nothing here throws.
 */

import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ThreadDump } from '#reports/threads/types';
import { runFiles } from '../folder/run-files.ts';

/** Appends a dump to the run folder's file, and ignores a failure to write. */
export function writeThreads(folder: string, dump: ThreadDump): void {
  try {
    appendFileSync(join(folder, runFiles.threads), `${JSON.stringify(dump)}\n`);
  } catch {
    // The disk may be full.
  }
}

/** Returns the first dump of a phase within an interval, or undefined if none can be read. */
export function readThreads(
  folder: string,
  phase: ThreadDump['phase'],
  [fromNs, toNs]: readonly [number, number] = [0, Infinity],
): ThreadDump | undefined {
  try {
    const lines = readFileSync(join(folder, runFiles.threads), 'utf8').trim().split('\n');
    return lines
      .map((line) => JSON.parse(line) as ThreadDump)
      .find((one) => one.phase === phase && one.timeMs >= fromNs / 1e6 && one.timeMs <= toNs / 1e6);
  } catch {
    return undefined;
  }
}
