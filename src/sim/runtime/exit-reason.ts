/** Why a simulated program has exited, in one line. */

import { inspect } from 'node:util';
import { exitCodeMark } from '#packages/core/log-marks';
import { exceptionsIn } from '#packages/core/panic';
import { crashIn } from './go/traces.ts';
import type { Exit } from './kernel/process.ts';
import { programFrames } from './loader/stacks.ts';

/** The panic or exception in a log, if any. */
export function causeIn(log: string): string | undefined {
  const lines = log.split('\n');
  const panics = exceptionsIn(lines);
  // In Rust, one panic causes others through closed channels and poisoned locks.
  const panic = panics.find(({ from }) => lines[from]?.includes('panicked at')) ?? panics.at(-1);
  return panic && (crashIn(lines.slice(panic.from).join('\n')) ?? panic.message);
}

/**
 * The uncaught error with its place in the program, or else the line of the log that most likely
 * gives the reason.
 */
export function describeExit({ code, error }: Exit, log: string): string {
  if (error instanceof Error) {
    const [message] = Error.prototype.toString.call(error).split('\n');
    return [message, ...programFrames(error.stack ?? '').slice(0, 1)].join(' ');
  }
  if (error !== undefined) return `uncaught ${inspect(error, { breakLength: Infinity })}`;
  const lines = log.split('\n').filter((line) => line.trim() !== '' && !/^\s+at /.test(line));
  const reason = lines.findLast((line) => /error|panic|fatal/i.test(line)) ?? lines.at(-1);
  const frame = programFrames(reason === undefined ? '' : log.slice(log.lastIndexOf(reason)));
  const words = [reason?.trim().slice(0, 500), ...frame.slice(0, 1)].join(' ');
  return words === '' ? `exit code ${code}` : `${words}${exitCodeMark} ${code})`;
}
