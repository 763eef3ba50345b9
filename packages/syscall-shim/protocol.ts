/**
 * The messages between the simulator and the shim. `build.ts` turns these tables into the shim's
 * `protocol.h`.
 *
 * A message consists of 64-bit words, and begins with its length in bytes. The simulator sends
 * commands, each with a kind, four arguments, a size and that many bytes of data. Only the last
 * command of a message has a response: a batch of requests for `run`, and otherwise one value
 * followed by data.
 */

export const command = {
  /** The clock, its horizon, and the wall clock's offset in s and ns. */
  run: 0,
  /**
   * Ends a stop, and has the response of `run`. After a breakpoint: -1 if the trap was the
   * program's own, or else the thread's delay in ns.
   */
  resume: 30,

  // Without a response:

  /** A seed, the duration of a stall, the first stall site and the number of sites. */
  turn: 1,
  /** The probabilities of a yield and of a stall, out of 2^32, and whether calls may be quiet. */
  rates: 2,
  /** An address, and the thread whose call fails if it is bad, or 0. Data: the bytes. */
  write: 3,
  /** A thread and the result of its call. */
  finish: 4,
  /**
   * The pid, entry point, stack and CPU limit in ms. Data: blocked and ignored signals, the
   * range of code with frame pointers, and the timer slack in ns.
   */
  start: 5,
  /** The pid, tid, stack and thread pointer of a copy of the running thread. */
  clone: 6,
  /** A thread. */
  endThread: 7,
  /** An address and a size. */
  unmap: 8,
  /** eax, ebx, ecx and edx of the running thread. */
  setCpuid: 9,
  /**
   * A descriptor, and an epoll descriptor that is empty once that is read, or -1. Data: all its
   * input. Valid until the next round trip.
   */
  offer: 21,
  /** A descriptor. Data: its `forecast`, which holds until it is replaced. */
  forecast: 22,
  /** An address, a size, the protection and the flags. A failure ends the process. */
  mapZeros: 23,
  /** For how many round trips the CPU traps `cpuid`, if it can. */
  trapCpuid: 24,
  /** From now on, the CPU traps reads of its counter. */
  trapCounter: 25,
  /** The thread to step or 0, and whether to stop before output. */
  configureStops: 31,

  // With a response:

  /** An address and a size. */
  read: 10,
  /**
   * A system call, and which argument points to the buffer, or -1. Data: six arguments and the
   * buffer, which is returned.
   */
  realCall: 11,
  /** The flags of `open`. Data: the six arguments of `mmap`, and a path. */
  mapFile: 12,
  /** A leaf and a subleaf. Only for the launcher. */
  cpuid: 13,
  /**
   * Returns the child's real pid, and its descriptors for the simulator's ends of a new channel.
   */
  fork: 14,
  /** An address, a maximum and a bit set. Returns the number of threads woken. */
  futexWake: 15,
  /**
   * A pid, and a tid or 0. Data: 32 bytes of `siginfo_t`. Returns the thread to interrupt, or 0.
   */
  signal: 16,
  /** A thread. Data: a mask. Returns whether a signal was pending, and its information. */
  takeSignal: 17,
  /**
   * A thread. Returns whether children are reaped automatically, and the blocked, ignored and
   * pending signals.
   */
  signalState: 18,
  /** A thread. Returns whether it waits on a futex. */
  isOnFutex: 19,
  /** The address of `pthread_mutex_lock`. Returns the address to call instead. */
  hookLock: 20,
  /** A count. Data: addresses in code, then a byte for each. Returns a count and the old bytes. */
  patch: 32,
  /**
   * A thread, or 0 for the last that ran. Returns its tid, `registers_t`, thread pointer and
   * `struct fpu`.
   */
  threadState: 33,
} as const;

/** The words of a stop, which comes in place of a batch. Any commands may follow, then `resume`. */
export const stop = { reason: 1, tid: 2, pc: 3, queuedWords: 4, request: 2 } as const;

