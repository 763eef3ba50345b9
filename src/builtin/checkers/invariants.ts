/**
 * Checks the consensus invariants on the nodes' traces. They reveal what clients may never notice:
 * two leaders in a term, a promise that was not durable, diverged replicas.
 */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Anomaly, CheckContext, CheckResult, ShippedChecker } from '#checkers/checker';
import { checkEvents, type EventMonitor } from '#checkers/invariants/check-events';
import { logMonitor } from '#checkers/invariants/log-monitor';
import {
  endsWithNewline,
  merged,
  type NodeTrace,
  openTraces,
} from '#checkers/invariants/trace-files';
import { counted } from '#checkers/observe';
import { storageEffectOf } from '#nemesis/index';
import { firingInWords } from '#reports/kit/fault-sentence';
import { traceKindOf } from '#src/builtin/consensus/algorithm-kind';
import { algorithms } from '#src/builtin/consensus/algorithms';
import {
  createCoverage,
  createInvariants,
  describeEvent,
  type InvariantSettings,
  membersMax,
  type Traced,
  type Violation,
} from '#src/builtin/consensus/invariants/index';

/**
 * Checks the protocol traces of a run. Without traces it passes, and reports that it checked
 * nothing.
 */
export const invariants = (): ShippedChecker => ({
  name: 'invariants',
  summary: 'the safety invariants of consensus hold in the protocol events of the nodes',
  judges: 'nodes',
  observationIn: counted('checked', 'protocol events checked'),
  check: (context) => checkInvariants(context),
});

/** `startNs` is time 0 on the clock of the traces, for a folder without a `test.json`. */
export function checkInvariants(
  { folder, history, timeLimitMs }: CheckContext,
  startNs?: number,
): CheckResult {
  const test = testIn(folder);
  const originNs = startNs ?? test.originNs;
  const traces = folder === undefined ? [] : openTraces(folder, test.traced);
  try {
    // Only a program with `events` begins its trace with this field.
    if (traces.some(({ head }) => head?.['persistMs'] !== undefined)) {
      return checkEvents(
        merged(traces),
        logMonitor(history, originNs, storageEffectOf, firingInWords),
        timeLimitMs,
      );
    }
    const isEmpty = traces.every(({ head }) => head === undefined);
    const algorithm = isEmpty ? undefined : (test.algorithm ?? algorithmOf(traces));
    if (folder === undefined || algorithm === undefined || traces.length > membersMax) {
      const note = 'there are no traces of nodes that replicate a log';
      if (test.traced.length === 0) return { valid: true, checked: 0, note };
      return {
        valid: 'unknown',
        reason: `${note}, though the test was to leave some`,
        checked: 0,
      };
    }
    const members = traces.map(({ node }) => node);
    // Merged by timestamp, with ties between nodes, so the order is not exact even in a
    // simulation.
    const initial = members.filter((node) => test.first.includes(node));
    const settings = {
      algorithm,
      members,
      initial: initial.length === 0 ? members : initial,
      exact: false,
      quorums: test.quorums,
    };
    const complete =
      test.isLossless &&
      members.every((node) => endsWithNewline(join(folder, 'nodes', node, 'trace.jsonl')));
    return checkTraces(traces, settings, complete, { timeLimitMs, originNs });
  } finally {
    for (const trace of traces) trace.close();
  }
}

/** Identifies the algorithm by the first event of the traces. */
function algorithmOf(traces: readonly NodeTrace[]): string | undefined {
  const first = traces.find(({ head }) => head !== undefined)?.head?.ev;
  return [...algorithms.values()].find(
    (algorithm) => first !== undefined && traceKindOf(algorithm)?.firstEvent === first,
  )?.name;
}

/** The relevant settings from the run's `test.json`. */
interface Test {
  /** A simulation loses no events when a node is killed. */
  readonly isLossless: boolean;
  /** The algorithm, if it is known and has invariants. */
  readonly algorithm?: string;
  /** The initial members, also of a cluster that replicates a custom state machine. */
  readonly first: readonly string[];
  /** The nodes that should have left a trace. */
  readonly traced: readonly string[];
  /** The algorithm's `quorums` option. */
  readonly quorums: string;
  /** Time 0 of the history on the clock of the traces. */
  readonly originNs: number;
}

/** The worlds in which a killed node loses no part of its trace. */
const losslessWorlds: ReadonlySet<unknown> = new Set(['sim']);

/** A missing or unreadable `test.json` counts as empty. */
function testIn(folder: string | undefined): Test {
  const spec = folder === undefined ? {} : specIn(join(folder, 'test.json'));
  const algorithm = algorithms.get(String(spec.system));
  const isChecked = algorithm !== undefined && traceKindOf(algorithm) !== undefined;
  const first = Number.isSafeInteger(spec.nodes)
    ? Array.from({ length: Math.min(Number(spec.nodes), membersMax) }, (_, i) => `n${i + 1}`)
    : [];
  return {
    isLossless: losslessWorlds.has(spec.world),
    ...(isChecked ? { algorithm: algorithm.name } : {}),
    first,
    traced: spec.trace === true && isChecked ? first : [],
    quorums: String(spec.systemOptions?.['quorums']),
    originNs: Number(spec.run?.originNs ?? 0),
  };
}

type SpecParts = Readonly<Partial<Record<'system' | 'world' | 'trace' | 'nodes', unknown>>> & {
  readonly run?: { readonly originNs?: unknown } | null;
  readonly systemOptions?: Readonly<Record<string, unknown>> | null;
};

function specIn(path: string): SpecParts {
  if (!existsSync(path)) return {};
  try {
    return (JSON.parse(readFileSync(path, 'utf8')) as SpecParts | null) ?? {};
  } catch {
    return {};
  }
}

function checkTraces(
  traces: readonly NodeTrace[],
  settings: InvariantSettings,
  complete: boolean,
  { timeLimitMs, originNs }: { readonly timeLimitMs: number; readonly originNs: number },
): CheckResult {
  const monitor = createInvariants(settings);
  const coverage = createCoverage(settings);
  const silent = traces.filter(({ head }) => head === undefined).map(({ node }) => node);
  for (const node of silent) monitor.ended(node);
  const both: EventMonitor<Traced> = {
    observe(event) {
      monitor.observe(event);
      coverage.observe(event);
    },
    result() {
      const { violations } = monitor;
      const skipped = traces.reduce((sum, trace) => sum + trace.skipped, 0);
      const counts = { nodes: traces.length, skipped, corners: coverage.counters() };
      return {
        anomalies: violations.map((one) => asAnomaly(one, originNs)),
        reason: violations[0]?.explanation,
        details: { ...counts, ...(violations.length > 0 && { violations }) },
      };
    },
  };
  const events = merged(traces, complete ? undefined : (node) => monitor.ended(node));
  const result = checkEvents(events as Iterable<Traced>, both, timeLimitMs);
  if (result.valid !== true || silent.length === 0) return result;
  const reason = `there is no trace from ${silent.join(', ')}, so the invariants were not checked there`;
  return { ...result, valid: 'unknown', reason };
}

function asAnomaly(
  { invariant, name, explanation, context = [], events: traced }: Violation,
  originNs: number,
): Anomaly {
  const events = traced.map((event) => ({ ...event, timeNs: event.timeNs - originNs }));
  return {
    name: `${invariant} ${name}`,
    explanation: [`${explanation}.`, ...events.map(describeEvent), ...context].join('\n'),
    operations: [],
    events,
  };
}
