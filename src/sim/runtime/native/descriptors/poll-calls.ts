/** poll and select. The shim applies their signal masks. */

import type { Attempt, Call, CallTable } from '../call.ts';
import { errno } from '../errors.ts';
import { pollfd } from '../layouts.ts';
import { POLL } from './flags.ts';
import { bytesAt, output, timeoutAt, timeoutOfMs, timeStruct } from './structs.ts';

/** The events that put a descriptor into the read, write and exception sets of `select`. */
const selected = [POLL.IN | POLL.HUP | POLL.ERR, POLL.OUT | POLL.ERR, POLL.PRI];

const [eventsAt, returnedEventsAt] = [pollfd.events.offset, pollfd.revents.offset];

function eventsOf({ io, task }: Call, fd: number, wanted: number): number {
  const description = io.table.find(fd);
  if (description === undefined) return fd < 0 ? 0 : POLL.NVAL;
  if (wanted & POLL.IN) io.stdin.noteInterest(description);
  const events = description.events(task) & wanted;
  if (events & POLL.IN) io.reported = { fd, epollFd: -1 };
  return events;
}

function pollAttempt(call: Call, at: number, count: number): Attempt {
  if (count >>> 0 > call.task.descriptorLimit) return () => errno.EINVAL;
  const list = bytesAt(call, at, pollfd.sizeof * (count >>> 0));
  const view = new DataView(list.buffer, list.byteOffset, list.length);
  return (hasTimedOut) => {
    let ready = 0;
    for (let i = 0; i < list.length; i += pollfd.sizeof) {
      const wanted = view.getUint16(i + eventsAt, true) | POLL.ERR | POLL.HUP;
      const events = eventsOf(call, view.getInt32(i, true), wanted);
      view.setUint16(i + returnedEventsAt, events, true);
      if (events !== 0) ready += 1;
    }
    return ready > 0 || hasTimedOut ? output(call, at, list, ready) : undefined;
  };
}

function selectAttempt(call: Call, count: number, pointers: readonly number[]): Attempt {
  if (count < 0) return () => errno.EINVAL;
  const sets = pointers.map((at) => bytesAt(call, at, at && 8 * Math.ceil(count / 64)));
  const members: { readonly fd: number; readonly set: Buffer; readonly wanted: number }[] = [];
  for (const [kind, set] of sets.entries()) {
    for (let fd = 0; fd < count && set.length > 0; fd += 1) {
      if (set.readUInt8(fd >> 3) & (1 << (fd & 7)))
        members.push({ fd, set, wanted: selected[kind] as number });
    }
    set.fill(0);
  }
  if (members.some(({ fd }) => !call.io.table.find(fd))) return () => errno.EBADF;
  return (hasTimedOut) => {
    const ready = members.filter(({ fd, wanted }) => eventsOf(call, fd, wanted) !== 0);
    if (ready.length === 0 && !hasTimedOut) return undefined;
    for (const { fd, set } of ready) set[fd >> 3] = set.readUInt8(fd >> 3) | (1 << (fd & 7));
    for (const [kind, set] of sets.entries()) output(call, pointers[kind] as number, set);
    return ready.length;
  };
}

/** Stores the remaining time in the structure that held the timeout. */
function waitAndCountDown(
  call: Call,
  attempt: Attempt,
  at: number,
  unitNs = 1,
): number | undefined {
  const { process, nowNs: startNs } = call;
  const timeoutNs = timeoutAt(call, at, unitNs);
  const finish = <Result>(result: Result, hasTimedOut: boolean): Result => {
    if (result === undefined || at === 0 || timeoutNs === 0) return result;
    const elapsedNs = Math.max(0, process.machine.sinceBootNs(process.nowNs()) - startNs);
    call.memory.write(at, timeStruct(hasTimedOut ? 0 : Math.max(0, timeoutNs - elapsedNs), unitNs));
    return result;
  };
  const onSignal = (): 'fail' => finish('fail', false);
  return call.wait((hasTimedOut) => finish(attempt(hasTimedOut), hasTimedOut), {
    timeoutNs,
    onSignal,
  });
}

export const pollCalls: CallTable = {
  poll(call, at, count, ms) {
    const attempt = pollAttempt(call, at, count);
    // An interrupted call still clears the returned events.
    const onSignal = (): number | 'fail' => attempt(true) || 'fail';
    return call.wait(attempt, { timeoutNs: timeoutOfMs(ms), onSignal });
  },
  ppoll: (call, at, count, time) => waitAndCountDown(call, pollAttempt(call, at, count), time),
  select: (call, count, read, write, except, time) =>
    waitAndCountDown(call, selectAttempt(call, count | 0, [read, write, except]), time, 1000),
  pselect6: (call, count, read, write, except, time) =>
    waitAndCountDown(call, selectAttempt(call, count | 0, [read, write, except]), time),
};
