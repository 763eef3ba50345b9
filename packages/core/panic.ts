/**
 * Finds panics and uncaught exceptions in a log, and condenses each to one line: its message and
 * its place in the source.
 */

import { pythonThreadEnd } from './fatal-lines.ts';
import { applicationPlace } from './rust-backtrace.ts';

export interface Panic {
  /** The indices of its first line and of the last line of its message. */
  readonly from: number;
  readonly to: number;
  /** With the place of the application's innermost frame. */
  readonly message: string;
}

/** A line of a stack trace of Rust, Java, Node, Python or Go. */
export const isStackFrame = (line: string): boolean =>
  /^\s+(?:at \S|\d+: +\S|File ".*", line \d|\.\.\. \d+ |[~^]+$|\S+\.go:\d+)|^(?:stack backtrace:|note: .*RUST_BACKTRACE|Traceback \(most|goroutine \d+ \[)/.test(
    line,
  );

type Parser = (lines: readonly string[], from: number) => Omit<Panic, 'from'> | undefined;

const placed = (message: string, place: string | undefined): string =>
  place === undefined ? message : `${message} (${place})`;

/** The index of the last line of the run that follows `from`. */
function lastWhile(lines: readonly string[], from: number, pattern: RegExp): number {
  let to = from;
  while (pattern.test(lines[to + 1] ?? '')) to += 1;
  return to;
}

/** The message follows on the next line. Before Rust 1.73 it was quoted in the first. */
const rust: Parser = (lines, from) => {
  const [, quoted, place] =
    /\bpanicked at (?:'(.*)', )?(.+:\d+):\d+:?$/.exec(lines[from] ?? '') ?? [];
  if (place === undefined) return undefined;
  const to = quoted === undefined ? lastWhile(lines, from + 1, /^ *(?:left|right): /) : from;
  const parts = lines.slice(from + 1, to + 1).map((line) => line.trim());
  const text = quoted ?? (parts.join(', ') || 'panic');
  return {
    to,
    message: placed(text, applicationPlace(lines, from, place)),
  };
};

/** Only the standard library: the system under test may be an installed package. */
const pythonLibrary = /"<frozen |\/lib(?:64)?\/python[\d.]+\/(?!(?:site|dist)-packages)/;

/** The exception is the first unindented line, and the innermost frame is the last. */
const python: Parser = (lines, from) => {
  const heading = lines.slice(from, from + (pythonThreadEnd.test(lines[from] ?? '') ? 5 : 1));
  const start = heading.findIndex((line) => line.endsWith('Traceback (most recent call last):'));
  if (start === -1) return undefined;
  const next = lastWhile(lines, from + start, /^\s/) + 1;
  // Other threads may print in between.
  const skipped = lines
    .slice(next, next + 40)
    .findIndex((line) => /^[A-Za-z_][\w.<>]*(?:: |:?$)/.test(line));
  const to = next + Math.max(0, skipped);
  const frames = lines.slice(from, to).flatMap((line) => {
    const [, file, number] = /^\s+File "(?:.*\/)?([^/]*)", line (\d+)/.exec(line) ?? [];
    return file === undefined
      ? []
      : { place: `${file}:${number}`, isOwn: !pythonLibrary.test(line) };
  });
  const message = lines[to];
  if (!message) return undefined;
  const place = frames.findLast(({ isOwn }) => isOwn)?.place ?? frames.at(-1)?.place;
  return { to, message: placed(message, place) };
};

/** With the first frame outside the JDK, and the root cause. */
const java: Parser = (lines, from) => {
  const [, message] =
    /^(?:Exception in thread ".*?" )?((?:[\w$]+\.)*[\w$]+(?::.*)?)$/.exec(lines[from] ?? '') ?? [];
  const isThrown = /^Exception in thread "|^[\w$]+\.[\w.$]*(?:Exception|Error)\b/.test(
    lines[from] ?? '',
  );
  if (message === undefined || !isThrown) return undefined;
  const to = lastWhile(lines, from, /^(?:\s+\S|Caused by: )/);
  const trace = lines.slice(from + 1, to + 1);
  const frame = trace.find((line) => /^\s+at (?!java\.|jdk\.|sun\.)/.test(line));
  const cause = trace.findLast((line) => line.startsWith('Caused by: '));
  const own = placed(message, /\(([^()]+:\d+)\)/.exec(frame ?? '')?.[1]);
  return {
    to,
    message: cause === undefined ? own : `${own}, caused by ${cause.slice('Caused by: '.length)}`,
  };
};

/** With the first own place of both accesses, in an order that does not depend on the timing. */
const goRace: Parser = (lines, from) => {
  if (!lines[from]?.endsWith('WARNING: DATA RACE')) return undefined;
  const stacks = lines
    .slice(from, from + 200)
    .join('\n')
    .split('\n\n', 2);
  const places = stacks.flatMap(
    (stack) =>
      /^ +(?!runtime\.|internal\/|sync[./])\S+\n +(?:.*\/)?(\S+\.go:\d+)/m.exec(stack)?.[1] ?? [],
  );
  return { to: from, message: placed('data race', places.sort().join(', ') || undefined) };
};

/** With the first frame outside the sanitizer's own library. */
const sanitizer: Parser = (lines, from) => {
  const [, message] =
    /(?:ERROR|WARNING): (\w+Sanitizer: .+?)(?: on | \(|: |$)/.exec(lines[from] ?? '') ?? [];
  if (message === undefined) return undefined;
  const [place] = lines
    .slice(from, from + 40)
    .filter(
      (line) =>
        /^ +#\d/.test(line) && !/libsanitizer|compiler-rt|\/usr\/include|\/rustc\//.test(line),
    )
    .flatMap((line) => /[ /]([\w.-]+\.\w+:\d+)/.exec(line)?.[1] ?? []);
  return { to: from, message: placed(message, place) };
};

const cpp: Parser = (lines, from) => {
  const [, type] =
    /^terminate called after throwing an instance of '(.*)'/.exec(lines[from] ?? '') ?? [];
  const what = type && /^ +what\(\): +(.*)/.exec(lines[from + 1] ?? '')?.[1];
  return what ? { to: from + 1, message: `${type}: ${what}` } : undefined;
};

/** The first line has only a time or the ID of a process or thread. */
const erlangOrRuby: Parser = (lines, from) => {
  const first = lines[from] ?? '';
  if (!/^=CRASH REPORT====|(?:with exit value|report_on_exception is true\)):$/.test(first))
    return undefined;
  const offset = first.startsWith('=')
    ? lines.slice(from, from + 10).findIndex((line) => /^ +exception \w+: /.test(line))
    : 1;
  const message = offset > 0 && lines[from + offset]?.trim();
  return message ? { to: from + offset, message } : undefined;
};

/** Go, Node, and an error that Rust's `main` returns. */
const oneLine: Parser = (lines, from) => {
  const message = lines[from] ?? '';
  return /^(?:panic|fatal error|\w*Error(?: \[\w+\])?): /.test(message)
    ? { to: from, message }
    : undefined;
};

const exceptionParsers = [rust, python, java, oneLine];
const allParsers = [...exceptionParsers, goRace, sanitizer, cpp, erlangOrRuby];

/** Python prints this between the tracebacks of a cause and of its exception. */
const chainedException = /^(?:The|During handling of the) above exception/;

/** In the order of the log. */
export function panicsIn(lines: readonly string[], parsers = allParsers): Panic[] {
  const panics: Panic[] = [];
  for (let from = 0; from < lines.length; from += 1) {
    let found: ReturnType<Parser>;
    for (const parse of parsers) found ??= parse(lines, from);
    if (found === undefined) continue;
    const cause = chainedException.test(lines[from - 2] ?? '') ? panics.pop() : undefined;
    panics.push({ from: cause?.from ?? from, ...found });
    from = found.to;
  }
  return panics;
}

/** Without the reports of detectors, C++, Erlang and Ruby, which never name an exit. */
export const exceptionsIn = (lines: readonly string[]): Panic[] =>
  panicsIn(lines, exceptionParsers);

/** An exception that more lines than these follow was handled. */
const shutdownLines = 5;

/**
 * Whether an exception at this index explains the exit of a process whose log ends with these
 * lines.
 */
export const precedesExit = (lines: readonly string[], index: number): boolean =>
  lines.slice(index + 1).filter((line) => /^\S/.test(line) && !isStackFrame(line)).length <=
  shutdownLines;
