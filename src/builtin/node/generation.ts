/**
 * WAL compaction. The next generation is a new file that starts with the compacted records and then
 * replaces the old file.
 *
 *     old file   ...  x  y  z  |  a  b  c  d                                  e ...
 *     new file                 [records, piece by piece]  sync  a b c  sync   d  sync  rename  sync folder   e ...
 *
 * Appends to the old file continue, and block only for the last steps. A crash leaves the complete
 * old file until the rename is durable, and the complete new one afterwards. A disk error before
 * the rename therefore loses nothing.
 */

import { type Piece, piecesOf } from '../consensus/pieces.ts';
import type { WalLimits } from './limits.ts';
import type { Batch, Done, LogFile, LogFolder } from './wal.ts';

export interface GenerationHandlers {
  /** Little is left to write: `complete` may be called. */
  onReady(): void;
  /** Writing the new file failed, and it was removed. */
  onFailure(error: Error): void;
}

function* piecesOfAll(records: readonly unknown[], pieceSize: number): Generator<Piece, void> {
  for (const record of records) yield* piecesOf(record, pieceSize);
}

export class Generation<Item> {
  readonly file: LogFile<Item>;
  readonly #folder: LogFolder<Item>;
  readonly #handlers: GenerationHandlers;
  readonly #pieces: Iterator<Piece, void>;
  readonly #sliceSize: number;
  readonly #syncBytes: number;
  /** The sequence of the compacted records, which supersede all earlier appends. */
  readonly sequence: number;
  /** Later appends that still have to be copied to this file. */
  #following: Item[] = [];
  #tailSize = 0;
  #batch = 0;
  #synced = 0;
  #syncedBytes = 0;
  #state: 'writing' | 'ready' | 'finishing' | 'dropped' = 'writing';

  constructor(
    folder: LogFolder<Item>,
    records: readonly unknown[],
    sequence: number,
    {
      pieceSize,
      generationSliceCharacters,
      generationSyncBytes,
    }: WalLimits & { readonly pieceSize: number },
    handlers: GenerationHandlers,
  ) {
    this.#folder = folder;
    this.#handlers = handlers;
    this.#pieces = piecesOfAll(records, pieceSize);
    this.#sliceSize = Math.min(generationSliceCharacters, 4 * pieceSize);
    this.#syncBytes = generationSyncBytes;
    this.sequence = sequence;
    this.file = folder.create();
  }

  start(): void {
    this.#advance();
  }

  get isReady(): boolean {
    return this.#state === 'ready';
  }

  /** Number of its last batch. */
  get batch(): number {
    return this.#batch;
  }

  /** Queues a copy of items appended to the old file. */
  follow(sequence: number, items: readonly Item[], size: number): void {
    if (sequence <= this.sequence) return;
    for (const item of items) this.#following.push(item);
    this.#tailSize += size;
  }

  /**
   * Writes the remaining appends and syncs. The old file must receive no more writes. On error, the
   * new file is removed.
   */
  complete(done: Done): void {
    this.#state = 'finishing';
    const end: Done = (error) => {
      if (error !== null) this.#remove();
      done(error);
    };
    // Written even if empty, because its header marks the earlier batches as synced.
    this.#writeTail((error) => {
      if (error === null) this.file.sync(end);
      else end(error);
    });
  }

  /** Durably renames the new file over the WAL. After an error, either file may be the WAL. */
  takeName(done: Done): void {
    this.#folder.rename(this.file, (error) => {
      if (error === null) this.#folder.sync(done);
      else done(error);
    });
  }

  /** Cancels the compaction, unless it is already completing. */
  drop(): void {
    const was = this.#state;
    if (was === 'finishing') return;
    this.#state = 'dropped';
    // Otherwise the file is removed when the in-flight call completes.
    if (was === 'ready') this.#remove();
  }

  #remove(): void {
    this.file.close();
    this.#folder.remove(this.file);
  }

  readonly #onDone = (error: Error | null): void => {
    if (this.#state === 'dropped') this.#remove();
    else if (error === null) this.#advance();
    else {
      this.#state = 'dropped';
      this.#remove();
      this.#handlers.onFailure(error);
    }
  };

  #advance(): void {
    // Sync incrementally, because one large sync would delay those of the old file.
    const needsSync = this.file.bytes - this.#syncedBytes > this.#syncBytes;
    if (!needsSync && this.#writePieces()) return;
    if (!needsSync && this.#tailSize > this.#sliceSize) {
      this.#writeTail(this.#onDone);
    } else if (this.#synced < this.#batch) {
      this.#sync();
    } else {
      this.#state = 'ready';
      this.#handlers.onReady();
    }
  }

  /**
   * Writes a slice small enough that serializing it does not block the event loop. Returns false if
   * no pieces remain.
   */
  #writePieces(): boolean {
    const items: Item[] = [];
    let size = 0;
    while (size < this.#sliceSize) {
      const { done, value } = this.#pieces.next();
      if (done === true) break;
      const taken = this.#folder.itemsOf([value]);
      size += this.#folder.sizeOf(taken);
      items.push(...taken);
    }
    if (items.length === 0) return false;
    this.#write({ items, size, arePieces: true }, this.#onDone);
    return true;
  }

  #writeTail(done: Done): void {
    const [items, size] = [this.#following, this.#tailSize];
    this.#following = [];
    this.#tailSize = 0;
    this.#write({ items, size, arePieces: false }, done);
  }

  #write(what: Pick<Batch<Item>, 'items' | 'size' | 'arePieces'>, done: Done): void {
    this.#batch += 1;
    this.file.write({ number: this.#batch, synced: this.#synced, ...what }, done);
  }

  #sync(): void {
    const batch = this.#batch;
    this.file.sync((error) => {
      this.#synced = batch;
      this.#syncedBytes = this.file.bytes;
      this.#onDone(error);
    });
  }
}
