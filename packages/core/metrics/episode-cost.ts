/** The messages, bytes and fsyncs per successful operation in some spans of a run, and by cause. */

import { withoutUndefined } from '../fields.ts';
import { sum } from '../sum.ts';
import type { CounterSample } from './cost.ts';
import type { EpisodeEvidence, TimedCounters } from './episodes.ts';
import type { Parts } from './phases.ts';
import { type TrafficBin, type TrafficCounter, trafficIn, untyped } from './traffic.ts';
import { peerMessagesIn, type Resources, resourcesIn } from './usage.ts';
import type { Span } from './waits.ts';

type CostMetric = `${TrafficCounter}PerOp`;

type Counters = Omit<CounterSample['counters'], 'sentByType'>;

/**
 * The counter increase between the last samples at or before the span's two ends. A process that
 * started in between counts from zero. What the nodes counted before the run's first sample is
 * excluded. NaN if it is not counted.
 */
function increase(
  samples: readonly TimedCounters[],
  name: keyof Counters,
  { fromNs, toNs }: Span,
): number {
  const firstLookNs = samples[0]?.timeNs;
  const ends = new Map<string, { start?: Counters; end: Counters }>();
  for (const { timeNs, node, pid, counters } of samples) {
    if (timeNs > toNs) continue;
    const key = `${node}/${pid}`;
    const isStart = timeNs <= fromNs || timeNs === firstLookNs;
    ends.set(key, { ...ends.get(key), ...(isStart && { start: counters }), end: counters });
  }
  if (ends.size === 0) return Number.NaN;
  return sum([...ends.values()].map(({ start, end }) => Number(end[name]) - (start?.[name] ?? 0)));
}

/**
 * The part of a span from its first sample to its last, if any. All of it in a run without samples.
 */
export function betweenSamples(samples: readonly TimedCounters[], span: Span): Span[] {
  if (samples.length === 0) return [span];
  const fromNs = samples.find(({ timeNs }) => timeNs >= span.fromNs)?.timeNs ?? Infinity;
  const toNs = samples.findLast(({ timeNs }) => timeNs <= span.toNs)?.timeNs ?? -Infinity;
  return fromNs < toNs ? [{ fromNs, toNs }] : [];
}

/** A sampled counter: its increase in a span, or NaN, and the times of its samples. */
interface Counter {
  readonly increaseIn: (span: Span) => number;
  readonly samples: readonly { readonly timeNs: number }[];
}

/** The counters of each cost, the preferred one first. */
function countersOf({ samples, usage = [] }: EpisodeEvidence): Record<TrafficCounter, Counter[]> {
  const reported = (name: keyof Counters): Counter => ({
    increaseIn: (span) => increase(samples, name, span),
    samples,
  });
  const observed = (of: (resources?: Resources) => number | null | undefined): Counter => ({
    increaseIn: (span) => of(resourcesIn(usage, span, 1)) ?? Number.NaN,
    samples: usage,
  });
  return {
    messages: [
      reported('messagesSent'),
      { increaseIn: (span) => peerMessagesIn(usage, span) ?? Number.NaN, samples: usage },
    ],
    // Unlike the systems' own counters, the network's byte count is comparable across systems.
    bytes: [observed((resources) => resources?.total.peerBytesPerOp), reported('bytesSent')],
    fsyncs: [reported('fsyncs'), observed((resources) => resources?.fsyncs)],
  };
}

/** Less is explained by the intervals at which counters are sampled. */
const unexplainedShareMin = 0.03;

/**
 * The part of a counter in `spans` that the traffic lacks. The two are compared from the counter's
 * first sample to its last, since interpolation would move bursts into or out of a shorter span.
 * That remainder is then divided evenly among the messages, or among the fsyncs.
 */
function remainderIn(
  traffic: readonly TrafficBin[],
  name: TrafficCounter,
  { increaseIn, samples }: Counter,
  spans: readonly Span[],
): number {
  const total = (counter: TrafficCounter, span: Span): number =>
    sum(trafficIn(traffic, counter, span).values());
  const whole = { fromNs: samples[0]?.timeNs ?? 0, toNs: samples.at(-1)?.timeNs ?? 0 };
  const rest = increaseIn(whole) - total(name, whole);
  const unit = name === 'fsyncs' ? name : 'messages';
  const share = sum(spans.map((span) => total(unit, span))) / total(unit, whole);
  return Number.isFinite(share) && rest > unexplainedShareMin * increaseIn(whole)
    ? share * rest
    : 0;
}

interface Cost {
  readonly figure: number | null;
  readonly parts?: Parts;
}

/**
 * Where causes are known, the figure is the sum of its parts. Otherwise it is that of a counter.
 */
function costOf(
  evidence: EpisodeEvidence,
  name: TrafficCounter,
  spans: readonly Span[],
  okCount: number,
): Cost {
  if (okCount === 0) return { figure: null };
  const { traffic = [] } = evidence;
  const totalOf = ({ increaseIn }: Counter): number => sum(spans.map(increaseIn));
  const counter = countersOf(evidence)[name].find((one) => Number.isFinite(totalOf(one)));
  const parts = new Map<string, number>();
  for (const [cause, amount] of spans.flatMap((span) => [...trafficIn(traffic, name, span)]))
    parts.set(cause, (parts.get(cause) ?? 0) + amount / okCount);
  const traced = sum(parts.values());
  // An undecoded write may hold any number of messages.
  if (traced === 0 || (name === 'messages' && parts.has(untyped.undecoded)))
    return { figure: counter ? totalOf(counter) / okCount : null };
  const rest = counter ? remainderIn(traffic, name, counter, spans) : 0;
  if (rest > 0) parts.set(untyped.unexplained, rest / okCount);
  return { figure: sum(parts.values()), parts: Object.fromEntries(parts) };
}

export interface EpisodeCost {
  readonly figures: Readonly<Record<CostMetric, number | null>>;
  readonly parts: Readonly<Partial<Record<CostMetric, Parts>>>;
}

/** `okCount`: the successful operations in the spans. */
export function costIn(
  evidence: EpisodeEvidence,
  spans: readonly Span[],
  okCount: number,
): EpisodeCost {
  const of = (name: TrafficCounter): Cost => costOf(evidence, name, spans, okCount);
  const [messages, bytes, fsyncs] = [of('messages'), of('bytes'), of('fsyncs')];
  return {
    figures: {
      messagesPerOp: messages.figure,
      bytesPerOp: bytes.figure,
      fsyncsPerOp: fsyncs.figure,
    },
    parts: withoutUndefined({
      messagesPerOp: messages.parts,
      bytesPerOp: bytes.parts,
      fsyncsPerOp: fsyncs.parts,
    }),
  };
}
