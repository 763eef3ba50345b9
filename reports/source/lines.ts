/** Selects the few places of a traced replay that best explain its failure. */

import { shorten } from '../kit/text.ts';
import { type CitedStep, citedStep, type Moment, proximityTo } from './blame.ts';
import { type FieldChange, fieldChanges, isRegression } from './changes.ts';
import { exchangeOf, type QuotedMessage } from './exchange.ts';
import { type Files, fromLibrary, glueFileOf } from './glue.ts';
import { withoutHarmless } from './harmless.ts';
import { type FileNames, fileNames, stackText } from './places.ts';
import type { Place, SourceLine, SourceStep } from './types.ts';

const changesShown = 2;
/** Changes and effects together. */
const factsShown = 3;
/** A change is shown only if it has this fraction of the best score. */
const minRelativeScore = 0.25;
/** A change that the glue has made gets this fraction of the score of one in the library. */
const glueWeight = 0.2;

/**
 * By the name of a failure: the usual names of the fields that it concerns. The first that fits.
 */
const topics: readonly (readonly [failure: RegExp, field: RegExp])[] = [
  [/vote/, /voted|vote_?for|vote$/i],
  [/election/, /vot|role|state$|status$/i],
  [/commit/, /commit|match/i],
  [/promise|ballot|highest|proposal|decision/, /promis|ballot|accept|voted|vote_?for|vote$/i],
  [/term/, /term$/i],
  [/./, /log|entries|commit|appl|snapshot/i],
];

const kindOf = (change: FieldChange, names: FileNames): string =>
  [
    change.field.replace(/\[.*?\]/g, '[]'),
    change.recovery !== undefined,
    isRegression(change),
    stackText(change.stack, names),
  ].join();

type Proximity = (step: SourceStep) => number;

function changeLine(change: FieldChange, names: FileNames): SourceLine {
  const { step, field, from, to, stack } = change;
  const { node, timeMs } = step;
  const at = (places: readonly Place[], before = ''): string =>
    places.length === 0 ? '' : `${before} at ${stackText(places, names)}`;
  // A value that is set back was probably not saved. Any other was probably restored wrongly.
  const recovery = isRegression(change) ? [] : (change.recovery ?? []);
  const place = change.recovery
    ? ` in a restart${at(recovery)}${at(stack, '; it was set')}`
    : at(stack);
  const text = `${node}: ${shorten(field, 60)} ${shorten(from, 30)} → ${shorten(to, 30)}${place}`;
  return { kind: 'change', node, timeMs, stack: recovery.length > 0 ? recovery : stack, text };
}

/** Prefers a rare change, near the violation, that sets back a field which the failure concerns. */
function changeLines(
  steps: readonly SourceStep[],
  failure: string,
  proximity: Proximity,
  { names, glue }: Files,
): SourceLine[] {
  const [, topic] = topics.find(([failures]) => failures.test(failure)) ?? [];
  const scored = [
    ...Map.groupBy(withoutHarmless(fieldChanges(steps)), (one) => kindOf(one, names)).values(),
  ]
    .map((alike) => {
      const change = alike.reduce((a, b) => (proximity(b.step) >= proximity(a.step) ? b : a));
      const weight = (topic?.test(change.field) ? 6 : 1) * (isRegression(change) ? 3 : 1);
      const share = glue !== undefined && change.stack[0]?.file === glue ? glueWeight : 1;
      return { change, score: (proximity(change.step) * weight * share) / Math.sqrt(alike.length) };
    })
    .sort((a, b) => b.score - a.score);
  const best = scored.filter(({ score }) => score > minRelativeScore * (scored[0]?.score ?? 0));
  // One statement may change several fields.
  const byPlace = Map.groupBy(best, ({ change }) => stackText(change.stack, names) || change.field);
  return [...byPlace.values()]
    .slice(0, changesShown)
    .flatMap(([one]) => (one ? changeLine(one.change, names) : []));
}

function effectLines(
  { step: { node, timeMs }, record }: CitedStep,
  names: FileNames,
): SourceLine[] {
  const { effect, stack = [] } = record ?? {};
  if (effect === undefined || stack.length === 0) return [];
  return [
    {
      kind: 'effect',
      node,
      timeMs,
      stack,
      text: `${node} ${effect.text} at ${stackText(stack, names)}`,
    },
  ];
}

/**
 * Returns the snapshot right before a failure, which is its usual cause: the indices no longer fit.
 */
function precedingSnapshot(
  steps: readonly SourceStep[],
  { step, record }: CitedStep,
  previous: CitedStep | undefined,
): CitedStep[] {
  const { node, timeMs } = step;
  const latest =
    record?.effect?.type === 'panic'
      ? citedStep(steps, { node, timeMs, effects: ['apply', 'snapshot'] })
      : previous;
  return latest?.record?.effect?.type === 'snapshot' ? [latest] : [];
}

export interface TracedFailure {
  /** The name of the violated rule or invariant. */
  readonly name: string;
  readonly moments: readonly Moment[];
  /** Only for a stall. */
  readonly quoted?: readonly QuotedMessage[];
  readonly steps: readonly SourceStep[];
}

/** The changes and effects that lead to the last of the moments. */
function factLines({ name, moments, steps }: TracedFailure, files: Files): SourceLine[] {
  const { names } = files;
  const cited = moments.flatMap((moment) => citedStep(steps, moment) ?? []);
  const last = cited.at(-1);
  if (last === undefined) return [];
  const nearness = proximityTo(
    cited.map(({ step }) => step),
    last.step,
  );
  const proximity: Proximity = (step) =>
    moments.at(-1)?.isLocal && step.node !== last.step.node ? 0 : nearness(step);
  const shown = moments.flatMap((one) => (one.isShown && citedStep(steps, one)) || []);
  const effects = [...precedingSnapshot(steps, last, cited.at(-2)), last].flatMap((one) =>
    effectLines(one, names),
  );
  const changes = changeLines(steps, name, proximity, files).slice(0, factsShown - effects.length);
  const others = shown.flatMap((one) => effectLines(one, names));
  const byPlace = new Map([...others, ...effects].map((one) => [stackText(one.stack, names), one]));
  return [...changes, ...(shown.length > 0 ? byPlace.values() : effects)];
}

/** A held lock explains a stall better than the messages that it leaves without a response. */
function exchangeLines(
  { moments, quoted = [], steps }: TracedFailure,
  files: Files,
): SourceLine[] | undefined {
  if (moments.at(-1)?.isLocal) return undefined;
  for (const message of quoted) {
    const { sent, handlers = [] } = exchangeOf(steps, message, files) ?? {};
    if (sent && handlers.length > 0) return [...handlers, ...effectLines(sent, files.names)];
  }
  return undefined;
}

/** In the order of time. */
export function sourceLines(traced: TracedFailure): SourceLine[] {
  const glue = glueFileOf(traced.steps);
  const steps = traced.steps.map((step) => ({
    ...step,
    records: step.records.map((one) => ({ ...one, stack: fromLibrary(one.stack, glue) })),
  }));
  const failure = { ...traced, steps };
  const places = traced.steps.flatMap(({ records, blocks }) => [
    ...records.flatMap(({ stack }) => stack),
    ...blocks,
  ]);
  const files = { names: fileNames(places.map(({ file }) => file)), glue };
  const lines = exchangeLines(failure, files) ?? factLines(failure, files);
  return lines.sort((a, b) => a.timeMs - b.timeMs);
}
