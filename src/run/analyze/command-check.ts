/**
 * A checker that is a shell command. It reads the history on stdin, and exits with 0, 1 or 2, as
 * `dissent` does.
 */

import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CheckResult, ShippedChecker, Valid } from '#checkers/checker';
import { givenOperations } from '#checkers/observe';
import { ownedFolder } from '../../cluster/owned-folder.ts';
import { writeTest } from '../folder/folder.ts';
import { runFiles } from '../folder/run-files.ts';
import { writeHistory } from '../folder/write-files.ts';
import type { FinishedRun } from './check.ts';

const verdicts = new Map<number | undefined, Valid>([
  [0, true],
  [1, false],
  [2, 'unknown'],
]);

/**
 * Returns a checker that runs a user's command on the run folder. A run in memory is written to a
 * temporary run folder for the command.
 */
export const commandCheck = (command: string, run: FinishedRun): ShippedChecker => ({
  name: command,
  summary: 'an external checker program',
  observationIn: givenOperations,
  async check({ folder, timeLimitMs }) {
    if (folder !== undefined) return runCommand(command, folder, timeLimitMs);
    const temporary = ownedFolder('check');
    try {
      await writeRun(temporary, run);
      return await runCommand(command, temporary, timeLimitMs);
    } finally {
      rmSync(temporary, { recursive: true, force: true });
    }
  },
});

async function writeRun(folder: string, { spec, history, logs }: FinishedRun): Promise<void> {
  writeTest(folder, { spec, circumstances: { startedAt: new Date().toISOString(), originNs: 0 } });
  writeHistory(join(folder, runFiles.history), history);
  for (const [node, log] of logs ?? []) {
    const lines: string[] = [];
    await log((text) => lines.push(`${text}\n`) > 0);
    mkdirSync(join(folder, 'nodes', node), { recursive: true });
    writeFileSync(join(folder, 'nodes', node, 'log'), lines.join(''));
  }
}

async function runCommand(command: string, folder: string, timeout: number): Promise<CheckResult> {
  // Imported late, since every hunt worker loads this module.
  const { execa } = await import('execa');
  const { exitCode, all, shortMessage } = await execa('sh', ['-c', command], {
    inputFile: join(folder, runFiles.history),
    env: { DISSENT_RUN: folder },
    all: true,
    reject: false,
    timeout,
  });
  const valid = verdicts.get(exitCode);
  if (valid === true) return { valid };
  const lastLine = all.trim().split('\n').at(-1) || `it printed nothing`;
  return valid === undefined
    ? { valid: 'unknown', reason: `the check \`${command}\` failed: ${shortMessage ?? lastLine}` }
    : { valid, reason: `${command}: ${lastLine}` };
}
