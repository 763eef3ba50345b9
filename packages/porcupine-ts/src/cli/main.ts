/** The stand-alone command `porcupine-ts check FILE --model M`. */

import { basename } from 'node:path';
import { parseArgs } from 'node:util';
import { BadInput } from '../errors.ts';
import {
  type FieldMap,
  formats,
  type HistoryFormat,
  historyFormat,
  parseFieldMap,
  type ReadHistory,
  readToCheck,
  validateHistory,
} from '../history/index.ts';
import { parseJson } from '../history/json-text.ts';
import { refuseUnwritable, writePage } from '../page-file.ts';
import { plain, plainJson, plainLines } from '../plain.ts';
import type { Verdict } from '../result.ts';
import { messageOf } from '../unknown-values.ts';
import { brief, show } from '../visualize/texts.ts';
import { visualize } from '../visualize/visualize.ts';
import { annotationsOf } from './annotations.ts';
import { causesOf } from './causes.ts';
import { type Checked, checkRecording, type Model, type Result } from './judge.ts';
import { modelNames, overKeys, subject } from './subjects.ts';

const help = `porcupine-ts check FILE --model MODEL [options]

Is the history in FILE linearizable? FILE holds one event a line, in the order in which they happened:
  {"process": 0, "type": "invoke", "f": "write", "value": 1}
  {"process": 0, "type": "ok", "f": "write", "value": 1}        or "fail": did not happen, "info": may have happened
or a history of Jepsen, Maelstrom, Porcupine or etcd's tests, or a table. It may be packed, a pipe, - for stdin, or a folder.

  --model MODEL       ${modelNames.join(', ')}
  --init VALUE        what each object holds at first: JSON, or else a text (default: null; empty, free or 0)
  --format FORMAT     ${Object.keys(formats).join(', ')} (default: told by name and content)
  --map ENTRIES       what a recorder's fields and codes mean: observed=result,status:2=info
  --independent       values are [key value], every key is checked by itself; --no-independent: they are not
                      (default: told by what is asked)
  --visualize OUT     writes a page to look at: one HTML file
  --time-limit MS     gives up as unknown after so many ms (default: 60000)
  --json              prints the result as JSON
  --help

Exit codes: 0 linearizable, 1 not linearizable, 2 unknown, 254 the command or the file cannot be used.
Example: porcupine-ts check history.jsonl --model cas-register --init 0 --visualize out.html
`;

const exitCodes: Readonly<Record<Verdict, number>> = { ok: 0, illegal: 1, unknown: 2 };
const badInput = 254;

const verdictLabels: Readonly<Record<Verdict, string>> = {
  ok: 'linearizable',
  illegal: 'NOT linearizable',
  unknown: 'unknown',
};

interface Command {
  readonly file: string;
  readonly model: string | undefined;
  readonly init: unknown;
  readonly format: HistoryFormat | undefined;
  readonly map: FieldMap | undefined;
  readonly independent: boolean | undefined;
  readonly page: string | undefined;
  readonly timeLimitMs: number;
  readonly json: boolean;
}

function jsonOrText(text: string): unknown {
  const value = parseJson(text);
  return value === undefined ? text : value;
}

function parsed(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        model: { type: 'string' },
        init: { type: 'string' },
        format: { type: 'string' },
        map: { type: 'string', multiple: true },
        independent: { type: 'boolean' },
        'no-independent': { type: 'boolean' },
        visualize: { type: 'string' },
        'time-limit': { type: 'string', default: '60000' },
        json: { type: 'boolean', default: false },
        help: { type: 'boolean', short: 'h', default: false },
      },
    });
  } catch (error) {
    throw new BadInput(messageOf(error), { cause: error });
  }
}

/** Undefined for `--help`. */
function command(args: readonly string[]): Command | undefined {
  const { values, positionals } = parsed(args);
  if (values.help) return undefined;
  const [name, file, ...rest] = positionals;
  if (name !== 'check' || file === undefined || rest.length > 0) {
    throw new BadInput(
      `${positionals.join(' ') || 'nothing to do'}: allowed: check and one file. See --help`,
    );
  }
  const timeLimitMs = Number(values['time-limit']);
  if (!(timeLimitMs > 0 && Number.isFinite(timeLimitMs))) {
    throw new BadInput(`--time-limit ${values['time-limit']}: allowed: milliseconds above 0`);
  }
  return {
    file,
    model: values.model,
    init: values.init === undefined ? undefined : jsonOrText(values.init),
    format: values.format === undefined ? undefined : historyFormat(values.format),
    map: values.map === undefined ? undefined : parseFieldMap(values.map.join(',')),
    independent: values['no-independent'] === true ? false : values.independent,
    page: values.visualize,
    timeLimitMs,
    json: values.json,
  };
}

