/** Saves a failure of a hunt: a repro file, as small as shrinking can make it, and the page that explains it. */

import { writeFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { HarnessFailure } from '#packages/core/errors';
import type { HuntFailure } from '../../formats/hunt-result.ts';
import type { FailurePage } from './explain.ts';
import { keepRepro, replaceRepro } from './keep-repro.ts';
import { type Repro, replayCommand } from './repro.ts';
import { pageOf } from './repro-page.ts';

export interface FailureSource {
  /** The failure before shrinking. */
  readonly original: Repro;
  /** Resolves with undefined if shrinking was interrupted. */
  shrink(): Promise<Repro | undefined>;
  /** `command` replays the repro. Resolves with undefined if it was interrupted. */
  explain?(repro: Repro, command: string): Promise<FailurePage | undefined>;
}

/**
 * Saves the original first and then replaces it, so that the failure survives if the hunt is killed during shrinking. `stemPath` is the
 * path without `.repro.json`. Never rejects because of the harness: `trouble` says what went wrong.
 */
export async function saveFailure(stemPath: string, source: FailureSource): Promise<HuntFailure> {
  const startedMs = performance.now();
  const { original } = source;
  const stem = basename(stemPath);
  const first = keepRepro(dirname(stemPath), stem, original);
  const shrunk = await orReason(source.shrink());
  const isDone = typeof shrunk !== 'string';
  const repro = isDone ? shrunk : original;
  const { path, trouble } = isDone
    ? replaceRepro(first, stem, repro)
    : { trouble: `${shrunk}: the failure is saved unshrunk`, ...first };
  const shrinkSeconds = (performance.now() - startedMs) / 1000;
  const explained = await writePage(path, repro, source);
  const { by, name, explanation } = repro.failure;
  const faults = repro.spec.schedule.length;
  const isSmaller =
    faults < original.spec.schedule.length || repro.operations < original.operations;
  return {
    seed: original.origin.seed,
    by,
    invariant: name,
    explanation,
    faults,
    operations: repro.operations,
    repro: path,
    ...explained,
    ...(trouble === undefined ? {} : { trouble }),
    ...(isSmaller ? {} : { unshrunk: true }),
    ...(isDone && repro.again && { again: repro.again }),
    ...(repro.amplified && { amplified: true }),
    shrinkSeconds,
  };
}

/** Returns the path of the page and its summary, or undefined if it could not be written. */
async function writePage(
  path: string,
  repro: Repro,
  source: FailureSource,
): Promise<Pick<HuntFailure, 'page' | 'headline' | 'liveness' | 'stallSites'> | undefined> {
  try {
    const page = await source.explain?.(repro, replayCommand(path));
    if (page === undefined) return undefined;
    const { html, ...summary } = page;
    writeFileSync(pageOf(path), html);
    return { page: pageOf(path), ...summary };
  } catch (error) {
    if (error instanceof HarnessFailure || 'syscall' in Object(error)) return undefined;
    throw error;
  }
}

/** The repro, or the reason why there is none. */
export async function orReason(shrinking: Promise<Repro | undefined>): Promise<Repro | string> {
  try {
    return (await shrinking) ?? 'shrinking was stopped';
  } catch (error) {
    if (error instanceof HarnessFailure) return `shrinking failed (${error.message})`;
    throw error;
  }
}
