/** Checks that an adapter's system can be simulated. */

import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import type { MessageSummary } from '#checkers/invariants/log-event';
import type { History } from '#packages/core/history/operation';
import type { NodeEnd } from '../../sim/process.ts';
import { takesRequests } from '../../system-kind/implemented.ts';
import type { Mapped } from '../../system-kind/messages/mapping.ts';
import type { SystemKind } from '../../system-kind/system.ts';
import { findings } from '../analyze/findings.ts';
import type { Verdict } from '../analyze/verdict.ts';
import type { SimulatedRun } from '../execute/simulated-run.ts';
import { unstampedLogs } from '../folder/node-logs.ts';
import { formatOf } from '../messages/infer/infer.ts';
import { calmOf, failoverSpec, type PlanOf, refinedProposal } from '../messages/infer/runs.ts';
import { conflictsUnder, proposalFor } from '../messages/propose/propose.ts';
import { liveFormatOf } from '../programs/message-watch.ts';
import { simulatedTrial } from '../programs/simulate-program.ts';
import { evidenceIn } from '../rules/all.ts';
import { unservedNodes } from '../rules/service.ts';
import { finishedRun, runInMemory } from '../run-in-memory.ts';
import { buildSpec, type TestRequest, withOptions } from '../spec/build-spec.ts';
import { isExcluded } from '../spec/possible-faults.ts';
import type { TestSpec } from '../spec/spec.ts';
import type { AdapterCheck } from './adapter-check.ts';
import { afterFailure, type Findings, failureIn } from './bug-check.ts';
import { deposeTimeouts, eventChecks, invariantChecks } from './event-check.ts';
import { anomalyChecks, commonErrors } from './history-check.ts';
import { exceptionChecks, logChecks } from './log-check.ts';
import { needsMeasurement, storageChecks, timeoutCheck } from './measured-check.ts';
import {
  faultFreeConflictCheck,
  mappingChecks,
  proofChecks,
  proposalChecks,
} from './message-check.ts';
import { repeatChecks } from './repeat-check.ts';

/** A restart and, with `deposes`, a pause of the leader. */
function faultsFor(kind: SystemKind, options: unknown, restarts: boolean, deposes: boolean) {
  const schedule = restarts ? [{ at: 1000, for: 500, target: 'n1', fault: { kind: 'kill' } }] : [];
  if (!deposes || isExcluded('pause', [kind.name])) return { time: 3, schedule };
  const forMs = Math.ceil(deposeTimeouts * kind.electionTimeoutMs(options));
  const pause = {
    at: 2000,
    for: forMs,
    target: withOptions(kind, options, 'sim').leaderless ? 'n1' : 'leader',
    fault: { kind: 'pause' },
  };
  return { time: 3 + Math.ceil(forMs / 1000), schedule: [...schedule, pause] };
}

/** `liveness` also passes a run that ended before its probes, as at the work budget. */
function servingProblem(spec: TestSpec, run: SimulatedRun, liveness: Verdict): string | undefined {
  if (liveness.kind === 'failed') return liveness.explanation;
  if (liveness.kind === 'undecided') return liveness.reason;
  const hasServed = run.probes?.some((one) => one.kind === 'request' && one.outcome === 'served');
  // A violated invariant ends the run too, and has its own check.
  if (hasServed || run.invariants?.valid === false) return undefined;
  return findings(finishedRun(spec, run)).find(({ kind }) => kind === 'interrupted')?.reason;
}

/** The code of a liveness failure in which some nodes served no client. */
const unservedCode = (
  spec: TestSpec,
  run: SimulatedRun,
  verdict: Verdict,
): Pick<AdapterCheck, 'code'> =>
  verdict.kind === 'failed' &&
  verdict.by === 'liveness' &&
  unservedNodes(evidenceIn(finishedRun(spec, run))).length > 0
    ? { code: 'unserved-clients' }
    : {};

const silenceIn = ({ captured }: SimulatedRun, nodes: number): string[] =>
  nodes > 1 && captured?.writes.length === 0
    ? [
        "The nodes sent each other nothing. Check their peers' addresses. If clients must wait for a",
        'leader, declare `leads` or `events.leader`, and `leaderOnly`.',
      ]
    : [];