async function read({ file, model, format, map, independent }: Command): Promise<ReadHistory> {
  const found = await readToCheck(file, {
    ...(model === undefined ? {} : { model }),
    ...(format === undefined ? {} : { format }),
    ...(map === undefined ? {} : { map }),
    ...(independent === undefined ? {} : { independent }),
  });
  if (found.history.length === 0) {
    throw new BadInput(`${file}: there are no operations in it. Allowed: at least one invocation`);
  }
  validateHistory(found.history, found);
  const hasResult = ({ f, type, value }: ReadHistory['history'][number]): boolean =>
    f === 'add' && type === 'ok' && value instanceof Object && 'returned' in value;
  if (!found.history.some(hasResult)) return found;
  const message = `${file}: the numbers that add returned were not checked; dissent check --model counter checks them`;
  return { ...found, warnings: [...found.warnings, { kind: 'left-out', message }] };
}

interface Violation {
  readonly key?: string | number;
  /** The 1-based line of the operation that cannot be linearized. */
  readonly line: string | number | undefined;
  readonly operation: string;
  readonly statesBefore: readonly string[];
  /** Possible recording mistakes, if any were found. */
  readonly causes?: readonly string[];
}

function violations(
  model: Model,
  result: Result,
  causes: readonly (readonly string[])[],
): Violation[] {
  const illegal = result.partitions.filter((part) => part.verdict === 'illegal');
  return illegal.map((part, i) => {
    const { blocked, statesBefore, key } = part;
    const output = blocked.kind === 'completed' ? blocked.output : undefined;
    const known = causes[i] ?? [];
    return {
      ...(key === undefined ? {} : { key }),
      line: blocked.id,
      operation: model.describe?.(blocked.input, output) ?? show(blocked.input.input),
      statesBefore: statesBefore.map((state) => model.describeState?.(state) ?? show(state)),
      ...(known.length === 0 ? {} : { causes: known }),
    };
  });
}

const sentences = ({ key, line, operation, statesBefore, causes = [] }: Violation): string[] => {
  const where = key === undefined ? '' : `key ${show(key)}: `;
  const held = statesBefore.length === 0 ? '' : `; before it: ${statesBefore.join(' or ')}`;
  return [brief(`${where}${operation} (line ${line}) cannot be linearized${held}`), ...causes];
};

function renderReport({ events, history, result }: Checked, model: Model, title: string): string {
  const times = events.history.map(({ time }) => time / 1e6);
  // A history without timestamps uses indices as times.
  const hasTimes = events.history.some(({ time, index }) => time !== index);
  const of = (at: number): number => times[Math.min(at, times.length - 1)] ?? 0;
  const clock = hasTimes ? { clock: { unit: 'ms', of } } : {};
  const annotations = annotationsOf(events.history);
  return visualize(model, history, result, { title, annotations, ...clock });
}

async function run(request: Command): Promise<number> {
  const { file, model: name, init, page, timeLimitMs, json } = request;
  const spec = subject(name, init);
  if (page !== undefined) refuseUnwritable(page);
  const model = overKeys(spec.model);
  const events = await read(request);
  for (const { message } of events.warnings) process.stderr.write(`warning: ${plain(message)}\n`);
  const settings = { model: name ?? '', init, timeLimitMs };
  const checked = checkRecording(spec, events, settings);
  const { history, result, verdict, reason } = checked;
  const writeError =
    page === undefined ? undefined : writePage(page, renderReport(checked, model, basename(file)));
  if (writeError !== undefined) process.stderr.write(`porcupine-ts: ${plain(writeError)}\n`);
  const causes = await causesOf(spec, checked, settings);
  const found = violations(model, result, causes);
  const { partitions, steps, elapsedMs } = result;
  const decided = partitions.filter((part) => part.verdict !== 'unknown').length;
  const counts = { operations: history.length, partitions: partitions.length, decided };
  if (json) {
    const all = { verdict, model: name, ...counts, steps, elapsedMs, violations: found, reason };
    process.stdout.write(`${plainJson(all)}\n`);
  } else {
    const keys = partitions.length > 1 ? `, ${decided} of ${partitions.length} keys checked` : '';
    const first = `${file}: ${verdictLabels[verdict]} (${history.length} operations, ${name}${keys})`;
    const reportLines =
      page === undefined || writeError !== undefined ? [] : [`to look at: ${page}`];
    const why = reason === undefined ? [] : [reason];
    const lines = [first, ...why, ...found.flatMap(sentences), ...reportLines];
    process.stdout.write(`${plainLines(lines.join('\n'))}\n`);
  }
  return writeError !== undefined && verdict !== 'illegal' ? badInput : exitCodes[verdict];
}

/**
 * Runs the command and returns its exit code. Reports BadInput on stderr; any other exception is a
 * bug.
 */
export async function main(args: readonly string[]): Promise<number> {
  try {
    const request = command(args);
    if (request !== undefined) return await run(request);
    process.stdout.write(help);
    return exitCodes.ok;
  } catch (error) {
    if (!(error instanceof BadInput)) throw error;
    process.stderr.write(`porcupine-ts: ${plain(error.message)}\n`);
    return badInput;
  }
}
