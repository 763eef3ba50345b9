/** Runs a job under observation, inside a simulation worker. */

import { join } from 'node:path';
import { HarnessFailure, messageOf } from '#packages/core/errors';
import { type DumpedNode, dumpNode } from '../../sim/runtime/dump.ts';
import type { Simulation } from '../../sim/runtime/kernel/simulation.ts';
import {
  inspecting,
  type MomentObserver,
  observeMoments,
} from '../../sim/runtime/native/debug/moments.ts';
import { GdbSession, Rewind } from '../../sim/runtime/native/debug/session.ts';
import { LifetimeSurvey } from '../../sim/runtime/native/debug/survey.ts';
import type { Guest } from '../../sim/runtime/native/guest.ts';
import type { ProgramJob, Response } from '../programs/jobs.ts';
import type { JobHost } from '../programs/program-test.ts';
import { runJob } from '../programs/run-job.ts';
import { type DebugResults, type DebugTask, type DumpTask, gdbDescriptor } from './tasks.ts';

interface Inspector {
  readonly observer: MomentObserver;
  readonly results?: () => DebugResults;
}

function dumpAll(simulation: Simulation, task: DumpTask, signalOf: (guest: Guest) => number) {
  try {
    return simulation.machines
      .filter(({ name }) => task.nodes.includes(name))
      .map((machine) => dumpNode(machine, join(task.folder, machine.name), task.servers, signalOf));
  } catch (error) {
    throw new HarnessFailure(`cannot write the dump in ${task.folder}: ${messageOf(error)}`);
  }
}

function dumper(simulation: Simulation, task: DumpTask): Inspector {
  let dumped: readonly DumpedNode[] | undefined;
  const write = (signalOf: (guest: Guest) => number = () => 0): void => {
    dumped ??= dumpAll(simulation, task, signalOf);
  };
  const fire = (): void => inspecting(simulation, write);
  // The first event of the next nanosecond, unless the cluster is shut down before that.
  simulation.timeline.pushAt(task.timeNs + 1, { fire }, -1);
  simulation.cleanups.add(fire);
  return {
    observer: {
      onMoment(guest, { index, signal, kind, timeNs }) {
        const isShutdown = kind === 'kill' && timeNs >= task.endNs;
        if (index === task.moment || isShutdown) write((one) => (one === guest ? signal : 0));
      },
    },
    results: () => ({ dumped: dumped ?? [] }),
  };
}

function inspectorOf(
  simulation: Simulation,
  task: DebugTask,
  takeInterrupt: () => boolean,
  checkpointNs?: number,
): Inspector {
  if (task.kind === 'dump') return dumper(simulation, task);
  if (task.kind === 'gdb')
    return { observer: new GdbSession(task, gdbDescriptor, takeInterrupt, checkpointNs) };
  const survey = new LifetimeSurvey();
  return { observer: survey, results: () => ({ lifetimes: survey.lifetimes }) };
}

/**
 * Runs a job in a simulation worker, and carries out a debugging task on it. The survey saves
 * checkpoints, whose branches continue with the later tasks.
 */
export async function runDebugTask(
  job: ProgramJob,
  first: DebugTask,
  host: JobHost,
  takeInterrupt: () => boolean,
): Promise<Response> {
  let task = first;
  let running: Simulation | undefined;
  let inspector: Inspector | undefined;
  const observed: JobHost = {
    ...host,
    // A stop does not make a test slow.
    onSlow: (test) => task.kind === 'survey' && host.onSlow(test),
    runSimulation: (options, main) =>
      host.runSimulation(options, (simulation) => {
        running = simulation;
        inspector = inspectorOf(simulation, task, takeInterrupt);
        observeMoments(simulation, {
          onMoment: (guest, moment) => inspector?.observer.onMoment(guest, moment),
          onStop: (guest, stop) => inspector?.observer.onStop?.(guest, stop),
        });
        return main(simulation);
      }),
    onPoint(point) {
      const next = host.onPoint?.(point);
      if (next?.debug && running) {
        task = next.debug;
        inspector = inspectorOf(running, task, takeInterrupt, point.timeNs);
      }
      return next;
    },
  };
  try {
    const run = await runJob(job, observed);
    return { kind: 'done', run: { ...run, ...inspector?.results?.() } };
  } catch (error) {
    if (!(error instanceof Rewind)) throw error;
    return { kind: 'rewind', job: { ...job, debug: { ...error.target, kind: 'gdb' } } };
  }
}
