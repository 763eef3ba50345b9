/** Searches node logs for fatal errors, such as panics and failed assertions. */

import fs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { type Excuse, excuse, excused, sumOfExcuses } from '#packages/core/excuse';
import { forEachLine } from '#packages/core/history/index';
import { logFileMark } from '#packages/core/log-marks';
import { missed } from '#packages/core/observation';
import { stableText } from '#packages/core/stable-text';
import { isStallLine } from '#packages/core/stall-marks';
import type { CheckContext, CheckResult, NodeLog, ShippedChecker } from './checker.ts';
import { causesIn } from './logs/consequences.ts';
import { excusesIn } from './logs/excuses.ts';
import { type Report, ReportReader } from './logs/reports.ts';
import { counted } from './observe.ts';

/** A line of a node's log that matches the pattern. */
export interface LogMatch {
  /** Relative to the run folder: `nodes/n1/log`. */
  readonly file: string;
  readonly line: number;
  /** The line, truncated. */
  readonly text: string;
  /** In simulation: since the start of the workload. */
  readonly timeMs?: number;
}

export interface LogPatternResult extends CheckResult {
  /** The number of logs that were read; 0 if there are none. */
  readonly files: number;
  /** The number of lines in them. */
  readonly lines?: number;
  /** The number of matching lines. `matches` holds the first of them. */
  readonly matchCount: number;
  readonly matches: readonly LogMatch[];
}

export interface LogPatternOptions {
  /**
   * Tested on every line. Flags `g` and `y` make no difference. By default, the runtimes' own
   * reports and fatal log levels match.
   */
  readonly pattern?: RegExp;
  /** Default `log-pattern`. */
  readonly name?: string;
}

const limits = {
  /**
   * Matches reported with their text; an error loop can log millions. As many again are kept if
   * they differ from those.
   */
  matches: 100,
  /** Characters of a line that are shown. */
  shown: 500,
} as const;

/**
 * Reports each line of `<folder>/nodes/<n>/log` that matches a pattern. It is valid without logs,
 * and unknown if a log cannot be read in time.
 */
export function logPattern(options: LogPatternOptions = {}): ShippedChecker {
  const { pattern, name = 'log-pattern' } = options;
  // Global and sticky patterns keep `lastIndex`, so the next line would be searched from its
  // middle.
  const stateless = pattern && new RegExp(pattern.source, pattern.flags.replace(/[gy]/g, ''));
  return {
    name,
    summary:
      options.pattern === undefined
        ? 'no node logged a fatal error, a panic, a broken invariant or an uncaught error'
        : `no node logged anything that matches ${String(stateless)}`,
    observationIn: counted('lines', 'log lines read', {
      cause: 'the nodes logged nothing',
      remedy: 'if they log to files, name those in logs.files',
      isOptional: true,
    }),
    judges: 'nodes',
    check: (context) => search(context, stateless),
  };
}

/** The node logs of a run folder. */
export function logsInFolder(folder: string | undefined): ReadonlyMap<string, NodeLog> {
  if (folder === undefined) return new Map();
  const files = fs.globSync(join('nodes', '*', 'log'), { cwd: folder }).toSorted();
  return new Map(
    files.map((file) => [
      basename(dirname(file)),
      (visit) => forEachLine(join(folder, file), ({ text, number }) => visit(text, number)),
    ]),
  );
}

async function search(context: CheckContext, pattern?: RegExp): Promise<LogPatternResult> {
  const deadline = performance.now() + context.timeLimitMs;
  const { logs = logsInFolder(context.folder) } = context;
  const found: Found = {
    matches: [],
    distinct: new Set(),
    count: 0,
    lines: 0,
    hasFile: false,
    late: false,
  };
  const { fatal = [], ignore = [], hasFiles = false } = context.logRules ?? {};
  const isExcused = excusesIn(context.history);
  const unreadable: string[] = [];
  let excuses: Excuse[] = [];
  let done = 0;
  for (const [node, log] of logs) {
    const causeOf = causesIn(context.history, node);
    const reader = new ReportReader(pattern ? [pattern, ...fatal] : fatal, !pattern, (report) => {
      const cause = causeOf(report);
      const lines = cause === report ? report.lines : [...cause.lines, ...report.lines];
      if (lines.some((line) => ignore.some((one) => one.test(line)))) return;
      const name = isExcused(node, cause)
        ? 'disk-fault'
        : (cause.mayBeCleanup && 'crash-cleanup') || (cause.mayBeHandler && 'disconnected-task');
      if (name) excuses = sumOfExcuses([...excuses, excuse(name, node)]);
      else if (cause === report) keep(matchOf(node, report), found);
    });
    try {
      await searchFile(log, reader, deadline, found);
    } catch (error) {
      if (!(error instanceof BadInput)) throw error;
      unreadable.push(error.message);
    }
    if (found.late) break;
    done += 1;
  }
  found.matches.sort((a, b) => (a.timeMs ?? 0) - (b.timeMs ?? 0));
  const figures = {
    files: done,
    matchCount: found.count,
    matches: found.matches,
    lines: found.lines,
    ...(excuses.length > 0 && { observation: excused(excuses) }),
    ...(hasFiles && logs.size > 0 && !found.hasFile && { observation: noFile }),
  };
  if (found.count > 0) return { ...violation(found), ...figures };
  if (found.late) {
    const reason = `out of time (${context.timeLimitMs} ms) after ${done} of ${logs.size} logs`;
    return { valid: 'unknown', reason, ...figures };
  }
  if (unreadable.length > 0) return { valid: 'unknown', reason: unreadable.join(' '), ...figures };
  return { valid: true, ...figures };
}

interface Found {
  readonly matches: LogMatch[];
  readonly distinct: Set<string>;
  count: number;
  lines: number;
  /** Whether any of the adapter's log files existed. */
  hasFile: boolean;
  late: boolean;
}

const noFile = missed({
  cause: 'no node wrote a file of logs.files',
  remedy: 'correct its paths, which are relative to the working directory of a node',
});

const matchOf = (node: string, { text, number, timeMs }: Report): LogMatch => ({
  file: join('nodes', node, 'log'),
  line: number,
  text: text.trim().slice(0, limits.shown),
  ...(timeMs !== undefined && { timeMs }),
});

async function searchFile(
  log: NodeLog,
  reader: ReportReader,
  deadline: number,
  found: Found,
): Promise<void> {
  await log((text, number, timeMs) => {
    if (text.startsWith(logFileMark)) found.hasFile = true;
    else if (!isStallLine(text)) {
      found.lines += 1;
      reader.line(text, number, timeMs);
    }
    // Reading the clock for every line would cost more than the search.
    found.late = number % 1024 === 0 && performance.now() > deadline;
    return !found.late;
  });
  reader.end();
}

/**
 * A flood of one error must not crowd out another, which may be a different bug or an earlier node.
 */
function keep(match: LogMatch, found: Found): void {
  const { matches, distinct } = found;
  found.count += 1;
  if (matches.length >= 2 * limits.matches) return;
  const text = `${match.file} ${stableText(match.text)}`;
  if (matches.length < limits.matches || !distinct.has(text)) matches.push(match);
  distinct.add(text);
}

function violation(found: Found): CheckResult {
  const [first] = found.matches;
  const more = found.count > 1 ? `, and ${found.count - 1} more lines` : '';
  return {
    valid: false,
    reason: `a node logged trouble: ${first?.file}:${first?.line}: ${first?.text}${more}`,
    anomalies: found.matches.map(({ file, line, text }) => ({
      name: 'log-pattern',
      explanation: `${file}:${line}: ${text}`,
      operations: [],
    })),
  };
}
