/** Both sides in fresh processes: cold times, and memory. */

import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { Go } from './go.ts';
import type { File } from './histories.ts';

const script = fileURLToPath(new URL('cold.ts', import.meta.url));

export interface Fresh {
  readonly verdict: string;
  readonly ms: number;
  /** Covers only the check. Less sensitive to other load than `ms`. */
  readonly cpuMs: number;
  readonly operations: number;
  readonly undecided: number;
  /** Peak memory before the check, and overall. */
  readonly beforeBytes: number;
  readonly peakBytes: number;
}

/** Runs porcupine-ts in a fresh process. Throws if that fails. */
export async function fresh(kind: string, name: string, options: object = {}): Promise<Fresh> {
  const { stdout } = await execa(process.execPath, [script, kind, name, JSON.stringify(options)]);
  const result: Fresh = JSON.parse(stdout);
  return result;
}

export interface ColdRow {
  readonly file: string;
  readonly oursMs: number;
  readonly goMs: number;
  readonly oursPeakBytes: number;
  readonly goPeakBytes: number;
}

/** One check of each file by each side, each in a process of its own. */
export async function cold(
  files: readonly File[],
  binary: string | undefined,
  timeoutMs: number,
): Promise<readonly ColdRow[]> {
  const rows: ColdRow[] = [];
  for (const file of files) {
    using go = binary === undefined ? undefined : new Go(binary);
    const result = await go?.check('check', file.model, timeoutMs, file.path);
    const ours = await fresh(file.model, file.path, { timeLimitMs: timeoutMs });
    const isDecided = result !== undefined && result.verdict !== 'unknown';
    rows.push({
      file: file.name,
      oursMs: ours.ms,
      goMs: isDecided ? result.ns / 1e6 : Number.NaN,
      oursPeakBytes: ours.peakBytes,
      goPeakBytes: result?.peakBytes ?? Number.NaN,
    });
  }
  return rows;
}
