/**
 * Saves a failure of a hunt: a repro file, as small as shrinking can make it, and the page that
 * explains it.
 */

import { rmSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { HarnessFailure, messageOf, Undecided } from '#packages/core/errors';
import { replaceFile } from '../../../run/folder/whole-files.ts';
import type { HuntFailure } from '../../formats/hunt-result.ts';
import type { FailurePage } from './explain.ts';
import { type Kept, keepRepro, overwrite, replaceRepro } from './keep-repro.ts';
import { notRepeated, type Repro, replayCommand, serializeRepro } from './repro.ts';
import { pageOf } from './repro-page.ts';

export interface SaveRequest {
  /** Which failure of the run to preserve. */
  readonly signature: string;
  /** Called with the number of candidate runs so far. */
  readonly onRun: (runs: number) => void;
  /** The time that the hunt's own budget leaves for shrinking from now on. Default: any. */
  readonly leftMs?: () => number;
}

/** A failure whose repro is on disk. */
export interface SavedFailure {
  readonly unshrunk: HuntFailure;
  /** Replaces the repro if its test also fails without faults. Call it first. */
  withoutFaults?(): Promise<HuntFailure | undefined>;
  /**
   * Deletes the repro and rejects with Undecided if the failure does not repeat although it must.
   */
  verify(): Promise<unknown>;
  /**
   * Shrinks the repro and writes its page. Never rejects because of the harness: `trouble` says
   * what went wrong. It may verify the failure too, as above.
   */
  finish(): Promise<HuntFailure>;
}

/** What `saveFailure` needs from a world to save, verify and shrink one failure. */
export interface FailureSource {
  /** The failure before shrinking. */
  readonly original: Repro;
  /** Its evidence, if that is known before its page is made. */
  readonly brief?: Omit<FailurePage, 'html'>;
  /** With the new signatures of that run; undefined if the failure needs its faults. */
  withoutFaults?(): Promise<{ readonly repro: Repro; readonly signatures: string[] } | undefined>;
  /** `command` replays the original. */
  verify?(command: string): Promise<unknown>;
  /**
   * Resolves with undefined if shrinking was interrupted. `onSmaller` saves an intermediate result.
   */
  shrink(onSmaller: (repro: Repro) => void): Promise<Repro | undefined>;
  /** `command` replays the repro. Resolves with undefined if it was interrupted. */
  explain?(repro: Repro, command: string): Promise<FailurePage | undefined>;
}

/**
 * Saves the original at once, so that it survives if the hunt is killed. `stemPath` is the path
 * without `.repro.json`.
 */
export function saveFailure(stemPath: string, source: FailureSource): SavedFailure {
  const stem = basename(stemPath);
  const first = keepRepro(dirname(stemPath), stem, source.original);
  let saved = source.original;
  return {
    unshrunk: { ...failureOf(source.original, first), ...source.brief, unshrunk: true },
    async withoutFaults() {
      const found = first.trouble === undefined && (await source.withoutFaults?.());
      if (!found) return undefined;
      saved = found.repro;
      overwrite(first.path, serializeRepro(saved));
      return { ...failureOf(saved, first), signatures: found.signatures, unshrunk: true };
    },
    verify: async () =>
      source.verify?.(replayCommand(first.path)).catch((error: unknown) => {
        withdrawIfUnrepeatable(first, error);
      }),
    finish: () => finish(first, stem, source, saved),
  };
}

function withdrawIfUnrepeatable({ path }: Kept, error: unknown): void {
  if (!(error instanceof Undecided)) return;
  rmSync(path, { force: true });
  throw error;
}

async function finish(
  first: Kept,
  stem: string,
  source: FailureSource,
  start: Repro,
): Promise<HuntFailure> {
  const startedMs = performance.now();
  const { original } = source;
  let saved = start;
  const shrinking = source.shrink((smaller) => {
    overwrite(first.path, serializeRepro(smaller));
    saved = smaller;
  });
  const shrunk = await shrinking.then(
    (repro) => repro ?? 'shrinking was stopped',
    (error: unknown) => {
      if (source.verify) withdrawIfUnrepeatable(first, error);
      if (!(error instanceof HarnessFailure)) throw error;
      return `shrinking failed (${error.message.replace(/\n.*/s, '')})`;
    },
  );
  const state = saved === original ? 'unshrunk' : 'partly shrunk';
  const isDone = typeof shrunk !== 'string';
  const repro = isDone ? shrunk : saved;
  const kept = isDone
    ? replaceRepro(first, stem, repro)
    : { trouble: `${shrunk}: the failure is saved ${state}`, ...first };
  const shrinkSeconds = (performance.now() - startedMs) / 1000;
  const explained = await writePage(kept, repro, source);
  const isSmaller =
    repro.spec.schedule.length < original.spec.schedule.length ||
    repro.operations < original.operations;
  return {
    ...failureOf(repro, kept),
    seed: original.origin.seed,
    ...explained,
    ...(isSmaller ? {} : { unshrunk: true }),
    ...(repro.again && repro.again !== notRepeated && { again: repro.again }),
    ...(repro.amplified && { amplified: true }),
    shrinkSeconds,
  };
}

export const failureOf = (
  { origin, failure, spec, operations, calibration }: Repro,
  kept: Kept,
): HuntFailure => ({
  seed: origin.seed,
  by: failure.by,
  invariant: failure.name,
  explanation: failure.explanation,
  ...(failure.brief && { evidence: [...failure.brief] }),
  faults: spec.schedule.length,
  faultKinds: [...new Set(spec.schedule.map(({ fault }) => fault.kind))],
  operations,
  repro: kept.path,
  ...(calibration && { variations: { runs: calibration.runs, failed: calibration.failed } }),
  ...(kept.trouble !== undefined && { trouble: kept.trouble }),
  shrinkSeconds: 0,
});

/** Returns the path of the page and its summary, or why it could not be written. */
async function writePage(
  { path, trouble }: Kept,
  repro: Repro,
  source: FailureSource,
): Promise<Omit<FailurePage, 'html'> & Pick<HuntFailure, 'page' | 'trouble'>> {
  let brief: Omit<FailurePage, 'html'> = {};
  try {
    const page = await source.explain?.(repro, replayCommand(path));
    if (page === undefined) return {};
    const { html, ...summary } = page;
    brief = summary;
    replaceFile(pageOf(path), html);
    return { page: pageOf(path), ...summary };
  } catch (error) {
    if (!(error instanceof HarnessFailure || 'syscall' in Object(error))) throw error;
    const missing = `its report could not be written (${messageOf(error).replace(/\n.*/s, '')})`;
    return { ...brief, trouble: trouble === undefined ? missing : `${trouble}; ${missing}` };
  }
}
