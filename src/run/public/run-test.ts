/** `runTest` and `analyze` as users get them, without the internal verdict. */

import {
  type Analyzed,
  type AnalyzeOptions,
  analyze as analyzeFolder,
} from '../analyze/analyze.ts';
import { type RunOptions, runTest as runIntoFolder } from '../run-test.ts';
import type { TestSpec } from '../spec/spec.ts';
import { type OptionNames, warnOfUnknownOptions } from './ignored-options.ts';

/** The options that the public `runTest` knows. It warns of any other. */
export const runOptions: OptionNames<RunOptions> = {
  store: true,
  ports: true,
  toxiproxy: true,
  network: true,
  hosts: true,
  core: true,
  inspectPort: true,
  signal: true,
  words: true,
  onSightings: true,
  summary: true,
};

const analyzeOptions: OptionNames<AnalyzeOptions> = {
  checkTimeoutMs: true,
  outageThresholdMs: true,
  words: true,
};

const published = ({ folder, results }: Analyzed): Analyzed => ({ folder, results });

/**
 * Runs a test and analyzes it. Whatever the system under test does is in the results, never an
 * exception.
 *
 * Rejects with BadInput for a spec that cannot be run, and with HarnessFailure if the harness
 * itself fails.
 */
export async function runTest(spec: TestSpec, options: RunOptions): Promise<Analyzed> {
  warnOfUnknownOptions('runTest', options, runOptions);
  return published(await runIntoFolder(spec, options));
}

/**
 * Checks and measures a run folder, and writes its results and reports.
 *
 * Throws BadInput when it is not a run folder.
 */
export async function analyze(folder: string, options: AnalyzeOptions = {}): Promise<Analyzed> {
  warnOfUnknownOptions('analyze', options, analyzeOptions);
  return published(await analyzeFolder(folder, options));
}
