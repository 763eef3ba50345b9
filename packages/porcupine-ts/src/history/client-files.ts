/** Several files that form one history. Their times order them, and each has its own processes. */

import { BadInput } from '../errors.ts';
import { type RawOperation, typeOf, type Warning } from './collector.ts';
import { clientOf, isNemesis } from './processes.ts';
import {
  type Client,
  type FileOutline,
  type Indices,
  minEpochTime,
  refuseSeparateRuns,
  type Time,
} from './separate-runs.ts';
import { badLine, type Files, show } from './source.ts';
import { stampNameIn } from './stamps.ts';
import { isTimeless, timeOf } from './times.ts';

/** Each file has its own range of line numbers, so that one number locates a record. */
const linesPerFile = 2 ** 32;

/** Tells the files of a merged history apart. It is 0 for a single file. */
export const fileNumberOf = (line: number): number => Math.floor(line / linesPerFile);

/** Units of time differ by a factor of at least 1000. */
const minUnitRatio = 900;

export const oneClock = 'files in which every operation has a time from one clock';

export class ClientFiles implements Files {
  readonly name: string;
  readonly #files: readonly string[];
  readonly #outlines = new Map<string, FileOutline>();
  /** By file. The nemesis has indices too. */
  readonly #indices = new Map<string, Indices>();
  /** The first file in which each client appeared. */
  readonly #homes = new Map<Client, string>();
  readonly #latest = new Map<Client, Time>();
  readonly #tables = new Set<string>();
  #sharedClient: Client | undefined;
  #recordKind: 'events' | 'whole operations' | undefined;

  constructor(files: readonly string[]) {
    this.#files = files;
    this.name = files.length > 3 ? `${files[0]} and ${files.length - 1} more` : files.join(', ');
  }

  /** What to add to the line numbers of this file. */
  offsetOf(file: string): number {
    return this.#files.indexOf(file) * linesPerFile;
  }

  placeOf(line: number): string {
    return `${this.#fileAt(line)}:${line % linesPerFile}`;
  }

  noteTable(file: string): void {
    this.#tables.add(file);
  }

  /** Whether this line is in a table, whose records all have the same fields. */
  isTable(line: number): boolean {
    return this.#tables.has(this.#fileAt(line));
  }

  /** The event with its time and a unique process. Throws BadInput if it cannot be ordered. */
  event(raw: RawOperation, line: number): RawOperation {
    const given: unknown = raw.time ?? Reflect.get(raw, stampNameIn(raw) ?? 'time');
    const event = { ...raw, index: undefined, time: given };
    const client = raw.process ?? this.#fileAt(line);
    // The collector refuses malformed events.
    if (!typeOf(raw.type) || (typeof client !== 'string' && typeof client !== 'number'))
      return event;
    this.#expect('events', line);
    this.#noteIndex(raw.index, line);
    if (isNemesis(String(client))) return event;
    if (isTimeless(given)) throw this.untimed(line);
    const [process, time] = [this.#unique(client, line), timeOf(given)];
    if (time === undefined) return event;
    if (time < (this.#latest.get(process) ?? time)) {
      const problem = `the time of process ${show(client)} goes backwards, so the files cannot be merged`;
      throw badLine(this, line, { problem, allowed: `${oneClock} that never goes back` });
    }
    this.#latest.set(process, time);
    this.#extendOutline(client, line, time, time);
    return { ...event, process };
  }

  /** Notes a record of a whole operation, and returns its unique client. */
  operation(client: Client, line: number, call: Time, returned = call): Client {
    this.#expect('whole operations', line);
    this.#extendOutline(client, line, call, returned);
    return this.#unique(client, line);
  }

  untimed(line: number): BadInput {
    return badLine(this, line, {
      problem: 'an event without a time, so the files cannot be merged',
      allowed: oneClock,
      next: 'In JSON or CSV, name the field with --map FIELD=time. If each file is a run of its own, pass --files separate. Otherwise record all clients in one file',
    });
  }

  /**
   * What the merge assumed. Throws BadInput if the times cannot be those of one clock, or if the
   * files may be separate runs.
   */
  finish(isOneRun: boolean): readonly Warning[] {
    if (!isOneRun) refuseSeparateRuns(this.name, [...this.#outlines.values()]);
    const shared = this.#sharedClient;
    return [
      `${this.name}: merged by time, as one run on one clock; skew between clocks can cause or hide a violation`,
      ...this.#clockDoubts(),
      ...this.#files
        .filter((file) => !this.#outlines.has(file))
        .map((file) => `${file}: there is no operation of a client in it`),
      ...(shared === undefined
        ? []
        : [`several files have the process ${show(shared)}; each counts as a separate client`]),
    ].map((message) => ({ kind: 'sorted-by-time', message }));
  }

  #clockDoubts(): readonly string[] {
    const periods = [...this.#outlines.values()];
    if (periods.length < 2) return [];
    const early = periods.reduce((a, b) => (b.last < a.last ? b : a));
    const late = periods.reduce((a, b) => (b.first > a.first ? b : a));
    const refusal = (why: string): BadInput =>
      new BadInput(`cannot merge ${this.name}: ${why}. Allowed: ${oneClock}.`);
    if (periods.every(({ first, last }) => first === late.first && last === first))
      throw refusal(`all their times are ${late.first}, which orders nothing`);
    const gap = `${early.file} ends at ${early.last}, and ${late.file} begins at ${late.first}`;
    if (late.first > Math.max(minEpochTime, minUnitRatio * Number(early.last)))
      throw refusal(`${gap}, so their times differ in unit or origin`);
    if (late.first > early.last) return [`the files do not all overlap: ${gap}`];
    return late.first === 0
      ? [
          'every file begins at time 0; if each counts from its own start, the verdict is meaningless',
        ]
      : [];
  }

  #fileAt(line: number): string {
    return this.#files[fileNumberOf(line)] as string;
  }

  #unique(given: Client, line: number): Client {
    const [client, file] = [clientOf(given), this.#fileAt(line)];
    if (!this.#homes.has(client)) this.#homes.set(client, file);
    if (this.#homes.get(client) === file) return client;
    this.#sharedClient ??= client;
    return `${client} (${file})`;
  }

  #noteIndex(index: unknown, line: number): void {
    if (typeof index !== 'number') return;
    const file = this.#fileAt(line);
    const indices = this.#indices.get(file);
    if (indices === undefined) this.#indices.set(file, [index, index]);
    else indices[1] = index;
  }

  #extendOutline(client: Client, line: number, first: Time, last: Time): void {
    const file = this.#fileAt(line);
    const outline = this.#outlines.get(file) ?? {
      file,
      clients: new Set(),
      first,
      last,
      indices: this.#indices.get(file),
    };
    outline.clients.add(clientOf(client));
    if (first < outline.first) outline.first = first;
    if (last > outline.last) outline.last = last;
    this.#outlines.set(file, outline);
  }

  #expect(kind: 'events' | 'whole operations', line: number): void {
    this.#recordKind ??= kind;
    if (kind === this.#recordKind) return;
    throw badLine(this, line, {
      problem: `records of ${kind} cannot be merged with the ${this.#recordKind} before them`,
      allowed: 'one kind of record in all files',
    });
  }
}
