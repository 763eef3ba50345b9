/** Routes each request of a shim to its handler. A call without one fails with ENOSYS. */

import { appendFileSync } from 'node:fs';
import host from 'node:process';
import { HarnessFailure } from '#packages/core/errors';
import { request, requestFlag } from '#packages/syscall-shim/protocol';
import type { CallTable, Handler } from './call.ts';
import { ioCalls } from './descriptors/calls.ts';
import { predictedCalls } from './descriptors/predicted-calls.ts';
import { hex, unsupported } from './errors.ts';
import { handleEvent } from './events.ts';
import { aioCalls } from './files/aio-calls.ts';
import { memoryCalls, mmapWith } from './memory/calls.ts';
import { segmentCalls } from './memory/segments.ts';
import { callNames } from './numbers.ts';
import { probeCalls } from './probes.ts';
import { cloneCalls } from './processes/clone.ts';
import { futexCalls } from './processes/futexes.ts';
import { identityCalls } from './processes/identity.ts';
import { killCalls } from './processes/kill.ts';
import { lifecycleCalls } from './processes/lifecycle.ts';
import { limitCalls } from './processes/limits.ts';
import { settingCalls } from './processes/settings.ts';
import { timerCalls } from './processes/timers.ts';
import { waitCalls } from './processes/wait.ts';
import { requests } from './shim/channel.ts';
import type { Thread } from './thread.ts';

/** The shim handles these, and passes on only the variants that it does not know. */
const refusedVariants: CallTable = {
  clock_nanosleep: (_, clock) => unsupported(`the clock ${clock | 0}`),
  sigaltstack: () => unsupported('SS_AUTODISARM'),
};

export const implementedCalls: CallTable<Thread> = {
  ...ioCalls,
  ...aioCalls,
  ...memoryCalls,
  ...segmentCalls,
  ...cloneCalls,
  ...lifecycleCalls,
  ...waitCalls,
  ...killCalls,
  ...futexCalls,
  ...timerCalls,
  ...identityCalls,
  ...limitCalls,
  ...settingCalls,
  ...refusedVariants,
  mmap: mmapWith(ioCalls.mmap as Handler),
};

const failingCalls: CallTable = { ...probeCalls, chroot: () => unsupported('', 'EPERM') };
const handlers = callNames.map((name) => name && (implementedCalls[name] ?? failingCalls[name]));
const predictedHandlers = callNames.map((name, i) => name && (predictedCalls[name] ?? handlers[i]));
const unknownCall: Handler = () => unsupported('', 'ENOSYS');

/** For debugging: a file to which every call that reaches the simulator is appended. */
const traceFile = host.env['DISSENT_SIM_STRACE'];

const argument = (at: number, index: number): number => requests.get(at + request.args + index);

function trace(file: string, thread: Thread, at: number, result: number | undefined): void {
  const args = [0, 1, 2, 3]
    .map((i) => argument(at, i))
    .map((one) => (one < 65_536 ? one : hex(one)));
  const call = `${callNames[thread.callNumber] ?? thread.callNumber}(${args.join(', ')}) = ${result ?? '...'}`;
  const { process, tid } = thread;
  appendFileSync(file, `${process.nowNs()} ${process.machine.name} ${tid} ${call}\n`);
}

function perform(thread: Thread, at: number, isPredicted: boolean): number | undefined {
  const handler = (isPredicted ? predictedHandlers : handlers)[thread.callNumber] ?? unknownCall;
  try {
    return handler(
      thread,
      argument(at, 0),
      argument(at, 1),
      argument(at, 2),
      argument(at, 3),
      argument(at, 4),
      argument(at, 5),
    );
  } catch (error) {
    return thread.resultOf(error);
  }
}

export function serve(thread: Thread, at: number): void {
  const number = requests.get(at + request.number);
  thread.task.tree.changes += 1;
  if (number < 0) return handleEvent(thread, number, argument(at, 0), argument(at, 1));
  const flags = requests.get(at + request.flags);
  if (!(flags & requestFlag.isQuiet)) thread.process.simulation.work.step(thread.process.account);
  thread.callNumber = number;
  thread.nowNs = requests.get(at + request.now);
  thread.memory.tid = thread.tid;
  const promised = requests.get(at + request.promised);
  const result = perform(thread, at, promised >= 0);
  thread.memory.tid = 0;
  if (traceFile !== undefined) trace(traceFile, thread, at, result);
  if (promised >= 0) {
    if (result === promised || thread.process.isDead) return;
    throw new HarnessFailure(
      `a simulated ${callNames[number]} returned ${result}, not the predicted ${promised}`,
    );
  }
  if (result !== undefined) thread.finish(result);
  else if (flags & requestFlag.hasSignal) thread.interrupt();
}
