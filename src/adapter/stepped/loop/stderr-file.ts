/**
 * Captures the stderr of a stepped program in an unlinked file. When a response arrives, the file
 * has everything that was printed before it. A pipe could deliver those lines in a later step, or
 * in the next test.
 */

import { randomUUID } from 'node:crypto';
import { closeSync, ftruncateSync, openSync, readSync, unlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { maxLineLength } from '../contract.ts';

const chunk = Buffer.alloc(65_536);

export class StderrFile {
  readonly fd: number;
  readonly #decoder = new StringDecoder();
  #position = 0;

  constructor() {
    const path = join(tmpdir(), `dissent-stderr-${randomUUID()}`);
    this.fd = openSync(path, 'ax+', 0o600);
    unlinkSync(path);
  }

  /**
   * Returns the text that was printed since the last call. Truncating the file could lose a
   * concurrent write, so that is done only if the program `isIdle`, or has printed more than a step
   * may.
   */
  read(isIdle: boolean): string {
    let text = '';
    for (let count = chunk.length; count === chunk.length && text.length <= maxLineLength;) {
      count = readSync(this.fd, chunk, 0, chunk.length, this.#position);
      this.#position += count;
      if (count > 0) text += this.#decoder.write(chunk.subarray(0, count));
    }
    if (this.#position > (isIdle ? 0 : 4 * maxLineLength) || text.length > maxLineLength) {
      ftruncateSync(this.fd);
      this.#position = 0;
    }
    return text;
  }

  close(): void {
    closeSync(this.fd);
  }
}
