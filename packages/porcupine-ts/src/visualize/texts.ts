/** Truncates, escapes and interns the strings of a report. */

import { plain } from '../plain.ts';

/** Per string, since a state can be as long as the history. */
const lengthMax = 240;

/**
 * One line without control characters. Truncates in the middle, because states usually differ at
 * either end.
 */
export function brief(text: string, maxLength = lengthMax): string {
  const half = maxLength / 2;
  const short =
    text.length <= maxLength
      ? text
      : `${text.slice(0, half)} … ${text.length - maxLength} more … ${text.slice(-half)}`;
  return plain(short);
}

/** Formats a value as JSON where possible. Never throws. */
export function show(value: unknown): string {
  try {
    return JSON.stringify(value) ?? String(value);
  } catch {
    return String(value);
  }
}

/** A string table. */
export class Texts {
  readonly #indices = new Map<string, number>();
  readonly #all: string[] = [];
  #characters = 0;

  get all(): readonly string[] {
    return this.#all;
  }

  /** The total length of all strings. */
  get characters(): number {
    return this.#characters;
  }

  indexOf(text: string): number {
    const short = brief(text);
    const known = this.#indices.get(short);
    if (known !== undefined) return known;
    const index = this.#all.length;
    this.#indices.set(short, index);
    this.#all.push(short);
    this.#characters += short.length;
    return index;
  }
}
