/** Hashes files and directories. A file is read again only after it has changed. */

import { createHash } from 'node:crypto';
import { closeSync, openSync, readdirSync, readSync, statSync } from 'node:fs';

const known = new Map<string, { readonly stamp: string; readonly hash: string }>();

function contentHash(path: string): string {
  const [hash, chunk] = [createHash('sha256'), Buffer.allocUnsafe(2 ** 18)];
  const fd = openSync(path, 'r');
  try {
    for (let size = readSync(fd, chunk); size > 0; size = readSync(fd, chunk)) {
      hash.update(chunk.subarray(0, size));
    }
  } finally {
    closeSync(fd);
  }
  return hash.digest('hex').slice(0, 16);
}

/** The names in a directory steer a program that lists it, as Python does for its imports. */
const listingHash = (path: string): string =>
  createHash('sha256').update(readdirSync(path).sort().join('/')).digest('hex').slice(0, 16);

export function hashOf(path: string): string {
  try {
    const stats = statSync(path);
    if (stats.isDirectory()) return listingHash(path);
    const { ino, size, ctimeMs } = stats;
    const stamp = `${ino} ${size} ${ctimeMs}`;
    const last = known.get(path);
    const hash = last?.stamp === stamp ? last.hash : contentHash(path);
    known.set(path, { stamp, hash });
    return hash;
  } catch {
    return 'unreadable';
  }
}
