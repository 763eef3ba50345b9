/**
 * The first line of a verdict: the property that holds or is violated, the harm, its extent, and
 * the faults that preceded it.
 */

import type { Anomaly, CheckResult } from '#checkers/checker';
import { withoutInvariantId } from '#packages/core/invariant-catalogue';
import type { FaultFigures } from '#packages/core/metrics/types';
import { onsetMs } from '../kit/fault-name.ts';
import { duration, grouped, listed, plain, plural, shorten } from '../kit/text.ts';
import type { Crash, Extent, Harm } from '../run/results.ts';
import type { Verdict } from '../run/types.ts';
import { anomalyName, isStaleRead } from './anomaly-name.ts';
import { faultsBefore, restartBefore } from './circumstances.ts';
import { type Checkers, harmOf, worstChecker } from './harm.ts';

export type Headline = Pick<Verdict, 'word' | 'sentence'>;

type FaultSpan = Pick<
  FaultFigures,
  'kind' | 'outcome' | 'begunMs' | 'startMs' | 'endMs' | 'strikes'
>;

/** `Not linearizable: stale read of k4 at n1 during a partition`. */
export const headlineText = ({ word, sentence }: Headline): string => `${word}: ${sentence}`;

/** The checkers that decide a single-object model, strongest first. */
const objectModels: ReadonlyMap<string, string> = new Map([
  ['linearizable', 'linearizable'],
  ['sequential', 'sequentially consistent'],
  ['causal', 'causally consistent'],
  ['eventual', 'eventually consistent'],
]);

const capitalized = (text: string): string => text.replace(/^./, (first) => first.toUpperCase());

/** The models that a checker decides. */
function modelsOf(checker: string, { consistencyModels }: CheckResult): readonly string[] {
  const model = objectModels.get(checker);
  if (model !== undefined) return [model];
  return Array.isArray(consistencyModels) ? consistencyModels.map(String) : [];
}

/** Some models are adjectives (`serializable`) and others nouns (`snapshot isolation`). */
function propertyOf(models: readonly string[], holds: boolean): string {
  const names = listed(models.map((name) => plain(name).replaceAll('-', ' ')));
  if (models.every((name) => /(?:izable|consistent)$/.test(name))) {
    return holds ? capitalized(names) : `Not ${names.replace(' and ', ' or ')}`;
  }
  const verb = models.length === 1 ? 'holds' : 'hold';
  return `${capitalized(names)} ${holds ? verb : 'violated'}`;
}

/** `Linearizable`, `Snapshot isolation holds`; `Valid` if no checker decides a named model. */
export function propertyHeld(checkers: Checkers): string {
  const models = Object.entries(checkers).flatMap(([name, result]) => modelsOf(name, result));
  return models.length === 0 ? 'Valid' : propertyOf([...new Set(models)], true);
}

const faultNouns: ReadonlyMap<string, string> = new Map([
  ['partition', 'a partition'],
  ['flapping', 'a flapping partition'],
  ['client-cut', 'a client partition'],
  ['kill', 'a process kill'],
  ['pause', 'a process pause'],
  ['power-loss', 'a power loss'],
  ['damage', 'file corruption'],
  ['membership', 'a membership change'],
  ['transfer', 'a leadership transfer'],
  ['upgrade', 'an upgrade'],
]);

const nounOf = ({ kind, strikes }: FaultSpan): string =>
  strikes?.[0]?.kind === 'stopping'
    ? 'a shutdown'
    : (faultNouns.get(kind) ?? `a ${shorten(plain(kind), 40)} fault`);

/** Kinds of faults in a headline; the details below it list the rest. */
const kindsMax = 3;

/** The kinds of the faults in the interval. An aborted one may have taken effect. */
function kindsBetween(faults: readonly FaultSpan[], fromMs: number, toMs: number): string[] {
  const kinds = faults
    .filter(({ outcome }) => outcome.kind === 'installed' || outcome.kind === 'aborted')
    .filter((one) => onsetMs(one) <= toMs && one.endMs >= fromMs)
    .map(nounOf);
  return [...new Set(kinds)];
}

