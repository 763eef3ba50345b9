/** Checks that an adapter's system can be simulated. */

import type { SystemKind } from '../../system-kind/system.ts';
import { unstampedLogs } from '../folder/node-logs.ts';
import { simulatedTrial } from '../programs/simulate-program.ts';
import { runInMemory } from '../run-in-memory.ts';
import { buildSpec, type TestRequest } from '../spec/build-spec.ts';
import { isExcluded } from '../spec/possible-faults.ts';
import type { AdapterCheck } from './adapter-check.ts';
import { deposeTimeouts, eventChecks, invariantChecks, powerLossChecks } from './event-check.ts';
import { anomalyChecks, commonErrors } from './history-check.ts';
import { exceptionChecks, logChecks } from './log-check.ts';

/** A restart and, if there are patterns to try, a pause that deposes the leader. */
function faultsFor(kind: SystemKind, options: unknown, restarts: boolean) {
  const schedule = restarts ? [{ at: 1000, for: 500, target: 'n1', fault: { kind: 'kill' } }] : [];
  if (!kind.events?.(options).declared.length || isExcluded('pause', [kind.name]))
    return { time: 3, schedule };
  const forMs = Math.ceil(deposeTimeouts * kind.electionTimeoutMs(options));
  const pause = {
    at: 2000,
    for: forMs,
    target: kind.leaderless ? 'n1' : 'leader',
    fault: { kind: 'pause' },
  };
  return { time: 3 + Math.ceil(forMs / 1000), schedule: [...schedule, pause] };
}

/**
 * Rejects with Undecided for a system that cannot be simulated or is not deterministic, and with
 * BadInput for one that does not start.
 */
export async function checkSimulation(
  kind: SystemKind,
  request: Pick<TestRequest, 'nodes' | 'systemOptions' | 'sim'>,
  signal: AbortSignal,
  folder: string,
): Promise<{ readonly checks: readonly AdapterCheck[]; readonly workloads: readonly string[] }> {
  const { name: system, workloads: declared = [] } = kind;
  const restarts = !isExcluded('kill', [system]);
  const base = { ...request, system, world: 'sim', rate: 20 } as const;
  const options = buildSpec(base, 1).systemOptions;
  const nodes = request.nodes ?? kind.defaultNodes?.(options, 3) ?? 3;
  const spec = buildSpec({ ...base, nodes, ...faultsFor(kind, options, restarts) }, 1);
  const { isNative, supported } = await simulatedTrial(spec, signal);
  const workloads = supported?.workloads ?? declared;
  const { verdict, run } = await runInMemory(spec, {
    by: ['crash', 'liveness'],
    core: 'all',
    isVerified: true,
    files: { folder },
    signal,
  });
  signal.throwIfAborted();
  const writes = run.events?.some(
    ({ kind, text }) => kind === 'disk' && /^write to [^/]/.test(text),
  );
  const logs = unstampedLogs(folder);
  const checks = [
    { name: `${nodes} nodes start in simulation${isNative ? ', as native programs' : ''}` },
    ...(await exceptionChecks(logs)),
    { name: 'two runs of a seed are identical' },
    {
      name: `the cluster serves requests${restarts ? ' after a restart' : ''}`,
      ...(verdict.kind === 'failed' && { problem: verdict.explanation }),
      ...(verdict.kind === 'undecided' && { problem: verdict.reason }),
      ...(['failed', 'undecided'].includes(verdict.kind) && { details: commonErrors(run.history) }),
    },
    ...anomalyChecks((await runInMemory(spec, { by: ['checker'], finished: run })).verdict),
    ...(await logChecks(logs, kind.logRules?.(options))),
    ...eventChecks(kind.events?.(options), run.matches),
    ...invariantChecks(run.invariants),
    ...(writes ? powerLossChecks(kind) : []),
  ];
  return { checks, workloads };
}
