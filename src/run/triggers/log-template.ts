/** The template of a log line: what all lines from one logging statement have in common. */

/** The start of a line tells its kind. */
const keptCharacters = 100;

const word = /[\w-]+/g;
const wordWithDigit = /(?<![\w-])[A-Za-z_-]*\d[\w-]*/g;
const masked = '#';

export interface LogTemplate {
  /**
   * The start of the line, with every word masked that has a digit: numbers, ids and the names of
   * nodes.
   */
  readonly text: string;
  /** A regular expression for such lines. */
  pattern(): string;
}

const literal = (part: string): string =>
  part.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&').replaceAll('\0', masked);

/**
 * Returns a log line with its variable words masked. Undefined for the frames of a stack trace,
 * which say nothing that its first line has not.
 */
export function templateOf(line: string): LogTemplate | undefined {
  if (/^\s+at /.test(line)) return undefined;
  const start = line.slice(0, 4 * keptCharacters).replaceAll(masked, '\0');
  const shape = start.replace(wordWithDigit, masked).slice(0, keptCharacters);
  return {
    text: shape.replaceAll('\0', masked),
    pattern: () => `^${shape.split(masked).map(literal).join(word.source)}`,
  };
}