function servingCheck(
  spec: TestSpec,
  run: SimulatedRun,
  verdict: Verdict,
  kind: SystemKind,
): AdapterCheck {
  const serves = takesRequests(kind) ? 'serves requests' : 'elects a leader';
  const restarts = !isExcluded('kill', [kind.name]);
  const problem = servingProblem(spec, run, verdict);
  return {
    name: `the cluster ${serves}${restarts ? ' after a restart' : ''}`,
    ...(problem && {
      problem,
      ...unservedCode(spec, run, verdict),
      details: [...commonErrors(run.history), ...silenceIn(run, spec.nodes)],
    }),
  };
}

type SpecifiedRun = SimulatedRun & { readonly spec: TestSpec };

const crashIn = ({ ends }: SimulatedRun): NodeEnd | undefined =>
  ends.find(({ cause }) => cause === 'system');

const hasEndedEarly = (run: SimulatedRun): boolean =>
  crashIn(run) !== undefined || run.invariants?.valid === false;

/** The further runs are not checked, but a failure that ends one early is reported. */
async function earlyEndFindings(kind: SystemKind, run: SpecifiedRun): Promise<Findings> {
  if (!hasEndedEarly(run)) return { checks: [] };
  const crash = crashIn(run);
  const name = `${crash ? `${crash.node} crashed` : 'an invariant was violated'} in the run with faults`;
  const failed = await failureIn(kind, run.spec, run);
  return {
    checks: [failed ? { name, problem: failed.signature } : { name, isOpen: true }],
    failed,
  };
}

/** Only `deposing` is sure to have an election, and one in which the logs are not empty. */
async function proposedMappings(
  kind: SystemKind,
  run: SimulatedRun,
  deposing: (planOf: PlanOf) => Promise<SpecifiedRun>,
): Promise<Findings> {
  const { simulation, file, name } = kind;
  if (file === undefined || simulation?.runs !== 'in-worker') return { checks: [] };
  const format = await formatOf(name);
  const first = proposalFor(run.captured?.writes ?? [], format);
  const { best, last } = await refinedProposal(kind, first, format, deposing);
  const found = last ? await earlyEndFindings(kind, last) : { checks: [] };
  const checks = [...found.checks, ...proposalChecks(best, kind.implemented)];
  const conflictsIn = ({ captured }: SimulatedRun): string[] =>
    conflictsUnder(best, captured?.writes ?? [], format);
  // Both runs begin without faults, so a further one is needed only to place their conflicts.
  const mayConflict = last && (best.conflict !== undefined || conflictsIn(run).length > 0);
  const conflicts = mayConflict ? conflictsIn(await deposing(calmOf)) : [];
  return {
    ...found,
    checks: conflicts.length > 0 ? [...checks, faultFreeConflictCheck(conflicts)] : checks,
  };
}

async function provenMappings(
  { simulation }: SystemKind,
  mapped: readonly Mapped[],
  { captured, invariants }: SimulatedRun,
): Promise<AdapterCheck[]> {
  const summary = invariants?.['messages'] as MessageSummary | undefined;
  if (!summary || !captured || invariants?.valid === false || simulation?.runs !== 'in-worker')
    return [];
  const { unprovenRules } = await import('../messages/propose/proof.ts');
  const { recordingOf } = await import('../messages/propose/recording.ts');
  const { messages } = recordingOf(captured.writes, await liveFormatOf(simulation));
  return proofChecks(summary, unprovenRules(mapped, messages));
}

/** Whether a node has written a file in its data directory, whose paths are relative. */
const writesData = ({ events = [] }: SimulatedRun): boolean =>
  events.some(({ kind, text }) => kind === 'disk' && /^write to [^/]/.test(text));

/** The hunt's measurement of the election timeout, in tests like the given one. */
export type MeasureTimeout = (
  like: TestSpec,
  workloads: readonly string[] | undefined,
  run: (spec: TestSpec) => Promise<History>,
) => Promise<number | undefined>;

async function measuredTimeout(
  kind: SystemKind,
  { system, systemOptions }: TestSpec,
  measure: (run: (spec: TestSpec) => Promise<History>) => Promise<number | undefined>,
  signal: AbortSignal,
): Promise<Findings & { readonly ms?: number }> {
  let ended: Findings = { checks: [] };
  const ms = await measure(async (spec) => {
    if (ended.checks.length > 0) return [];
    const run = await runInMemory(spec, { by: [], signal });
    ended = await earlyEndFindings(kind, { ...run, spec });
    return run.history;
  });
  if (ms === undefined || ended.checks.length > 0) return ended;
  return { checks: [timeoutCheck(system, kind.electionTimeoutMs(systemOptions), ms)], ms };
}

