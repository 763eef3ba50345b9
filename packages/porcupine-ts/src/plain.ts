/** Escapes untrusted text, from histories, file names or logs, for safe display. */

/**
 * Control characters (so every ANSI escape), line separators, and format characters, which hide or
 * reorder what is around them.
 */
const invisible = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

/** One JSON `\u` escape per UTF-16 code unit. */
export const visible = (char: string): string =>
  char
    .split('')
    .map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
    .join('');

/**
 * Safe to print on a terminal: one line, no escape sequence, nothing invisible. Lone surrogates
 * become U+FFFD.
 */
export const plain = (text: string): string => text.toWellFormed().replace(invisible, visible);

/** Like `plain`, but keeps line breaks. */
export const plainLines = (text: string): string => text.split('\n').map(plain).join('\n');

/** JSON that parses to the same value and is safe to print on a terminal. */
export const plainJson = (value: unknown): string =>
  plainLines(JSON.stringify(value, null, 2) ?? 'null');
