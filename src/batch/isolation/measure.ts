/**
 * Runs contended transactions at each isolation level of a SQL database, and writes the table of
 * level by anomaly.
 */

import { join, relative } from 'node:path';
import { worst } from '#checkers/checker';
import { BadInput, Interrupted } from '#packages/core/errors';
import { documentText } from '#packages/core/format';
import { renderIsolation } from '#reports/isolation/html';
import { usualAnomalies } from '#reports/isolation/text';
import type { IsolationTable, MeasuredLevel } from '#reports/isolation/types';
import type { Results } from '#reports/run/results';
import { createRunFolder, writeWhole } from '../../run/folder/folder.ts';
import { readRecorded } from '../../run/folder/recorded.ts';
import { runFiles } from '../../run/folder/run-files.ts';
import { writeVerdict } from '../../run/folder/whole-files.ts';
import { type RunOptions, runTest } from '../../run/run-test.ts';
import { buildSpec, type TestRequest } from '../../run/spec/build-spec.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { mariadbDialect } from '../../systems/mariadb/dialect.ts';
import { postgresDialect } from '../../systems/postgres/dialect.ts';
import type { Dialect, IsolationLevel } from '../../systems/sql/dialect.ts';
import { isolationFile } from '../file-names.ts';
import { type Column, columnOf } from './cells.ts';
import { predicateAnomalies, predicateColumnOf } from './predicate-cells.ts';

/** By name of the system. */
export const dialects: ReadonlyMap<string, Dialect> = new Map([
  ['postgres', postgresDialect],
  ['mariadb', mariadbDialect],
]);

export interface IsolationRequest
  extends Pick<
    TestRequest,
    'system' | 'systemOptions' | 'time' | 'clients' | 'regions' | 'nodeCpu'
  > {
  /** Default: all that the system distinguishes. */
  readonly levels?: readonly string[] | undefined;
  readonly seed: number;
}

interface LevelRun {
  readonly spec: TestSpec;
  readonly folder: string;
  readonly results: Results;
  readonly column: Column;
}

/** The two runs of one level. */
interface Level {
  readonly items: LevelRun;
  readonly predicates: LevelRun;
}

/**
 * Short lists keep the witnesses readable, and OTV at repeatable read takes four steps in the right
 * order.
 */
const workloadOptions = { writesPerKey: 12, stepsMax: 6 };

function specsOf(
  { levels, seed, ...request }: IsolationRequest,
  dialect: Dialect,
): (readonly [items: TestSpec, predicates: TestSpec])[] {
  if (request.systemOptions?.['isolation'] !== undefined) {
    throw new BadInput(
      'the option isolation cannot be set here.\nnext: select levels with --levels',
    );
  }
  return [...new Set(levels ?? dialect.levels)].map((isolation) => {
    const systemOptions = { ...request.systemOptions, isolation };
    const common = { time: 10, ...request, closedLoop: true, systemOptions };
    const name = `${request.system}-${isolation}`;
    return [
      { ...buildSpec({ ...common, workload: 'list-append', workloadOptions }, seed), name },
      { ...buildSpec({ ...common, workload: 'predicate' }, seed), name: `${name}-predicate` },
    ];
  });
}

const levelOf = ({ systemOptions }: TestSpec): IsolationLevel =>
  systemOptions['isolation'] as IsolationLevel;

async function runLevel(spec: TestSpec, dialect: Dialect, options: RunOptions): Promise<LevelRun> {
  options.words?.write(`${levelOf(spec)}${spec.workload === 'predicate' ? ', predicates' : ''}:\n`);
  const { folder, results } = await runTest(spec, { ...options, summary: false });
  if (options.signal?.aborted === true)
    throw new Interrupted('stopped before the table was complete');
  const { history } = await readRecorded(folder);
  const test = { dialect, level: levelOf(spec), guarantee: spec.consistencyModels ?? [] };
  const measure = spec.workload === 'predicate' ? predicateColumnOf : columnOf;
  return { spec, folder, results, column: await measure(history, test, spec.checkTimeoutMs) };
}

function levelsOf(runs: readonly Level[], home: string): MeasuredLevel[] {
  const observed = runs.flatMap(({ items }) => items.column.observed);
  const names = [...new Set([...Object.keys(usualAnomalies), ...observed])];
  return runs.map(({ items, predicates }) => {
    const valid = worst([items.results.valid, predicates.results.valid]);
    const { folder } = items.results.valid === valid ? items : predicates;
    const cellOf = (name: string) =>
      (Object.hasOwn(predicateAnomalies, name) ? predicates : items).column.cell(name);
    return {
      level: levelOf(items.spec),
      guarantee: items.spec.consistencyModels ?? [],
      valid,
      reasons: [...items.results.reasons, ...predicates.results.reasons],
      committed: items.column.committed + predicates.column.committed,
      cells: Object.fromEntries(names.map((name) => [name, cellOf(name)])),
      report: relative(home, join(folder, runFiles.report)),
    };
  });
}

/** Returns the table, and the path of its HTML report. */
export async function measureIsolation(
  request: IsolationRequest,
  options: RunOptions,
): Promise<{ readonly table: IsolationTable; readonly report: string }> {
  const { system, seed } = request;
  const dialect = dialects.get(system);
  if (dialect === undefined) {
    const allowed = [...dialects.keys()].join(', ');
    throw new BadInput(`"${system}" is not a SQL system; allowed: ${allowed}`);
  }
  const specs = specsOf(request, dialect);
  const runs: Level[] = [];
  for (const [items, predicates] of specs) {
    runs.push({
      items: await runLevel(items, dialect, options),
      predicates: await runLevel(predicates, dialect, options),
    });
  }
  const folder = createRunFolder(options.store, `${system}-isolation`, new Date());
  const { isolation: _, ...systemOptions } = (runs[0]?.items.spec.systemOptions ??
    {}) as IsolationTable['systemOptions'];
  const systemVersion = runs[0]?.items.results.systemVersion;
  const table = {
    system,
    ...(systemVersion === undefined ? {} : { systemVersion }),
    systemOptions,
    seed,
    levels: levelsOf(runs, folder),
  };
  writeVerdict(worst(table.levels.map(({ valid }) => valid)), () => {
    writeWhole(folder, isolationFile, documentText(table));
    writeWhole(folder, runFiles.report, renderIsolation(table));
  });
  return { table, report: join(folder, runFiles.report) };
}
