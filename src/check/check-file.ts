/** `dissent check`: reads a history file, validates it and checks it against a model. */

import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { SeparateRuns, unrecordedReads, withoutUnrecordedReads } from 'porcupine-ts/history';
import { refuseUnwritable, writePage } from 'porcupine-ts/page-file';
import {
  type Anomaly,
  type CheckContext,
  type Checker,
  type CheckResult,
  worst,
} from '#checkers/checker';
import { type LateEffects, lateEffects } from '#checkers/late-effects';
import type { LinearizableEvidence } from '#checkers/linearizable/linearizable';
import { withReduction } from '#checkers/reduce';
import { BadInput } from '#packages/core/errors';
import { withoutUndefined } from '#packages/core/fields';
import {
  type FieldMap,
  type History,
  type HistoryFormat,
  historyFormat,
  type ReadHistory,
  readToCheck,
  validateHistory,
} from '#packages/core/history/index';
import { invocationCounts } from '#packages/core/history/long';
import { sum } from '#packages/core/sum';
import { checkSuccesses } from '../run/rules/min-successes.ts';
import { fittingModels } from './fitting-models.ts';
import { withInitialValues, withNumberOrText } from './hints.ts';
import { withIncrementResults } from './increments.ts';
import { withLostWrites } from './lost-writes.ts';
import { type CheckModelOptions, checkerFor, type ModelOptions } from './models.ts';
import { checkAllOrders } from './orders.ts';
import { sessionOptions } from './sessions.ts';
import { checkWarnings } from './warnings.ts';

export const fileModes = ['merged', 'separate'] as const;

export const defaultTimeLimitMs = 60_000;

/** The file, how to read it, and the model with its options. */
export interface CheckFileOptions extends ModelOptions {
  /** One history, the files of one run's clients, or the histories of separate runs. */
  readonly file: string | readonly string[];
  /**
   * Whether several files are `merged` by their times, or checked as `separate` runs. Default:
   * detected, and refused if it is in doubt.
   */
  readonly files?: (typeof fileModes)[number];
  /** A name of `checkModels`. */
  readonly model: string;
  /** A name of `formats`. Default: detected from the content and the extension. */
  readonly format?: string;
  /**
   * What a recorder's fields and codes mean, in JSON and CSV:
   * `{ observed: 'result', 'status:2': 'info' }`.
   */
  readonly map?: FieldMap;
  /**
   * Whether values are plain `[key value]` tuples over independent objects. Default: true if the
   * history invokes `[key nil]`.
   */
  readonly independent?: boolean;
  /** With fewer successful operations, a history without anomalies is `unknown`. */
  readonly minSuccesses?: number;
  /**
   * Time limit of the check, excluding reading; past it the verdict is `unknown`. Default: 60 s for
   * each run.
   */
  readonly timeLimitMs?: number;
  /**
   * The path of an HTML visualization of operations, linearizations and states. Default: none is
   * written.
   */
  readonly visualize?: string;
}

/** What `check --json` prints. */
export interface CheckFileResult extends CheckResult {
  readonly model: string;
  /**
   * The file that was checked, if a folder was given; the names of merged files; or the run with
   * the worst verdict, which the other fields describe.
   */
  readonly historyFile?: string;
  /** The result of each file, if they are separate runs. */
  readonly runs?: readonly CheckFileResult[];
  readonly format: HistoryFormat;
  /** Invocations of clients in the file. */
  readonly operations: number;
  /** Those that the verdict rests on: all but failed operations and reads without a response. */
  readonly checkedOperations: number;
  readonly anomalies: readonly Anomaly[];
  /** For a valid history: indeterminate operations that took effect. */
  readonly lateEffects?: LateEffects;
  /** The path of the visualization, if one was written. */
  readonly page?: string;
  /**
   * How ambiguities in the file were resolved, what was not checked, and why no visualization was
   * written.
   */
  readonly warnings: readonly string[];
}

type Options = CheckFileOptions & { readonly timeLimitMs: number };

