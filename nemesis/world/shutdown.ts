/** How a node ended after SIGTERM, in either world. */

interface Status {
  readonly code: number | null;
  readonly signal?: string | null;
}

/** `timed-out`: the grace period ended. `interrupted`: another fault killed it first. */
export type ShutdownEnd = Status | 'timed-out' | 'interrupted';

/** With Linux's numbers. Shells, container engines and the simulator report them plus 128. */
const crashSignals = { SIGILL: 4, SIGTRAP: 5, SIGABRT: 6, SIGBUS: 7, SIGFPE: 8, SIGSEGV: 11 };

/** A program may choose any other exit status when it is asked to stop. */
export const isCrash = ({ code, signal }: Status): boolean =>
  Object.entries(crashSignals).some(([name, number]) => signal === name || code === 128 + number);

/** Begins the description of a completed shutdown. Histories store it. */
const completedMark = 'exited with';

export function describeShutdown(end: ShutdownEnd, elapsedMs: number): string {
  const time = `${Math.round(elapsedMs)} ms`;
  if (end === 'timed-out') return `killed after the grace period of ${time}`;
  if (end === 'interrupted') return `killed by another fault after ${time}`;
  return `${completedMark} ${end.signal ?? `code ${end.code}`} after ${time}`;
}

/** Whether the node exited by itself, given the result of `describeShutdown`. */
export const isCompleted = (description: unknown): boolean =>
  String(description).startsWith(completedMark);
