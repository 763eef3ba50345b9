/**
 * The messages between the harness and a simulation worker: a child process in which users'
 * programs run under virtual time.
 */

import type { BusyLoop } from '../../sim/runtime/kernel/simulation.ts';
import type { DebugTask } from '../debug/tasks.ts';
import type { OnProgress } from '../execute/running-test.ts';
import type { SentError } from '../execute/sent-error.ts';
import type { ProgramFields, SimulatedRun } from '../execute/simulated-run.ts';
import type { TestSpec } from '../spec/spec.ts';
import type { SlowTest } from './slow-tests.ts';

/** A test for a simulation worker, and what to record of it. */
export interface ProgramJob {
  /** For a worker that several commands share. */
  readonly command?: { readonly id: number; readonly cwd: string };
  readonly spec: TestSpec;
  /** Ends the run when a node crashes, as hunts do. */
  readonly stopsAtCrash: boolean;
  /** After an anomaly, the run may become that of a shorter test, which is then `shortened`. */
  readonly endsEarly?: boolean | undefined;
  /** Stepped nodes: announces a stall before it is confirmed. */
  readonly announcesStall?: boolean | undefined;
  /** Stepped nodes: does not confirm a stall, because the caller confirms only its final test. */
  readonly trustsStall?: boolean | undefined;
  /** Step loop: aborts the run at this time of the history. It is for the repeat of a stall. */
  readonly endsAtNs?: number | undefined;
  /** Aborts the run once its final phase has begun. */
  readonly skipsFinalPhase?: boolean | undefined;
  /** Keeps the event log. Has no effect on the run. */
  readonly logsEvents?: boolean;
  /**
   * A directory to which a long run moves its events and logs. The event log is then returned as
   * `spooledEvents`, with the bytes of datagrams, instead of as `events`, and can be read until the
   * caller removes the directory. Has no effect on the run.
   */
  readonly spool?: string | undefined;
  /** Collects `captured` even without `files`. Has no effect on the run. */
  readonly captures?: boolean | undefined;
  /** Collects `sightings`. Has no effect on the run. */
  readonly findsPoints?: boolean | undefined;
  /** Collects `source`. Has no effect on the run. */
  readonly coversLines?: boolean | undefined;
  /** A run folder for node logs, traces and samples. */
  readonly files?: { readonly folder: string } | undefined;
  /** Has no effect on the run. */
  readonly debug?: DebugTask;
  /**
   * Lets the run branch from the checkpoints of earlier jobs, and save its own. Has no effect on
   * the run, unless the program is rebuilt meanwhile. Not with `files` or `isTrial`.
   */
  readonly usesCheckpoints?: boolean | undefined;
  /** In the step loop: the program's process may be that of an earlier test. */
  readonly reusesProcess?: boolean | undefined;
  /** Step loop: whether a search has preceded it, whose assertions it then reports too. */
  readonly hasSearched?: boolean | undefined;
  /** Stepped nodes: the time since the cluster's start from which steps are short. */
  readonly shortStepsFromNs?: number | undefined;
  /** No later job repeats any of this one's workload. */
  readonly savesOnlyStart?: boolean;
  readonly busyLoop?: BusyLoop;
  /** For its progress lines. Has no effect on the run. */
  readonly purpose?: SlowTest['purpose'];
  /** Only starts the cluster, and fits the test to its clients. */
  readonly isTrial?: boolean;
  /**
   * With `isTrial`: also reports the supported workloads, after trying other values than integers
   * or without.
   */
  readonly values?: 'tried' | 'integers';
}

export type ProgramRun = SimulatedRun & ProgramFields;

/** A message to a simulation worker about its running job. */
export type Signal = 'abort' | 'interrupt';

/** A message to a simulation worker. */
export type Request = { readonly job: ProgramJob } | Signal | 'heap';

/** A message from a simulation worker. */
export type Response =
  | { readonly kind: 'progress'; readonly progress: Parameters<OnProgress> }
  | { readonly kind: 'slow'; readonly test: SlowTest }
  | { readonly kind: 'print' | 'slow-build'; readonly text: string }
  | { readonly kind: 'done'; readonly run: ProgramRun }
  | { readonly kind: 'failed'; readonly error: SentError }
  /** From a branch to its worker: the run has stopped for an `interrupt`. */
  | { readonly kind: 'interrupted' }
  /** gdb has asked to go back, and this job continues its session. */
  | { readonly kind: 'rewind'; readonly job: ProgramJob }
  | { readonly kind: 'heap'; readonly bytes: number; readonly residentBytes: number }
  /** A source file has changed since this worker loaded it. */
  | { readonly kind: 'stale' };

/** Whether a response is the last one of its job. */
export const isFinal = ({ kind }: Response): boolean => ['done', 'failed', 'rewind'].includes(kind);

/** Precedes the watchdog's message on the worker's stderr. */
export const busyMarker = 'dissent-busy-loop:';

/** The history's remark for a node that was killed in its first start. */
export const startCrashRemark = 'start-crash';
