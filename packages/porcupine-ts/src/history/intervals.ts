/**
 * Porcupine's operations as Go writes them in JSON, each with its call and its return:
 *
 *     {"ClientId": 0, "Input": {"Op": "put", "Key": "a", "Value": "p"}, "Call": 100, "Output": null, "Return": 200}
 *
 * They are listed by client, so they are sorted by time.
 */

import { type ClientFiles, fileNumberOf } from './client-files.ts';
import type { Collected, Collector, RawOperation, Warning } from './collector.ts';
import { EtcdRequests, isEtcdRequest } from './etcd.ts';
import { mapFlag } from './field-map.ts';
import { versionEffectOf } from './lab-versions.ts';
import { refuseIfFull } from './memory.ts';
import { outcomeOf } from './outcomes.ts';
import type { FieldSorter, Sorted } from './record-fields.ts';
import { listUnread, type Request, requestOf } from './requests.ts';
import { Responses } from './responses.ts';
import { badLine, nameOf, show } from './source.ts';
import { isTimeless, timeOf } from './times.ts';
import { checkUnread } from './unread-fields.ts';
import { type Effect, type Fields, isZero, plainNames } from './whole.ts';

/** Go programs record an operation that never returned with a huge return time. */
const never = 2n ** 62n;

interface Span {
  readonly line: number;
  readonly client: string | number;
  readonly call: Time;
  /** Undefined if it never returned. */
  readonly returned: Time | undefined;
}

interface TimedEffect extends Span {
  readonly effect: Effect;
}

/** A record whose response is interpreted when the whole file is known. */
interface Pending {
  readonly span: Span;
  readonly request: Request;
  /** Kept for numbered functions only, which may carry the versions of MIT's labs. */
  readonly raw: Fields | undefined;
}

/** A bigint if a double would lose digits. */
type Time = number | bigint;

interface Event {
  readonly time: number;
  readonly line: number;
  readonly raw: RawOperation;
}

export class Intervals {
  readonly #file: string | ClientFiles;
  readonly #all: TimedEffect[] = [];
  readonly #etcd = new EtcdRequests();
  readonly #sorter: FieldSorter;
  #pending: Pending[] = [];
  #hasFractions = false;
  /** The files in which some record has an end, by number. */
  readonly #withEnds = new Set<number>();
  #numberedField: string | undefined;

  constructor(file: string | ClientFiles, sorter: FieldSorter) {
    this.#file = file;
    this.#sorter = sorter;
  }