/** Negative, unlike the same word of a batch. A `call` has a request in place of tid and pc. */
export const reason = { breakpoint: -1, step: -2, output: -3, call: -4 } as const;

/** In place of a tid: stops before the next instruction, whichever thread executes it. */
export const step = { anyThread: -1 } as const;

/** The words that precede the requests. */
export const batch = { idleUntil: 1, now: 2, cpuTime: 3, words: 4 } as const;

/** The words of a request. Ranges of memory follow up to `end`, each with its address and size. */
export const request = {
  /** A system call or an event. */
  number: 0,
  tid: 1,
  /** The result that the shim has already returned, or -1. */
  promised: 2,
  flags: 3,
  now: 4,
  end: 5,
  args: 6,
  words: 12,
} as const;

export const requestFlag = {
  /** A signal interrupts the call if it blocks. */
  hasSignal: 1,
  /** The call must leave no trace in the run. See `quiet-calls.c`. */
  isQuiet: 2,
} as const;

/** Requests that are not system calls. */
export const event = {
  /** The signal, and the faulting address or -1. */
  fatalSignal: -1,
  /** The leaf and subleaf. */
  cpuid: -2,
  /** The site. */
  stall: -3,
  /** Whether it has lasted too long. */
  spin: -4,
  busyLoop: -5,
  /** The number of a 32-bit system call. */
  legacyCall: -6,
  /** The address of the breakpoint at which the thread is delayed. */
  lineStall: -7,
  /** The address of a system call that traps often, and that of its entry in `directCalls`. */
  hotCall: -8,
} as const;

/** 32-bit words that say what calls on a descriptor would do, so that they need no round trip. */
export const forecast = {
  hints: 0,
  /** As F_GETFL returns them. */
  flags: 1,
  /** Writes of this many bytes in total succeed in full, and change no other forecast. */
  room: 2,
  /** The most `room` that is left after a write, or after a change of the flags. */
  laterRoom: 3,
  /**
   * The id of an epoll instance. For a TCP socket, that of the one instance that watches it, and 0
   * if none does. Otherwise -1.
   */
  epoll: 4,
  words: 5,
} as const;

export const hint = {
  isOpen: 1,
  /** It leads to the node's log, which no program reads. */
  isLog: 2,
  /** A read would have to wait. */
  noInput: 4,
  /** A read returns 0. */
  inputEnded: 8,
  /** `accept` would have to wait. */
  noConnection: 16,
  /** SO_ERROR is 0. */
  noError: 32,
  /** It is an epoll instance without events. */
  noEvents: 64,
  /** Closing it, or setting its flags, changes no other forecast. */
  isPrivate: 128,
  isTcp: 256,
  isPipe: 512,
  /** A regular file. */
  isFile: 1024,
  isEpoll: 2048,
} as const;

/** Becomes EINTR, unless the signal's handler has SA_RESTART. */
export const result = { restart: -512 } as const;

/** The program has all addresses from `program` up to the shim. */
export const address = {
  /** The table through which rewritten system calls enter the shim. */
  directCalls: 0x1_0000,
  program: 0x1_1000,
  shim: 0x7000_0000_0000,
  hints: 0x7001_0000_0000,
  vdso: 0x7001_0000_1000,
} as const;

/** The launcher's descriptors for the simulator's ends of its channel. */
export const firstChannel = { down: 200, up: 201 } as const;

export const limit = {
  messageBytes: 2 ** 21,
  /** In one address space. */
  threads: 4096,
  /** The most system call instructions that are rewritten in one address space. */
  directCalls: 128,
  /** Higher descriptors have no forecast. */
  hints: 1024,
  /** The most that predicted calls may queue for one round trip. */
  predictedBytes: 65_536,
  /** Seeks and writes are predicted only below it. */
  predictedOffset: 2 ** 40,
  /** The most input in an `offer`. */
  offeredBytes: 4096,
  /** The deadline of a wait without one, in ns. */
  never: 2 ** 52,
  /** Stalls are reported if at most this many of the 2^32 sites have them. */
  reportedSites: 2 ** 24,
} as const;
