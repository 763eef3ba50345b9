/** The messages, bytes and fsyncs per successful operation in some spans of a run, and by cause. */

import type { CounterSample } from './cost.ts';
import type { EpisodeEvidence, TimedCounters } from './episodes.ts';
import type { Parts } from './phases.ts';
import { type TrafficCounter, trafficIn, untyped } from './traffic.ts';
import { resourcesIn } from './usage.ts';
import type { Span } from './waits.ts';

export const costMetrics = ['messagesPerOp', 'bytesPerOp', 'fsyncsPerOp'] as const;
type CostMetric = (typeof costMetrics)[number];

type Counters = CounterSample['counters'];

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

const sum = (values: Iterable<number>): number => [...values].reduce((a, b) => a + b, 0);

/** Less is explained by the intervals at which counters are sampled. */
const framingShareMin = 0.03;

/** Counted bytes may include envelopes that the typed ones lack. */
function partsOf(figure: number, counted: ReadonlyMap<string, number>, isBytes: boolean): Parts {
  const total = sum(counted.values());
  const rest = figure - total;
  if (isBytes && rest > framingShareMin * figure) {
    const framing = (counted.get(untyped.framing) ?? 0) + rest;
    return { ...Object.fromEntries(counted), [untyped.framing]: framing };
  }
  return Object.fromEntries([...counted].map(([name, one]) => [name, (one * figure) / total]));
}

export interface EpisodeCost {
  readonly figures: Readonly<Record<CostMetric, number | null>>;
  readonly parts: Readonly<Partial<Record<CostMetric, Parts>>>;
}

/** `okCount`: the successful operations in the spans. */
export function costIn(
  { samples, usage = [], traffic = [] }: EpisodeEvidence,
  spans: readonly Span[],
  okCount: number,
): EpisodeCost {
  const perOp = (of: (span: Span) => number | null | undefined): number | null => {
    const value = sum(spans.map((span) => of(span) ?? Number.NaN)) / okCount;
    return Number.isFinite(value) ? value : null;
  };
  const sampled = (name: keyof Counters) => perOp((span) => increase(samples, name, span));
  const byCause = (counter: TrafficCounter): ReadonlyMap<string, number> => {
    const totals = new Map<string, number>();
    for (const [name, amount] of spans.flatMap((span) => [...trafficIn(traffic, counter, span)]))
      totals.set(name, (totals.get(name) ?? 0) + amount / okCount);
    return totals;
  };
  const causes = {
    messagesPerOp: byCause('messages'),
    bytesPerOp: byCause('bytes'),
    fsyncsPerOp: byCause('fsyncs'),
  };
  const { messagesPerOp: types } = causes;
  const isDecoded = okCount > 0 && types.size > 0 && !types.has(untyped.undecoded);
  const figures = {
    messagesPerOp: sampled('messagesSent') ?? (isDecoded ? sum(types.values()) : null),
    // Prefer the network's byte count: unlike the systems' own counters, it is comparable across
    // systems.
    bytesPerOp:
      perOp((span) => resourcesIn(usage, span, 1)?.total.peerBytesPerOp) ?? sampled('bytesSent'),
    fsyncsPerOp: sampled('fsyncs') ?? perOp((span) => resourcesIn(usage, span, 1)?.fsyncs),
  };
  const parts = costMetrics.flatMap((metric) => {
    const [figure, counted] = [figures[metric], causes[metric]];
    return figure === null || !(sum(counted.values()) > 0)
      ? []
      : [[metric, partsOf(figure, counted, metric === 'bytesPerOp')] as const];
  });
  return { figures, parts: Object.fromEntries(parts) };
}
