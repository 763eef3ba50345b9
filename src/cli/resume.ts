/**
 * `dissent resume`: runs the command that started a batch again, with the folder of its results.
 */

import { realpathSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { BadInput } from '#packages/core/errors';
import { raiseRounds } from '../batch/compare/more-rounds.ts';
import { resumingFile } from '../batch/file-names.ts';
import { readHead } from '../batch/results-file.ts';
import { newCommand } from './command.ts';
import { entries } from './commands.ts';
import { number } from './options.ts';
import { jsonOption } from './shared-options.ts';

/** Keeps `store prune` from deleting the folder. */
function markAsResuming(folder: string): Disposable | undefined {
  const marker = join(folder, resumingFile);
  try {
    writeFileSync(marker, '');
  } catch {
    // The batch itself reports that its folder cannot be written.
    return undefined;
  }
  return { [Symbol.dispose]: () => rmSync(marker, { force: true }) };
}

interface Flags {
  readonly json: boolean;
  readonly rounds?: number;
}

async function run(folder: string, { json, rounds }: Flags): Promise<void> {
  if (rounds !== undefined) await raiseRounds(folder, rounds);
  const { command: [name, ...words] = [] } = await readHead(folder);
  const entry = entries.find((one) => one.name === name);
  if (entry === undefined) {
    throw new BadInput(
      `${folder} was not made by a command that can be resumed.\n` +
        'next: to resume a part of a campaign, resume the campaign; from code, pass this folder to the function that created it',
    );
  }
  // `latest` may point to another one by the end.
  const own = realpathSync(folder);
  using _ = markAsResuming(own);
  const command = await entry.load();
  const more = ['--resume', own, ...(json ? ['--json'] : [])];
  await command.parseAsync([...words, ...more], { from: 'user' });
}

export const resumeCommand = (): Command =>
  newCommand(
    'resume',
    'dissent resume store/hunt/latest',
    'dissent resume store/latest',
    'dissent resume store/latest --rounds 10',
  )
    .argument('<folder>', 'the folder of the interrupted command, which contains `results.jsonl`')
    .option(
      '--rounds <n>',
      'add rounds to a comparison, also a finished one, up to this total',
      number,
    )
    .addOption(jsonOption())
    .action(run);
