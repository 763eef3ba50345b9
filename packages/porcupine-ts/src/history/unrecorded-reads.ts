/** Recorders that copy the nil of a read's invocation to its completion, instead of the result. */

import { isNil, listOf } from '../unknown-values.ts';
import type { History, Operation } from './operation.ts';

export const unrecordedReads =
  'every successful read returned nil: either the data was lost, or the results were not recorded';

const isReadStep = (step: unknown): boolean => ['r', 'read'].includes(String(listOf(step)[0]));

function resultsOf({ type, f, value }: Operation): readonly unknown[] {
  if (type !== 'ok') return [];
  if (f !== 'txn') return f === 'read' ? [value] : [];
  return listOf(value).flatMap((step) => (isReadStep(step) ? [listOf(step)[2]] : []));
}

function withoutResults(op: Operation): Operation {
  const { value: _, ...rest } = op;
  return resultsOf(op).length === 0 ? op : rest;
}

/**
 * The history without the results of its reads, if all are nil although the model's objects do not
 * start as nil. A verdict is then certain only if that history has it too.
 */
export function withoutUnrecordedReads(
  history: History,
  model: string,
  init: unknown,
): History | undefined {
  const isRegister = /^(?:(?:cas-|multi-)?register|sequential|causal)$/.test(model);
  if (isRegister ? isNil(init) : !/counter|^set|^bank$/.test(model)) return undefined;
  const areAllNil =
    history.every((op) => resultsOf(op).every(isNil)) &&
    history.some((op) => resultsOf(op).includes(null));
  return areAllNil ? history.map(withoutResults) : undefined;
}
