/** The call stacks of the nodes at a stall. */

export interface StackFrame {
  readonly name: string;
  /** `raft.go:12`, or without debug information `server+0x11c9`. */
  readonly place: string;
  readonly origin: 'application' | 'library' | 'runtime';
}

export interface Stack {
  readonly kind: 'thread' | 'goroutine' | 'task';
  /** Innermost first. */
  readonly frames: readonly StackFrame[];
  /** Where it took a lock that it still holds, if known. Without frames, it has ended. */
  readonly lockedAt?: string;
}

/** Threads with the same application frames, and the stack of one of them. */
export interface ThreadGroup extends Stack {
  readonly count: number;
}

export interface NodeThreads {
  readonly node: string;
  readonly groups: readonly ThreadGroup[];
  /** What could not be read, and why. */
  readonly notes: readonly string[];
}

export interface ThreadDump {
  readonly timeMs: number;
  readonly phase: 'workload' | 'recovery';
  readonly nodes: readonly NodeThreads[];
}
