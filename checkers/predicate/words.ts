/** Explains the anomalies of a translated history in terms of its rows and statements. */

import type { Pair } from '#packages/core/history/pairs';
import type { AnomalyName } from '../transactions/anomalies.ts';
import { dependency, wwIfCommitted } from '../transactions/graph.ts';
import type { ListWording } from '../transactions/list-words.ts';
import { orderLabel, orderWords } from '../transactions/order-words.ts';
import type { CycleStep } from '../transactions/search.ts';
import { isWrite, type PredicateStep, recordedSteps } from './steps.ts';

function stepText(step: PredicateStep): string {
  if (isWrite(step)) return `${step[0]} ${step[1]}`;
  const rows =
    step[0] === 'select'
      ? step[2]?.map((id) => (id < 0 ? `${-id} (deleted)` : id)).join(', ')
      : step[2];
  return `${step[0]} ${step[1][0]} to ${step[1][1]}: ${rows === '' ? 'no rows' : (rows ?? '?')}`;
}

/** `select 1 to 9: no rows; insert 3`. */
export const statementsOf = (pair: Pair): string => recordedSteps(pair).map(stepText).join('; ');

const findingTexts: Partial<Record<AnomalyName, (row: string) => string>> = {
  G1a: (row) => `T1 saw a change of row ${row} by T2, which aborted.`,
  G1b: (row) => `T1 saw row ${row}, which T2 inserted and then deleted: an intermediate state.`,
  'dirty-update': (row) => `T2 deleted row ${row}, although T1, which inserted it, aborted.`,
  'duplicate-elements': (row) => `A select of T1 returned row ${row} twice.`,
  'future-read': (row) => `T1 saw a change of row ${row} that it made only later.`,
  'garbage-read': (row) =>
    `T1 saw row ${row} outside the range that it read, or in a state that no transaction wrote.`,
  'incompatible-order': (row) => `T1 and T2 saw incompatible states of row ${row}.`,
  internal: (row) => `T1 saw a state of row ${row} that contradicts its own earlier steps.`,
};

/** `byIndex`: the recorded transactions, by the index of their invocation. */
export const rowWording =
  (byIndex: ReadonlyMap<number, Pair>): ListWording =>
  ({ elements, transactions, findings }) => {
    const change = ({ about }: CycleStep): string =>
      `the ${String(elements.value[about])} of row ${elements.show(about).key}`;
    const isSeen = ({ kind }: CycleStep): boolean => (kind & wwIfCommitted) === dependency.wr;
    const isMissed = ({ kind }: CycleStep): boolean => (kind & dependency.rw) !== 0;
    return {
      describe: ({ invoke }) => statementsOf(byIndex.get(invoke.index) as Pair),
      explain(step, nameOf) {
        if (step.about < 0) return orderWords(step, nameOf, transactions);
        const [from, to] = [nameOf(step.from), nameOf(step.to)];
        if (isSeen(step)) return `${to} saw ${change(step)} by ${from}`;
        if (isMissed(step)) return `${from} did not see ${change(step)} by ${to}`;
        return `${to} deleted row ${elements.show(step.about).key}, which ${from} had inserted`;
      },
      label(step) {
        if (step.about < 0) return orderLabel(step, transactions);
        return `${isSeen(step) ? 'saw' : isMissed(step) ? 'did not see' : 'then'} ${change(step)}`;
      },
      findings: findings.kept.map((finding) => {
        const { name, key } = finding;
        const words = key === undefined ? undefined : findingTexts[name]?.(elements.showKey(key));
        return words === undefined ? finding : { ...finding, words };
      }),
    };
  };
