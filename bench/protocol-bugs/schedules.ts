/** Written schedules that show a bug's harm. They begin with three nodes, of which n2 leads. */

import type { FaultSpec, Schedule, ScheduleEntry } from '#nemesis/schedule/schedule';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { runInMemory } from '#src/run/run-in-memory';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';

const lasting =
  (fault: FaultSpec) =>
  (at: number, ms: number, target: string): ScheduleEntry => ({ at, for: ms, fault, target });

export const kill = lasting({ kind: 'kill' });
export const isolate = lasting({ kind: 'partition', shape: 'isolate', style: 'refuse' });
export const isolateWithLearners = lasting({ kind: 'partition', withFormerVoters: true });
export const slow = lasting({ kind: 'slow-link', direction: 'both', latencyMs: 100, jitterMs: 0 });
export const diskError = lasting({ kind: 'disk', mode: 'error' });
export const snapshot = (at: number) => lasting({ kind: 'maintenance' })(at, 1, 'all');
export const transfer = (at: number, to: string) =>
  lasting({ kind: 'transfer', overlap: true })(at, 1, to);
export const change = (at: number, kind: string, target = 'one') =>
  lasting({ kind: 'membership', change: kind })(at, 1, target);

/** A transfer to the leader goes to another node, so one would not do. */
const prelude = [transfer(0, 'n3'), transfer(500, 'n2')];
const preludeMs = 1000;

/**
 * How the run fails, if it does. The schedule's last entry must take effect unless others overlap
 * it.
 */
async function failureOf(system: string, bug: string, written: Schedule, seed: number) {
  const schedule = [...prelude, ...written.map((one) => ({ ...one, at: one.at + preludeMs }))];
  const time = Math.max(...schedule.map((one) => one.at + one.for)) / 1000 + 1;
  const load = { nodes: 3, clients: 9, rate: time > 20 ? 8 : 30, time };
  const spec = buildSpec({ system, world: 'sim', systemOptions: { bug }, schedule, ...load }, seed);
  const { verdict, ...run } = await runInMemory(spec, { core: 'all' });
  if (verdict.kind === 'failed') return `${verdict.by} ${verdict.name}`;
  if (verdict.kind === 'undecided') throw new Error(`${bug}, seed ${seed}: ${verdict.reason}`);
  const last = faultWindowsOf(run.history).find(({ index }) => index === schedule.length - 1);
  const startMs = schedule.at(-1)?.at ?? 0;
  const isHealthy = schedule.slice(0, -1).every((one) => one.at + one.for < startMs);
  return isHealthy && last?.outcome.kind === 'aborted' ? last.outcome.reason : undefined;
}

/** Some seed must fail with the bug, and pass without it. */
export async function harmOfSchedule(
  adapter: string,
  bug: string,
  schedule: Schedule,
  seeds: number,
): Promise<{ readonly isExpected: boolean; readonly text: string }> {
  const system = await loadSystemFile(adapter);
  for (let seed = 1; seed <= seeds; seed += 1) {
    const failure = await failureOf(system, bug, schedule, seed);
    if (failure === undefined) continue;
    const control = await failureOf(system, 'none', schedule, seed);
    return {
      isExpected: control === undefined,
      text: `seed ${seed}: ${failure}; without the bug: ${control ?? 'passes'}`,
    };
  }
  return { isExpected: false, text: `no harm with ${seeds} seeds` };
}
