/** What the handler of a system call receives and returns. */

import type { VirtualProcess } from '../kernel/process.ts';
import type { TaskIo } from './descriptors/io.ts';
import type { CallName } from './numbers.ts';

/** The memory of the calling process. A bad pointer, including null, throws EFAULT. */
export interface Memory {
  /** Returns a copy. */
  read(at: number, size: number): Buffer;
  /**
   * The bytes before the next NUL. Throws ENAMETOOLONG if there is none within `limit`, by default
   * PATH_MAX.
   */
  stringBytes(at: number, limit?: number): Buffer;
  string(at: number): string;
  int32(at: number): number;
  int64(at: number): number;
  /**
   * Writes are queued. One that faults beyond the first page does not throw, but turns the call's
   * result into EFAULT.
   */
  write(at: number, bytes: Uint8Array): void;
  setInt32(at: number, value: number): void;
  setInt64(at: number, value: number): void;
}

/** A real file that backs a mapping. */
export interface MappedFile {
  /** The path by which the shim opens it. */
  readonly hostPath: string;
  /** The path that the program knows. Symbols are read from it. */
  readonly path: string;
  /** Whether to open it for writing. Never true for a file of the host. */
  readonly isWritable: boolean;
  /** Equal for all mappings of one file. */
  readonly identity?: object;
}

export interface Region {
  readonly start: number;
  readonly end: number;
  readonly isShared: boolean;
  readonly file: MappedFile | undefined;
  /** The offset of `start` in the file. */
  readonly offset: number;
}

/** A Linux process, as descriptors and `/proc` see it. */
export interface TaskView {
  readonly pid: number;
  readonly parentPid: number;
  readonly argv: readonly string[];
  readonly threadIds: readonly number[];
  /** In ascending order. */
  readonly regions: readonly Region[];
  /** The soft RLIMIT_NOFILE. */
  readonly descriptorLimit: number;
  /** How late a timeout may end, unless the process runs anyway. */
  readonly timerSlackNs: number;
  /** Bit 0 of a mask is signal 1. */
  hasPendingSignal(mask: bigint): boolean;
  /** Dequeues a signal, as a `siginfo_t`. */
  takeSignal(mask: bigint): Buffer | undefined;
}

/**
 * Returns the call's result, or undefined to keep waiting. It must return a result once
 * `hasTimedOut`. It may throw, as a handler may.
 */
export type Attempt = (hasTimedOut: boolean) => number | undefined;

export interface WaitOptions {
  /** On the node's monotonic clock. Unlimited by default. */
  readonly timeoutNs?: number;
  /** How much later it may time out. */
  readonly slackNs?: number;
  /**
   * The effect of a signal handler. `restart`, the default, is EINTR unless the handler has
   * SA_RESTART; `fail` is always EINTR; `defer` runs the handler after the call. A function returns
   * one of the first two, or a partial result.
   */
  readonly onSignal?: 'restart' | 'fail' | 'defer' | (() => number | 'restart' | 'fail');
}

/** The calling thread. It is one object for the life of the thread, so an `Attempt` may keep it. */
export interface Call {
  readonly process: VirtualProcess;
  readonly task: TaskView;
  readonly io: TaskIo;
  readonly memory: Memory;
  readonly tid: number;
  /** The caller's monotonic clock, which may be slightly ahead of `Machine.sinceBootNs`. */
  readonly nowNs: number;
  /**
   * Tries at once, and again after every call and wake-up in the process tree. The handler must
   * return the result.
   */
  wait(attempt: Attempt, options?: WaitOptions): number | undefined;
  /** Sends a signal to this thread. */
  raise(signal: number): void;
  /**
   * Performs the `mmap` in progress on a real file, or else on zeroed memory. Returns the address.
   */
  mapFile(file: MappedFile | undefined): number;
}

/**
 * Arguments are signed. Beyond 2^53 they saturate but keep their low 32 bits, so `| 0` always
 * yields an `int`. An error is a negative errno that is returned, or thrown as the `errno` of an
 * object. Undefined leaves the thread blocked.
 */
export type Handler<Caller = Call> = (
  call: Caller,
  a: number,
  b: number,
  c: number,
  d: number,
  e: number,
  f: number,
) => number | undefined;

export type CallTable<Caller = Call> = { readonly [Name in CallName]?: Handler<Caller> };

export { hint } from '#packages/syscall-shim/protocol';
