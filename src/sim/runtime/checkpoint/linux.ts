/** The system calls that Node lacks, in this process. See `addon.c` in the shim's source. */

import host from 'node:process';
import { getSystemErrorName } from 'node:util';
import { abi } from '../native/arch/abi.ts';
import { type CallName, callNumber } from '../native/numbers.ts';
import { loadCode } from '../native/shim/temporary-code.ts';

type Argument = number | Buffer;

interface Addon {
  fork(): number;
  call(...args: readonly Argument[]): number;
}

let loaded: Addon | undefined;

function addon(): Addon {
  loaded ??= loadCode(abi.shim.addon, (file) => {
    const module = { exports: {} as Addon };
    host.dlopen(module, file);
    return module.exports;
  });
  return loaded;
}

/** Throws for a negative errno. */
export function checked(name: string, result: number): number {
  if (result < 0) throw new Error(`${name} failed with ${getSystemErrorName(result)}`);
  return result;
}

const EINTR = 4;

/** Returns a negative errno on failure. */
export function tryCall(name: CallName, ...args: readonly Argument[]): number {
  for (;;) {
    const result = addon().call(callNumber[name], ...args);
    if (result !== -EINTR) return result;
  }
}

export const call = (name: CallName, ...args: readonly Argument[]): number =>
  checked(name, tryCall(name, ...args));

/** Returns 0 in the child, which has only this thread. */
export function fork(): number {
  const pid = checked('fork', addon().fork());
  if (pid === 0) Object.defineProperty(host, 'pid', { value: call('getpid') });
  return pid;
}

/** Without Node's clean-up, which would wait for threads that a child lacks. */
export const exit = (code: number): never => call('exit_group', code) as never;

export const O_CLOEXEC = 0x8_0000;

export function createPipe(): { readonly input: number; readonly output: number } {
  const ends = Buffer.alloc(8);
  call('pipe2', ends, O_CLOEXEC);
  return { input: ends.readInt32LE(0), output: ends.readInt32LE(4) };
}