function refuseBadOptions({ timeLimitMs, minSuccesses = 1, files }: Options): void {
  if (files !== undefined && !fileModes.includes(files)) {
    throw new BadInput(`--files ${files}: allowed are ${fileModes.join(', ')}`);
  }
  if (!(timeLimitMs > 0)) {
    throw new BadInput(`time limit ${timeLimitMs}. Allowed: milliseconds above 0.`);
  }
  if (!Number.isInteger(minSuccesses) || minSuccesses < 1) {
    throw new BadInput(`--min-successes ${minSuccesses}: allowed are integers from 1`);
  }
}

function unlessTooFew(
  result: CheckResult,
  history: History,
  least: number | undefined,
): CheckResult {
  if (least === undefined || result.valid !== true) return result;
  const counted = checkSuccesses(history, least);
  return counted.valid === true ? result : { ...result, ...counted };
}

/**
 * Reads a history file and checks it against a model. Of separate runs, the worst verdict counts.
 *
 * Throws BadInput for a file that cannot be read, is empty or malformed, for an unknown format or
 * model, for a visualization that cannot be written, and for operations or an initial value that
 * the model does not have.
 */
export async function checkFile(options: CheckFileOptions): Promise<CheckFileResult> {
  const { visualize, timeLimitMs = defaultTimeLimitMs } = options;
  refuseBadOptions({ ...options, timeLimitMs });
  if (visualize !== undefined) refuseUnwritable(visualize);
  const { result, visualization } = await checkFiles({ ...options, timeLimitMs });
  if (visualize === undefined) return result;
  const unwritten = await draw(visualize, visualization);
  return unwritten === undefined
    ? { ...result, page: visualize }
    : { ...result, warnings: [...result.warnings, unwritten] };
}

interface Checked {
  readonly result: CheckFileResult;
  readonly visualization: Visualization;
}

async function checkFiles(options: Options): Promise<Checked> {
  const names = [options.file].flat();
  if (options.files === 'separate' && names.length > 1) return checkSeparately(names, options);
  try {
    return await checkHistory(options);
  } catch (error) {
    const areSeparate = error instanceof SeparateRuns && error.isCertain;
    if (!areSeparate || !names.every(canReadAgain)) throw error;
    return checkSeparately(names, options);
  }
}

/** Standard input and pipes can be read only once. */
function canReadAgain(name: string): boolean {
  const stats = statSync(name, { throwIfNoEntry: false });
  return stats !== undefined && (stats.isFile() || stats.isDirectory());
}

/** The first run with the worst verdict stands for all. */
async function checkSeparately(names: readonly string[], options: Options): Promise<Checked> {
  const runs: CheckFileResult[] = [];
  let shown: Checked | undefined;
  for (const file of names) {
    const checked = await checkHistory({ ...options, file });
    const result = { ...checked.result, historyFile: checked.result.historyFile ?? file };
    runs.push(result);
    if (shown?.result.valid !== worst(runs.map(({ valid }) => valid)))
      shown = { ...checked, result };
  }
  const { result, visualization } = shown as Checked;
  const warnings = runs.flatMap((run) => run.warnings);
  return { result: { ...result, runs, warnings }, visualization };
}

async function checkHistory({ timeLimitMs, minSuccesses, ...options }: Options): Promise<Checked> {
  // The other options belong to the model, which refuses those that it lacks.
  const { file, files, model, format, map, independent, visualize, ...given } = options;
  let evidence: LinearizableEvidence | undefined;
  const onChecked = (found: LinearizableEvidence): void => {
    // The first is about the whole history; explanations check parts of it again.
    evidence ??= found;
  };
  // Without a visualization, the evidence of one key can be freed before the next is checked.
  const hooks = visualize === undefined ? {} : { onChecked };
  // Bad options are refused before a long file is read.
  checkerFor({ ...given, model });
  const read = await readValid(file, format, files, { model, map, independent });
  const name = typeof file === 'string' ? file : read.file;
  const { options: modelOptions, warnings } =
    read.lacksRealTime === true ? sessionOptions(read, given) : { options: given, warnings: [] };
  const settings = { ...modelOptions, model };
  const checker = checkerFor({ ...settings, ...hooks });
  const check = async (events: History): Promise<CheckResult> => {
    evidence = undefined;
    const context = { history: events, timeLimitMs };
    const checked = await checkOrRefuse({ file: read.file, model }, checker, context);
    return withIncrementResults(checked, events, settings, timeLimitMs);
  };
  const { history, result } = await checkAllOrders(read, (events) =>
    unlessUnrecorded(events, settings, check),
  );
  const all = await withLostWrites(result, history, settings);
  const hinted = await withInitialValues(all, { ...read, history }, settings, timeLimitMs);
  const explained = unlessTooFew(withNumberOrText(hinted, history), history, minSuccesses);
  const { valid, ...details } = explained;
  const operations = invocationsIn(history);
  const late = valid === true ? lateEffects(checker, history) : undefined;
  const reported = {
    valid,
    model,
    ...(read.file === file ? {} : { historyFile: read.file }),
    format: read.format,
    operations,
    checkedOperations: operations,
    anomalies: [],
    ...(late === undefined ? {} : { lateEffects: late }),
    ...details,
    warnings: [
      ...read.warnings.map(({ message }) => message),
      ...warnings,
      ...checkWarnings(history, explained, model).map((warning) => `${name}: ${warning}`),
    ],
  };
  const visualization = { file: name, model, history, result: explained, evidence };
  return { result: reported, visualization };
}

