/** Joins the writes of a process into lines: Rust's `eprintln!` makes one write per argument. */

export class OutputLines {
  /** By stream or file. */
  readonly #rest = new Map<string, string>();

  /** The lines that this write completes, with their line breaks. */
  write(source: string, text: string): string {
    const end = text.lastIndexOf('\n') + 1;
    const rest = this.#rest.get(source) ?? '';
    this.#rest.set(source, end === 0 ? rest + text : text.slice(end));
    return end === 0 ? '' : rest + text.slice(0, end);
  }

  unfinished(): string {
    return [...this.#rest.values()].filter(Boolean).join('\n');
  }

  /** Removes the unfinished lines. */
  take(): (readonly [source: string, text: string])[] {
    const unfinished = [...this.#rest].filter(([, text]) => text !== '');
    this.#rest.clear();
    return unfinished;
  }
}
