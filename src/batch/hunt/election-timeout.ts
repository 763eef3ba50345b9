/**
 * Measures the election timeout of a system that declares none, from the write downtime after its
 * leader is isolated. That needs neither a status request nor protocol events.
 *
 * The faults of a hunt are timed by this timeout.
 */

import type { History } from '#packages/core/history/operation';
import { writeDowntimes } from '#packages/core/metrics/write-downtimes';
import type { Verdict } from '../../run/analyze/verdict.ts';
import { electionTimeoutOf } from '../../run/spec/election-timeout.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { adapterOf } from '../../systems/index.ts';
import type { ProtocolDepth } from '../formats/hunt-coverage.ts';
import { buildTest, fittingNodes } from './generate/build.ts';
import { compose } from './generate/compose.ts';
import { declaredSpace } from './generate/declared.ts';
import { clientsPerNode } from './generate/election-load.ts';
import { isolate } from './generate/faults.ts';
import { variedOptions } from './generate/option-values.ts';
import { faultSpaceOf } from './generate/space.ts';
import { usualWorkload } from './generate/workload.ts';
import { newSymptoms } from './known/match.ts';
import type { HuntSubject } from './subject.ts';

/**
 * How long a node is isolated. Each duration is tried if writes did not resume within the previous
 * one.
 */
const isolationsMs = [1500, 6000, 15_000];
const isolationCount = 3;
const requestsPerIsolation = 45;

/** A downtime must span this many intervals between requests, to be distinguishable from them. */
const minRequestGaps = 4;
const minRequestTimeoutMs = 200;

/**
 * The expected ratio of the downtime to the election timeout. Timers are randomized above the
 * timeout, and the election and the next request take time too.
 */
const downtimePerTimeout = 1.5;

/**
 * The values to which a measurement is rounded. They are coarse, so that repeated measurements of a
 * real cluster mostly generate the same tests.
 */
const roundTimeoutsMs = [100, 150, 200, 300, 500, 700, 1000, 1500, 2000, 3000, 5000, 7000, 10_000];

/** Runs a test. The history is empty if the harness could not finish it. */
export type HistoryOf = (spec: TestSpec) => Promise<History>;

/**
 * Whether a run of the measurement has violated safety, and so must be reported. Failures of
 * liveness and availability are ignored, because the run's load and short timeouts are not the
 * user's.
 */
export const isUnsafe = (verdict: Verdict): boolean =>
  newSymptoms(verdict).some(({ by, name }) => by !== 'liveness' && name !== 'availability');

/**
 * Returns a test that isolates the leader several times, or each node in turn if the leader is
 * unknown.
 */
function failoverTest(subject: HuntSubject, template: TestSpec, isolationMs: number): TestSpec {
  const { system, consistencyModels } = subject;
  const declared = declaredSpace(subject) ?? {};
  const systemOptions = variedOptions(subject, declared, { turn: 0, limits: 'default' });
  const nodes = fittingNodes(subject, declared.nodes?.includes(3) === false ? template.nodes : 3);
  const request = {
    systemOptions,
    consistencyModels,
    workload: usualWorkload(subject),
    nodes,
    world: template.world,
  };
  const { check: _, ...draft } = buildTest(subject, 1, { ...request, name: `failover-${system}` });
  const space = faultSpaceOf(draft, ['partition'], isolationMs, []);
  const targets = space.isLeaderless ? space.nodes : Array<string>(isolationCount).fill('leader');
  const slots = targets.map((target, i) => ({
    at: (1.5 * i + 0.2) * isolationMs,
    for: isolationMs,
    fault: isolate,
    target,
  }));
  const endMs = (1.5 * targets.length - 0.25) * isolationMs;
  return {
    ...draft,
    clients: clientsPerNode(subject) * nodes,
    closedLoop: false,
    rate: (1000 * requestsPerIsolation) / isolationMs,
    opTimeoutMs: Math.max(minRequestTimeoutMs, isolationMs / 10),
    recoveryTimeoutMs: template.recoveryTimeoutMs,
    time: endMs / 1000,
    nemesis: [],
    schedule: compose(slots, space, endMs),
  };
}

/**
 * Measures the election timeout in ms. Resolves with undefined if no isolation interrupts the
 * writes, or if they never resume.
 */
export async function measureElectionTimeout(
  subject: HuntSubject,
  template: TestSpec,
  run: HistoryOf,
): Promise<number | undefined> {
  for (const isolationMs of isolationsMs) {
    const spec = failoverTest(subject, template, isolationMs);
    const sorted = writeDowntimes(await run(spec))
      .flatMap(({ hadWritten, downtimeMs }) => (hadWritten ? downtimeMs : []))
      .toSorted((a, b) => a - b);
    const hitsLeader = spec.schedule[0]?.target === 'leader';
    // If the leader is known, take the median. Otherwise the longest downtime is the leader's.
    const downtimeMs = sorted.at(hitsLeader ? Math.floor((sorted.length - 1) / 2) : -1);
    if (downtimeMs === Infinity) continue;
    if (downtimeMs === undefined || downtimeMs < (1000 * minRequestGaps) / spec.rate) break;
    const errorOf = (ms: number): number =>
      Math.abs(Math.log((downtimePerTimeout * ms) / downtimeMs));
    return roundTimeoutsMs.reduce((best, ms) => (errorOf(ms) < errorOf(best) ? ms : best));
  }
  return undefined;
}

/**
 * Returns the election timeout and its source: declared, measured by calls of `run`, or assumed.
 * `template` is an election test of the hunt.
 */
export async function electionTimeoutFor(
  subject: HuntSubject,
  template: TestSpec,
  run: HistoryOf,
): Promise<ProtocolDepth['electionTimeout']> {
  const adapter = adapterOf(template.system);
  const ms = subject.electionTimeoutMs ?? electionTimeoutOf(template);
  const declared =
    subject.electionTimeoutMs ??
    template.systemOptions['electionTimeoutMs'] ??
    adapter?.electionTimeoutMs;
  if (declared !== undefined) return { ms, source: 'declared' };
  // A shipped adapter declares a timeout if its system has one.
  const isShipped = adapter !== undefined && template.systemFile === undefined;
  // The measurement relies on request timeouts, each of which restarts a client program. That takes
  // too long with costly clients.
  const measured =
    isShipped || subject.hasCostlyClients
      ? undefined
      : await measureElectionTimeout(subject, template, run);
  return measured === undefined ? { ms, source: 'assumed' } : { ms: measured, source: 'measured' };
}
