/** Everything that the processes of one simulated node have printed. */

interface Chunk {
  readonly timeNs: number;
  readonly text: string;
}

export class SimLog {
  readonly #complete: Chunk[] = [];
  readonly #unfinished: () => Chunk;
  /** The number of chunks before the latest process. */
  #processStart = 0;

  /** `unfinished` returns the lines that the running process has begun. */
  constructor(unfinished: () => Chunk) {
    this.#unfinished = unfinished;
  }

  get #chunks(): readonly Chunk[] {
    const last = this.#unfinished();
    return last.text === '' ? this.#complete : [...this.#complete, last];
  }

  startProcess(): void {
    this.#processStart = this.#chunks.length;
  }

  append(text: string, timeNs: number): void {
    if (text !== '') this.#complete.push({ timeNs, text });
  }

  text(chunks = this.#chunks.length): string {
    return this.#chunks
      .slice(0, chunks)
      .map(({ text }) => text)
      .join('');
  }

  /** The latest complete line. */
  last(): Chunk | undefined {
    const chunk = this.#complete.findLast(({ text }) => text.trim() !== '');
    return chunk && { ...chunk, text: chunk.text.trim().split('\n').at(-1) ?? '' };
  }

  /** What the latest process has printed from this time on. */
  since(fromNs: number): string {
    const recent = this.#chunks.slice(this.#processStart).filter(({ timeNs }) => timeNs >= fromNs);
    return recent.map(({ text }) => text).join('');
  }

  /** The first and last line of the latest process. */
  linesOfProcess(): readonly [from: number, to: number] {
    const first = this.text(this.#processStart).split('\n').length;
    const last = this.text().replace(/\n$/, '').split('\n').length;
    return [first, last];
  }

  /** When each line began, as `stamped` has it. */
  lineTimesMs(originNs: number): number[] {
    const times: number[] = [];
    let isLineStart = true;
    for (const { text, timeNs } of this.#chunks) {
      for (let at = 0; at < text.length; at = text.indexOf('\n', at) + 1 || text.length) {
        if (at > 0 || isLineStart) times.push(Math.floor((timeNs - originNs) / 1e6));
      }
      isLineStart = text.endsWith('\n');
    }
    return times;
  }

  /**
   * The text with the virtual time before each line, as a date in which `originNs` is the Unix
   * epoch.
   */
  stamped(originNs: number): string {
    let isLineStart = true;
    const parts = this.#chunks.flatMap(({ text, timeNs }) => {
      const stamp = new Date(Math.floor((timeNs - originNs) / 1e6)).toISOString();
      return text.split(/(?<=\n)/).map((part) => {
        const stamped = isLineStart ? `${stamp} ${part}` : part;
        isLineStart = part.endsWith('\n');
        return stamped;
      });
    });
    return parts.join('');
  }
}
