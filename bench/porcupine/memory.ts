/** Measures a process's peak memory. */

import { readFileSync } from 'node:fs';

/** The peak resident set size, or the current one if the OS does not report a peak. */
export function peakBytes(): number {
  try {
    const found = /VmHWM:\s+(\d+) kB/.exec(readFileSync('/proc/self/status', 'utf8'));
    if (found !== null) return Number(found[1]) * 1024;
  } catch {
    // Not Linux.
  }
  return process.memoryUsage().rss;
}
