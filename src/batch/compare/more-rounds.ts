/** Adds rounds to a stored comparison, which `dissent resume` then runs. */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { runFiles } from '../../run/folder/run-files.ts';
import { requireIntegers } from '../require-integers.ts';
import { readHead, replaceHead } from '../results-file.ts';

/** Raises the rounds of the stored request and command. Throws BadInput for any other batch. */
export async function raiseRounds(folder: string, rounds: number): Promise<void> {
  const head = await readHead(folder);
  const { asked, command = [] } = head;
  if (command[0] !== 'compare' || asked['capacity'] || asked['vary'])
    throw new BadInput(
      '--rounds is for a scorecard, or a comparison without --capacity and --vary',
    );
  requireIntegers(1, { rounds }, 1000);
  // A simulated comparison may have run more rounds than were requested.
  const file = join(folder, runFiles.results);
  const finished = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')).rounds : 0;
  const least = Math.max(Number(asked['rounds']), finished);
  if (rounds < least)
    throw new BadInput(`--rounds ${rounds} is the total, and ${folder} has ${least} already`);
  const isRounds = (word: string, at: number): boolean =>
    /^--rounds(=|$)/.test(word) || command[at - 1] === '--rounds';
  const others = command.filter((word, at) => !isRounds(word, at));
  const raised = { asked: { ...asked, rounds }, command: [...others, '--rounds', `${rounds}`] };
  replaceHead(folder, { ...head, ...raised });
}
