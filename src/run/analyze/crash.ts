/** The first crash of a run, with the panic or exception that its node logged. */

import { basename, dirname, join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { type LogMatch, type LogPatternResult, logsInFolder } from '#checkers/log-pattern';
import { remarksIn } from '#packages/core/history/long';
import type { Operation } from '#packages/core/history/operation';
import { isStackFrame, type Panic, panicsIn } from '#packages/core/panic';
import type { Crash, Results } from '#reports/run/results';
import { readTimedLines } from '../folder/log-lines.ts';
import type { Recorded } from '../folder/recorded.ts';
import { isCrash } from './findings.ts';

/** Lines that are read on each side of a match. Java prints up to 1024 frames. */
const contextLines = 1100;
const lineLengthMax = 1000;

/** An exception that more lines than these follow was handled, and does not explain the exit. */
const shutdownLines = 5;

interface Excerpt {
  readonly lines: readonly string[];
  /** The number of its first line. */
  readonly first: number;
}

/** The part of a node's log around a line, or its end. */
async function excerptOf(
  { folder, logs = logsInFolder(folder) }: Recorded,
  node: string,
  line = Infinity,
): Promise<Excerpt> {
  const lines: string[] = [];
  let first = 1;
  await logs.get(node)?.((text, number) => {
    lines[number - first] = stripVTControlCharacters(text.slice(0, lineLengthMax)).trimEnd();
    if (lines.length > 4 * contextLines) first += lines.splice(0, 2 * contextLines).length;
    return number < line + contextLines;
  });
  return { lines: Array.from(lines, (text: string | undefined) => text ?? ''), first };
}

const quoted = ({ message, from, to }: Panic, { first }: Excerpt) => ({
  message,
  lines: [first + from, first + to] as const,
});

/** Undefined for a simulated node, whose log has another clock. */
async function timeOf(
  { folder, logs, circumstances }: Recorded,
  match: LogMatch,
): Promise<number | undefined> {
  if (logs !== undefined) return undefined;
  let found: number | undefined;
  await readTimedLines(
    join(folder, match.file),
    Date.parse(circumstances.startedAt),
    ({ line, timeMs }) => {
      if (line === match.line) found = timeMs;
      return line < match.line;
    },
  );
  return found;
}

const nodeOf = ({ file }: LogMatch): string => basename(dirname(file));

async function logged(
  recorded: Recorded,
  match: LogMatch,
  exits: readonly Operation[],
): Promise<Crash> {
  const node = nodeOf(match);
  const excerpt = await excerptOf(recorded, node, match.line);
  const at = match.line - excerpt.first;
  const panic = panicsIn(excerpt.lines).find(({ from, to }) => from <= at && at <= to);
  const exit = exits.find((one) => one.node === node);
  const timeMs = (await timeOf(recorded, match)) ?? (exit && exit.time / 1e6);
  return {
    node,
    ...(timeMs !== undefined && { timeMs }),
    ...quoted(panic ?? { from: at, to: at, message: match.text }, excerpt),
  };
}

async function exited(
  recorded: Recorded,
  { node = '', time, error = 'no reason recorded' }: Operation,
): Promise<Crash> {
  const excerpt = await excerptOf(recorded, node);
  const panic = panicsIn(excerpt.lines).at(-1);
  const later = excerpt.lines
    .slice((panic?.to ?? 0) + 1)
    .filter((line) => /^\S/.test(line) && !isStackFrame(line));
  // The simulator has already extracted the error and its place.
  const isCause =
    panic !== undefined &&
    later.length <= shutdownLines &&
    (recorded.logs === undefined || !error.includes(panic.message));
  return { node, timeMs: time / 1e6, ...(isCause ? quoted(panic, excerpt) : { message: error }) };
}

/** The earliest fatal error in a log, or else the first exit that no fault explains. */
export async function crashIn(
  recorded: Recorded,
  { checkers }: Pick<Results, 'checkers'>,
): Promise<Crash | undefined> {
  const exits = remarksIn(recorded.history).filter(isCrash);
  const { matches = [] } = (checkers['log-pattern'] ?? {}) as Partial<LogPatternResult>;
  const firsts = [...Map.groupBy(matches, nodeOf).values()].flatMap((own) => own.slice(0, 1));
  const crashes = await Promise.all(firsts.map((match) => logged(recorded, match, exits)));
  const [earliest] = crashes.sort(
    (a, b) => (a.timeMs ?? Number.MAX_VALUE) - (b.timeMs ?? Number.MAX_VALUE),
  );
  return earliest ?? (exits[0] && exited(recorded, exits[0]));
}