  add(record: Fields, fields: Sorted, line: number): void {
    const span = this.#spanOf(fields, line);
    this.#hasFractions ||= isFraction(span.call) || isFraction(span.returned);
    if ((fields.end ?? fields.duration) !== undefined) this.#withEnds.add(fileNumberOf(line));
    if (isEtcdRequest(record['Input'] ?? record['input'])) {
      const push = (effects: readonly Effect[]): void => this.#push(span, effects);
      const { input, output } = plainNames(record);
      push(this.#etcd.effects(input, output, push));
      return;
    }
    const isNumbered = typeof fields.function?.value === 'number';
    if (isNumbered) this.#numberedField = fields.function?.name;
    refuseIfFull(nameOf(this.#file), this.#pending.length);
    // Drop the fields that the span has, since every record stays in memory until the end.
    const { client: _, start: __, end: ___, ...kept } = fields;
    const request = requestOf(this.#file, kept, line, this.#sorter.mapping);
    this.#pending.push({ span, request, raw: isNumbered ? record : undefined });
  }

  #push(span: Span, effects: readonly Effect[]): void {
    for (const effect of effects) {
      refuseIfFull(nameOf(this.#file), this.#all.length);
      this.#all.push({ ...span, effect });
    }
  }

  #spanOf(fields: Sorted, line: number): Span {
    const bad = (problem: string, allowed: string, next?: string) =>
      badLine(this.#file, line, { problem, allowed, ...(next === undefined ? {} : { next }) });
    const client = fields.client?.value ?? 0;
    if (typeof client !== 'string' && typeof client !== 'number') {
      throw bad(`ClientId ${show(client)}`, 'a number or a string');
    }
    const [start, given] = [fields.start?.value, (fields.end ?? fields.duration)?.value];
    const [call, stated] = [timeOf(start), timeOf(given)];
    const time = 'a number from 0, or a date such as 2026-02-03T10:00:00.123Z';
    if (call === undefined) throw bad(`the call at ${show(start)}`, time);
    if (stated === undefined && !isTimeless(given)) {
      throw bad(`the return at ${show(given)}`, `${time}; nothing where it never returned`);
    }
    const end = stated === undefined || fields.end !== undefined ? stated : sum(call, stated);
    const returned = end === undefined || end >= never ? undefined : end;
    if (returned !== undefined && returned < call) {
      const problem = `a return at ${show(given)}, before the call at ${show(start)}`;
      const flag = mapFlag(`${fields.end?.name}:${String(given)}=null`);
      throw bad(problem, 'a later return, or none', `If that means "never returned", use ${flag}`);
    }
    if (typeof this.#file === 'string') return { line, client, call, returned };
    return { line, client: this.#file.operation(client, line, call, returned), call, returned };
  }

  /** Turns the pending records into effects. Throws BadInput where that would take a guess. */
  #interpret(): readonly Warning[] {
    const requests = this.#pending.map(({ request }) => request);
    const first = requests.find(
      (one) =>
        !this.#withEnds.has(fileNumberOf(one.line)) &&
        (this.#withEnds.size === 0 || mayHaveEnded(one)),
    );
    if (first !== undefined) {
      const { unread } = first.fields;
      const what =
        this.#withEnds.size === 0
          ? 'has an end, so any history would pass'
          : 'of this file has an end, so all would be indeterminate';
      throw badLine(this.#file, first.line, {
        problem: `no operation ${what}${listUnread(unread)}`,
        allowed: 'a field such as "end" beside the start',
        next: `Name the field with ${mapFlag(`${unread[0]?.name ?? 'FIELD'}=end`)} (or duration, in the unit of the start)`,
      });
    }
    const responses = new Responses(this.#file, this.#sorter.mapping, requests);
    const unread = checkUnread(this.#file, requests, responses.written);
    for (const { span, request, raw } of this.#pending) {
      const effect = responses.effectOf(request, span.returned !== undefined);
      const { input, output } = raw === undefined ? {} : plainNames(raw);
      this.#push(span, [effect, versionEffectOf(effect, input, output) ?? []].flat());
    }
    this.#pending = [];
    return [...responses.finish(), ...unread];
  }

  /** Passes all operations to the collector, as events in time order. */
  finish(collector: Collector): Collected {
    this.#etcd.finish();
    const warnings = [...this.#interpret(), ...this.#warnings()];
    const exact = this.#hasFractions ? inBillionths : BigInt;
    const events: Event[] = [];
    const lanes = new Lanes();
    const sorted = this.#all.toSorted((a, b) => (a.call < b.call ? -1 : Number(a.call > b.call)));
    const first = exact(sorted[0]?.call ?? 0);
    for (const timed of sorted) {
      refuseIfFull(nameOf(this.#file), events.length);
      const { line, effect, call, returned } = timed;
      const { f, key, argument, result, end } = effect;
      const common = { process: lanes.free(timed), f, ...(key === undefined ? {} : { key }) };
      const event = (at: Time, raw: RawOperation): void => {
        const time = Number(exact(at) - first);
        events.push({ line, raw: { ...common, ...raw, time }, time });
      };
      event(call, { type: 'invoke', value: argument });
      if (returned === undefined) continue;
      event(returned, { type: end, value: result === undefined ? argument : result });
    }
    // The sort is stable, so a client's return stays before its next call at the same time.
    events.sort((a, b) => a.time - b.time);
    for (const { raw, line } of events) collector.add(raw, line);
    const collected = collector.finish();
    return { ...collected, warnings: [...collected.warnings, ...warnings] };
  }

  #warnings(): Warning[] {
    const warnings: Warning[] = [];
    if (this.#numberedField !== undefined) {
      const flag = mapFlag(`${this.#numberedField}:0=put`, `${this.#numberedField}:1=get`);
      const message = `${nameOf(this.#file)}: operations have numbers; 0 was read as get, 1 as put, 2 as append. For other meanings use, for example, ${flag}`;
      warnings.push({ kind: 'numbered', message });
    }
    const { skipped } = this.#etcd;
    if (skipped !== undefined) {
      const message = `${nameOf(this.#file)}: only reads and writes of single keys were checked; ignored: ${skipped}`;
      warnings.push({ kind: 'left-out', message });
    }
    return warnings;
  }
}

/** A client that crashed in its first operation rightly has no end in its file. */
const mayHaveEnded = ({ fields: { unread, outcomes, result } }: Request): boolean =>
  !isZero(result?.value) ||
  unread.some(({ value }) => timeOf(value) !== undefined) ||
  outcomes.some(
    ({ meaning, value }) =>
      ['outcome', 'success', 'swapped'].includes(meaning ?? '') &&
      !isZero(value) &&
      outcomeOf(value) === 'ok',
  );

const sum = (a: Time, b: Time): Time =>
  typeof a === 'bigint' ? a + BigInt(Math.ceil(Number(b))) : a + Number(b);

const isFraction = (time: Time | undefined): boolean =>
  typeof time === 'number' && !Number.isInteger(time);

const billion = 1e9;

/** Fractional times are usually seconds. */
const inBillionths = (time: Time): bigint =>
  typeof time === 'bigint' ? time * BigInt(billion) : BigInt(Math.round(time * billion));

/**
 * Porcupine lets one client's operations overlap, but a process is sequential, so overlaps get
 * extra processes.
 */
class Lanes {
  readonly #busyUntil = new Map<string | number, (Time | undefined)[]>();

  free({ client, call, returned }: TimedEffect): string | number {
    const lanes = this.#busyUntil.get(client) ?? [];
    this.#busyUntil.set(client, lanes);
    const found = lanes.findIndex((until) => until !== undefined && until <= call);
    const lane = found < 0 ? lanes.length : found;
    lanes[lane] = returned;
    return lane === 0 ? client : `${client} (${lane + 1})`;
  }
}
