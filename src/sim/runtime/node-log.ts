/** Everything that the processes of one simulated node have printed. */

import { batchesOf, SpooledList } from './spooled-list.ts';

interface Chunk {
  readonly timeNs: number;
  readonly text: string;
}

const textOf = (chunks: readonly Chunk[]): string => chunks.map(({ text }) => text).join('');

export class SimLog {
  readonly #complete: SpooledList<Chunk>;
  readonly #unfinished: () => Chunk;
  /** The number of chunks before the latest process. */
  #processStart = 0;

  /**
   * `unfinished` returns the lines that the running process has begun. `spool`: see `SpooledList`.
   */
  constructor(unfinished: () => Chunk, spool?: string) {
    this.#complete = new SpooledList(spool);
    this.#unfinished = unfinished;
  }

  /** The unfinished lines as a list of no or one chunk. */
  get #rest(): Chunk[] {
    const last = this.#unfinished();
    return last.text === '' ? [] : [last];
  }

  *#batches(): Generator<readonly Chunk[]> {
    yield* batchesOf(this.#complete);
    yield this.#rest;
  }

  *#chunks(): Generator<Chunk> {
    yield* this.#complete;
    yield* this.#rest;
  }

  startProcess(): void {
    this.#processStart = this.#complete.length + this.#rest.length;
  }

  append(text: string, timeNs: number): void {
    if (text !== '') this.#complete.push({ timeNs, text });
  }

  text(): string {
    return Array.from(this.#batches(), textOf).join('');
  }

  /** The latest complete line. */
  last(): Chunk | undefined {
    const chunk = this.#complete.reversed().find(({ text }) => text.trim() !== '');
    return chunk && { ...chunk, text: chunk.text.trim().split('\n').at(-1) ?? '' };
  }

  /** What the latest process has printed from this time on. */
  since(fromNs: number): string {
    const recent: Chunk[] = [];
    const count = this.#complete.length - this.#processStart;
    for (const chunk of this.#complete.reversed()) {
      if (recent.length >= count || chunk.timeNs < fromNs) break;
      recent.push(chunk);
    }
    const rest = this.#rest.filter(({ timeNs }) => count >= 0 && timeNs >= fromNs);
    return textOf([...recent.reverse(), ...rest]);
  }

  /** The first and last line of the latest process. */
  linesOfProcess(): readonly [from: number, to: number] {
    const before = this.#chunks().take(this.#processStart);
    const first = before.reduce((line, { text }) => line + text.split('\n').length - 1, 1);
    const last = this.text().replace(/\n$/, '').split('\n').length;
    return [first, last];
  }

  /** When each line began, as `stamped` has it. */
  lineTimesMs(originNs: number): number[] {
    const times: number[] = [];
    let isLineStart = true;
    for (const { text, timeNs } of this.#chunks()) {
      for (let at = 0; at < text.length; at = text.indexOf('\n', at) + 1 || text.length) {
        if (at > 0 || isLineStart) times.push(Math.floor((timeNs - originNs) / 1e6));
      }
      isLineStart = text.endsWith('\n');
    }
    return times;
  }

  /**
   * Yields the text in parts, with the virtual time before each line, as a date in which `originNs`
   * is the Unix epoch.
   */
  *stamped(originNs: number): Generator<string> {
    let isLineStart = true;
    for (const batch of this.#batches()) {
      const parts = batch.flatMap(({ text, timeNs }) => {
        const stamp = new Date(Math.floor((timeNs - originNs) / 1e6)).toISOString();
        return text.split(/(?<=\n)/).map((part) => {
          const stamped = isLineStart ? `${stamp} ${part}` : part;
          isLineStart = part.endsWith('\n');
          return stamped;
        });
      });
      yield parts.join('');
    }
  }
}
