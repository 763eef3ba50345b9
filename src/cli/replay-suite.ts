/** `dissent replay DIR`: the repros of a folder as a regression suite. */

import { join } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { shortPath } from '#packages/core/short-path';
import { failureLines } from '#reports/hunt/failure-lines';
import { statusLine } from '#reports/kit/status-line';
import { plural } from '#reports/kit/text';
import { suiteText } from '#reports/replay/render';
import { replaySuite, type SuiteOptions } from '../batch/replay/suite.ts';
import { readReport } from '../run/analyze/render.ts';
import { printFailure } from './replay-verdict.ts';
import { type RunFlags, runOptions } from './shared-options.ts';
import type { Outcome, Shell } from './shell.ts';

type Flags = RunFlags & Omit<SuiteOptions, 'store' | 'ports'>;

/** They examine one execution. */
const debuggingFlags = ['inspect', 'env'];

export async function replayAll(
  shell: Shell,
  files: readonly string[],
  flags: Flags,
): Promise<Outcome> {
  const single = debuggingFlags.find((name) => name in flags);
  if (single !== undefined) {
    throw new BadInput(`--${single} is for one repro file, without --time-budget and --workers`);
  }
  const status = statusLine(shell.stream);
  const doing = `replaying ${plural(files.length, 'repro')}`;
  const { ports: _, ...given } = flags;
  const { folder, result, exitCode } = await replaySuite(files, {
    ...given,
    ...runOptions(flags, shell),
    onFound(failure) {
      status.end();
      shell.line(failureLines(failure).join('\n'));
    },
    onProgress: (runs, failed) =>
      status.phase(runs === 0 ? doing : `${doing}: ${plural(runs, 'run')}, ${failed} failed`),
  }).finally(() => status.end());
  const [first, second] = result.repros;
  if (second === undefined && first?.status === 'failed' && first.run !== undefined) {
    const report = await readReport(join(folder, first.run));
    printFailure(shell, report, report.results);
  }
  shell.line(suiteText(result, shortPath(folder)));
  return { result, exitCode };
}
