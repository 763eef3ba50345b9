/**
 * The evidence of a liveness failure: which nodes served, the traffic between them, and the log
 * lines that keep repeating.
 */

import type { History } from '#packages/core/history/operation';
import { attemptsOf, nodeOf } from '#packages/core/metrics/attempts';
import { clientErrors } from '#packages/core/metrics/client-errors';
import { firstAtLeast } from '#packages/core/metrics/gaps';
import { isStackFrame } from '#packages/core/panic';
import { shapeOf } from '#reports/run/event-window';
import type { LivenessEvidence, NodeService, RepeatedLine } from '#reports/run/results';
import type { RunEvent } from '#reports/run/types';
import type { Outlier } from '#reports/verdict/lead-up';
import { withoutTracebacks } from '#reports/verdict/tracebacks';
import { trafficIn } from '../execute/meters/link-traffic.ts';
import { phaseStartNs } from '../execute/phase-marks.ts';
import type { Recorded } from '../folder/recorded.ts';
import { rules } from '../rules/all.ts';
import { type RecordOf, recordsOf } from '../rules/probes.ts';
import { laggingNodes } from '../rules/replication.ts';
import type { Finding } from './findings.ts';

type Interval = Pick<LivenessEvidence, 'fromMs' | 'toMs'>;

const repeats = { fewest: 3, shown: 3 };

/** A request counts for the node of its client, also if it was redirected. */
function serviceIn(
  history: History,
  nodes: readonly string[],
  { fromMs, toMs }: Interval,
): NodeService[] {
  const attempts = attemptsOf(history);
  const [first = 0, end = 0] = [fromMs, toMs].map((ms) =>
    firstAtLeast(attempts.invokeNs, Math.round(ms * 1e6)),
  );
  const byNode = Map.groupBy(
    Array.from({ length: end - first }, (_, i) => first + i),
    (at) => attempts.nodeNames[attempts.node[at] as number],
  );
  const isServed = (at: number): boolean =>
    attempts.isServed[at] === 1 && (attempts.completionNs[at] as number) / 1e6 <= toMs;
  return nodes.map((node) => {
    const own = byNode.get(node) ?? [];
    const failed = own.filter((at) => !isServed(at));
    const [frequent] = clientErrors(failed.flatMap((at) => attempts.at(at).completion ?? []));
    return {
      node,
      requests: own.length,
      reads: own.filter((at) => attempts.isRead[at] === 1).length,
      served: own.length - failed.length,
      redirected: own.filter((at) => isServed(at) && nodeOf(attempts.at(at)) !== node).length,
      ...(frequent && { error: frequent.error }),
    };
  });
}

/**
 * Lines that differ only in their numbers, and still appear in the second half. Those that the
 * fault-free part never printed come first.
 */
function repeatedIn(events: readonly RunEvent[], { fromMs, toMs }: Interval): RepeatedLine[] {
  const logged = withoutTracebacks(events).filter(
    ({ kind, timeMs, text }) =>
      kind === 'log' && timeMs >= fromMs && timeMs <= toMs && !isStackFrame(text),
  );
  const exceptions = new Set(logged.flatMap(({ isException, text }) => (isException ? text : [])));
  return [...Map.groupBy(logged, ({ text }) => shapeOf(text)).values()]
    .flatMap((all): RepeatedLine[] => {
      const repeating = [...Map.groupBy(all, ({ node }) => node)]
        .filter(
          ([, own]) =>
            own.length >= repeats.fewest && (own.at(-1)?.timeMs ?? 0) >= (fromMs + toMs) / 2,
        )
        .sort(([, a], [, b]) => b.length - a.length);
      const last = repeating[0]?.[1].at(-1);
      if (last === undefined) return [];
      const { node, text, timeMs, line, isNotable = false } = last;
      const counts = Object.fromEntries(repeating.map(([name, own]) => [name, own.length]));
      return [
        { counts, isNew: isNotable, node, text, timeMs, ...(line !== undefined && { line }) },
      ];
    })
    .sort(
      (a, b) =>
        Number(b.isNew) - Number(a.isNew) ||
        Number(exceptions.has(b.text)) - Number(exceptions.has(a.text)) ||
        (b.counts[b.node] ?? 0) - (a.counts[a.node] ?? 0),
    )
    .slice(0, repeats.shown);
}

/**
 * The rules about serving and converging. The others are about memory, or inject faults of their
 * own.
 */
const explainedRules: readonly Finding['rule'][] = [
  'healed-cluster-serves',
  'data-is-readable',
  'calm-majority-serves',
  'requests-are-answered',
  'nodes-end-alike',
  'calm-leader-stays',
  'traffic-is-bounded',
];

/**
 * Summarizes what clients and nodes did during a stall. Undefined if its interval is unknown, or
 * its rule has no such evidence.
 */
export function livenessEvidence(
  { rule, duringNs }: Finding,
  {
    history,
    nodes,
    events,
  }: {
    readonly history: History;
    readonly nodes: readonly string[];
    readonly events: readonly RunEvent[];
  },
): LivenessEvidence | undefined {
  if (duringNs === undefined) return undefined;
  const isOfCheck = rules.some(({ name, finalChecks }) => name === rule && finalChecks);
  if (isOfCheck && !explainedRules.includes(rule)) {
    // The history has no request of a final check.
    const interval = { fromMs: duringNs[0] / 1e6, toMs: duringNs[1] / 1e6 };
    return { ...interval, isHealed: false, nodes: [], repeated: repeatedIn(events, interval) };
  }
  if (!explainedRules.includes(rule)) return undefined;
  if (rule === 'traffic-is-bounded' && duringNs[0] === duringNs[1]) return undefined;
  const appliesAlways = rule === 'calm-majority-serves' || rule === 'traffic-is-bounded';
  const healedNs = appliesAlways ? undefined : phaseStartNs(history, 'final');
  const interval = { fromMs: (healedNs ?? duringNs[0]) / 1e6, toMs: duringNs[1] / 1e6 };
  const traffic = healedNs === undefined ? undefined : trafficIn(history);
  return {
    ...interval,
    isHealed: healedNs !== undefined,
    nodes: serviceIn(history, nodes, interval),
    ...(traffic && { traffic }),
    repeated: repeatedIn(events, interval),
  };
}

function minorityOf({ views }: RecordOf<'members'>): string[] {
  const groups = Map.groupBy(Object.keys(views), (node) => views[node]?.toSorted().join());
  return [...groups.values()]
    .sort((a, b) => b.length - a.length)
    .slice(1)
    .flat();
}

/** The replicas that did not converge. */
export function outliersIn({ probes = [] }: Pick<Recorded, 'probes'>): Outlier[] {
  const stuck = [
    ...recordsOf(probes, 'idle-replica'),
    ...recordsOf(probes, 'applied').filter(({ index, goal }) => index < goal),
  ].filter((one) => !('excuse' in one && one.excuse));
  const behind = [
    ...recordsOf(probes, 'commits').flatMap(({ indices }) => laggingNodes(Object.entries(indices))),
    ...stuck.map(({ node }) => node),
  ];
  return [
    ...behind.map((node): Outlier => ({ node, differsIn: 'progress' })),
    ...recordsOf(probes, 'members')
      .flatMap(minorityOf)
      .map((node): Outlier => ({ node, differsIn: 'members' })),
  ];
}
