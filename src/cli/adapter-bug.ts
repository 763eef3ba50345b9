/** Reports a bug that `dissent adapter` has found in a node. */

import { join } from 'node:path';
import { failureLines, foundLine } from '#reports/hunt/failure-lines';
import type { TestSpec } from '../run/spec/spec.ts';
import { keepRepro } from './project-repros.ts';
import { resultsFolder } from './results-folder.ts';
import type { Shell } from './shell.ts';

/** The validation should end soon, and `dissent shrink` can continue. */
const shrinkBudgetMs = 10_000;

/** Shrinks the failed test, saves its repro below `out`, and prints its evidence. */
export async function reportBug(shell: Shell, spec: TestSpec, out?: string): Promise<void> {
  // A validation that passes should not pay for loading the hunt.
  const { saveFailedTest } = await import('../batch/hunt/save-test.ts');
  const print = (line: string): void => shell.line(line);
  print('');
  const failure = await saveFailedTest(spec, {
    out: out ?? join(resultsFolder('.'), 'hunt'),
    shrinkBudgetMs,
    signal: shell.signal,
    onFailure: (found) => print(foundLine(found)),
  });
  if (failure === undefined)
    return print('No repro was saved, because a second run showed no failure that is not known.');
  const repro = keepRepro(spec.system, failure.repro, print);
  for (const line of failureLines({ ...failure, repro })) print(line);
  print('next: fix this bug of the node, and verify the fix with the replay above');
}
