/** The registers of a suspended thread. */

import { command } from '#packages/syscall-shim/protocol';
import { abi } from '../arch/abi.ts';
import type { Registers } from '../arch/types.ts';
import type { Guest } from '../guest.ts';

export function registersOf({ channel }: Guest, tid: number): Registers {
  channel.ask(command.threadState, tid);
  return abi.registers(Buffer.from(channel.data));
}

/** The thread that ran last, or the oldest if that one has ended. */
export const currentTid = ({ channel, threads }: Guest): number =>
  channel.ask(command.threadState, 0) || (threads.keys().next().value as number);
