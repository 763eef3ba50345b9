/** Turns cycles and findings into anomalies with explanations. */

import type { Operation, Pair } from '#packages/core/history/operation';
import { processOf, show } from '#packages/core/history/source';
import type { Anomaly, AnomalyCycle } from '../checker.ts';
import { listedName } from '../listed-name.ts';
import { brief } from '../lists.ts';
import { linesOf } from '../objects/findings.ts';
import type { AnomalyName } from './anomalies.ts';
import type { Decision } from './decide.ts';
import type { Finding } from './findings.ts';
import { dependency } from './graph.ts';
import type { Inference } from './inference.ts';
import { listedMax } from './limits.ts';
import { boundary } from './models.ts';
import type { CycleStep } from './search.ts';
import type { Transaction } from './transactions.ts';

const called = (at: number): string => `T${at + 1}`;

/** `T1 is operation 3 of process 0: append x 1, r y [2]`. */
export function introduction({ invoke, completion }: Pair, at: number, steps: string): string {
  const status = completion?.type;
  const outcome =
    status === 'ok' ? '' : status === 'fail' ? ', which failed' : ', which is indeterminate';
  const name = listedName(invoke) ?? `operation ${invoke.index} of process ${processOf(invoke)}`;
  return `${called(at)} is ${name}${outcome}: ${steps}.`;
}

const introductions = (
  ids: readonly number[],
  { describe = inWords }: Inference,
  all: readonly Transaction[],
): readonly string[] =>
  ids.flatMap((id) => all[id] ?? []).map((one, at) => introduction(one, at, describe(one)));

function inWords({ steps, isAnswered }: Transaction): string {
  return steps
    .map(([f, key, value]) => {
      const isUnknown = f.startsWith('r') && !isAnswered;
      return `${f} ${typeof key === 'string' ? key : show(key)} ${isUnknown ? '?' : brief(value ?? null)}`;
    })
    .join(', ');
}

function ruledOut(name: AnomalyName): string {
  const { not } = boundary([name]);
  return not.length === 0 ? '' : `This rules out ${not.join(' and ')}.`;
}

const operationsOf = (ids: readonly number[], all: readonly Transaction[]): readonly Operation[] =>
  linesOf(ids.flatMap((id) => all[id] ?? []));

export function findingAnomaly(
  { name, transactions: ids, words }: Finding,
  inference: Inference,
  all: readonly Transaction[],
): Anomaly {
  const who = introductions(ids, inference, all);
  const impossible = all[ids[0] ?? -1]?.completion;
  return {
    name,
    explanation: [...who, words, ruledOut(name)].join('\n'),
    operations: operationsOf(ids, all),
    ...(impossible === undefined ? {} : { impossible: impossible.index }),
  };
}

const kindNames: readonly (readonly [number, AnomalyCycle['dependencies'][number]['kind']])[] = [
  [dependency.ww, 'ww'],
  [dependency.wr, 'wr'],
  [dependency.rw, 'rw'],
  [dependency.process, 'process'],
  [dependency.realtime, 'realtime'],
];

const kindName = ({ kind }: CycleStep) =>
  kindNames.find(([bit]) => (kind & bit) !== 0)?.[1] ?? 'realtime';

export function cycleAnomaly(
  { name, steps }: Decision['cycles'][number],
  inference: Inference,
  all: readonly Transaction[],
): Anomaly {
  // The transaction that was invoked first is T1.
  const first = steps.reduce(
    (min, step, i) => (step.from < (steps[min]?.from ?? Infinity) ? i : min),
    0,
  );
  const ordered = [...steps.slice(first), ...steps.slice(0, first)];
  const ids = ordered.map((step) => step.from);
  const places = new Map(ids.map((id, at) => [id, at]));
  const nameOf = (id: number): string => called(places.get(id) ?? -1);
  const sentences = ordered.map((step, i) => {
    const start = i === ordered.length - 1 && i > 0 ? 'But ' : '';
    return `${start}${nameOf(step.from)} comes before ${nameOf(step.to)}: ${inference.explain(step, nameOf)}.`;
  });
  const who = introductions(ids, inference, all);
  return {
    name,
    explanation: [
      ...fewOf(who),
      ...fewOf(sentences),
      `These dependencies form a cycle. ${ruledOut(name)}`,
    ].join('\n'),
    operations: operationsOf(fewIds(ids), all),
    ...(ids.length > listedMax ? {} : { cycle: drawing(ordered, ids, inference, all) }),
  };
}

const fewIds = (ids: readonly number[]): readonly number[] =>
  ids.length <= listedMax ? ids : [...ids.slice(0, listedMax / 2), ...ids.slice(-listedMax / 2)];

/** Elides the middle of a long list. */
function fewOf(sentences: readonly string[]): readonly string[] {
  const left = sentences.length - listedMax;
  if (left <= 0) return sentences;
  const half = listedMax / 2;
  return [
    ...sentences.slice(0, half),
    `... and so on, ${left} more ...`,
    ...sentences.slice(-half),
  ];
}

function drawing(
  ordered: readonly CycleStep[],
  ids: readonly number[],
  inference: Inference,
  all: readonly Transaction[],
): AnomalyCycle {
  return {
    transactions: ids.map((id, at) => ({
      name: called(at),
      operation: all[id]?.invoke.index ?? -1,
      text: all[id] === undefined ? '' : (inference.describe ?? inWords)(all[id]),
    })),
    dependencies: ordered.map((step) => ({
      from: ids.indexOf(step.from),
      to: ids.indexOf(step.to),
      kind: kindName(step),
      label: inference.label(step),
    })),
  };
}
