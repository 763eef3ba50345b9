/**
 * What every command does around its work: output, interruption, the hint how to resume, and the
 * exit code.
 */

import type { Command } from 'commander';
import type { Valid } from '#checkers/checker';
import { exitCodes, HarnessFailure, Interrupted, Undecided } from '#packages/core/errors';
import { documentText } from '#packages/core/format';
import { invocation } from '#packages/core/invocation';
import { shellWord } from '#packages/core/shell-word';
import { shortPath } from '#packages/core/short-path';
import { plainLines } from '#reports/kit/text';
import { skipBuilds } from '../adapter/build.ts';
import { printSlowTests } from '../run/programs/slow-tests.ts';
import { type Interruption, interruptible } from './interruption.ts';

export const exitCodeOfValid = (valid: Valid): number =>
  exitCodes[valid === 'unknown' ? 'unknown' : valid ? 'valid' : 'violation'];

export interface Shell {
  /** For progress and summaries: stdout, or stderr with `--json`. */
  readonly stream: NodeJS.WriteStream;
  /** Aborted by Ctrl-C. Until it is first read, Ctrl-C ends the process at once. */
  readonly signal: AbortSignal;
  /** Control characters are escaped, so text from a history or a log cannot steer the terminal. */
  line(text: string): void;
  /**
   * Prints a document on stdout if `--json` was given. Lists, such as schedules, get no format
   * version.
   */
  result(value: object): void;
}

export interface Outcome {
  /** What `--json` prints. */
  readonly result?: object;
  /**
   * An interruption replaces it with 130. If omitted, the command has no verdict and exits with 0.
   */
  readonly exitCode?: number;
  /** The exit code already accounts for an interruption, which a violation outweighs. */
  readonly keepsExitCode?: boolean;
  /** The folder that `dissent resume` takes after an interruption. */
  readonly resumable?: string;
}

function printResult(value: object): void {
  const text = Array.isArray(value) ? `${JSON.stringify(value, null, 2)}\n` : documentText(value);
  invocation().stdout.write(plainLines(text));
}

/**
 * The action of a command. `run` gets the shell, then what commander passes: the arguments, the
 * flags and the command.
 */
export function inShell<Args extends unknown[]>(
  run: (shell: Shell, ...args: Args) => Outcome | Promise<Outcome>,
): (this: Command, ...args: Args) => Promise<void> {
  return async function (...args) {
    const { json, skipBuild, dryRun } = this.optsWithGlobals();
    if (skipBuild === true || dryRun === true) skipBuilds();
    const isJson = json === true;
    const stream = isJson ? invocation().stderr : invocation().stdout;
    let interruption: Interruption | undefined;
    const shell: Shell = {
      stream,
      get signal() {
        interruption ??= interruptible();
        return interruption.signal;
      },
      line: (text) => stream.write(`${plainLines(text)}\n`),
      result: (value) => isJson && printResult(value),
    };
    using _ = printSlowTests((text) => {
      // A status line may be on the terminal.
      if (stream.isTTY) stream.write('\r\u001b[2K');
      shell.line(text);
    });
    try {
      const { result, exitCode, keepsExitCode, resumable } = await run(shell, ...args);
      const isInterrupted = interruption?.signal.aborted === true;
      if (result !== undefined) shell.result(result);
      if (isInterrupted && resumable !== undefined) {
        shell.line(`next: npx dissent resume ${shellWord(shortPath(resumable))}`);
      }
      if (exitCode === undefined) return;
      invocation().exitCode = isInterrupted && !keepsExitCode ? exitCodes.interrupted : exitCode;
      invocation().onVerdict?.();
    } catch (error) {
      // The signal may also have ended a process of the harness.
      const isFailure = error instanceof HarnessFailure && !(error instanceof Undecided);
      if (!isFailure || interruption?.signal.aborted !== true) throw error;
      throw new Interrupted(`interrupted before there was a result (${error.message})`);
    } finally {
      interruption?.release();
    }
  };
}
