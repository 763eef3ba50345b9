/** The arguments, output and signal of the running command. They default to the process's. */

import { perCommand } from './command-scope.ts';

export interface Invocation {
  readonly args: readonly string[];
  readonly stdout: NodeJS.WriteStream;
  readonly stderr: NodeJS.WriteStream;
  /** Interrupts the command, in place of the process's signals. */
  readonly signal?: AbortSignal | undefined;
  /** On the clock of `performance.now()`. */
  readonly startedMs: number;
  /** Called when the command has reached a verdict, which is then its exit code. */
  readonly onVerdict?: () => void;
  exitCode: number;
}

export const invocation: () => Invocation = perCommand(() => ({
  args: process.argv.slice(2),
  stdout: process.stdout,
  stderr: process.stderr,
  startedMs: performance.now(),
  exitCode: 0,
}));

export function printLine(text: string): void {
  invocation().stdout.write(`${text}\n`);
}

export function printError(text: string): void {
  invocation().stderr.write(`${text}\n`);
}

/** A process warning, which a library's caller can handle, unless stderr is redirected. */
export function warn(text: string): void {
  if (invocation().stderr === process.stderr) process.emitWarning(text);
  else printError(`Warning: ${text}`);
}
