/** The distinct crashes of a run, each with the panic or exception that its node logged. */

import { basename, dirname, join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { type LogMatch, type LogPatternResult, logsInFolder } from '#checkers/log-pattern';
import { crashIdentity, type FailureIdentity } from '#packages/core/failure-identity';
import { consequenceIn, fatalKindOf } from '#packages/core/fatal-lines';
import { remarksIn } from '#packages/core/history/long';
import type { Operation } from '#packages/core/history/operation';
import { exitMarks } from '#packages/core/log-marks';
import {
  exceptionsIn,
  isStackFrame,
  type Panic,
  panicsIn,
  precedesExit,
} from '#packages/core/panic';
import { stableText } from '#packages/core/stable-text';
import type { Crash, Results } from '#reports/run/results';
import { applicationFrame, crashStart, framesIn } from '../../sim/runtime/go/traces.ts';
import type { UnsupportedCall } from '../../sim/runtime/kernel/unsupported-call.ts';
import { readTimedLines } from '../folder/log-lines.ts';
import { isCrash } from '../rules/external-causes.ts';
import { callsBehindCrashes } from '../rules/unsupported-calls.ts';
import type { FinishedRun } from './check.ts';
import { type Excerpt, excerptBefore, excerptsAround } from './log-excerpts.ts';
import { signed } from './verdict.ts';

/** The lines after a message that are searched for the program's innermost frame. */
const traceLines = 40;

/** A crash with its failure signature. */
export interface SignedCrash {
  readonly crash: Crash;
  readonly signature: string;
  readonly identity: FailureIdentity;
  /** As the log check or the finding of the exit words them. */
  readonly reason: string;
  readonly explanation: string;
  /** The system calls at which the node gave up, so that it is not to blame. */
  readonly unsupported?: readonly UnsupportedCall[];
}

/**
 * Returns the signature and identity of a crash message, without the parts that vary between runs.
 */
export const signedCrash = (message: string): Pick<SignedCrash, 'signature' | 'identity'> =>
  signed(crashIdentity(stableText(message)));

export const crashSignature = (message: string): string => signedCrash(message).signature;

/** In a checkout, and in the package's bundle. */
const simulatorFrame =
  /\bfile:\S*\/(?:src\/(?:sim\/runtime|run\/programs)\/|shared\/[\w-]+-[A-Z\d]{8}\.js:)/;

/** The simulated Node runtime loads a program by path, so each frame with a URL is Dissent's. */
function withoutSimulator(trace: string): string {
  const [stack = ''] = /(?:^[ \t]+at .*\n?)+/m.exec(trace) ?? [];
  return simulatorFrame.test(stack) ? stack.replace(/^.*\bfile:.*\n?/gm, '') : trace;
}

/** The messages of Go and Node name no place, and every nil dereference has the same one. */
function withPlace({ message, from, to }: Panic, { lines }: Excerpt): string {
  if (message !== lines[from]) return message;
  const trace = lines.slice(to + 1, to + traceLines).join('\n');
  if (!crashStart.test(message)) {
    const [, place] =
      /^\s+at .*?([^/( ]+\.[cm]?[jt]s:\d+):\d+\)?(?: \{)?$/m.exec(withoutSimulator(trace)) ?? [];
    return place === undefined ? message : `${message} (${place})`;
  }
  const frame = applicationFrame(framesIn(trace));
  return frame ? `${message} at ${basename(frame.name)} (${basename(frame.place)})` : message;
}

function quoted(node: string, panic: Panic, excerpt: Excerpt) {
  const { message, from, to } = panic;
  const placed = withPlace(panic, excerpt);
  const { signature, identity } = signedCrash(placed);
  const lines = [excerpt.first + from, excerpt.first + to] as const;
  return {
    signature,
    identity,
    crash: { node, message: crashStart.test(message) ? placed : message, lines },
  };
}

/** By line. Empty for a simulated node, whose matches have their own times. */
async function timesOf({ folder, logs, circumstances }: FinishedRun, matches: readonly LogMatch[]) {
  const times = new Map<number, number>();
  const last = matches.at(-1);
  if (logs || folder === undefined || !circumstances || !last) return times;
  const wanted = new Set(matches.map(({ line }) => line));
  const startMs = Date.parse(circumstances.startedAt);
  await readTimedLines(join(folder, last.file), startMs, ({ line, timeMs }) => {
    if (wanted.has(line)) times.set(line, timeMs);
    return line < last.line;
  });
  return times;
}

const nodeOf = ({ file }: LogMatch): string => basename(dirname(file));

const logOf = ({ folder, logs = logsInFolder(folder) }: FinishedRun, node: string) =>
  logs.get(node);

/** Go prints a frame's function on one line, and its place on the next. */
const isInTrace = ({ lines }: Excerpt, at: number): boolean =>
  isStackFrame(lines[at] ?? '') || /^\t\S+\.go:\d/.test(lines[at + 1] ?? '');

async function logged(
  run: FinishedRun,
  node: string,
  matches: readonly LogMatch[],
  exit: Operation | undefined,
): Promise<SignedCrash[]> {
  const numbers = matches.map(({ line }) => line);
  const excerpts = await excerptsAround(logOf(run, node), numbers);
  const panics = new Map(excerpts.map((one) => [one, panicsIn(one.lines)]));
  const times = await timesOf(run, matches);
  return matches.flatMap(({ file, line, text, timeMs: loggedMs }, i) => {
    const excerpt = excerpts.findLast(({ first }) => first <= line) ?? { lines: [], first: 1 };
    const at = line - excerpt.first;
    const panic = panics.get(excerpt)?.find(({ from, to }) => from <= at && at <= to);
    if (panic === undefined && i > 0 && isInTrace(excerpt, at)) return [];
    const found = quoted(node, panic ?? { from: at, to: at, message: text }, excerpt);
    const timeMs = loggedMs ?? times.get(line) ?? (exit && exit.time / 1e6);
    const explanation = `${file}:${line}: ${text}`;
    const crash = { ...found.crash, ...(timeMs !== undefined && { timeMs }) };
    return { ...found, crash, explanation, reason: `a node logged trouble: ${explanation}` };
  });
}

/** The record of a real exit quotes the last lines of the log, most of which are incidental. */
function causeOf(error: string): string {
  const [status = '', ...tail] = error.split('; ');
  const mark = Object.values(exitMarks).find((one) => status.startsWith(one));
  if (mark === undefined) return error;
  const lines = tail.filter((line) => /^\S/.test(line));
  const complaint = lines.findLast((line) => /err|exception|fatal|panic|assert/i.test(line));
  const line = complaint ?? (mark === exitMarks.code ? lines.at(-1) : undefined);
  const how = status.slice(mark.length);
  return line === undefined ? how : `${how}: ${stableText(line)}`;
}

async function exited(
  run: FinishedRun,
  { node = '', time, error = 'no reason known' }: Operation,
): Promise<SignedCrash> {
  const excerpt = await excerptBefore(logOf(run, node), error);
  const panic = exceptionsIn(excerpt.lines).at(-1);
  const isCause = panic !== undefined && precedesExit(excerpt.lines, panic.to);
  const bare = { crash: { node, message: error }, ...signedCrash(causeOf(error)) };
  const found = isCause ? quoted(node, panic, excerpt) : bare;
  // The simulator has already extracted the error and its place.
  const { crash } = run.logs !== undefined && error.includes(panic?.message ?? '') ? bare : found;
  const reason = `node ${node} ended by itself: ${error}`;
  return { ...found, crash: { ...crash, timeMs: time / 1e6 }, reason, explanation: reason };
}

/**
 * Whether an exit quotes a fatal error of its node's log, or the end of Go's long dump of
 * goroutines.
 */
const isLogged = ({ error = '' }: Operation, matches: readonly LogMatch[] = []): boolean =>
  matches.some(
    ({ text }) =>
      error.includes(text.slice(0, 200)) || (crashStart.test(text) && /\.go:\d/.test(error)),
  );

/** A process outlives a dead thread. If not, its exit has the same signature. */
function explains(exit: Operation, match: LogMatch): boolean {
  const kind = fatalKindOf(stripVTControlCharacters(match.text));
  return kind === 'abort' || (kind !== 'thread' && isLogged(exit, [match]));
}

/**
 * Fatal errors in logs, the earliest first, and then the exits that neither they nor a fault
 * explain. One for each signature. Those with `unsupported` are listed only if there is no other.
 */
export async function crashesIn(
  run: FinishedRun,
  { checkers }: Pick<Results, 'checkers'>,
): Promise<SignedCrash[]> {
  const exits = remarksIn(run.history).filter(isCrash);
  const { matches = [] } = (checkers['log-pattern'] ?? {}) as Partial<LogPatternResult>;
  const byNode = Map.groupBy(matches, nodeOf);
  const all: SignedCrash[] = [];
  for (const [node, own] of byNode) {
    const exit = exits.find((one) => one.node === node);
    all.push(...(await logged(run, node, own, exit)));
  }
  all.sort((a, b) => (a.crash.timeMs ?? Number.MAX_VALUE) - (b.crash.timeMs ?? Number.MAX_VALUE));
  for (const exit of exits) {
    const own = byNode.get(exit.node ?? '') ?? [];
    const ofExit = await exited(run, exit);
    const isConsequence = consequenceIn(ofExit.crash.message) !== undefined;
    const cause = own.findLast((match) => isConsequence || explains(exit, match));
    const at = all.findLastIndex(
      ({ crash: { node, lines } }) =>
        node === exit.node && cause && lines && lines[0] <= cause.line,
    );
    if (all[at] === undefined) all.push(ofExit);
  }
  const causes = callsBehindCrashes(
    run.history,
    all.map(({ crash }) => crash),
  );
  const own = all.filter((_, i) => causes[i]?.length === 0);
  const listed =
    own.length > 0 ? own : all.map((one, i) => ({ ...one, unsupported: causes[i] ?? [] }));
  return listed.filter(
    (one, i) => listed.findIndex(({ signature }) => signature === one.signature) === i,
  );
}

/** The crash that the results name as their failure, or else the first. */
export async function crashIn(
  run: FinishedRun,
  results: Pick<Results, 'checkers' | 'failure'>,
): Promise<Crash | undefined> {
  const all = (await crashesIn(run, results)).filter(({ unsupported }) => !unsupported);
  return (all.find(({ signature }) => signature === results.failure?.signature) ?? all[0])?.crash;
}
