/** Writes synthetic runs into a store. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { documentText } from '#packages/core/format';
import { runFiles } from '#src/run/folder/run-files';

export interface MadeRun {
  /** Relative to the store. */
  readonly path: string;
  /** ISO 8601. */
  readonly startedAt: string;
  readonly system?: string;
  readonly exitCode?: number;
  readonly rule?: string;
  readonly workload?: string;
}

/** Returns the run's folder. */
export function writeRun(store: string, run: MadeRun): string {
  const { path, startedAt, system = 'raft', exitCode = 0, rule = 'linearizable' } = run;
  const { workload = 'register' } = run;
  const folder = join(store, path);
  mkdirSync(folder, { recursive: true });
  const schedule = [{ at: 0, for: 1000, fault: { kind: 'kill' }, target: 'leader' }];
  const test = { system, workload, world: 'sim', time: 10, schedule, run: { startedAt } };
  writeFileSync(join(folder, runFiles.spec), documentText(test));
  writeFileSync(join(folder, runFiles.schedule), '[]');
  const failure = { by: 'checker', name: rule, explanation: `${rule} is broken` };
  const results = {
    valid: exitCode === 0,
    exitCode,
    reasons: exitCode === 0 ? [] : [`${rule} is broken`],
    ...(exitCode === 0 ? {} : { failure }),
    subject: system,
    availability: { fraction: 0.9, longestOutageMs: 700 },
  };
  writeFileSync(join(folder, runFiles.results), documentText(results));
  writeFileSync(join(folder, runFiles.report), '<!doctype html><title>a report</title>');
  return folder;
}
