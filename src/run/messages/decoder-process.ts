/** Runs a decoder program, which prints one line for each line of its input. */

import { type ChildProcess, spawn } from 'node:child_process';
import { pipeline, Readable } from 'node:stream';
import { plural } from '#reports/kit/text';
import type { DecoderProgram } from '../../system-kind/message-format.ts';

export interface DecoderLimits {
  readonly timeoutMs: number;
  readonly outputBytes: number;
}

export interface DecoderOutput {
  /** For the first inputs. Empty if it is unknown to which input a line belongs. */
  readonly lines: readonly string[];
  readonly problem?: string | undefined;
}

export const defaultLimits: DecoderLimits = { timeoutMs: 20_000, outputBytes: 128 * 2 ** 20 };
/** How much of a decoder's stderr is kept for an error message. */
export const stderrCharacters = 400;

/** Sends SIGKILL to the child's process group, or else to the child alone. */
export function killGroup(child: ChildProcess): void {
  try {
    if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
  } catch {
    child.kill('SIGKILL');
  }
}

/** Describes a decoder's exit and its stderr in one line. */
export const exitText = (code: number | null, signal: string | null, stderr: string): string =>
  [`exited with ${signal ?? `code ${code}`}`, stderr.trim().replace(/\s+/g, ' ')]
    .filter(Boolean)
    .join(': ');

function outputOf(text: string, expected: number, problem: string | undefined): DecoderOutput {
  const lines = text.replace(/^\ufeff/, '').split(/\r?\n/, expected + 2);
  if (problem !== undefined || lines.at(-1) === '') lines.pop();
  if (lines.length > expected)
    return { lines: [], problem: 'printed more lines than it was given' };
  if (problem !== undefined || lines.length === expected) return { lines, problem };
  return {
    lines: [],
    problem: `printed ${plural(lines.length, 'line')} for ${plural(expected, 'input')}`,
  };
}

/**
 * Runs a user's decoder once, with one line for each input. Whatever the program does, this
 * resolves within the limits, and its process group is gone.
 */
export async function runDecoder(
  { words: [program = '', ...args], cwd }: DecoderProgram,
  inputs: readonly string[],
  signal?: AbortSignal,
  { timeoutMs, outputBytes }: DecoderLimits = defaultLimits,
): Promise<DecoderOutput> {
  if (signal?.aborted) return { lines: [], problem: 'was interrupted' };
  const child = spawn(program, args, { cwd, detached: true });
  const { promise, resolve } = Promise.withResolvers<string | undefined>();
  const chunks: Buffer[] = [];
  let [size, stderr] = [0, ''];
  const kill = (): void => killGroup(child);
  const interrupt = (): void => resolve('was interrupted');
  const timer = setTimeout(() => resolve(`did not finish within ${timeoutMs / 1000} s`), timeoutMs);
  signal?.addEventListener('abort', interrupt);
  process.once('exit', kill);
  child.on('error', ({ message }) => resolve(`could not be started: ${message}`));
  // A process that it left behind would keep the pipes open.
  child.on('exit', kill);
  child.on('close', (code, by) => resolve(code === 0 ? undefined : exitText(code, by, stderr)));
  child.stdout.on('data', (chunk: Buffer) => {
    size += chunk.length;
    if (size > outputBytes) resolve(`printed more than ${outputBytes / 2 ** 20} MiB`);
    else chunks.push(chunk);
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr = (stderr + text).slice(-stderrCharacters);
  });
  pipeline(Readable.from(inputs.values().map((line) => `${line}\n`)), child.stdin, () => undefined);
  const problem = await promise;
  clearTimeout(timer);
  signal?.removeEventListener('abort', interrupt);
  process.off('exit', kill);
  kill();
  for (const pipe of child.stdio) pipe?.destroy();
  return outputOf(Buffer.concat(chunks).toString(), inputs.length, problem);
}