async function unlessUnrecorded(
  history: History,
  { model, init }: CheckModelOptions,
  check: (history: History) => Promise<CheckResult>,
): Promise<CheckResult> {
  const result = await check(history);
  const rest = withoutUnrecordedReads(history, model, init);
  if (!rest) return result;
  const again = await check(rest);
  const dependsOnThem = result.valid === false && again.valid !== false;
  return dependsOnThem ? { valid: 'unknown', reason: unrecordedReads } : again;
}

async function readValid(
  file: CheckFileOptions['file'],
  format: string | undefined,
  files: CheckFileOptions['files'],
  options: {
    model: string;
    map: FieldMap | undefined;
    independent: boolean | undefined;
  },
): Promise<ReadHistory> {
  const read = await readToCheck(file, {
    ...withoutUndefined(options),
    ...(files === 'merged' && { files }),
    ...(format === undefined ? {} : { format: historyFormat(format) }),
  });
  if (read.history.length === 0 && read.format !== 'jepsen-log') {
    throw new BadInput(
      `${read.file}: there are no operations in it. Allowed: a history with at least one. Check that it is the right file.`,
    );
  }
  validateHistory(read.history, read);
  return read;
}

const invocationsIn = (history: History): number => sum(invocationCounts(history).values());

/**
 * If the model refuses an operation, the error names the file and the models that would accept it.
 */
async function checkOrRefuse(
  { file, model }: Readonly<Record<'file' | 'model', string>>,
  checker: Checker,
  context: CheckContext,
): Promise<CheckResult> {
  try {
    return await withReduction(checker).check(context);
  } catch (error) {
    if (!(error instanceof BadInput)) throw error;
    const fitting = await fittingModels(context.history);
    const hint =
      fitting.length === 0 || fitting.includes(model)
        ? ''
        : `\nnext: choose one that has its operations: ${fitting.join(', ')}`;
    throw new BadInput(`${file}: ${error.message}${hint}`, { cause: error });
  }
}

interface Visualization {
  readonly file: string;
  readonly model: string;
  readonly history: History;
  readonly result: CheckResult;
  readonly evidence: LinearizableEvidence | undefined;
}

/**
 * Writes the visualization. If that fails, a violation must still be reported, so the reason is
 * returned; otherwise it is thrown as BadInput.
 */
async function draw(
  visualize: string,
  { file, model, history, result, evidence }: Visualization,
): Promise<string | undefined> {
  // Loading the renderers takes as long as a small check.
  const { renderHistoryHtml } = await import('#reports/run/history-html');
  const { historyPage } = await import('./history-page.ts');
  const title = basename(file);
  const page =
    evidence === undefined
      ? renderHistoryHtml({ title, model, history, result })
      : historyPage(title, history, evidence, result.anomalies);
  const unwritten = writePage(visualize, page);
  if (unwritten === undefined || result.valid === false) return unwritten;
  const verdict = result.valid === true ? 'valid' : 'inconclusive';
  throw new BadInput(`${unwritten}\nThe verdict on ${file}: ${verdict}`);
}
