/**
 * Reassembles the records of a WAL file from its batches. A compacted file starts with records that
 * are split into pieces.
 */

import { Joiner, type Piece } from '../consensus/pieces.ts';
import { WalCorrupt } from './log-file.ts';

export class LogRecords {
  readonly #records: unknown[] = [];
  readonly #joiner = new Joiner();
  #isOpen = false;

  add(value: unknown, isPiece: boolean): void {
    if (isPiece) {
      this.#joiner.push(value as Piece);
      this.#isOpen = !this.#joiner.isWhole;
      if (!this.#isOpen) this.#records.push(this.#joiner.take());
    } else this.#records.push(value);
  }

  /**
   * Throws WalCorrupt if the file, of length `offset`, ends within a record. That cannot be a torn
   * write, because the file was renamed only after all pieces were synced.
   */
  all(offset: number): readonly unknown[] {
    if (this.#isOpen) throw new WalCorrupt(offset, 'the log ends within a record');
    return this.#records;
  }
}
