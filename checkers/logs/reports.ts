/** Groups a fatal log line with the lines that belong to it, such as its message and its stack. */

import { stripVTControlCharacters } from 'node:util';
import {
  type FatalKind,
  fatalKindOf,
  isDisconnect,
  pythonThreadEnd,
} from '#packages/core/fatal-lines';
import { cleanupMarks, stoppingMark } from '#packages/core/log-marks';
import { isStackFrame } from '#packages/core/panic';

export interface Report {
  /** Undefined if a user's pattern matched. */
  readonly kind: FatalKind | undefined;
  /** Its first line as printed, with its number and time. */
  readonly text: string;
  readonly number: number;
  readonly timeMs: number | undefined;
  /** Without colour codes. */
  readonly lines: string[];
  /** A lost connection ended a task, which seems to have served only that connection. */
  readonly mayBeHandler?: true;
  /** It began between the `cleanupMarks`. */
  readonly mayBeCleanup: boolean;
}

/** A pattern may take quadratic time in the characters of a line. */
const limits = { characters: 8192, lines: 200 };

const continuation =
  /^(?:\s|$|Caused by: |(?:future|handle|transport): |\*\* \(|SUMMARY: |(?:Previous )?(?:read|write) (?:at|of) |Goroutine \d|\S+\(.*\)$|(?:The|During handling of the) above exception)/i;

/** The message of Rust, Erlang and Ruby is the second line. Python's follows its frames. */
function isMessage({ lines }: Report, line: string): boolean {
  const [first = ''] = lines;
  if (lines.length === 1)
    return /(?:panicked at .*|exit value|is true\)):$/.test(first) && !line.includes('panicked at');
  return (
    pythonThreadEnd.test(first) && /^\s/.test(lines.at(-1) ?? '') && /^[\w.]+(?::|$)/.test(line)
  );
}

export class ReportReader {
  readonly #patterns: readonly RegExp[];
  readonly #knowsRuntimes: boolean;
  readonly #onReport: (report: Report) => void;
  #open: Report | undefined;
  #isStopping = false;
  #isInTraceback = false;
  #mayBeCleanup = false;

  constructor(
    patterns: readonly RegExp[],
    knowsRuntimes: boolean,
    onReport: (report: Report) => void,
  ) {
    this.#patterns = patterns;
    this.#knowsRuntimes = knowsRuntimes;
    this.#onReport = onReport;
  }

  line(text: string, number: number, timeMs?: number): void {
    if (text === cleanupMarks.begin || text === cleanupMarks.end) {
      this.#mayBeCleanup = text === cleanupMarks.begin;
      return this.end();
    }
    const start = text.slice(0, limits.characters);
    const line = (start.includes('\x1b') ? stripVTControlCharacters(start) : start).trimEnd();
    const kind = this.#kindOf(line);
    const isFirst =
      kind !== undefined || this.#patterns.some((one) => one.test(start) || one.test(line));
    const open = this.#open;
    if (
      open &&
      (isMessage(open, line) || (!isFirst && (continuation.test(line) || isStackFrame(line))))
    ) {
      if (open.lines.push(line) >= limits.lines) this.end();
      return;
    }
    this.end();
    const mayBeCleanup = this.#mayBeCleanup;
    if (isFirst) this.#open = { kind, text, number, timeMs, lines: [line], mayBeCleanup };
  }

  end(): void {
    const open = this.#open;
    this.#open = undefined;
    if (open === undefined) return;
    const isDeclared = this.#patterns.some((one) => open.lines.some((line) => one.test(line)));
    if (isDeclared || !isDisconnect(open.lines)) this.#onReport(open);
    else this.#onReport({ ...open, mayBeHandler: true });
  }

  #kindOf(line: string): FatalKind | undefined {
    // Python quotes its source, which may contain any words.
    const isSource = this.#isInTraceback && line.startsWith(' ');
    this.#isInTraceback = isSource || line.endsWith('(most recent call last):');
    const isSkipped = isSource || this.#isStopping || !this.#knowsRuntimes;
    this.#isStopping = line === stoppingMark;
    const kind = isSkipped ? undefined : fatalKindOf(line);
    return kind && !isStackFrame(line) ? kind : undefined;
  }
}
