/**
 * Dispatches parsed JSON or CSV records, which may be events, whole operations, or a document with
 * a list of either.
 */

import { isObject } from '../unknown-values.ts';
import type { ClientFiles } from './client-files.ts';
import { type Collected, Collector, type RawOperation } from './collector.ts';
import { EventOutcomes } from './event-outcomes.ts';
import type { Mapping } from './field-map.ts';
import { Intervals } from './intervals.ts';
import { isPorcupineEvent, PorcupineEvents } from './porcupine-events.ts';
import { FieldSorter } from './record-fields.ts';
import { listUnread } from './requests.ts';
import { badLine, nameOf, show } from './source.ts';

export type Fields = Readonly<Record<string, unknown>>;

const listNames = ['history', 'operations', 'ops', 'events'];

const fieldNames: ReadonlySet<string> = new Set(
  'index time type process f key value error node'.split(' '),
);

/** Go writes `Type` and `Process` for struct fields without JSON tags. */
function withLowerCaseNames(fields: Fields): Fields {
  if (fields['type'] !== undefined || fields['Type'] === undefined) return fields;
  return Object.fromEntries(
    Object.entries(fields).map(([name, value]) => {
      const lower = name.toLowerCase();
      return [fieldNames.has(lower) ? lower : name, value];
    }),
  );
}

/** Receives what a format's reader has parsed. */
export type RecordSink = Pick<Records, 'add' | 'addRaw' | 'finish'>;

export class Records {
  readonly #file: string | ClientFiles;
  readonly #events: Collector;
  readonly #sorter: FieldSorter;
  readonly #outcomes: EventOutcomes;
  #intervals: Intervals | undefined;
  #porcupine: PorcupineEvents | undefined;

  constructor(file: string | ClientFiles, mapping: Mapping) {
    this.#file = file;
    this.#events = new Collector(file, { isMappable: true });
    this.#sorter = new FieldSorter(mapping);
    this.#outcomes = new EventOutcomes(file, this.#sorter);
  }

  /** `linesOf`: where the items of a list of this object begin, if it spans several lines. */
  add(
    given: Fields & RawOperation,
    line: number,
    linesOf?: (name: string) => readonly number[],
  ): void {
    const fields: Fields & RawOperation = withLowerCaseNames(this.#sorter.mapping.event(given));
    // The first record decides the kind, because classifying every record would cost more than
    // parsing it.
    if (this.#events.size > 0 || fields.type === 'invoke') {
      this.#addEvent(fields, given, line);
      return;
    }
    const sorted = this.#sorter.sort(given);
    const name = listNames.find((one) => Array.isArray(fields[one]));
    // A document may have a start and an end of its own around its list of operations.
    const isOperation = sorted.function !== undefined || name === undefined;
    if (sorted.start !== undefined && isOperation && fields.process !== 'nemesis') {
      this.#addInterval(given, line, sorted);
      return;
    }
    if (isPorcupineEvent(fields)) {
      if (typeof this.#file !== 'string') throw this.#file.untimed(line);
      this.#porcupine ??= new PorcupineEvents(this.#file);
      const ended = this.#porcupine.add(fields, line);
      if (ended !== undefined) this.#addInterval(ended.record, ended.line);
      return;
    }
    if (name === undefined) {
      if (fields.type === undefined && sorted.function !== undefined && sorted.unread.length > 1) {
        throw badLine(this.#file, line, {
          problem: `neither a type nor a start and an end${listUnread(sorted.unread)}`,
          allowed:
            'events with a type (invoke, ok, fail, info), or operations with a start and an end',
          next: 'Name the fields with --map FIELD=start,FIELD=end, or with --map FIELD=type',
        });
      }
      this.#addEvent(fields, given, line);
      return;
    }
    const lines = linesOf?.(name) ?? [];
    for (const [at, item] of (fields[name] as readonly unknown[]).entries()) {
      const itemLine = lines[at] ?? line;
      if (!isObject(item)) {
        const allowed = 'a list of operations, each of them an object';
        throw badLine(this.#file, itemLine, { problem: `${show(item)} in the list`, allowed });
      }
      this.add(item, itemLine);
    }
  }

  /** Adds an event that has Jepsen's fields, and needs no interpretation. */
  addRaw(raw: RawOperation, line: number): void {
    this.#events.add(typeof this.#file === 'string' ? raw : this.#file.event(raw, line), line);
  }

  #addEvent(fields: RawOperation, given: Fields, line: number): void {
    this.addRaw(fields, line);
    const op = this.#events.last;
    if (op !== undefined) this.#outcomes.apply(op, given, line);
  }

  #addInterval(record: Fields, line: number, sorted = this.#sorter.sort(record)): void {
    this.#intervals ??= new Intervals(this.#file, this.#sorter);
    this.#intervals.add(record, sorted, line);
  }

  finish(): Collected {
    for (const { record, line } of this.#porcupine?.finish() ?? []) this.#addInterval(record, line);
    if (this.#intervals === undefined && this.#events.size > 0) {
      this.#sorter.mapping.refuseIntervalFields(nameOf(this.#file));
    }
    const interpreted = this.#outcomes.finish();
    const collected = this.#intervals?.finish(this.#events) ?? this.#events.finish();
    const unseen = this.#sorter.mapping.unseen.map((name) => ({
      kind: 'interpreted' as const,
      message: `${nameOf(this.#file)}: --map names the field ${show(name)}, which no record has`,
    }));
    return { ...collected, warnings: [...collected.warnings, ...interpreted, ...unseen] };
  }
}
