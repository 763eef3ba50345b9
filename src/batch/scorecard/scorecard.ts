/**
 * `compare --nemesis standard`: runs each system through the same scenarios, and gives each an
 * outcome. All rounds of a row run before the next row, so each can be printed as it arrives.
 */

import { randomInt } from 'node:crypto';
import { BadInput } from '#packages/core/errors';
import { dissentVersion } from '#packages/core/format';
import { shellWord } from '#packages/core/shell-word';
import { plural } from '#reports/kit/text';
import type { Scorecard, Setup } from '#reports/scorecard/types';
import type { RunOptions } from '../../run/run-test.ts';
import { fittedToAll } from '../../run/spec/abilities.ts';
import { folderPart, subjectOf } from '../../run/spec/subjects.ts';
import { worldKindOf } from '../../run/spec/worlds.ts';
import {
  type BatchResult,
  type ResumeOptions,
  runInFolder,
  type WithDefaults,
} from '../batch-folder.ts';
import { prepareFolder, systemFilesOf } from '../compare/folder.ts';
import { inferRoles } from '../compare/inferred-roles.ts';
import { requireIntegers } from '../require-integers.ts';
import { readHead } from '../results-file.ts';
import { concludeScorecard } from './conclude.ts';
import { type ScorecardRequest, subjectsOf } from './plan.ts';
import { columnOf, machineText } from './provenance.ts';
import { playedSchema } from './run-scenarios.ts';
import { storedColumns, storedScorecard } from './stored.ts';
import { Table } from './table.ts';

/** A real round takes minutes, and a simulated one seconds. */
const usualRounds = { real: 1, sim: 5 } as const;

function readStored(paths: readonly string[]): Map<string, Scorecard> {
  return new Map(
    paths.map((path) => {
      const card = storedScorecard(path);
      if (card === undefined) throw new BadInput(`${path} is no finished scorecard`);
      return [path, card];
    }),
  );
}

const mismatchesOf = (cards: ReadonlyMap<string, Scorecard>, setup: Setup): string[] =>
  [...cards].flatMap(([path, card]) =>
    (['world', 'workload', 'rate'] as const)
      .filter((name) => card.setup[name] !== setup[name])
      .map(
        (name) => `${path} was measured with --${name} ${card.setup[name]}, not ${setup[name]}.`,
      ),
  );

type ScorecardInput = WithDefaults<ScorecardRequest, 'systems' | 'scenarios'>;

/** Fills in the defaults, and starts each system once to learn its operations and its roles. */
async function planned(input: ScorecardInput, options: RunOptions) {
  const { world = 'real', stored = [], seed = randomInt(2 ** 31) } = input;
  const { rounds = usualRounds[worldKindOf({ world }).name] } = input;
  requireIntegers(1, { rounds }, 1000);
  const given = { ...input, ...systemFilesOf(input.systems), stored, world, rounds, seed };
  const names = subjectsOf(given).map(({ spec }) => spec.system);
  const request = names.length === 0 ? given : await fittedToAll(given, names, options);
  const calm = subjectsOf(request).map(({ spec }) => spec);
  return { request, subjects: subjectsOf(request, await inferRoles(calm, options.signal)) };
}

/**
 * Measures the systems in each scenario. Throws BadInput for a request that cannot be run, and what
 * `runTest` throws when nothing was measured before.
 */
export async function scorecard(
  input: ScorecardInput,
  options: RunOptions & ResumeOptions,
): Promise<BatchResult<Scorecard>> {
  const cards = readStored(input.stored ?? []);
  const [earlier] = cards.values();
  const { request, subjects } = await planned(
    { ...(earlier && { world: earlier.setup.world }), ...input },
    options,
  );
  const { world, rounds, seed } = request;
  const stored = storedColumns(
    cards,
    subjects.map(({ name }) => name),
  );
  const table = new Table(request, subjects, stored, options);
  const size = `${plural(request.scenarios.length, 'scenario')}, ${plural(rounds, 'round')}`;
  options.words?.write(`Scorecard of ${size}, seed ${seed}\n`);
  const parts = request.systems.map((one) => folderPart(subjectOf(one).system));
  const name = ['scorecard', ...parts].join('-').slice(0, 100);
  const batchIn = (folder: string): Table => {
    prepareFolder(folder, []);
    return Object.assign(table, { folder });
  };
  const { folder, failure } = await runInFolder(
    { name, request, schema: playedSchema },
    options,
    batchIn,
    table.watch,
  ).finally(() => table.progress.end());
  if (table.played.length === 0 && !table.isComplete) {
    if (failure !== undefined) throw failure;
    options.signal?.throwIfAborted();
  }
  table.printRows();
  const { workload = '', rate = 0 } = subjects[0]?.spec ?? earlier?.setup ?? {};
  const proxy = table.played.findLast((one) => one.proxy)?.proxy;
  const here = { world, workload, rate, seed, machine: machineText(), dissent: dissentVersion };
  const setup =
    subjects.length === 0 && earlier ? earlier.setup : { ...here, ...(proxy && { proxy }) };
  const { command } = await readHead(folder).catch(() => ({ command: undefined }));
  return concludeScorecard({
    folder,
    rounds: subjects.length === 0 && earlier ? earlier.rounds : rounds,
    scenarios: request.scenarios.map(({ name, title, group }) => ({ name, title, group })),
    setup,
    command: command && `npx dissent ${command.map(shellWord).join(' ')}`,
    running: subjects.map((subject) => ({
      column: columnOf(subject, table.playedBy(subject).find((one) => one.version)?.version),
      cells: request.scenarios.flatMap((scenario) => table.cellOf(subject, scenario) ?? []),
      checks: table.playedBy(subject).flatMap(({ checks }) => checks),
    })),
    stored,
    mismatches: mismatchesOf(cards, setup),
    isIncomplete: !table.isComplete,
    harnessFailures: [...table.harnessFailures, ...(failure ? [failure.message] : [])],
  });
}
