/** Sets the clocks of a process and all its descendants. */

import { setTimeout as delay } from 'node:timers/promises';
import { atRate, isTrueClock, type LinearClock, trueClock, unitRate } from './line.ts';
import { ProcessVdso } from './patch.ts';
import { eventually, isAlive } from './proc.ts';
import type { Clocks } from './state.ts';
import { isQuiescent, programCounters } from './threads.ts';
import { descendantsOf, treeOf } from './tree.ts';

/** How long all threads may take to stop after SIGSTOP. */
const stoppedWithinMs = 5_000;

/**
 * The target for every process. The monotonic clock gets only the rate: it starts unskewed in each
 * process and must never jump.
 */
export interface ClockSetting {
  readonly wall: LinearClock;
  /** The rate of both clocks, in units of 2^-32. */
  readonly rate: bigint;
}

/** A process group that can be stopped briefly without disturbing a pause fault. */
export interface Freezable {
  /** undefined while there is no process. */
  readonly pid: number | undefined;
  /**
   * Runs the action while the group is stopped; a paused group stays paused. Resolves with
   * undefined if there is no process.
   */
  whileFrozen<T>(action: (pid: number) => Promise<T>): Promise<T | undefined>;
}

/** For a process that nothing else pauses. It must be a group leader: spawn it with `detached`. */
export const groupOf = (pid: number): Freezable => ({
  pid,
  async whileFrozen(action) {
    if (!isAlive(pid)) return undefined;
    const tree = treeOf(pid);
    tree.signal('SIGSTOP');
    try {
      return await action(pid);
    } finally {
      tree.signal('SIGCONT');
    }
  },
});

/**
 * A new rate starts this far in the future, so that a process that has just read its clock sees no
 * step.
 */
const aheadNs = 1_000_000n;

/**
 * A retry may succeed: a process is exiting or in an exec, or a thread is inside the bytes to
 * patch.
 */
class Transient extends Error {}

const triesMax = 20;

const isUnskewed = ({ wall, rate }: ClockSetting): boolean =>
  rate === unitRate && isTrueClock(wall);

/** The result of applying a setting, effective at `fromNs`, to the current clocks `now`. */
export const clocksFor = (
  { wall, rate }: ClockSetting,
  now: Clocks | undefined,
  fromNs: bigint = process.hrtime.bigint() + aheadNs,
): Clocks => ({ wall, monotonic: atRate(now?.monotonic ?? trueClock, fromNs, rate) });

const isSameLine = (a: LinearClock, b: LinearClock): boolean =>
  a.sinceNs === b.sinceNs &&
  a.shownNs === b.shownNs &&
  a.rateBefore === b.rateBefore &&
  a.rate === b.rate;

/** Returns undefined if the process has exited. Other failures throw `Transient`. */
function withVdso<T>(pid: number, action: (vdso: ProcessVdso) => T): T | undefined {
  try {
    using vdso = new ProcessVdso(pid);
    return action(vdso);
  } catch (error) {
    if (!isAlive(pid)) return undefined;
    const why = error instanceof Error ? error.message : String(error);
    throw new Transient(`the clock of process ${pid} cannot be set: ${why}`, { cause: error });
  }
}

/** Reads a process's clocks from its memory; undefined if it is unpatched or has exited. */
export const readClocks = (pid: number): Clocks | undefined => withVdso(pid, ({ lines }) => lines);

/** Sets a process's clocks and reads them back. An unpatched process must be stopped. */
function setClock(pid: number, target: ClockSetting, fromNs?: bigint): void {
  const written = withVdso(pid, (vdso) => {
    const now = vdso.lines;
    if (now === undefined && isUnskewed(target)) return undefined;
    const lines = clocksFor(target, now, fromNs);
    // Only `setWhileStopped` passes `fromNs`. Without it, the process is running and has lost its
    // patch to an exec since it was inspected.
    if (now === undefined && fromNs === undefined) throw new Error('it is running');
    if (now === undefined) vdso.patch(lines);
    else vdso.set(lines);
    return lines;
  });
  if (written === undefined) return;
  const readBack = readClocks(pid);
  const isSet =
    readBack !== undefined &&
    isSameLine(readBack.wall, written.wall) &&
    isSameLine(readBack.monotonic, written.monotonic);
  if (!isSet && isAlive(pid)) {
    throw new Transient(`the clock of process ${pid} was set, and is not what it was set to`);
  }
}

/**
 * Patching needs a stopped process. So does a rate change, which must be written before it takes
 * effect.
 */
function needsStop(pid: number, target: ClockSetting): boolean {
  try {
    const hasTargetRate = (lines: Clocks | undefined) =>
      lines === undefined ? isUnskewed(target) : lines.monotonic.rate === target.rate;
    return !(withVdso(pid, ({ lines }) => hasTargetRate(lines)) ?? true);
  } catch {
    // During an exec there is briefly no vDSO. A stopped process always has one.
    return true;
  }
}

const hasThreadInPatch = (pid: number): boolean =>
  withVdso(pid, (vdso) => {
    if (vdso.lines !== undefined) return false;
    return programCounters(pid).some((at) => at === undefined || vdso.isInsideJump(at));
  }) ?? false;

async function setWhileStopped(leader: number, currentTarget: () => ClockSetting): Promise<true> {
  const members = descendantsOf(leader);
  if (!(await eventually(() => members.every(isQuiescent), stoppedWithinMs))) {
    throw new Error(`process ${leader} was sent SIGSTOP and is not stopped`);
  }
  if (members.some(hasThreadInPatch)) {
    throw new Transient(`a thread of process ${leader} stands within the first bytes of its vDSO`);
  }
  // Use one instant for all, so that their monotonic clocks stay in agreement.
  const fromNs = process.hrtime.bigint() + aheadNs;
  const target = currentTarget();
  for (const pid of members) setClock(pid, target, fromNs);
  return true;
}

/**
 * Sets and verifies the clocks of every process in the group. Returns false if there is no process;
 * throws with the pid if a clock cannot be set. `onceStopped` recomputes the target after the group
 * has stopped, which can be slow: a rate that started in the past would step the wall clock.
 */
export async function setGroupClock(
  group: Freezable,
  target: ClockSetting,
  onceStopped: () => ClockSetting = () => target,
): Promise<boolean> {
  for (let tries = 1; ; tries += 1) {
    try {
      return await trySetGroup(group, target, onceStopped);
    } catch (error) {
      if (tries === triesMax || !(error instanceof Transient)) throw error;
    }
    await delay(tries);
  }
}

async function trySetGroup(
  group: Freezable,
  target: ClockSetting,
  onceStopped: () => ClockSetting,
): Promise<boolean> {
  const { pid } = group;
  if (pid === undefined) return false;
  const members = descendantsOf(pid);
  if (members.some((member) => needsStop(member, target))) {
    return (await group.whileFrozen((leader) => setWhileStopped(leader, onceStopped))) ?? false;
  }
  for (const member of members) setClock(member, target);
  return group.pid === pid;
}
