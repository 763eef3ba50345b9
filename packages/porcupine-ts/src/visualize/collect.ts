/** Converts a check result to the data of an HTML report. */

import { callText } from '../call-text.ts';
import { type Illegal, illegal, type Model } from '../model.ts';
import type { Operation } from '../operation.ts';
import type { CheckResult, PartitionResult, UnknownReason, Verdict } from '../result.ts';
import { annotationData } from './annotations.ts';
import type { NextData, OrderData, PageData, PartData, RefusalData } from './page-data.ts';
import { brief, show, Texts } from './texts.ts';
import type { VisualizeOptions } from './visualize.ts';

/** Beyond this, a report shows a window around the violation and only counts the rest. */
const operationsMax = 200_000;
/** The limit on all strings together, beyond which intermediate states are omitted. */
const charactersMax = 24_000_000;
/** Linearizations, and states before the blocked operation, shown per partition. */
const ordersMax = 20;
const refusalsMax = 20;
/** Candidate next operations shown per linearization. */
const nextMax = 20;

/** The characters of one line of an explanation. */
const lineMax = 1000;

const rank: Readonly<Record<Verdict, number>> = { illegal: 0, unknown: 1, ok: 2 };

const whyUnknown: Readonly<Record<UnknownReason, string>> = {
  'time-limit': 'The time limit was reached',
  aborted: 'The check was cancelled',
  'another-partition-is-illegal': 'Not checked, because another partition is already illegal',
};

const count = (number: number, one: string): string =>
  `${number} ${number === 1 ? one : `${one}s`}`;

