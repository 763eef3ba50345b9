/** The memory guard of readers and checkers: notices a full heap before V8 aborts the process. */

import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { BadInput } from '../errors.ts';

const mebibyte = 2 ** 20;

/** V8's heap limit includes the young generation, which holds no long-lived data. */
const youngBytes = 192 * mebibyte;

/** The rest is for the check. */
const historyShare = 0.7;

const operationsPerCheck = 4096;

function oldGenerationLimit(): number {
  const total = getHeapStatistics().heap_size_limit;
  const flags = [process.env['NODE_OPTIONS'], ...process.execArgv].join(' ');
  const configured = [...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1];
  return configured === undefined
    ? total - Math.min(youngBytes, total / 4)
    : Number(configured) * mebibyte;
}

let knownLimit: number | undefined;

/** The size that `--max-old-space-size` sets, and how much of it is in use, in bytes. */
export function oldGeneration(): { readonly limit: number; readonly used: number } {
  knownLimit ??= oldGenerationLimit();
  const used = getHeapSpaceStatistics()
    .filter(({ space_name: name }) => !name.startsWith('new_'))
    .reduce((sum, space) => sum + space.space_used_size, 0);
  return { limit: knownLimit, used };
}

/** V8 aborts when repeated collections leave more than 80 % in use. */
const checkShare = 0.78;
/** Garbage may take this much more before a collection is forced, which keeps collections rare. */
const garbageShare = 0.08;

type Collect = (options?: { readonly type: 'minor' }) => void;

let collectGarbage: Collect | undefined;

/**
 * Whether live objects, with `extraBytes` that are about to be allocated, exceed a share of the
 * heap. Young objects count, because they can be promoted all at once. Call it every few thousand
 * allocations.
 */
export function isHeapFull(extraBytes = 0, share = checkShare): boolean {
  knownLimit ??= oldGenerationLimit();
  const limit = knownLimit;
  const usedShare = (): number => (getHeapStatistics().used_heap_size + extraBytes) / limit;
  if (usedShare() <= share + garbageShare) return false;
  if (collectGarbage === undefined) {
    setFlagsFromString('--expose-gc');
    collectGarbage = runInNewContext('gc') as Collect;
  }
  // Most garbage is young, and cheap to collect.
  collectGarbage({ type: 'minor' });
  if (usedShare() <= share) return false;
  collectGarbage();
  return usedShare() > share;
}

/**
 * Called for each operation that is kept. `extraBytes`: what is about to be allocated at once.
 * Throws BadInput.
 */
export function refuseIfFull(file: string, operations: number, extraBytes = 0): void {
  if (extraBytes === 0 && (operations === 0 || operations % operationsPerCheck !== 0)) return;
  if (!isHeapFull(extraBytes, historyShare)) return;
  const mebibytes = Math.round(oldGeneration().limit / mebibyte);
  throw new BadInput(
    `${file}: the history does not fit into memory: stopped after ${operations} records, with a heap limit of ${mebibytes} MiB.\n` +
      `next: raise the limit, as in NODE_OPTIONS=--max-old-space-size=${4 * mebibytes}, or check a part of the history`,
  );
}
