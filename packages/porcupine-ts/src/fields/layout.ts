/**
 * Decomposes a partition into one sub-history per field, and maps each operation to its field
 * accesses.
 */

import type { FieldAlone, FieldPart, Fields, Model, Span } from '../model.ts';
import type { Operation } from '../operation.ts';
import { at, ints } from '../search/ints.ts';
import { type Problem, problem } from '../search/problem.ts';
import { Transitions } from '../search/transitions.ts';
import { regrouped, unified } from './classes.ts';
import { narrowed, registerSpans } from './spans.ts';

/** The history projected onto one field. Each input is a `FieldPart`, which includes the output. */
export interface Field {
  readonly problem: Problem<unknown, FieldPart, undefined>;
  readonly transitions: Transitions<unknown, FieldPart, undefined>;
  /** Maps its operations to their indices in the whole history. */
  readonly origin: readonly number[];
}

/** What an operation does to a field. */
export interface Access {
  readonly field: number;
  /** An effect id of the field's problem. */
  readonly effect: number;
  /** Its index among the field's required operations, or -1. */
  readonly requiredIndex: number;
}

export interface Layout {
  readonly fields: readonly Field[];
  /** Per required operation: its alternatives (`Fields.ways`), each a list of accesses. */
  readonly required: readonly (readonly (readonly Access[])[])[];
  /** The whole partition, with equivalent optional operations merged (see `classes.ts`). */
  readonly problem: Problem<unknown, unknown, unknown>;
  /** The accesses of each optional class. */
  readonly optional: readonly (readonly Access[])[];
  /** Per operation: its index among the required ones, or their count if it is not required. */
  readonly rank: Int32Array;
}

/** Adapts a model to `FieldPart` inputs. */
function partModel(model: Model<unknown, unknown, unknown>): Model<unknown, FieldPart, undefined> {
  const { growth } = model;
  return {
    init: () => model.init(),
    step: (state, part) => model.step(state, part.input, part.output),
    ...(model.equal === undefined ? {} : { equal: model.equal.bind(model) }),
    ...(model.hash === undefined ? {} : { hash: model.hash.bind(model) }),
    readonly: (part) => model.readonly?.(part.input, part.output) === true,
    blind: (part) => model.blind?.(part.input, part.output) === true,
    total: (part) => model.total?.(part.input, part.output) === true,
    ...(model.asRegister === undefined
      ? {}
      : {
          asRegister: (part, _, isUnknown) =>
            model.asRegister?.(part.input, part.output, isUnknown && part.output === undefined),
        }),
    ...(growth === undefined
      ? {}
      : {
          growth: {
            jumps: (part) => growth.jumps(part.input, part.output),
            leadsTo: (state, part) => growth.leadsTo(state, part.input, part.output),
          },
        }),
  };
}

interface Row {
  readonly part: FieldPart;
  readonly index: number;
  /**
   * Part of a no-op, or of one of several alternatives: it gets an effect id, but is not required
   * in its field.
   */
  readonly isNotRequired: boolean;
}

/** Groups the parts of all operations by field. */
class FieldSplitter<Input, Output> {
  readonly rows = new Map<string, Row[]>();
  /** By operation, alternative and part: the field, and the row in it. */
  readonly ways: (readonly (readonly { field: string; row: number }[])[])[] = [];
  readonly #fields: Fields<Input, Output>;

  constructor(fields: Fields<Input, Output>) {
    this.#fields = fields;
  }

