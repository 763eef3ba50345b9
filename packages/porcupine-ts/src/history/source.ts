/** The source locations of operations, and errors that name them. */

import { BadInput } from '../errors.ts';
import type { Operation } from './operation.ts';

/** Several files whose lines share one numbering. */
export interface Files {
  readonly name: string;
  /** Such as `client-2.json:7`. */
  placeOf(line: number): string;
}

export const nameOf = (file: string | Files): string =>
  typeof file === 'string' ? file : file.name;

export const placeOf = (file: string | Files, line: number): string =>
  typeof file === 'string' ? `${file}:${line}` : file.placeOf(line);

/** A line that a message mentions beside the one that it is about. */
export const otherLine = ({ files }: Source, line: number): string =>
  files?.placeOf(line) ?? `line ${line}`;

/** The text that a history came from. */
export interface Source {
  /** As the user named it. */
  readonly file: string;
  /**
   * `lines[i]` is the 1-based line on which operation i begins. Omitted if the history was not
   * parsed from text.
   */
  readonly lines?: readonly number[];
  /** Of a merged history. It resolves the `lines`. */
  readonly files?: Files;
}

/** Longer values are truncated in errors. */
const maxShownCharacters = 120;

/** Spaces other than U+0020, and characters without a glyph. */
const invisible = /(?! )[\p{Z}\p{Cf}\u007f-\u009f]/gu;

const escaped = (text: string): string =>
  text.replace(
    /./gs,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`,
  );

/** A value as JSON, truncated to a readable length. Values that differ also look different. */
export function show(value: unknown): string {
  const text = typeof value === 'bigint' ? String(value) : (JSON.stringify(value) ?? String(value));
  const short =
    text.length <= maxShownCharacters ? text : `${text.slice(0, maxShownCharacters)}...`;
  return short.replace(invisible, escaped);
}

/** What the file calls the process of an operation. */
export const processOf = (op: Operation | undefined): string =>
  String(op?.processName ?? op?.process);

/** One operation in a few words: `ok write 3 by process 4 (key "x")`. */
export function describeOperation(op: Operation): string {
  const value = op.value === undefined ? '' : ` ${show(op.value)}`;
  const key = op.key === undefined ? '' : ` (key ${show(op.key)})`;
  return `${op.type} ${op.f}${value} by process ${processOf(op)}${key}`;
}

export const pythonHint = 'This is how Python prints a dict: write it with json.dumps';

export interface Complaint {
  /** What was wrong, with the value. */
  readonly problem: string;
  readonly allowed: string;
  /** What to do next, where that is not plain from what is allowed. */
  readonly next?: string;
}

/**
 * The error for one line of one file: `history.jsonl:12: <problem>. Allowed: <allowed>. <next>.`
 */
export function badLine(file: string | Files, line: number, complaint: Complaint): BadInput {
  const next = complaint.next === undefined ? '' : ` ${complaint.next}.`;
  return new BadInput(
    `${placeOf(file, line)}: ${complaint.problem}. Allowed: ${complaint.allowed}.${next}`,
  );
}

/**
 * The error for one operation of a history. Without line numbers it names the operation's index.
 */
export function badOperation(source: Source, op: Operation, complaint: Complaint): BadInput {
  const line = source.lines?.[op.index];
  const problem = `${describeOperation(op)}: ${complaint.problem}`;
  if (line !== undefined)
    return badLine(source.files ?? source.file, line, { ...complaint, problem });
  const next = complaint.next === undefined ? '' : ` ${complaint.next}.`;
  return new BadInput(
    `${source.file}: operation ${op.index}, ${problem}. Allowed: ${complaint.allowed}.${next}`,
  );
}

export const fenceAt = (file: string, line: number): BadInput =>
  badLine(file, line, {
    problem: 'a Markdown code fence',
    allowed: 'the history alone',
    next: 'Remove both fences',
  });
