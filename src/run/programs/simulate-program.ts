/** `simulate` for users' programs. */

import { BadInput, Undecided } from '#packages/core/errors';
import { simulatesBuild } from '../../adapter/go/server.ts';
import type { Options } from '../../adapter/system.ts';
import { adapterOf, programSimulatorOf, systems } from '../../systems/index.ts';
import type { SimulateOptions } from '../execute/simulate.ts';
import type { SimulatedRun } from '../execute/simulated-run.ts';
import { supportedBy } from '../spec/abilities.ts';
import type { TestSpec } from '../spec/spec.ts';
import type { ProgramRun } from './jobs.ts';
import { runFresh, runProgram, runProgramTwice } from './run-program.ts';

/** Implements `simulate` for a user's program. With `isVerified`, two runs must be identical. */
export async function simulateProgram(
  spec: TestSpec,
  options: SimulateOptions,
): Promise<SimulatedRun> {
  const { core, files, isVerified, isFresh, findsPoints, captures } = options;
  const mayShare = options.usesCheckpoints && !isVerified && !isFresh && !files;
  const job = {
    spec,
    stopsAtCrash: core === 'some',
    files,
    logsEvents: files !== undefined,
    spool: options.spool,
    captures,
    purpose: options.purpose,
    coversLines: options.coversLines,
    findsPoints,
    usesCheckpoints: mayShare && !captures && !programSimulatorOf(spec.system)?.isCheap,
    reusesProcess: mayShare,
    endsEarly: options.endsEarly,
    announcesStall: options.announcesStall,
    trustsStall: options.trustsStall,
    skipsFinalPhase: options.skipsFinalPhase,
  };
  if (isVerified) return runProgramTwice(job, options);
  return (isFresh ? runFresh : runProgram)(job, options);
}

/**
 * Repeats a hunt's test from its start, and returns its trace hash. `isFresh`: it runs in a new
 * process, which then ends. Otherwise it saves a shared start for the next tests, and must be the
 * worker's second test: the first saves no checkpoint, so this one cannot be a branch.
 */
export async function traceHashOf(
  spec: TestSpec,
  {
    isFresh,
    endsEarly,
    findsPoints,
  }: Pick<SimulateOptions, 'findsPoints' | 'endsEarly'> & {
    readonly isFresh: boolean;
  },
): Promise<string> {
  const saving = spec.startSeed !== undefined && {
    usesCheckpoints: true,
    savesOnlyStart: true,
  };
  const job = { spec, stopsAtCrash: true, findsPoints, endsEarly, ...saving };
  const run = isFresh ? runFresh : runProgram;
  return (await run({ ...job, purpose: 'repetition' }, {})).traceHash;
}

/**
 * Probes the capabilities that are known only at run time, by starting the test's cluster once.
 * Of a shipped adapter, only the cost of a native start is unknown. Declared abilities need no run,
 * unless the caller must know whether the program is native.
 */
export async function simulatedTrial(
  spec: TestSpec,
  signal?: AbortSignal,
  needsRun = false,
): Promise<
  Partial<
    Pick<ProgramRun, 'supported' | 'isNative' | 'host' | 'startSteps' | 'startCpuMs' | 'captured'>
  >
> {
  const [kind, abilities] = [systems.get(spec.system), programSimulatorOf(spec.system)?.abilities];
  if (kind && abilities && !needsRun) {
    const types = { keyValue: 'strings', native: [] } as const;
    return spec.workloadFile === undefined
      ? { supported: supportedBy(kind, abilities, types) }
      : {};
  }
  const adapter = adapterOf(spec.system);
  const job = { spec, stopsAtCrash: true, isTrial: true, purpose: 'trial' } as const;
  if (adapter !== undefined && kind?.file === undefined) {
    if (simulatesBuild(adapter, spec.systemOptions as Options)) return { isNative: false };
    // The tests report a cluster that does not start.
    return { ...(await runProgram(job, { signal }).catch(() => undefined)), isNative: true };
  }
  if (adapter === undefined || kind?.ownWorkloads || spec.workloadFile !== undefined)
    return runProgram(job, { signal });
  return runProgram({ ...job, values: 'tried', captures: true }, { signal }).catch(
    (error: unknown) => {
      // A client that cannot send a string ends the simulation. Any other cause will recur.
      if (!(error instanceof BadInput || error instanceof Undecided)) throw error;
      return runProgram({ ...job, values: 'integers', captures: true }, { signal });
    },
  );
}
