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
  /** Returns the time that the hunt's budget still leaves for shrinking. Default: no limit. */
  readonly leftMs?: () => number;
  /** The work that shrinking a simulated failure may take, within that time. Default: any. */
  readonly workMs?: number | undefined;
}

/** A failure whose repro is on disk. */
export interface SavedFailure {
  readonly unshrunk: HuntFailure;
  /**
   * Reruns the test without faults, and replaces the repro if it still fails. Call it before
   * `verify` and `finish`.
   */
  withoutFaults?(): Promise<HuntFailure | undefined>;
  /**
   * Checks that a simulated failure repeats. If it does not, this deletes the repro and rejects
   * with Undecided.
   */
  verify(): Promise<unknown>;
  /**
   * Shrinks the repro and writes its page. A harness failure does not reject, but is described in
   * `trouble`. Shrinking may also verify the failure, and then rejects as `verify` does.
   */
  finish(): Promise<HuntFailure>;
}

/** What `saveFailure` needs from a world to save, verify and shrink one failure. */
export interface FailureSource {
  /** The repro before shrinking. */
  readonly original: Repro;
  /** The failure's evidence, if that is known before its page is made. */
  readonly brief?: Omit<FailurePage, 'html'>;
  /**
   * Reruns the test without faults, and resolves with the repro and the new signatures of that run.
   * Resolves with undefined if the failure needs its faults.
   */
  withoutFaults?(): Promise<{ readonly repro: Repro; readonly signatures: string[] } | undefined>;
  /** Checks that the failure repeats. `command` is the command that replays the original repro. */
  verify?(command: string): Promise<unknown>;
  /**
   * Shrinks the repro, or resolves with undefined if it is interrupted. `onSmaller` saves an
   * intermediate result.
   */
  shrink(onSmaller: (repro: Repro) => void): Promise<Repro | undefined>;
  /**
   * Builds the repro's page, or resolves with undefined if it is interrupted. `command` is the
   * command that replays the repro.
   */
  explain?(repro: Repro, command: string): Promise<FailurePage | undefined>;
}

/**
 * Saves the original repro at once, so that it survives if the hunt is killed, and returns the
 * remaining steps. `stemPath` is the path without `.repro.json`.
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
  const explained = await writePage(kept, repro, source).catch((error: unknown) => {
    // An earlier hunt's identical file must stay.
    if (kept.path === first.path) withdrawIfUnrepeatable(kept, error);
    throw error;
  });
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

/**
 * Returns the path of the page and its summary, or why it could not be written. The run for the
 * page also verifies a simulated stall, so this rejects with Undecided if that does not repeat.
 */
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
    const isUnverified = source.verify !== undefined && repro.failure.by === 'liveness';
    if (isUnverified && error instanceof Undecided) throw error;
    if (!(error instanceof HarnessFailure || 'syscall' in Object(error))) throw error;
    const missing = `its report could not be written (${messageOf(error).replace(/\n.*/s, '')})`;
    return { ...brief, trouble: trouble === undefined ? missing : `${trouble}; ${missing}` };
  }
}