/** The kinds of the faults in the interval, or else of the last one before it. */
function kindsUpTo(faults: readonly FaultSpan[], fromMs: number, toMs: number): string[] {
  const lastEndMs = faults
    .filter(({ outcome, startMs }) => outcome.kind === 'installed' && startMs <= toMs)
    .reduce((last, { endMs }) => Math.max(last, endMs), 0);
  return kindsBetween(faults, Math.min(fromMs, lastEndMs), toMs);
}

/** `, after a partition and a process kill`; empty for no faults. */
const clause = (start: string, names: readonly string[]): string =>
  names.length === 0
    ? ''
    : `${start} ${listed(names.length > kindsMax ? [...names.slice(0, kindsMax), 'other faults'] : names)}`;

const after = ({ betweenMs }: Harm, faults: readonly FaultSpan[]): string =>
  clause(', after', betweenMs === undefined ? [] : kindsBetween(faults, ...betweenMs));

/**
 * The faults in effect at the illegal operation, then the others since the operation that it
 * contradicts.
 */
function duringAndAfter({ observed, betweenMs }: Harm, faults: readonly FaultSpan[]): string {
  if (observed === undefined || betweenMs === undefined) return '';
  const active = kindsBetween(faults, observed.startMs, betweenMs[1]);
  const earlier = kindsBetween(faults, ...betweenMs).filter((kind) => !active.includes(kind));
  return `${clause(' during', active)}${clause(', after', earlier)}`;
}

/** ` (3 of 120 writes lost)`. */
function extentText(extent: Extent | undefined, state = ''): string {
  if (extent === undefined) return '';
  const { count, of, unit } = extent;
  return ` (${of === undefined ? plural(count, unit) : `${grouped(count)} of ${plural(of, unit)}`}${state})`;
}

function lostWrite(harm: Harm, faults: readonly FaultSpan[]): Headline {
  const { betweenMs: [fromMs, toMs] = [0, 0], extent } = harm;
  return {
    word: 'Lost write',
    sentence: `acknowledged at ${duration(fromMs)} and missing at ${duration(toMs)}${after(harm, faults)}${extentText(extent, ' lost')}`,
  };
}

function divergentReplicas(harm: Harm, faults: readonly FaultSpan[]): Headline {
  const { replicas: { differing = [], others = [] } = {}, extent } = harm;
  const [wrong, right] = [listed(differing.map(plain)), listed(others.map(plain))];
  const what =
    extent === undefined
      ? `the final reads at ${wrong} differ from those at ${right}`
      : `${wrong} ${differing.length === 1 ? 'lacks' : 'lack'} a write that ${right} ${others.length === 1 ? 'has' : 'have'}`;
  return {
    word: 'Divergent replicas',
    sentence: `${what}${after(harm, faults)}${extentText(extent)}`,
  };
}

const quoteMax = 200;

/** `isLogged`: the log check found it, so the node may still be running. */
export function crashHeadline(
  crash: Crash,
  isLogged: boolean,
  faults: readonly FaultSpan[],
): Headline {
  const { node, message, timeMs, lines } = crash;
  // The message of a node that logged nothing ends with a separator.
  const text = shorten(plain(message).replace(/; $/, ''), quoteMax);
  const verb = isLogged ? 'logged' : 'exited with';
  const what = lines === undefined ? `exited: ${text}` : `${verb} “${text}”`;
  const latest = timeMs === undefined ? [] : kindsUpTo(faults, timeMs, timeMs);
  const preceding = [...new Set([...restartBefore(crash, faults).map(nounOf), ...latest])];
  return {
    word: isLogged ? 'Node failure' : 'Node crash',
    sentence: `${plain(node)} ${what}${clause(', after', preceding)}`,
  };
}

