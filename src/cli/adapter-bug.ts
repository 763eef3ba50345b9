/** Reports a failure that `dissent adapter` has found in a simulated test. */

import { join } from 'node:path';
import { failureLinesAfter, foundLines } from '#reports/hunt/failure-lines';
import type { FailedTest } from '../run/validate/bug-check.ts';
import { keepRepro } from './project-repros.ts';
import { resultsFolder } from './results-folder.ts';
import type { Shell } from './shell.ts';

/** The validation should end soon, and `dissent shrink` can continue. */
const shrinkBudgetMs = 10_000;

const nextSteps = {
  node: 'fix this bug of the node, and verify the fix with the replay above',
  server: 'if the adapter is right, fix this bug, and verify the fix with the replay above',
};

/** Shrinks the failed test, saves its repro below `out`, and prints its evidence. */
export async function reportBug(
  shell: Shell,
  { spec, suspect }: FailedTest,
  out?: string,
): Promise<void> {
  // A validation that passes should not pay for loading the hunt.
  const { saveFailedTest } = await import('../batch/hunt/save-test.ts');
  const print = (line: string): void => shell.line(line);
  let printed: readonly string[] = [];
  print('');
  const failure = await saveFailedTest(spec, {
    out: out ?? join(resultsFolder('.'), 'hunt'),
    shrinkBudgetMs,
    signal: shell.signal,
    onFailure(found) {
      printed = foundLines(found);
      print(printed.join('\n'));
    },
  });
  if (failure === undefined)
    return print('No repro was saved, because a second run showed no failure that is not known.');
  // A mistake in a server's adapter must not become an open bug of the project.
  const repro = suspect === 'node' ? keepRepro(spec.system, failure.repro, print) : failure.repro;
  for (const line of failureLinesAfter({ ...failure, repro }, printed)) print(line);
  print(`next: ${nextSteps[suspect]}`);
}
