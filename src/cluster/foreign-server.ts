/** Detects a server that signals to a node's processes do not reach. Linux only. */

import { readlinkSync } from 'node:fs';
import { descendantsOf } from '#packages/process-clock/tree';
import { inodesOf } from './network/direct-connections.ts';
import { listeningIn } from './network/socket-table.ts';

/**
 * Whether the port has a listener, and none of the processes under `pid` holds it. False if that
 * cannot be known.
 */
export async function isServedByOthers(pid: number, port: number): Promise<boolean> {
  const listeners = async () =>
    (await listeningIn(pid)).filter((one) => one.port === port).map(({ inode }) => inode);
  try {
    const before = await listeners();
    const holds = (member: number): boolean => inodesOf(member).some((one) => before.includes(one));
    if (before.length === 0 || holds(pid)) return false;
    const members = descendantsOf(pid);
    if (members.some(holds)) return false;
    // Throws for a process whose descriptors are hidden, or that is exiting.
    for (const member of members) readlinkSync(`/proc/${member}/cwd`);
    return (await listeners()).some((inode) => before.includes(inode));
  } catch {
    return false;
  }
}
