/** `dissent analyze`: checks a stored result again, without a cluster. */

import type { Command } from 'commander';
import { BadInput } from '#packages/core/errors';
import { shellWord } from '#packages/core/shell-word';
import { resultKinds } from '../store/kinds.ts';
import { folderKind } from '../store/places.ts';
import { newCommand } from './command.ts';
import { milliseconds } from './options.ts';
import { jsonOption, outageThresholdOption } from './shared-options.ts';
import { inShell, type Outcome, type Shell } from './shell.ts';

async function run(
  { stream }: Shell,
  folder: string,
  {
    checkTimeout,
    outageThreshold,
  }: { readonly checkTimeout?: number; readonly outageThreshold?: number },
): Promise<Outcome> {
  const kind = resultKinds[folderKind(folder) ?? 'run'];
  const actions = await kind.load();
  if (actions.analyze === undefined) {
    throw new BadInput(
      `${folder} is ${kind.title}, which has no history to check.\nnext: \`dissent report ${shellWord(folder)}\` renders its report`,
    );
  }
  return actions.analyze(folder, {
    stream,
    ...(checkTimeout !== undefined && { checkTimeoutMs: checkTimeout }),
    ...(outageThreshold !== undefined && { outageThresholdMs: outageThreshold }),
  });
}

export const analyzeCommand = (): Command =>
  newCommand('analyze', 'dissent analyze store/latest')
    .argument('<folder>', 'a run folder, such as store/latest')
    .option(
      '--check-timeout <ms>',
      'time limit of each checker (default: as in the test)',
      milliseconds,
    )
    .addOption(outageThresholdOption())
    .addOption(jsonOption())
    .action(inShell(run));
