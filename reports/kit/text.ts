/** Sanitizes, truncates and formats text. */

import { plain, visible } from 'porcupine-ts/plain';

export { plain, plainJson, plainLines } from 'porcupine-ts/plain';

/**
 * The lines of a text that may quote a log, made printable. Stack traces are indented with tabs,
 * which become spaces.
 */
export const printableLines = (text: string): string[] =>
  text.split(/\r?\n/).map((line) => plain(line.replaceAll('\t', '  ')));

/**
 * At most `most` characters, ending in an ellipsis if truncated. It never splits a surrogate pair.
 */
export function shorten(text: string, most: number): string {
  if (text.length <= most) return text;
  return `${text
    .slice(0, most - 1)
    .toWellFormed()
    .replace(/\ufffd$/, '')}…`;
}

/** A value of a history on one line; never throws. Empty for undefined. */
export function show(value: unknown, most = 120): string {
  try {
    return shorten(plain(JSON.stringify(value) ?? ''), most);
  } catch {
    return '(cannot be shown)';
  }
}

/** For text and attributes of XML and HTML. What XML cannot hold is made visible. */
export const escapeMarkup = (text: string): string =>
  text
    .toWellFormed()
    // XML allows no other control characters, not even escaped.
    .replace(/[\p{Cc}\ufffe\uffff]/gu, (char) => (/[\t\n\r]/.test(char) ? char : visible(char)))
    .replace(/&/g, '&amp;')
    .replace(/</g, '&lt;')
    .replace(/>/g, '&gt;')
    .replace(/"/g, '&quot;')
    .replace(/'/g, '&#39;');

/** A duration for people: `870 µs`, `12.3 ms`, `4.50 s`, `3 min 20 s`. A dash for null. */
export function duration(ms: number | null): string {
  if (ms === null || !Number.isFinite(ms)) return '–';
  if (ms === 0) return '0 ms';
  if (Math.abs(ms) < 0.9995) return `${Math.round(ms * 1000)} µs`;
  if (Math.abs(ms) < 999.5) return `${significant(ms)} ms`;
  if (Math.abs(ms) < 119_950) return `${significant(ms / 1000)} s`;
  const seconds = Math.round(ms / 1000);
  const minutes = Math.round(seconds / 60);
  if (minutes >= 120) return `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
  return `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
}

/** A time of the run, to the millisecond: `2.013 s`. */
export const seconds = (ms: number): string => `${(Math.round(ms) / 1000).toFixed(3)} s`;

/** Three significant digits, without an exponent and without rounding away whole numbers. */
export function significant(value: number): string {
  if (Math.abs(value) >= 99.95) return Math.round(value).toString();
  return Number(value.toPrecision(3)).toString();
}

/** 1234567 -> `1 234 567` with thin no-break spaces. */
export const grouped = (value: number): string =>
  Math.round(value)
    .toString()
    .replace(/\B(?=(\d{3})+$)/g, '\u202f');

/** A size for people: `812 B`, `3.4 MB`, `12 GB`; steps of 1000. */
export function byteSize(bytes: number): string {
  const units = ['B', 'kB', 'MB', 'GB', 'TB'];
  let value = bytes;
  while (value >= 999.5 && units.length > 1) {
    value /= 1000;
    units.shift();
  }
  return `${value < 9.95 && units[0] !== 'B' ? value.toFixed(1) : Math.round(value)} ${units[0]}`;
}

export const percent = (share: number): string =>
  share === 1 ? '100 %' : `${(Math.floor(share * 10_000) / 100).toFixed(2)} %`;

/** `raft, paxos and zab`. */
export const listed = (names: readonly string[]): string =>
  names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;

/** `1 fault`, `3 faults`. */
export const plural = (count: number, one: string, many = `${one}s`): string =>
  `${grouped(count)} ${count === 1 ? one : many}`;

/** `4 ms ± 1 ms`, or `4 ms (0 to 9 ms)` if the interval would reach below zero. */
export function withMargin(
  mean: number,
  margin: number | undefined,
  write: (value: number) => string,
): string {
  if (margin === undefined) return write(mean);
  return margin > mean
    ? `${write(mean)} (0 to ${write(mean + margin)})`
    : `${write(mean)} ± ${write(margin)}`;
}

/** Joins the lines of a message with semicolons, or with a space after a colon. */
export const joinedLines = (text: string): string =>
  text.replace(/:\n\s*/g, ': ').replace(/\n\s*/g, '; ');
