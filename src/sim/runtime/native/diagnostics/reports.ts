/** Describes crashes, deadlocks, stalls and refusals, with the thread and its functions. */

import { Undecided } from '#packages/core/errors';
import { threadStallMarker } from '#packages/core/stall-marks';
import { command } from '#packages/syscall-shim/protocol';
import { useRealWorld } from '../../kernel/escapes.ts';
import { failure } from '../../kernel/process.ts';
import { perProcess } from '../../kernel/running.ts';
import { endlessLoop } from '../../kernel/turns.ts';
import type { UnsupportedCode } from '../../kernel/unsupported-call.ts';
import { ElfFile } from '../elf/file.ts';
import { errno, hex, type NotSimulated } from '../errors.ts';
import { callNames, callNumber } from '../numbers.ts';
import { signalName } from '../processes/signals.ts';
import type { Thread } from '../thread.ts';
import type { ProcessTree } from '../tree.ts';
import { sourceLineOf, statementsIn } from './source-line.ts';
import { isRuntime, type NativeFrame, stackTrace } from './stack-trace.ts';

const framesShown = 12;
const threadsShown = 4;
/** As Go's runtime exits after a deadlock. */
const deadlockCode = 2;

const describeFrame = ({ name, place }: NativeFrame): string =>
  name === undefined ? `at ${place}` : `at ${name} (${place})`;

/** The innermost frames of the program, after the one of the runtime that they called. */
function framesOf(thread: Thread): readonly NativeFrame[] {
  const frames = stackTrace(thread);
  const first = Math.max(0, frames.findIndex((one) => !isRuntime(one)) - 1);
  return frames.slice(first, first + framesShown);
}

/** Without the tid, so that the same failure has the same text in every test. */
function summarize(thread: Thread): string {
  const frames = framesOf(thread);
  const frame = frames.find((one) => !isRuntime(one)) ?? frames[0];
  return `thread ${JSON.stringify(thread.name)}${frame ? ` ${describeFrame(frame)}` : ''}`;
}

const describeThread = (thread: Thread): string =>
  [
    `  in thread ${JSON.stringify(thread.name)} (${thread.tid})`,
    ...framesOf(thread).map(describeFrame),
  ].join('\n  ');

/** `problem` continues a sentence whose subject is the node. */
export const cannotSimulateThread = (
  thread: Thread,
  problem: string,
  next = useRealWorld,
): Undecided =>
  new Undecided(`${thread.process.machine.name} ${problem}\n${describeThread(thread)}\n${next}`);

/** Returns the result of the thread's call, or ends the run if it has none. */
export function reportUnsupported(thread: Thread, { message: detail, code }: NotSimulated): number {
  const call = `${callNames[thread.callNumber] ?? thread.callNumber}${detail && ` with ${detail}`}`;
  if (code === undefined)
    throw cannotSimulateThread(thread, `uses the system call ${call}, which cannot be simulated`);
  return refuseCall(thread, call, code);
}

/** Records that a call is not simulated, and returns its errno. */
export function refuseCall(thread: Thread, call: string, code: UnsupportedCode): number {
  const { machine, simulation } = thread.process;
  const failed = { node: machine.name, call, code };
  machine.unsupportedCalls.set(call, failed);
  simulation.notice(`the system call ${call} is not simulated, and fails with ${code}`);
  simulation.onUnsupportedCall?.(thread.process, failed);
  return errno[code];
}

/**
 * Names the loop's source line, because the compiler may have inlined all of the program's frames.
 */
function busyLoopAdvice(thread: Thread): string {
  const line = stackTrace(thread)
    .values()
    .map((frame) => sourceLineOf(frame, statementsIn(new ElfFile(frame.path))))
    .find((one) => one !== undefined);
  const loop = line === undefined ? 'the loop' : `the loop (${line})`;
  return `next: make ${loop} block instead of polling, for example on a channel\n${useRealWorld}`;
}

export function reportBusyLoop(thread: Thread, problem: string): void {
  const { process } = thread;
  if (!process.failsInBusyLoop)
    throw cannotSimulateThread(thread, `is in a busy loop: ${problem}`, busyLoopAdvice(thread));
  process.write('stderr', `dissent: ${problem}\n${describeThread(thread)}\n`);
  process.exit({ code: deadlockCode, error: failure(endlessLoop) });
}

/** `address` is -1 unless the signal is a fault. */
export function logCrash(thread: Thread, signal: number, address: number): Error {
  const message = `fatal signal ${signalName(signal)} in ${summarize(thread)}`;
  const fault = address === -1 ? '' : `  fault address ${hex(address)}\n`;
  thread.process.write('stderr', `dissent: ${message}\n${fault}${describeThread(thread)}\n`);
  return failure(message);
}

const waitsForChild = (thread: Thread): boolean =>
  thread.callNumber === callNumber.wait4 || thread.callNumber === callNumber.waitid;

/**
 * For a tree without timers. If its threads wait only for futexes and for each other, no input can
 * ever wake it, and it is ended.
 */
export function reportDeadlock({ process, guests, waiting }: ProcessTree): void {
  // As on a real cluster, a shutdown that hangs is killed after its grace period.
  if (process.isStopping || !waiting.every(waitsForChild)) return;
  const blocked = guests
    .flatMap((guest) => [...guest.threads.values()])
    .filter((one) => !waiting.includes(one));
  const isOnFutex = ({ guest, tid }: Thread): boolean =>
    guest.channel.ask(command.isOnFutex, tid) !== 0;
  if (blocked.length === 0 || !blocked.every(isOnFutex)) return;
  const places = [...new Set(blocked.map(summarize))].slice(0, threadsShown);
  const message = `deadlock: all threads are blocked: ${places.join(', ')}`;
  process.write('stderr', `dissent: ${message}\n${blocked.map(describeThread).join('\n')}\n`);
  process.exit({ code: deadlockCode, error: failure(message) });
}

const loggedSitesOf = perProcess(() => new Set<number>());

/** Once for each site. A shrunk repro shows these lines as the window of its race. */
export function logStallSite(thread: Thread, site: number, trace = framesOf): void {
  const logged = loggedSitesOf(thread.process);
  if (logged.has(site)) return;
  logged.add(site);
  const frames = trace(thread).flatMap(({ name = '?', place }) =>
    [name, place].map((word) => word.replaceAll(' ', '_')),
  );
  thread.process.write('stderr', `${threadStallMarker} ${frames.join(' ')}\n`);
}

/** With the callers that have source lines. */
export function logLineStall(thread: Thread, pc: number): void {
  const { lines } = thread.guest.schedule;
  if (!lines?.isNarrow) return;
  logStallSite(thread, pc, () =>
    stackTrace(thread).flatMap((frame, _, [innermost]) => {
      const { path, address, functionStart = address } = frame;
      const place = path === innermost?.path && lines.sites.placeOf(address, functionStart);
      return place ? { ...frame, place } : [];
    }),
  );
}