  /** Returns false if the model cannot decompose the operation. */
  add(op: Operation<Input, Output>, index: number, isIdle: boolean): boolean {
    const isUnknown = op.kind === 'unknown';
    const ways = this.#fields.ways(op.input, isUnknown ? undefined : op.output, isUnknown);
    if (ways === undefined) return false;
    const isNotRequired = isIdle || ways.length > 1;
    this.ways.push(
      ways.map((way) => way.map((part) => this.#addRow({ part, index, isNotRequired }))),
    );
    return true;
  }

  #addRow(row: Row): { field: string; row: number } {
    const { field } = row.part;
    const rows = this.rows.get(field);
    if (rows === undefined) this.rows.set(field, [row]);
    return { field, row: rows === undefined ? 0 : rows.push(row) - 1 };
  }
}

/** A field's rows and model, with the inferred intervals of its indeterminate operations. */
interface Projection {
  readonly rows: readonly Row[];
  readonly alone: FieldAlone;
  readonly spans: readonly (Span | undefined)[];
}

type AnyOperation = Operation<unknown, unknown>;

function historyOf(
  rows: readonly Row[],
  parts: readonly FieldPart[],
  operations: readonly AnyOperation[],
): Operation<FieldPart, undefined>[] {
  return rows.map(({ index, isNotRequired }, i) => {
    const op = operations[index] as AnyOperation;
    const called = { input: parts[i] as FieldPart, call: op.call };
    if (op.kind === 'unknown' || isNotRequired) return { ...called, kind: 'unknown' };
    return { ...called, kind: 'completed', output: undefined, return: op.return };
  });
}

function project(
  name: string,
  fields: Pick<Fields<never, never>, 'alone'>,
  rows: readonly Row[],
  operations: readonly AnyOperation[],
  tick: () => void,
): Projection {
  const parts = rows.map(({ part }) => part);
  const alone = fields.alone(name, historyOf(rows, parts, operations));
  if (alone.spans !== undefined) return { rows, alone, spans: alone.spans };
  const p = problem(partModel(alone.model), historyOf(rows, alone.parts, operations), tick);
  return { rows, alone, spans: registerSpans(p) };
}

function fieldOf(
  { rows, alone }: Projection,
  operations: readonly AnyOperation[],
  tick: () => void,
): Field {
  const p = problem(partModel(alone.model), historyOf(rows, alone.parts, operations), tick);
  return { problem: p, transitions: new Transitions(p), origin: rows.map(({ index }) => index) };
}

/** Turns indeterminate operations whose effect was observed into completed ones. */
function completeObserved<Input, Output>(
  operations: readonly Operation<Input, Output>[],
  projections: readonly Projection[],
): readonly Operation<Input, Output>[] {
  const spans = new Map<number, Span>();
  for (const { rows, spans: own } of projections) {
    for (const [i, span] of own.entries()) {
      const { index } = rows[i] as Row;
      if (span !== undefined) spans.set(index, narrowed(span, spans.get(index)));
    }
  }
  return operations.map((op, i) => {
    const span = spans.get(i);
    if (span === undefined || op.kind === 'completed') return op;
    return { ...op, ...span, kind: 'completed', output: undefined };
  });
}

/**
 * Undefined if the model declares no fields, or cannot decompose some operation. Observed
 * indeterminate operations count as completed, except with `forPrefixes`: a prefix may end before
 * the observation. Throws OutOfTime.
 */
export function layout<State, Input, Output>(
  whole: Problem<State, Input, Output>,
  forPrefixes = false,
): Layout | undefined {
  const { fields } = whole.model;
  if (fields === undefined) return undefined;
  const splitter = new FieldSplitter(fields);
  const idle = new Set(whole.idle);
  for (const [index, op] of whole.operations.entries()) {
    whole.tick();
    if (!splitter.add(op, index, idle.has(index))) return undefined;
  }
  const projections = Array.from(splitter.rows, ([name, rows]) =>
    project(name, fields, rows, whole.operations, whole.checkBudget),
  );
  const operations = forPrefixes
    ? whole.operations
    : completeObserved(whole.operations, projections);
  const p = forPrefixes ? whole : problem(whole.model, operations, whole.checkBudget);
  const all = projections.map((one) => fieldOf(one, operations, whole.checkBudget));
  const numbers = new Map([...splitter.rows.keys()].map((name, number) => [name, number]));
  const accessesOf = accessLookup(splitter.ways, numbers, all);
  const rank = ints(p.operations.length).fill(p.required.length);
  for (let j = 0; j < p.required.length; j += 1) rank[at(p.required, j)] = j;
  const unify = unified(all);
  const { classes, ways } = regrouped(p, (k) =>
    unify(accessesOf(at(p.optional, at(p.classStart, k)))[0] ?? []),
  );
  return {
    problem: { ...p, ...classes } as unknown as Layout['problem'],
    rank,
    fields: all,
    required: Array.from(p.required, (index) => accessesOf(index).map(unify)),
    optional: ways,
  };
}

/** Maps an operation's index to the accesses of each of its alternatives. */
function accessLookup(
  ways: FieldSplitter<never, never>['ways'],
  numbers: ReadonlyMap<string, number>,
  fields: readonly Field[],
): (index: number) => readonly (readonly Access[])[] {
  const prefixes = fields.map(({ problem: { operations, required } }) => {
    const place = ints(operations.length).fill(-1);
    for (let j = 0; j < required.length; j += 1) place[at(required, j)] = j;
    return place;
  });
  return (index) =>
    (ways[index] ?? []).map((way) =>
      way.map(({ field, row }): Access => {
        const number = numbers.get(field) as number;
        const effect = at((fields[number] as Field).problem.effectOf, row);
        return { field: number, effect, requiredIndex: at(prefixes[number] as Int32Array, row) };
      }),
    );
}
