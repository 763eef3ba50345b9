/** The requests of a shim that are not system calls. */

import { event } from '#packages/syscall-shim/protocol';
import { perProcess } from '../kernel/running.ts';
import { busySeconds } from '../kernel/turns.ts';
import { cpu } from './arch/cpu.ts';
import {
  cannotSimulateThread,
  logCrash,
  logLineStall,
  logStallSite,
  refuseCall,
  reportBusyLoop,
} from './diagnostics/reports.ts';
import { exit } from './processes/lifecycle.ts';
import { crashSignals, signalName, stopSignals } from './processes/signals.ts';
import type { Thread } from './thread.ts';

/**
 * The shim needs tens of milliseconds to prove a spin, so a program that keeps spinning would take
 * hours.
 */
const spinsMax = 300;
const spinWindowNs = 10e9;
const spinsOf = perProcess(() => ({ count: 0, window: 0 }));

function countSpin(thread: Thread, isEndless: boolean): void {
  const spins = spinsOf(thread.process);
  const window = Math.floor(thread.process.nowNs() / spinWindowNs);
  spins.count = window === spins.window ? spins.count + 1 : 1;
  spins.window = window;
  if (!isEndless && spins.count <= spinsMax) return;
  const extent = isEndless ? 'for' : `${spinsMax} times within`;
  reportBusyLoop(thread, `it has spun on unchanged memory ${extent} 10 virtual seconds`);
}

function takeDefaultAction(thread: Thread, signal: number, address: number): void {
  if (stopSignals.has(signal)) {
    throw cannotSimulateThread(
      thread,
      `is stopped by ${signalName(signal)}, which cannot be simulated`,
    );
  }
  exit(
    thread.task,
    signal,
    crashSignals.has(signal) ? logCrash(thread, signal, address) : undefined,
  );
}

export function handleEvent(thread: Thread, kind: number, a: number, b: number): void {
  switch (kind) {
    case event.cpuid:
      return cpu.emulateCpuid?.(thread.guest.channel, a, b);
    case event.hotCall:
      return cpu.rewriteCall?.(thread.guest, a, b);
    case event.fatalSignal:
      return takeDefaultAction(thread, a, b);
    case event.stall:
      return logStallSite(thread, a);
    case event.lineStall:
      return logLineStall(thread, a);
    case event.spin:
      thread.guest.schedule.lines?.noteSpin();
      return countSpin(thread, a !== 0);
    case event.busyLoop:
      return reportBusyLoop(
        thread,
        `a thread has made no system call for ${busySeconds} s of CPU time`,
      );
    default:
      return thread.finish(refuseCall(thread, `${a} of the 32-bit ABI`, 'ENOSYS'));
  }
}
