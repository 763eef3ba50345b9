/**
 * The one driver of a test. Its caller has started a cluster, real or simulated, and stops it
 * afterwards.
 *
 *     fit the workload to the clients -> set up -> open the stage -> perform -> close
 */

import { delayLinks } from '#nemesis/world/regions';
import type { History } from '#packages/core/history/operation';
import type { Workload } from '#workloads/workload';
import type { Stage } from '../../system-kind/stage.ts';
import type { RunningSystem } from '../../system-kind/system.ts';
import { workloadOf } from '../folder/recorded.ts';
import { fileRecorder, memoryRecorder } from '../interpreter/recorder.ts';
import { Sentinel } from '../recovery/sentinel.ts';
import { fittedTest } from '../spec/abilities.ts';
import { allNodes } from '../spec/spares.ts';
import type { TestSpec } from '../spec/spec.ts';
import { refuseDefaultValues } from '../validate/missing-keys.ts';
import type { RunControl } from './control.ts';
import { type Performed, perform } from './perform.ts';
import type { Observers } from './running-test.ts';
import { setUp } from './set-up.ts';

/** A cluster that is up. */
export interface Environment {
  readonly system: Pick<
    RunningSystem,
    'world' | 'connect' | 'marker' | 'mayBeWriteOnce' | 'serves' | 'startClients'
  >;
  readonly control: RunControl;
  /**
   * The file to which the history is written as it grows. If omitted, it is kept in memory only.
   */
  readonly historyFile?: string;
  /** Whether the test has failed already, which explains a failed set-up. */
  hasFailed?(): boolean;
  /**
   * Called after the workload's set-up, right before the history starts. `history` grows during the
   * run.
   */
  open(test: { readonly spec: TestSpec; readonly history: History }): Stage | Promise<Stage>;
  /** Wraps the workload, to observe its calls. */
  watch?(workload: Workload<unknown>): Workload<unknown>;
  /** Called after the history has ended, also if the run fails. */
  close?(spec: TestSpec, history: History): Promise<void>;
}

export interface Executed extends Performed {
  /** With workload options that fit the system's clients. */
  readonly spec: TestSpec;
  readonly history: History;
}

/**
 * Sets up the workload on a running cluster, performs the test and returns its history. Rejects
 * with the error that failed the run. Whatever the system under test does is in the history.
 */
export async function execute(
  given: TestSpec,
  environment: Environment,
  observers: Observers,
): Promise<Executed> {
  const { system, control, historyFile } = environment;
  let spec = fittedTest(given, system);
  const plain = workloadOf({ spec });
  const workload = environment.watch?.(plain) ?? plain;
  await setUp(plain, spec, system, control.signal).catch((error: unknown) => {
    if (!environment.hasFailed?.()) throw error;
  });
  const sentinel = Sentinel.of(spec, plain, system);
  if (sentinel) await sentinel.writeFirst(system, control.signal);
  if (spec.regions)
    await delayLinks(system.world.links, spec.regions, allNodes(spec), spec.firstNode);
  const recorder = historyFile === undefined ? memoryRecorder() : fileRecorder(historyFile);
  const history = recorder.operations;
  let performed: Performed;
  try {
    const stage = await environment.open({ spec, history });
    for (const entry of stage.episode?.history ?? []) recorder.record(entry);
    control.startHistory(recorder, stage.timeline);
    const run = { ...observers, spec, workload, stage, recorder, control, sentinel };
    stage.amendments?.subscribe((amended) => {
      spec = fittedTest(amended, system);
      run.spec = spec;
    });
    performed = await perform(run);
  } finally {
    control.endHistory();
    try {
      await recorder.close();
    } finally {
      await environment.close?.(spec, history);
    }
  }
  control.throwIfFailed();
  if (!control.signal.aborted) await refuseDefaultValues(spec, history, system);
  return { ...performed, spec, history };
}