class Collector<State, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #options: VisualizeOptions;
  readonly #positions: ReadonlyMap<Operation<Input, Output>, number>;
  readonly #texts = new Texts();
  readonly #clients = new Map<string, number>();
  #remaining = operationsMax;

  constructor(
    model: Model<State, Input, Output>,
    history: readonly Operation<Input, Output>[],
    options: VisualizeOptions,
  ) {
    this.#model = model;
    this.#options = options;
    this.#positions = new Map(history.map((op, position) => [op, position]));
  }

  page(result: CheckResult<State, Input, Output>): PageData {
    const { title, annotations = [], clock } = this.#options;
    const parts = result.partitions
      .toSorted((a, b) => rank[a.verdict] - rank[b.verdict])
      .map((part) => this.#part(part));
    return {
      title: brief(title ?? this.#model.name ?? 'History'),
      model: brief(this.#model.name ?? 'model'),
      verdict: result.verdict,
      operations: this.#positions.size,
      elapsedMs: result.elapsedMs,
      unit: brief(clock?.unit ?? ''),
      texts: this.#texts.all,
      clients: [...this.#clients.keys()],
      parts,
      annotations: annotationData(annotations, clock),
    };
  }

  #part(part: PartitionResult<State, Input, Output>): PartData {
    const blocked = part.verdict === 'illegal' ? part.blocked : undefined;
    const { operations: conflict, explanation } = this.#conflict(part);
    const shown = this.#shown(part.operations, blocked, conflict);
    const indices = new Map(shown.map((op, index) => [op, index]));
    const orders = part.verdict === 'ok' ? [part.linearization] : part.partialLinearizations;
    const labels = shown.map((op) => this.#texts.indexOf(this.#describe(op)));
    return {
      key: part.key === undefined ? null : brief(String(part.key)),
      verdict: part.verdict,
      sentence: explanation ?? this.#sentence(part),
      leftOut: part.operations.length - shown.length,
      position: shown.map((op) => this.#position(op)),
      client: shown.map((op) => this.#client(op.client)),
      label: labels,
      call: shown.map((op) => op.call),
      return: shown.map((op) => (op.kind === 'completed' ? op.return : null)),
      ...this.#times(shown),
      firstState: this.#state(this.#model.init()),
      orders: orders.slice(0, ordersMax).map((order) => this.#order(order, part, indices)),
      blocked: blocked === undefined ? null : (indices.get(blocked) ?? null),
      conflict: conflict.flatMap((op) => indices.get(op) ?? []).sort((a, b) => a - b),
      refusals: part.verdict === 'illegal' ? this.#refusals(part.statesBefore, part.blocked) : [],
    };
  }

  /** The caller's conflict in this partition, or else the one that the check has found. */
  #conflict(part: PartitionResult<State, Input, Output>): {
    readonly operations: readonly Operation<Input, Output>[];
    readonly explanation?: string;
  } {
    if (part.verdict !== 'illegal') return { operations: [] };
    const [given] = (this.#options.conflicts ?? [])
      .map(({ operations, explanation }) => {
        const positions = new Set(operations);
        return {
          operations: part.operations.filter((op) => positions.has(this.#position(op))),
          explanation: explanation
            .split('\n')
            .map((line) => brief(line, lineMax))
            .join('\n'),
        };
      })
      .sort((a, b) => b.operations.length - a.operations.length);
    return given?.operations.length ? given : { operations: part.conflict ?? [] };
  }

  /**
   * The operations in call order. If they do not all fit, those of the conflict, and those around
   * the blocked one or else the first.
   */
  #shown(
    operations: readonly Operation<Input, Output>[],
    blocked: Operation<Input, Output> | undefined,
    conflict: readonly Operation<Input, Output>[],
  ): readonly Operation<Input, Output>[] {
    const sorted = operations.toSorted((a, b) => a.call - b.call);
    const room = Math.min(this.#remaining, sorted.length);
    this.#remaining -= room;
    const at = blocked === undefined ? 0 : sorted.indexOf(blocked);
    const from = Math.max(0, Math.min(at - Math.floor(room / 2), sorted.length - room));
    const needed = new Set(room > 0 ? conflict : []);
    return sorted.filter((op, i) => (i >= from && i < from + room) || needed.has(op));
  }

  #order(
    order: readonly Operation<Input, Output>[],
    part: PartitionResult<State, Input, Output>,
    indices: ReadonlyMap<Operation<Input, Output>, number>,
  ): OrderData {
    const operations: number[] = [];
    const states: number[] = [];
    let state: State | Illegal = this.#model.init();
    for (const op of order) {
      if (state !== illegal) state = this.#model.step(state, op.input, outputOf(op));
      const index = indices.get(op);
      if (index === undefined) continue;
      const hasState = state !== illegal && states.length === operations.length;
      if (hasState && this.#texts.characters < charactersMax) {
        states.push(this.#state(state as State));
      }
      operations.push(index);
    }
    if (part.verdict === 'ok' || state === illegal) return { operations, states, next: [] };
    return { operations, states, next: this.#next(new Set(order), state, part, indices) };
  }

  /**
   * The operations that real time allows next, and whether the model accepts each. The blocked one
   * comes first.
   */
  #next(
    placed: ReadonlySet<Operation<Input, Output>>,
    state: State,
    part: PartitionResult<State, Input, Output>,
    indices: ReadonlyMap<Operation<Input, Output>, number>,
  ): readonly NextData[] {
    const left = part.operations.filter((op) => !placed.has(op));
    const deadline = left.reduce((least, op) => Math.min(least, returnOf(op)), Infinity);
    const blocked = part.verdict === 'illegal' ? part.blocked : undefined;
    return left
      .filter((op) => op.call <= deadline)
      .sort((a, b) => Number(b === blocked) - Number(a === blocked) || a.call - b.call)
      .slice(0, nextMax)
      .flatMap((op) => {
        const operation = indices.get(op);
        if (operation === undefined) return [];
        const isLegal = this.#model.step(state, op.input, outputOf(op)) !== illegal;
        return [{ operation, isLegal }];
      });
  }

  #refusals(states: readonly State[], blocked: Operation<Input, Output>): RefusalData[] {
    const refusals = states.slice(0, refusalsMax).map((state) => ({
      state: this.#state(state),
      isLegal: this.#model.step(state, blocked.input, outputOf(blocked)) !== illegal,
    }));
    // Distinct states may have the same description.
    return [...new Map(refusals.map((one) => [`${one.state} ${one.isLegal}`, one])).values()];
  }

  #times(shown: readonly Operation<Input, Output>[]) {
    const { clock } = this.#options;
    if (clock === undefined) return {};
    return {
      calledAt: shown.map((op) => clock.of(op.call)),
      returnedAt: shown.map((op) => (op.kind === 'completed' ? clock.of(op.return) : null)),
    };
  }

  #sentence(part: PartitionResult<State, Input, Output>): string {
    const all = count(part.operations.length, 'operation');
    switch (part.verdict) {
      case 'ok':
        return `${all} in an order that the model accepts.`;
      case 'illegal':
        return `No order of the operations explains ${brief(this.#describe(part.blocked), 90)}.${this.#statesSentence(part.statesBefore)}`;
      case 'unknown':
        return `${whyUnknown[part.reason]}; this is how far it got, among ${all}.`;
    }
  }

  #statesSentence(states: readonly State[]): string {
    const most = 3;
    const texts = new Set(states.map((state) => this.#texts.all[this.#state(state)] ?? ''));
    if (texts.size === 0 || texts.size > most) return '';
    const names = [...texts].map((text) => brief(text, 60));
    return ` By then the object can only have held ${names.join(' or ')}.`;
  }

  #position(op: Operation<Input, Output>): number {
    const position = this.#positions.get(op);
    if (position !== undefined) return position;
    throw new RangeError(
      `the result has an operation (${this.#describe(op)}) that is not in the history. ` +
        'Pass the same history object that was checked, not a copy',
    );
  }

  #client(client: string | number | undefined): number {
    const name = client === undefined ? '' : brief(String(client));
    const index = this.#clients.get(name) ?? this.#clients.size;
    this.#clients.set(name, index);
    return index;
  }

  #describe(op: Operation<Input, Output>): string {
    const output = outputOf(op);
    if (this.#model.describe !== undefined) return this.#model.describe(op.input, output);
    return callText([show(op.input)], output === undefined ? undefined : show(output));
  }

  #state(state: State): number {
    return this.#texts.indexOf(this.#model.describeState?.(state) ?? show(state));
  }
}

const outputOf = <Input, Output>(op: Operation<Input, Output>): Output | undefined =>
  op.kind === 'completed' ? op.output : undefined;

const returnOf = (op: Operation<unknown, unknown>): number =>
  op.kind === 'completed' ? op.return : Infinity;

/** Throws RangeError for a result of another history, and whatever the model throws. */
export const collect = <State, Input, Output>(
  model: Model<State, Input, Output>,
  history: readonly Operation<Input, Output>[],
  result: CheckResult<State, Input, Output>,
  options: VisualizeOptions,
): PageData => new Collector(model, history, options).page(result);
