/** The model of a set, with add, remove, contains and full reads. */

import { callText } from '../call-text.ts';
import { canonical } from '../canonical.ts';
import { illegal, type Model, type PartitionKey } from '../model.ts';
import type { SetView } from '../shape.ts';
import { textHash } from './hash.ts';
import { show } from './values.ts';

export type SetInput<Value> =
  | { readonly kind: 'add' | 'remove' | 'contains'; readonly value: Value }
  /** An atomic read of all elements. */
  | { readonly kind: 'read' };

export type SetOutput<Value> =
  /** Whether an add or a remove changed the set. */
  | { readonly kind: 'changed'; readonly changed: boolean }
  | { readonly kind: 'contains'; readonly contains: boolean }
  | { readonly kind: 'elements'; readonly elements: readonly Value[] };

/** A version either owns the table, or is a diff against another version. */
type Content<Value> =
  | { readonly kind: 'table'; readonly table: Map<unknown, Value> }
  | {
      readonly kind: 'difference';
      readonly name: unknown;
      readonly value: Value;
      readonly isPresent: boolean;
      readonly to: SetState<Value>;
    };

/**
 * Equal elements have equal keys. Numbers and booleans are their own keys, which saves encoding
 * them.
 */
function tableKey(value: unknown): unknown {
  const isOwnKey =
    typeof value === 'number' || typeof value === 'bigint' || typeof value === 'boolean';
  return isOwnKey ? value : canonical(value);
}

/**
 * A persistent set, compared by contents. The most recently accessed version owns a shared table,
 * and the others are diffs (shallow binding, Baker 1991). Moving to an adjacent version takes
 * constant time.
 */
export class SetState<Value> {
  #content: Content<Value>;
  readonly size: number;
  /** Independent of insertion order. */
  readonly hash: number;

  private constructor(table: Map<unknown, Value>, hash: number) {
    this.#content = { kind: 'table', table };
    this.size = table.size;
    this.hash = hash;
  }

  static of<Value>(values: readonly Value[]): SetState<Value> {
    const elements = new Map(values.map((value) => [tableKey(value), value]));
    let hash = 0;
    for (const value of elements.values()) hash = (hash + textHash(canonical(value))) | 0;
    return new SetState(elements, hash);
  }

  has(value: Value): boolean {
    return this.#table().has(tableKey(value));
  }

  /** Adds or removes the value. Returns `this` if nothing changes. */
  set(value: Value, isPresent: boolean): SetState<Value> {
    const name = tableKey(value);
    const table = this.#table();
    if (table.has(name) === isPresent) return this;
    if (isPresent) table.set(name, value);
    else table.delete(name);
    const hash = textHash(canonical(value));
    const after = new SetState(table, (this.hash + (isPresent ? hash : -hash)) | 0);
    this.#content = { kind: 'difference', name, value, isPresent: !isPresent, to: after };
    return after;
  }

  equals(other: SetState<Value>): boolean {
    if (this === other) return true;
    if (this.hash !== other.hash || this.size !== other.size) return false;
    const names = [...this.#table().keys()];
    const table = other.#table();
    return names.every((name) => table.has(name));
  }

  /** Whether these are exactly its elements, ignoring order and duplicates. */
  isExactly(values: readonly Value[]): boolean {
    const table = this.#table();
    const names = new Set<unknown>();
    for (const value of values) {
      const name = tableKey(value);
      if (!table.has(name)) return false;
      names.add(name);
    }
    return names.size === this.size;
  }

  values(): Value[] {
    return [...this.#table().values()];
  }

  #table(): Map<unknown, Value> {
    return SetState.#reroot(this);
  }

  /** Moves the table to this version by reversing the diffs on the path. */
  static #reroot<Value>(here: SetState<Value>): Map<unknown, Value> {
    const path: SetState<Value>[] = [];
    let version = here;
    while (version.#content.kind === 'difference') {
      path.push(version);
      version = version.#content.to;
    }
    const { table } = version.#content;
    for (const earlier of path.reverse()) {
      if (earlier.#content.kind === 'table') continue;
      const { name, value, isPresent } = earlier.#content;
      if (isPresent) table.set(name, value);
      else table.delete(name);
      version.#content = { kind: 'difference', name, value, isPresent: !isPresent, to: earlier };
      earlier.#content = { kind: 'table', table };
      version = earlier;
    }
    return table;
  }
}

function step<Value>(
  state: SetState<Value>,
  input: SetInput<Value>,
  output: SetOutput<Value> | undefined,
) {
  switch (input.kind) {
    case 'add':
    case 'remove': {
      const after = state.set(input.value, input.kind === 'add');
      return output?.kind === 'changed' && output.changed !== (after !== state) ? illegal : after;
    }
    case 'contains':
      return output?.kind === 'contains' && output.contains !== state.has(input.value)
        ? illegal
        : state;
    case 'read':
      return output?.kind === 'elements' && !state.isExactly(output.elements) ? illegal : state;
  }
}

function describe<Value>(input: SetInput<Value>, output: SetOutput<Value> | undefined): string {
  switch (input.kind) {
    case 'add':
    case 'remove':
      return callText(
        [input.kind, show(input.value)],
        output?.kind === 'changed' ? String(output.changed) : undefined,
      );
    case 'contains':
      return callText(
        ['contains', show(input.value)],
        output?.kind === 'contains' ? String(output.contains) : undefined,
      );
    case 'read':
      return callText(['read'], output?.kind === 'elements' ? show(output.elements) : undefined);
  }
}

function view<Value>(input: SetInput<Value>, output: SetOutput<Value> | undefined): SetView {
  switch (input.kind) {
    case 'add':
    case 'remove': {
      const changed = output?.kind === 'changed' ? output.changed : undefined;
      return { kind: input.kind, element: input.value, changed };
    }
    case 'contains':
      return output?.kind === 'contains'
        ? { kind: 'contains', element: input.value, contains: output.contains }
        : { kind: 'nothing' };
    case 'read':
      return output?.kind === 'elements'
        ? { kind: 'read', elements: output.elements }
        : { kind: 'nothing' };
  }
}

/** Each element is its own partition. */
const keyOf = (value: unknown): PartitionKey =>
  typeof value === 'string' || typeof value === 'number' ? value : `\0${canonical(value)}`;

/**
 * A set of plain data with the initial elements `init`. Without full reads, each element is checked
 * independently.
 */
export const set = <Value>(
  init: readonly Value[] = [],
): Model<SetState<Value>, SetInput<Value>, SetOutput<Value>> => ({
  name: 'set',
  init: () => SetState.of(init),
  step,
  partition: (input) => (input.kind === 'read' ? undefined : keyOf(input.value)),
  equal: (a, b) => a.equals(b),
  hash: (state) => state.hash,
  describe,
  describeState: (state) => show(state.values()),
  readonly: (input, output) =>
    input.kind === 'contains' ||
    input.kind === 'read' ||
    (output?.kind === 'changed' && !output.changed),
  total: (_, output) => output === undefined,
  shape: { kind: 'set', initial: init, view },
});
