/**
 * Eventually consistent sets. A read may miss an element that is still propagating, but every final
 * read must contain all elements that were acknowledged or read earlier:
 *
 *     add 3  |--|     reads may miss 3      heal, quiet period     every final read contains 3
 */

import type { Anomaly, CheckContext, CheckResult, ShippedChecker } from '#checkers/checker';
import { identity } from '#checkers/identity';
import { counted } from '#checkers/observe';
import { setFull } from '#checkers/set-full';
import type { History } from '#packages/core/history/operation';
import type { Pair } from '#packages/core/history/pairs';
import { type AtRest, atRest, type LastRead, noLastRead, phraseOf } from './last-reads.ts';

/** Missing elements that are shown; all are counted. */
const shownMax = 8;

const elementsIn = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

/** By element: the first operation that showed it to be present, and its completion. */
function knownElements(add: string, { operations }: AtRest): ReadonlyMap<unknown, Pair> {
  const known = new Map<unknown, Pair>();
  const note = (element: unknown, pair: Pair): void => {
    const before = known.get(identity(element))?.completion?.index ?? Number.POSITIVE_INFINITY;
    if ((pair.completion?.index ?? 0) < before) known.set(identity(element), pair);
  };
  for (const pair of operations) {
    const { invoke, completion } = pair;
    if (completion?.type !== 'ok') continue;
    if (invoke.f === add) note(invoke.value, pair);
    else for (const element of elementsIn(completion.value)) note(element, pair);
  }
  return known;
}

const missing = (element: unknown, known: Pair, read: LastRead): Anomaly => ({
  name: 'missing',
  explanation:
    `${JSON.stringify(element)} was there when process ${known.invoke.process} ` +
    `${known.invoke.f === 'read' ? 'read it' : 'was told so'}, ` +
    `but the final read of ${read.invoke.node ?? `process ${read.invoke.process}`} does not have it.`,
  operations: [known.invoke, known.completion, read.invoke, read.completion].filter(
    (op) => op !== undefined,
  ),
  impossible: read.completion.index,
});

/** The distinct elements that a final read lacks. */
function missingAtLast(add: string, rest: AtRest): { count: number; anomalies: Anomaly[] } {
  const found = new Map<unknown, Anomaly | undefined>();
  const known = knownElements(add, rest);
  for (const read of rest.lastReads) {
    const there = new Set(elementsIn(read.completion.value).map(identity));
    for (const [id, pair] of known) {
      const isKnown = (pair.completion?.index ?? 0) < read.invoke.index;
      if (!isKnown || there.has(id as string) || found.has(id)) continue;
      const element = pair.invoke.f === add ? pair.invoke.value : id;
      found.set(id, found.size < shownMax ? missing(element, pair, read) : undefined);
    }
  }
  const anomalies = [...found.values()].filter((one) => one !== undefined);
  return { count: found.size, anomalies };
}

/** Checks the reads before the final ones, which alone decide whether an element is lost. */
async function onTheWay(add: string, context: CheckContext): Promise<CheckResult> {
  const { history } = context;
  const renamed = history.map((op) => (op.f === add ? { ...op, f: 'add' } : op));
  const result = await setFull({ mayBeStale: true }).check({ ...context, history: renamed });
  const others = (result.anomalies ?? []).filter(({ name }) => name !== 'lost');
  const { reason, anomalies: _, lost: _lost, lostLatencyMs: _ms, ...figures } = result;
  if (others.length > 0) {
    return {
      ...figures,
      valid: false,
      reason: phraseOf(others),
      anomalies: as(history, others),
    };
  }
  if (result.valid !== 'unknown') return { ...figures, valid: true };
  return { ...figures, valid: 'unknown', ...(reason === undefined ? {} : { reason }) };
}

/** Restores the operations as the history has them. */
const as = (history: History, anomalies: readonly Anomaly[]): readonly Anomaly[] => {
  const byIndex = new Map(history.map((op) => [op.index, op]));
  return anomalies.map((anomaly) => ({
    ...anomaly,
    operations: anomaly.operations.map((op) => byIndex.get(op.index) ?? op),
  }));
};

/** `add`: the name of the add operation. */
export const eventualSet = (add: string): ShippedChecker => ({
  name: 'set-full',
  summary: 'every acknowledged element is in all final reads',
  observationIn: counted('stable', 'elements read back'),
  async check(context) {
    const result = await onTheWay(add, context);
    const rest = atRest(context.history);
    const { count, anomalies } = missingAtLast(add, rest);
    const all = { ...result, missing: count };
    if (count > 0) {
      const reason = `${count} elements are missing from final reads: ${phraseOf(anomalies)}`;
      return {
        ...all,
        valid: false,
        reason,
        anomalies: [...(result.anomalies ?? []), ...anomalies],
      };
    }
    if (result.valid !== true || rest.lastReads.length > 0) return all;
    return { ...all, valid: 'unknown', reason: noLastRead };
  },
});
