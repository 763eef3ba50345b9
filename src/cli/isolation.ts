/** `dissent isolation`: which anomalies a SQL database shows at each isolation level. */

import { randomInt } from 'node:crypto';
import type { Command } from 'commander';
import { worst } from '#checkers/checker';
import { BadInput } from '#packages/core/errors';
import { pickFields } from '#packages/core/fields';
import type { Regions } from '#packages/core/regions';
import { shortPath } from '#packages/core/short-path';
import { isolationLines } from '#reports/isolation/text';
import { dialects, measureIsolation } from '../batch/isolation/measure.ts';
import { newCommand } from './command.ts';
import { list, number, seconds } from './options.ts';
import {
  jsonOption,
  nodeCpuOption,
  outOption,
  regionsOption,
  seedOption,
  systemOptionsOption,
} from './shared-options.ts';
import { exitCodeOfValid, inShell, type Outcome, type Shell } from './shell.ts';

interface Flags {
  readonly url?: string;
  readonly systemOptions?: Record<string, unknown>;
  readonly levels?: readonly string[];
  readonly time: number;
  readonly clients: number;
  readonly regions?: Regions;
  readonly nodeCpu?: number | 'auto' | 'none';
  readonly seed?: number;
  readonly out: string;
}

function systemAt(url = ''): string {
  const scheme = URL.parse(url)?.protocol ?? '';
  const [name] = dialects.entries().find(([, { schemes }]) => schemes.includes(scheme)) ?? [];
  if (name !== undefined) return name;
  throw new BadInput(
    `name a system (${[...dialects.keys()].join(', ')}), or give a --url that begins with postgres:// or mysql://`,
  );
}

async function run(shell: Shell, given: string | undefined, flags: Flags): Promise<Outcome> {
  const { url, levels, time, clients, seed = randomInt(2 ** 31) } = flags;
  const system = given ?? systemAt(url);
  const systemOptions = { ...flags.systemOptions, ...(url === undefined ? {} : { url }) };
  const { table, report } = await measureIsolation(
    {
      system,
      systemOptions,
      levels,
      time,
      clients,
      seed,
      ...pickFields(flags, ['regions', 'nodeCpu']),
    },
    { store: flags.out, signal: shell.signal, words: shell.stream },
  );
  shell.line(['', ...isolationLines(table), `  witnesses ${shortPath(report)}`].join('\n'));
  const valid = worst(table.levels.map((level) => level.valid));
  return { result: table, exitCode: exitCodeOfValid(valid) };
}

export const isolationCommand = (): Command =>
  newCommand(
    'isolation',
    'dissent isolation postgres',
    'dissent isolation --url mysql://user:password@127.0.0.1:3306/test',
  )
    .argument('[system]', 'postgres or mariadb (default: as the scheme of --url)')
    .option('--url <url>', 'test a database that is already running')
    .option(
      '--levels <levels>',
      'the isolation levels to test, such as read-committed,serializable (default: all)',
      list,
    )
    .option('--time <seconds>', 'how long each level is tested', seconds, 10)
    .option('--clients <n>', 'concurrent sessions', number, 10)
    .addOption(seedOption('the workload'))
    .addOption(systemOptionsOption())
    .addOption(regionsOption())
    .addOption(nodeCpuOption())
    .addOption(outOption())
    .addOption(jsonOption())
    .action(inShell(run));
