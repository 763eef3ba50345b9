/** Refuses a history that does not fit into the heap, before V8 aborts the process. */

import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8';
import { BadInput } from '../errors.ts';

const mebibyte = 2 ** 20;

/** V8's heap limit includes the young generation, which holds no long-lived data. */
const youngBytes = 192 * mebibyte;

/** The rest is for the check. */
const historyShare = 0.7;

const operationsPerCheck = 4096;

/** The size that `--max-old-space-size` sets, and how much of it is in use, in bytes. */
export function oldGeneration(): { readonly limit: number; readonly used: number } {
  const total = getHeapStatistics().heap_size_limit;
  const used = getHeapSpaceStatistics()
    .filter(({ space_name: name }) => !name.startsWith('new_'))
    .reduce((sum, space) => sum + space.space_used_size, 0);
  const flags = [process.env['NODE_OPTIONS'], ...process.execArgv].join(' ');
  const configured = [...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1];
  const limit =
    configured === undefined
      ? total - Math.min(youngBytes, total / 4)
      : Number(configured) * mebibyte;
  return { limit, used };
}

/** Called for each operation that is kept. `extraBytes`: what is about to be allocated at once. Throws BadInput. */
export function refuseIfFull(file: string, operations: number, extraBytes = 0): void {
  if (extraBytes === 0 && (operations === 0 || operations % operationsPerCheck !== 0)) return;
  const { limit, used } = oldGeneration();
  if (used + extraBytes <= historyShare * limit) return;
  const mebibytes = Math.round(limit / mebibyte);
  throw new BadInput(
    `${file}: the history does not fit into memory: stopped after ${operations} records, with a heap limit of ${mebibytes} MiB.\n` +
      `next: raise the limit, as in NODE_OPTIONS=--max-old-space-size=${4 * mebibytes}, or check a part of the history`,
  );
}
