/** Reads the beginning of a file that may be large. */

import { closeSync, openSync, readSync } from 'node:fs';

/** Empty for a file that is gone or cannot be read. */
export function beginningOf(file: string, bytes: number = 64 * 1024): string {
  const buffer = Buffer.allocUnsafe(bytes);
  try {
    const fd = openSync(file, 'r');
    try {
      return buffer.toString('utf8', 0, readSync(fd, buffer, 0, bytes, 0));
    } finally {
      closeSync(fd);
    }
  } catch {
    return '';
  }
}
