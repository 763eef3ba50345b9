/**
 * Exhaustive crash-point testing, as in SQLite. A small fixed workload runs once to record every
 * write, fsync and message delivery. It then reruns for each of these points, crashing that node
 * right after it and restarting it.
 */

import { runSimulated } from '#src/batch/hunt/run-simulated';
import { algorithmNamed } from '#src/builtin/consensus/algorithms';
import type { Verdict } from '#src/run/analyze/verdict';
import type { SimulatedOutcome } from '#src/run/outcome';
import { buildSpec } from '#src/run/spec/build-spec';
import type { TestSpec } from '#src/run/spec/spec';

/** The crash modes tried at each point. */
export const crashes = [
  { kind: 'kill' },
  { kind: 'power-loss', unsynced: 'lost' },
  { kind: 'power-loss', unsynced: 'torn' },
] as const;

type Crash = (typeof crashes)[number];

/** A moment after which a node crashes. */
export interface CrashPoint {
  readonly timeNs: number;
  readonly node: string;
  readonly after: 'write' | 'fsync' | 'message';
}

export interface CrashFinding {
  readonly point: CrashPoint;
  readonly crash: Crash;
  readonly verdict: Exclude<Verdict, { readonly kind: 'passed' }>;
}

export interface CrashLoop {
  /** The verdict without any crash. */
  readonly quiet: Verdict;
  readonly points: readonly CrashPoint[];
  readonly runs: number;
  readonly findings: readonly CrashFinding[];
}

/** Downtimes in ms: one shorter than an election and one longer. */
const downMs = [20, 400] as const;

/** A minimal cluster with seven operations by three clients, and time to recover from a crash. */
export function smallTest(system: string): TestSpec {
  const request = {
    system,
    systemOptions: { electionTimeoutMs: 100, heartbeatMs: 25 },
    workload: 'register',
    nodes: Math.max(3, algorithmNamed(system).fewestNodes ?? 1),
    clients: 3,
    rate: 20,
    time: 0.9,
    opTimeoutMs: 400,
    recoveryTimeoutMs: 6000,
    world: 'sim',
    sim: { disk: { fsyncMs: { min: 1, mean: 3 } }, startMs: { min: 5, mean: 10 } },
  };
  const key = 'k0';
  return {
    ...buildSpec(request, 11),
    operations: [
      { at: 250, thread: 0, f: 'write', key, value: 1 },
      { at: 320, thread: 1, f: 'cas', key, value: [1, 2] },
      { at: 322, thread: 2, f: 'read', key, value: null },
      { at: 400, thread: 2, f: 'write', key, value: 3 },
      { at: 480, thread: 0, f: 'cas', key, value: [3, 4] },
      { at: 560, thread: 1, f: 'read', key, value: null },
      { at: 700, thread: 0, f: 'read', key, value: null },
    ],
  };
}

/** The crash points of a fault-free run, in order. Simultaneous events on a node are one point. */
async function pointsOf(
  spec: TestSpec,
): Promise<{ quiet: SimulatedOutcome; points: CrashPoint[] }> {
  const points = new Map<string, CrashPoint>();
  const to = new Map<number, string>();
  // No fault can be injected after the last operation.
  const untilNs = Math.max(...(spec.operations ?? []).map(({ at }) => at * 1e6));
  const add = (point: CrashPoint): void => {
    const isDuring = point.timeNs < untilNs;
    if (isDuring) points.set(`${point.node}/${point.timeNs}`, point);
  };
  const quiet = await runSimulated(spec, {
    witness(event) {
      if (event.kind === 'write' || event.kind === 'fsync') {
        add({ timeNs: event.timeNs, node: event.node, after: event.kind });
      } else if (event.kind === 'sent') {
        to.set(event.id, event.to);
      } else if (event.kind === 'delivered') {
        add({ timeNs: event.timeNs, node: to.get(event.id) ?? event.to, after: 'message' });
      }
    },
  });
  return { quiet, points: [...points.values()].toSorted((a, b) => a.timeNs - b.timeNs) };
}

/**
 * Crashes at every `step`th point, beginning with number `first`. Ends after `findingsMax`
 * findings.
 */
export async function crashEverywhere(
  spec: TestSpec,
  { step = 1, first = 0, findingsMax = 5 } = {},
): Promise<CrashLoop> {
  const { quiet, points } = await pointsOf(spec);
  const findings: CrashFinding[] = [];
  let runs = 0;
  for (let i = first; i < points.length && findings.length < findingsMax; i += step) {
    const point = points[i] as CrashPoint;
    for (const [n, crash] of crashes.entries()) {
      // 1 ns later, so that the crash follows all simultaneous events.
      const at = (point.timeNs + 1) / 1e6;
      const lasts = downMs[(i + n) % downMs.length] as number;
      const schedule = [{ at, for: lasts, fault: crash, target: point.node }];
      const { verdict, faults } = await runSimulated({ ...spec, schedule });
      runs += 1;
      const [fault] = faults;
      // An earlier violation may end the run before the crash.
      if (verdict.kind !== 'failed' && fault?.outcome.kind !== 'installed') {
        throw new Error(`no crash after ${JSON.stringify(point)}: ${JSON.stringify(fault)}`);
      }
      if (verdict.kind !== 'passed') findings.push({ point, crash, verdict });
    }
  }
  return { quiet: quiet.verdict, points, runs, findings };
}
