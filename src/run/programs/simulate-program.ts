/** `simulate` for users' programs. */

import { judgeAssertions } from '#checkers/assertions';
import { simulatesBuild } from '../../adapter/go/server.ts';
import type { Options } from '../../adapter/system.ts';
import { adapterOf, systems } from '../../systems/index.ts';
import type { Simulated, SimulateOptions } from '../execute/simulate.ts';
import type { TestSpec } from '../spec/spec.ts';
import type { ProgramRun } from './jobs.ts';
import { runProgram, runProgramTwice } from './run-program.ts';

export async function simulateProgram(
  spec: TestSpec,
  options: SimulateOptions,
): Promise<Omit<Simulated, 'brokenNodes'>> {
  const { core, files, isVerified, features } = options;
  const job = { spec, stopsAtCrash: core === 'some', files, findsFeatures: features };
  const {
    counts,
    assertions,
    workloads: _,
    isNative: _isNative,
    ...run
  } = await (isVerified ? runProgramTwice : runProgram)(job, options);
  return {
    ...run,
    counters: { ...counts, delivered: counts.messages, lost: 0, duplicated: 0 },
    ...(assertions.length > 0 && { assertions: judgeAssertions(assertions) }),
    behind: [],
    owing: [],
  };
}

/** What only a running system can tell. Starts the cluster of this test once, unless its adapter ships. */
export async function simulatedTrial(
  spec: TestSpec,
): Promise<Pick<ProgramRun, 'workloads' | 'isNative'>> {
  const adapter = adapterOf(spec.system);
  if (adapter !== undefined && systems.get(spec.system)?.file === undefined) {
    return { isNative: !simulatesBuild(adapter, spec.systemOptions as Options) };
  }
  const { workloads, isNative } = await runProgram({ spec, stopsAtCrash: true, isTrial: true });
  return { isNative, ...(workloads && { workloads }) };
}

/** The workloads that the clients of a user's adapter support; undefined for other systems, which declare them. Starts the cluster of this test once. */
export async function simulatedWorkloads(spec: TestSpec): Promise<readonly string[] | undefined> {
  if (systems.get(spec.system)?.file === undefined) return undefined;
  return (await runProgram({ spec, stopsAtCrash: true, isTrial: true })).workloads;
}
