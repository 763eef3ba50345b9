/** Explains a violation in which a value was read before any write of it began. */

import { canonical as identity } from '../canonical.ts';
import { isObject, listOf } from '../unknown-values.ts';
import {
  type Accesses,
  collections,
  lists,
  type OldValue,
  oldValues,
  registers,
  transactions,
} from './accesses.ts';
import type { History } from './operation.ts';
import { pairs } from './pairs.ts';
import { processOf, show } from './source.ts';

const byModel: Readonly<Record<string, Accesses>> = {
  register: registers,
  'cas-register': registers,
  sequential: registers,
  causal: registers,
  eventual: registers,
  kv: registers,
  'multi-register': transactions,
  'rw-register': transactions,
  'long-fork': transactions,
  'list-append': lists,
  set: collections,
  'set-full': collections,
  queue: collections,
  'total-queue': collections,
  stack: collections,
};

/** Whether the declared initial state, of all keys or of this one, has the value. */
function isDeclared({ key, value }: OldValue, init: unknown): boolean {
  const own = isObject(init) ? init[String(key)] : undefined;
  return [init, own]
    .flatMap((one) => [one, ...listOf(one)])
    .some((one) => one !== undefined && identity(one) === identity(value));
}

function sentenceOf({ key, value, read, write }: OldValue): string {
  const where = key === undefined ? '' : ` in ${show(key)}`;
  return `Process ${processOf(read.invoke)} read ${show(value)}${where} before any write of it began; process ${processOf(write?.invoke)} invoked the first one later. A likely cause is an initial value, or data from an earlier run.`;
}

/** For the witness of each violation, a sentence about such a read, if it has one. */
export function earlyReads(
  {
    model,
    init = model === 'kv' ? '' : undefined,
  }: { readonly model: string; readonly init?: unknown },
  history: History,
  witnesses: readonly History[],
): readonly (string | undefined)[] {
  const accesses = byModel[model];
  if (accesses === undefined) return witnesses.map(() => undefined);
  const all = pairs(history);
  const named = new Set(witnesses.flatMap((witness) => witness.map(({ index }) => index)));
  const reads = all.filter(({ completion }) => named.has(completion?.index ?? -1));
  const early = new Map<number | undefined, OldValue>();
  for (const old of oldValues(accesses, all, reads).toReversed())
    if (old.write !== undefined && !isDeclared(old, init))
      early.set(old.read.completion?.index, old);
  return witnesses.map((witness) => {
    const old = early.get(witness.find(({ index }) => early.has(index))?.index);
    return old === undefined ? undefined : sentenceOf(old);
  });
}