/** The headline of a liveness failure, which `what` describes. */
export function stallHeadline(
  what: string,
  harm: Harm | undefined,
  faults: readonly FaultSpan[],
): Headline {
  if (harm?.kind !== 'unavailability') return { word: 'Liveness failure', sentence: what };
  const { betweenMs, extent } = harm;
  // The faults may all have been healed by the time the outage is known to have begun.
  const [fromMs = 0, toMs = 0] = betweenMs ?? [];
  const preceding = kindsUpTo(faults, fromMs, toMs);
  const outage =
    betweenMs === undefined ? '' : `; the outage lasted at least ${duration(toMs - fromMs)}`;
  return {
    word: 'Unavailable',
    sentence: `${what}${outage}${clause(', after', preceding)}${extentText(extent, ' acknowledged but unreadable')}`,
  };
}

/** Checkers of what the nodes report about themselves, which clients need not have observed. */
const internal: ReadonlyMap<string, (first: Anomaly | undefined) => Headline> = new Map([
  [
    'invariants',
    (first: Anomaly | undefined) => ({
      word: 'Invariant violated',
      sentence: `${first === undefined ? '' : `${plain(withoutInvariantId(first.name))}, `}in the protocol events of the nodes`,
    }),
  ],
  ['assertions', () => ({ word: 'Assertion failed', sentence: 'reported by a node' })],
  [
    'log-pattern',
    () => ({ word: 'Node failure', sentence: 'the log of a node matches an error pattern' }),
  ],
]);

function headlineOf(
  name: string,
  result: CheckResult,
  harm: Harm,
  faults: readonly FaultSpan[],
): Headline {
  const [first] = result.anomalies ?? [];
  if (harm.kind === 'divergent-replicas') {
    // An older value alone does not show that the replica applied anything different.
    const mayLag = first?.pattern === 'stale-read';
    return { ...divergentReplicas(harm, faults), ...(mayLag && { word: 'Stale replica' }) };
  }
  if (first?.name === 'stalled-delivery') {
    return {
      word: 'Stalled delivery',
      sentence: `consumers receive no new messages, although their enqueues were acknowledged${after(harm, faults)}`,
    };
  }
  // Imported histories may have positions instead of times.
  const isTimed =
    harm.before !== undefined && first?.operations.some(({ time, index }) => time !== index);
  if (first?.lostBetweenMs !== undefined || (harm.kind === 'lost-write' && isTimed))
    return lostWrite(harm, faults);
  const own = internal.get(name);
  const causes = name === 'invariants' ? faultsBefore(faults, harm.betweenMs?.[1]) : faults;
  if (own !== undefined)
    return { ...own(first), sentence: `${own(first).sentence}${after(harm, causes)}` };
  // The transaction checkers list the violated ones among the requested models in `reason`.
  const violated = result.reason?.replace(/^not /, '').split(', ') ?? [];
  const models = modelsOf(name, result).filter(
    (model) => objectModels.has(name) || violated.includes(model),
  );
  const word = models.length === 0 ? 'Violation' : propertyOf(models, false);
  if (first === undefined) return { word, sentence: `the ${plain(name)} check failed` };
  const isRenamed = harm.kind === 'stale-read' && !isStaleRead(first);
  const what = isRenamed
    ? anomalyName({ ...first, pattern: 'stale-read' }, harm.observed?.node)
    : anomalyName(first);
  const by = models.length === 0 ? ` (${plain(name)} checker)` : '';
  return {
    word,
    sentence: `${what}${(name === 'old-data-survives' ? after : duringAndAfter)(harm, faults)}${extentText(harm.extent)}${by}`,
  };
}

/**
 * The headline of the worst violation, preferring those that clients observed; undefined if no
 * checker found one.
 */
export function violationHeadline(
  checkers: Checkers,
  faults: readonly FaultSpan[] = [],
  harm = harmOf(checkers),
): Headline | undefined {
  const worst = worstChecker(checkers);
  return worst && harm && headlineOf(...worst, harm, faults);
}