async function firstRunFindings(
  kind: SystemKind,
  run: SpecifiedRun,
  verdict: Verdict,
  folder: string,
  signal: AbortSignal,
): Promise<Findings> {
  const { spec } = run;
  const { systemOptions: options } = spec;
  const logs = unstampedLogs(folder);
  const failed = await failureIn(kind, spec, run);
  const checks = [
    ...(await exceptionChecks(logs)),
    { name: 'two runs of a seed are identical' },
    // A node's adapter has no requests or patterns to blame.
    ...(failed?.suspect === 'node'
      ? [{ name: 'the nodes pass a short test', problem: failed.signature }]
      : [
          ...(await repeatChecks(spec, signal)),
          servingCheck(spec, run, verdict, kind),
          ...anomalyChecks((await runInMemory(spec, { by: ['checker'], finished: run })).verdict),
          ...(await logChecks(logs, kind.logRules?.(options))),
          ...eventChecks(kind.events?.(options), run.matches),
          ...mappingChecks(kind.events?.(options, 'sim'), run.invariants, kind.implemented),
          ...invariantChecks(run.invariants),
        ]),
    ...(writesData(run) ? [] : storageChecks(spec, run)),
  ];
  return { checks, failed };
}

/** Operations per second, unless the adapter's default is lower. */
const usualRate = 20;

interface SimulationChecks extends Findings {
  readonly workloads: readonly string[];
}

/**
 * Runs the checks of `dissent adapter` in short simulated tests. Rejects with Undecided for a
 * system that cannot be simulated or is not deterministic, and with BadInput for one that does not
 * start. `onChecks` gets the checks as they end, because the later runs may take long.
 */
export async function checkSimulation(
  kind: SystemKind,
  request: Pick<TestRequest, 'nodes' | 'systemOptions' | 'sim'>,
  signal: AbortSignal,
  folder: string,
  measure?: MeasureTimeout,
  onChecks: (checks: readonly AdapterCheck[]) => void = () => undefined,
): Promise<SimulationChecks> {
  const { name: system, workloads: declared = [] } = kind;
  const restarts = !isExcluded('kill', [system]);
  const rate = Math.min(usualRate, kind.defaults?.rate ?? usualRate);
  const base = { ...request, system, world: 'sim', rate } as const;
  const options = buildSpec(base, 1).systemOptions;
  const nodes = request.nodes ?? kind.defaultNodes?.(options, 3) ?? 3;
  const offer = kind.events?.(options, 'sim');
  const deposes = Boolean(offer?.declared.length);
  const spec = buildSpec({ ...base, nodes, ...faultsFor(kind, options, restarts, deposes) }, 1);
  const { isNative, supported } = await simulatedTrial(spec, signal);
  const workloads = supported?.workloads ?? declared;
  const { verdict, ...run } = await runInMemory(spec, {
    by: ['crash', 'liveness'],
    core: 'all',
    isVerified: true,
    files: { folder },
    signal,
  });
  signal.throwIfAborted();
  const first = await firstRunFindings(kind, { ...run, spec }, verdict, folder, signal);
  const name = `${nodes} nodes start in simulation${isNative ? ', as native programs' : ''}`;
  const checks = [{ name }, ...first.checks];
  onChecks(checks);
  const isHealthy = first.checks.every(({ problem }) => problem === undefined);
  const timeout: Findings & { ms?: number } =
    measure && isHealthy && needsMeasurement(kind, spec)
      ? await measuredTimeout(
          kind,
          spec,
          (runs) => measure(spec, supported?.workloads, runs),
          signal,
        )
      : { checks: [] };
  onChecks(timeout.checks);
  const { ms } = timeout;
  const timed = ms === undefined ? kind : { ...kind, electionTimeoutMs: () => ms };
  const deposing = async (planOf: PlanOf): Promise<SpecifiedRun> => {
    const files = { folder: mkdtempSync(join(folder, 'trial-')) };
    const failovers = failoverSpec(timed, { ...base, nodes }, Object(options), planOf);
    return { ...(await runInMemory(failovers, { by: [], files, signal })), spec: failovers };
  };
  const failed = first.failed ?? timeout.failed;
  const ofMapping = await afterFailure(failed, 'the messages were not examined', async () =>
    offer?.readsMessages
      ? { checks: await provenMappings(kind, offer.mapped ?? [], run) }
      : proposedMappings(kind, run, deposing),
  );
  signal.throwIfAborted();
  onChecks(ofMapping.checks);
  return { ...ofMapping, checks: [...checks, ...timeout.checks, ...ofMapping.checks], workloads };
}
