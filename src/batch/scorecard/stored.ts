/** Stored scorecards, which stand for their systems and guard against regressions. */

import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { BadInput } from '#packages/core/errors';
import { refuseNewer } from '#packages/core/format';
import {
  type Cell,
  type Column,
  type Regression,
  type Scorecard,
  severityOf,
  testedOutcomes,
} from '#reports/scorecard/types';
import { runFiles } from '../../run/folder/run-files.ts';
import { hiccupMsOf, leastWorseMs, ranked } from './cells.ts';

const outcome = z.enum([...testedOutcomes, 'not-tested']);
const roundSchema = z.looseObject({
  outcome,
  reason: z.string(),
  downtimeMs: z.number().nullable(),
});

/** It has the fields on which a comparison with it depends. */
const storedSchema = z.looseObject({
  scorecard: z.array(
    roundSchema.extend({
      scenario: z.string(),
      system: z.string(),
      outcomes: z.record(z.string(), z.number()),
      rounds: z.array(roundSchema).min(1),
    }),
  ),
  scenarios: z.array(z.looseObject({ name: z.string(), title: z.string(), group: z.string() })),
  columns: z.array(z.looseObject({ system: z.string(), electionTimeoutMs: z.number() })).min(1),
  setup: z.looseObject({ world: z.string(), workload: z.string(), rate: z.number() }),
});

function documentIn(path: string): unknown {
  try {
    const file = statSync(path).isDirectory() ? join(path, runFiles.results) : path;
    return file.endsWith('.json') ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
  } catch {
    // It is then the name of a system, or the file of an adapter, whose reader explains mistakes.
    return undefined;
  }
}

/**
 * Reads the scorecard in a folder or a file. Returns undefined if the
 * text names something else, and throws BadInput for a damaged one.
 */
export function storedScorecard(text: string): Scorecard | undefined {
  const document = documentIn(text);
  if (!('scorecard' in Object(document))) return undefined;
  refuseNewer(document, text);
  const [issue] = storedSchema.safeParse(document).error?.issues ?? [];
  if (issue === undefined) return document as Scorecard;
  throw new BadInput(`${text} is a damaged scorecard: ${issue.path.join('.')}: ${issue.message}`);
}

export interface StoredColumn {
  readonly column: Column;
  readonly cells: readonly Cell[];
  /** The columns that must not be worse than this one. */
  readonly guards: readonly string[];
}

/** The run folders are not below the new scorecard, so its page cannot link to them. */
function withoutFolder<One extends Pick<Cell, 'folder'>>(one: One): Omit<One, 'folder'> {
  const { folder: _, ...others } = one;
  return others;
}

const withoutOptions = (name: string): string => name.replace(/:.*/, '');

/** The column of a system's name, or else the only one of its name with other options. */
function namesakeOf(system: string, columns: readonly Column[]): Column | undefined {
  const alike = columns.filter((one) => withoutOptions(one.system) === withoutOptions(system));
  return (
    columns.find((one) => one.system === system) ?? (alike.length === 1 ? alike[0] : undefined)
  );
}

/**
 * Returns the columns of stored scorecards under names of their own. Without a system that is run,
 * the first scorecard guards the others.
 */
export function storedColumns(
  cards: ReadonlyMap<string, Scorecard>,
  running: readonly string[],
): StoredColumn[] {
  const named = [...cards].map(([path, card], at) => {
    const own = card.columns.filter(({ storedIn }) => storedIn === undefined);
    const suffix = cards.size > 1 ? ` (stored ${at + 1})` : ' (stored)';
    return { path, card, suffix, columns: own.length > 0 ? own : card.columns };
  });
  const later = named
    .slice(1)
    .flatMap(({ columns, suffix }) =>
      columns.map(({ system }) => ({ system, name: system + suffix })),
    );
  return named.flatMap(({ path, card, suffix, columns }, at) => {
    const current = running.map((system) => ({ system, name: system }));
    const guarded = running.length > 0 ? current : at === 0 ? later : [];
    return columns.map((column) => {
      const system = column.system + suffix;
      const cells = card.scorecard
        .filter((cell) => cell.system === column.system)
        .map((cell) => ({
          ...withoutFolder(cell),
          system,
          rounds: cell.rounds.map(withoutFolder),
        }));
      const namesakes = guarded.filter((one) => namesakeOf(one.system, columns) === column);
      // A single column also stands for a system that has been renamed since.
      const guards = namesakes.length === 0 && columns.length === 1 ? guarded : namesakes;
      const renamed = { ...column, system, storedIn: path };
      return { column: renamed, cells, guards: guards.map(({ name }) => name) };
    });
  });
}

/**
 * An outcome got worse unless chance explains that: both cells have a round with the other's
 * outcome, or the outage is a mere hiccup. A cell that is no longer tested has lost its guard.
 */
function isWorse(now: Cell, before: Cell, hiccupMs: number): boolean {
  if (before.outcome === 'not-tested') return false;
  if (now.outcome === 'not-tested') return true;
  if (now.outcome === 'recovers' && (now.downtimeMs ?? 0) < leastWorseMs(before, hiccupMs))
    return false;
  const [is, was] = [severityOf(now.outcome), severityOf(before.outcome)];
  const best = severityOf(ranked(now.rounds)[0]?.outcome ?? now.outcome);
  const worst = severityOf(ranked(before.rounds).at(-1)?.outcome ?? before.outcome);
  return is > was && (best > was || is > worst);
}

/** Returns the cells that got worse, and how many had a stored outcome to be compared with. */
export function regressionsIn(cells: readonly Cell[], stored: readonly StoredColumn[]) {
  const pairs = stored.flatMap(({ column, cells: earlier, guards }) =>
    cells.flatMap((now) => {
      const before = earlier.find(({ scenario }) => scenario === now.scenario);
      const isGuarded = before !== undefined && guards.includes(now.system);
      return isGuarded ? { now, before, column } : [];
    }),
  );
  const regressions = pairs
    .filter(({ now, before, column }) => isWorse(now, before, hiccupMsOf(column)))
    .map(
      ({ now: { scenario, system, outcome }, before }): Regression => ({
        scenario,
        system,
        before: before.outcome,
        now: outcome,
      }),
    );
  return {
    regressions,
    guarded: pairs.filter(({ before }) => before.outcome !== 'not-tested').length,
  };
}
