/**
 * Drives a timeline from the real event loop. Streams alternate between ticks and promises, so one
 * round of promises is not enough between two events; Node drains both queues between two
 * immediates.
 */

import type { Turns } from '../../timeline.ts';
import type { VirtualProcess } from './process.ts';
import { outside, running } from './running.ts';

const realImmediate = setImmediate;

/** Immediates are queued in batches, so that few events cost an iteration of the real loop. */
const batchSize = 256;

/** After an uncaught error, Node runs the next immediate before it drains the queues. */
const slotsAfterError = 2;

/** Counts events, so that a watchdog thread can detect a busy loop. */
export const heartbeat = new Int32Array(new SharedArrayBuffer(4));

/** The CPU time after which a loop counts as endless. */
export const readBusySeconds = (): number => Number(process.env['DISSENT_SIM_BUSY_SECONDS']) || 10;

export const busySeconds = readBusySeconds();

/** Without its place, which depends on when the loop was interrupted. */
export const endlessLoop = 'endless loop: the program did not finish a step';

/** The real loop must still poll, as for an interruption. */
const eventsPerTurn = 16;

let skippedTurns = 0;
let slots = 0;
let skip = 0;
let waiting: { readonly run: () => void; readonly harness: VirtualProcess } | undefined;

function refill(): void {
  for (; slots < batchSize; slots += 1) realImmediate(slot);
}

function slot(): void {
  slots -= 1;
  if (skip > 0) {
    skip -= 1;
    if (slots === 0) outside(refill);
    return;
  }
  const previous = running.process;
  running.process = undefined;
  previous?.afterEvent();
  previous?.simulation.work.endTurn(previous.account);
  if (waiting === undefined) return;
  // The last slot stays empty, so that no process is running while the real loop polls.
  if (slots === 0) return refill();
  const { run, harness } = waiting;
  waiting = undefined;
  skippedTurns = 0;
  heartbeat[0] = (heartbeat[0] ?? 0) + 1;
  running.process = harness;
  run();
}

/**
 * Ends an event that has settled no promise. Returns false if the real loop must turn nonetheless.
 */
export function skipTurn(process: VirtualProcess): boolean {
  if (++skippedTurns >= eventsPerTurn) return false;
  const { work, harness } = process.simulation;
  running.process = undefined;
  work.endTurn(process.account);
  running.process = harness;
  heartbeat[0] = (heartbeat[0] ?? 0) + 1;
  return true;
}

/** Events run as `harness()` unless they enter another process. */
export function turnsOf(harness: () => VirtualProcess): Turns {
  const turn = (run: () => void): void => {
    waiting = { run, harness: harness() };
    if (slots === 0) outside(refill);
  };
  return { afterPromises: turn, next: turn };
}

/** Resolves in the host, once the last simulated process has stopped running. */
export const leaveSimulation = (): Promise<void> =>
  new Promise((resolve) => {
    const check = (): void => {
      if (running.process === undefined) resolve();
      else outside(() => realImmediate(check));
    };
    if (slots === 0) outside(refill);
    outside(() => realImmediate(check));
  });

/** An uncaught error ends only the simulated process that threw it. */
export function routeUncaughtErrors(onHostError: (error: unknown) => void): void {
  for (const origin of ['uncaughtException', 'unhandledRejection'] as const) {
    process.on(origin, (error: unknown) => {
      skip = slotsAfterError;
      if (running.process === undefined) onHostError(error);
      else running.process.fail(error, origin);
    });
  }
}
