/**
 * The preamble is what a stepped process prints on stdout before its first response. A library may
 * print while it is initialized, before any glue has run that could redirect its output.
 */

import { maxLineLength } from './contract.ts';

/**
 * Matches three tabs, which a glue may print before its first response in case earlier output lacks
 * a final newline.
 */
const separator = /\t{3}(?=\[[{\]])/;

/**
 * Matches the beginning of a response. It also matches the usual malformed ones, so that they are
 * reported at once instead of causing a timeout.
 */
const response = /^\s*(?:(?:\[\s*\]|null|None)\s*$|\[\s*\{\s*["']|\{(?=.*"type")(?=.*"node"))/;

/** Removes from stdout what a process prints before its first response. */
export class Preamble {
  readonly #print: (text: string) => void;
  /** The incomplete last line of the preamble, or undefined once the first response has begun. */
  #unfinished: string | undefined = '';

  constructor(print: (text: string) => void) {
    this.#print = print;
  }

  /** Takes a chunk of stdout, prints the lines of the preamble, and returns what follows them. */
  strip(chunk: string): string {
    if (this.#unfinished === undefined) return chunk;
    let text = this.#unfinished + chunk;
    this.#unfinished = undefined;
    const marked = separator.exec(text);
    if (marked) {
      if (marked.index > 0) this.#print(`${text.slice(0, marked.index).trimEnd()}\n`);
      return text.slice(marked.index + marked[0].length);
    }
    for (let end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n')) {
      if (response.test(text.slice(0, end))) return text;
      this.#print(text.slice(0, end + 1));
      text = text.slice(end + 1);
    }
    if (text.length > maxLineLength) return text;
    this.#unfinished = text;
    return '';
  }
}
