/** The names, definitions and units of the compared metrics. */

import type { EpisodeMetric } from './episodes.ts';

type Unit = 'ms' | 'share' | 'count' | 'bytes' | 'rate';

export interface MetricWords {
  readonly name: string;
  /** A one-line definition. */
  readonly definition: string;
  readonly unit: Unit;
  /** The direction of improvement. */
  readonly better: 'higher' | 'shorter' | 'fewer' | 'lower';
  /** What a missing value means, if that is a finding in itself. */
  readonly absent?: string;
}

const duration = (name: string, definition: string): MetricWords => ({
  name,
  definition,
  unit: 'ms',
  better: 'shorter',
});

const awaited = (name: string, definition: string): MetricWords => ({
  ...duration(name, definition),
  absent: 'not before the next fault',
});

const count = (name: string, definition: string): MetricWords => ({
  name,
  definition,
  unit: 'count',
  better: 'fewer',
});

const latency = (quantile: 'p50' | 'p99', when: string, definition: string): MetricWords => ({
  name: `${quantile} latency ${when}`.trim(),
  definition: `The ${quantile === 'p50' ? 'median' : '99th percentile'} latency of successes and slow failures, of those invoked ${definition}.`,
  unit: 'ms',
  better: 'lower',
});

const success = (when: string, definition: string): MetricWords => ({
  name: `success rate ${when}`,
  definition: `The fraction of operations that got a response, of those invoked ${definition}.`,
  unit: 'share',
  better: 'higher',
});

const resource = (unit: Unit, name: string, definition: string): MetricWords => ({
  name,
  definition,
  unit,
  better: 'lower',
});

const before =
  'and completed between the healing of the previous fault (or the start) and this one';
const during = 'while the fault was in effect';
const after = 'between the healing and the next fault, or the end';
const episode = 'from the start of the fault to the next one';

export const metricWords: Readonly<Record<EpisodeMetric, MetricWords>> = {
  availability: {
    name: 'availability',
    definition: `The fraction of the time that was not downtime, ${episode}.`,
    unit: 'share',
    better: 'higher',
  },
  lostMs: duration('downtime', `The total length of all outages, ${episode}.`),
  longestOutageMs: duration(
    'longest outage',
    `The longest interval in which requests were pending and none got a response, ${episode}.`,
  ),
  readDowntimeMs: duration('read downtime', `The downtime of read-only operations, ${episode}.`),
  writeDowntimeMs: duration('write downtime', `The downtime of operations that write, ${episode}.`),
  throughput: {
    name: 'throughput',
    definition: `Responses per second, ${episode}.`,
    unit: 'rate',
    better: 'higher',
  },
  latencyP50Ms: latency('p50', '', episode),
  latencyP99Ms: latency('p99', '', episode),
  detectionMs: duration(
    'detection time',
    'From the start of the fault until a node began an election or a pre-vote; none if no node did before the next fault.',
  ),
  timeToFirstOkMs: awaited(
    'time to first success',
    'From the start of the fault until the first response to an operation invoked after it.',
  ),
  recoveryMs: awaited(
    'recovery time',
    'From the healing until every node with clients had served an operation invoked after it.',
  ),
  degradedMs: awaited(
    'degraded time',
    'From the healing until ten consecutive operations had a median latency within 1.5 times the baseline; the slowest kind of operation counts.',
  ),
  catchUpMs: awaited(
    'catch-up time',
    'From the healing until every affected node knew everything that was committed at the healing; nodes are sampled every 250 ms.',
  ),
  successBefore: success('before', before),
  successDuring: success('during', during),
  successAfter: success('after', after),
  latencyBeforeP50Ms: latency('p50', 'before', before),
  latencyBeforeP99Ms: latency('p99', 'before', before),
  latencyDuringP50Ms: latency('p50', 'during', during),
  latencyDuringP99Ms: latency('p99', 'during', during),
  latencyAfterP50Ms: latency('p50', 'after', after),
  latencyAfterP99Ms: latency('p99', 'after', after),
  elections: count('elections', 'Elections that a node started, whether or not it won.'),
  leaderChanges: count(
    'leader changes',
    'Leaderships that began, not counting the first of the run.',
  ),
  messagesPerOp: count(
    'messages per operation',
    'Messages between nodes, heartbeats included, per successful operation.',
  ),
  bytesPerOp: {
    ...count('bytes per operation', 'Bytes sent between nodes per successful operation.'),
    unit: 'bytes',
  },
  fsyncsPerOp: count(
    'fsyncs per operation',
    'Calls to fsync on all nodes per successful operation.',
  ),
  cpuMsPerOp: resource(
    'ms',
    'CPU time per operation',
    'User and system time of all nodes and their child processes, per successful operation.',
  ),
  peakMemoryBytes: resource('bytes', 'peak memory', "The sum of each node's peak resident memory."),
  diskBytesPerOp: resource(
    'bytes',
    'disk writes per operation',
    'Bytes that all nodes wrote to disk per successful operation.',
  ),
  busiestCpuMsPerOp: resource(
    'ms',
    'CPU time per operation, busiest node',
    'The most CPU time that one node used, per successful operation of the cluster.',
  ),
  busiestPeakMemoryBytes: resource(
    'bytes',
    'peak memory, busiest node',
    'The highest peak resident memory of one node.',
  ),
  busiestDiskBytesPerOp: resource(
    'bytes',
    'disk writes per operation, busiest node',
    'The most bytes that one node wrote to disk, per successful operation of the cluster.',
  ),
  busiestBytesPerOp: resource(
    'bytes',
    'bytes per operation, busiest node',
    'The most bytes that one node sent to the others, per successful operation of the cluster.',
  ),
};

/** Three significant digits, without an exponent. Integers stay exact. */
const significant = (value: number): string =>
  Math.abs(value) >= 99.95 ? String(Math.round(value)) : String(Number(value.toPrecision(3)));

function time(ms: number): string {
  if (ms === 0) return '0 ms';
  if (ms < 0.9995) return `${Math.round(ms * 1000)} µs`;
  return ms < 999.5 ? `${significant(ms)} ms` : `${significant(ms / 1000)} s`;
}

/** A fraction below 1 never rounds up to 100 %. */
const percent = (share: number): string =>
  share === 1 ? '100 %' : `${(Math.floor(share * 1000) / 10).toFixed(1)} %`;

/** Formats a value with its unit: `430 ms`, `98.2 %`, `2.1 kB`. Infinity is `not seen`. */
export function inWords(metric: EpisodeMetric, value: number): string {
  if (value === Infinity) return 'not seen';
  switch (metricWords[metric].unit) {
    case 'ms':
      return time(value);
    case 'share':
      return percent(value);
    case 'bytes':
      if (value >= 999_500) return `${significant(value / 1e6)} MB`;
      return value < 999.5 ? `${Math.round(value)} B` : `${significant(value / 1000)} kB`;
    case 'rate':
      return `${significant(value)}/s`;
    case 'count':
      return significant(value);
  }
}
