/** The stored state of `chunked.ts`: its term, its vote, a snapshot and the entries after it. */

import type { IO, Request, Start } from 'dissent/node';

export type Config = { index: number; members: readonly string[] };
/** `id` is the request that asked for `members`. */
export type Entry = { term: number; request?: Request; members?: readonly string[]; id?: number };
export type Snapshot = { index: number; term: number; config: Config; state: string };
/** `entries` replace the log after the index `after`. */
export type Stored = Partial<
  Pick<Log, 'term' | 'vote' | 'settled' | 'base' | 'entries'> & { after: number }
>;

export class Log {
  term = 0;
  vote = '';
  /** The latest configuration that is known to be committed. */
  settled: Config | undefined;
  base: Snapshot;
  /** The last durable index. */
  written: number;
  /** The last index of each write that awaits its sync. */
  pending: number[] = [];
  readonly entries: Entry[] = [];
  readonly io: IO<unknown, Stored>;

  constructor(io: IO<unknown, Stored>, { nodes, records }: Start<Stored>) {
    this.io = io;
    this.base = { index: 0, term: 0, config: { index: 0, members: nodes }, state: '[]' };
    for (const record of records) this.load(record);
    this.written = this.last;
  }

  get last(): number {
    return this.base.index + this.entries.length;
  }

  at(index: number): Entry | undefined {
    return index === this.base.index ? this.base : this.entries[index - this.base.index - 1];
  }

  /** Returns -1 for an index that the log does not hold. */
  termAt(index: number): number {
    return this.at(index)?.term ?? -1;
  }

  after(index: number, count = Infinity): Entry[] {
    return this.entries.slice(index - this.base.index, index - this.base.index + count);
  }

  configAt(last: number): Config {
    for (let index = last; index > this.base.index; index--) {
      const members = this.at(index)?.members;
      if (members) return { index, members };
    }
    return this.base.config;
  }

  load({ after = 0, entries, ...fields }: Stored): void {
    Object.assign(this, fields);
    if (entries) this.entries.splice(after - this.base.index, Infinity, ...entries);
  }

  save(record: Stored): void {
    this.io.write(record);
    this.load(record);
  }

  append(entry: Entry): void {
    this.save({ after: this.last, entries: [entry] });
    this.written = this.last;
  }

  overwriteAsync(after: number, entries: Entry[]): void {
    this.forget(after);
    this.io.writeAsync({ after, entries });
    this.load({ after, entries });
    this.pending.push(this.last);
  }

  synced(): void {
    this.written = Math.max(this.written, this.pending.shift() ?? 0);
  }

  compact(base: Snapshot, entries: Entry[]): void {
    const { term, vote, settled } = this;
    const record = { term, vote, settled, base, after: base.index, entries };
    this.io.replace(record);
    this.load(record);
    this.forget(this.last);
    this.written = this.last;
  }

  /** Earlier writes say nothing about the entries that replace those after `index`. */
  forget(index: number): void {
    this.written = Math.min(this.written, index);
    this.pending = this.pending.map((end) => Math.min(end, index));
  }
}
