/**
 * The real processes of this worker's programs. They take turns with the worker, and waking another
 * core costs several times as much as a switch on the same one, so all are pinned to one core. The
 * launcher is not: the kernel wakes it on an idle core if there is one, and the others follow it
 * from time to time. That spreads workers over the machine without coordination.
 */

import host from 'node:process';
import { launcher, reap } from '../launcher.ts';
import type { Channel } from './channel.ts';

const roundTripsPerMove = 8192;
const maskBytes = 1024;

const open = new Set<Channel>();
export const realProcesses: ReadonlySet<Channel> = open;
let mask: Buffer = Buffer.alloc(maskBytes);
let roundTrips = 0;

/** A failure costs only speed. */
function pin(channel: Channel, pid: number): void {
  channel.realCall('sched_setaffinity', [pid, mask.length, mask]);
}

function followLauncher(): void {
  launcher().realCall('getcpu', [Buffer.alloc(4)]);
  const core = launcher().data.readInt32LE();
  const wanted = Buffer.alloc(maskBytes);
  wanted[core >> 3] = 1 << (core & 7);
  if (wanted.equals(mask)) return;
  mask = wanted;
  pin(launcher(), host.pid);
  for (const channel of open) pin(channel, 0);
}

export function countRoundTrip(): void {
  roundTrips = (roundTrips + 1) % roundTripsPerMove;
  if (roundTrips === 0) followLauncher();
}

/** A copy of `parent`, or else a process without a program. */
export function startRealProcess(parent: Channel = launcher()): Channel {
  if (open.size === 0) followLauncher();
  const channel = parent.fork();
  open.add(channel);
  pin(channel, 0);
  return channel;
}

export function endRealProcess(channel: Channel): void {
  if (!open.delete(channel)) return;
  channel.close();
  reap(channel.realPid);
  if (open.size > 0) return;
  launcher().realCall('sched_getaffinity', [0, maskBytes, Buffer.alloc(maskBytes)]);
  mask = Buffer.from(launcher().data);
  pin(launcher(), host.pid);
}
