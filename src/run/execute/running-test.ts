/** A test in progress, as its phases, its nemesis and its probes see it. */

import type { Workload } from '#workloads/workload';
import type { Stage } from '../../system-kind/stage.ts';
import type { Progress } from '../interpreter/interpreter.ts';
import type { Recorder } from '../interpreter/recorder.ts';
import type { Sentinel } from '../recovery/sentinel.ts';
import type { ProbeRecord } from '../rules/probes.ts';
import type { TestSpec } from '../spec/spec.ts';
import type { RunControl } from './control.ts';

export interface Observers {
  /** Receives the lines of the run's log. */
  readonly log?: ((line: string) => void) | undefined;
  /**
   * Receives the nodes' periodic statuses as JSON lines. If omitted, they are not polled. Must not
   * throw.
   */
  readonly onSamples?: ((lines: string) => void) | undefined;
  /** The same for resource usage. */
  readonly onUsage?: ((lines: string) => void) | undefined;
  /** Receives each record of the probes after the heal. Must not throw. */
  readonly onProbe?: (record: ProbeRecord) => void;
  readonly onProgress?: OnProgress | undefined;
  /** Receives the name of each phase after the last client operation. */
  readonly onPhase?: (phase: string) => void;
}

export interface RunningTest extends Observers {
  /** An amendment replaces it, so read its `planFields` only when they are needed. */
  readonly spec: TestSpec;
  readonly workload: Workload<unknown>;
  readonly stage: Stage;
  readonly recorder: Recorder;
  /** If its signal is aborted, the test ends early; the history until then is sound. */
  readonly control: RunControl;
  readonly sentinel?: Sentinel | undefined;
}

export type OnProgress = (
  progress: Progress,
  /** In words, such as `kill n2`. */
  activeFaults: readonly string[],
  leader: string | undefined,
) => void;
