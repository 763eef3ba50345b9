/**
 * A disk-only baseline: an upper bound for any three-node cluster on one host. The puts of an event
 * loop turn are written to three files, and complete once two are synced.
 */

import { closeSync, fdatasync, fsyncSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Answered, type Pipe, Writer } from './pipe.ts';

interface Put {
  readonly text: string;
  readonly answered: Answered;
}

/** Preallocated and reused, so that no sync has to record a new size. */
const fileBytes = 8 * 1024 * 1024;

export class BareDisk implements Disposable {
  readonly #directory = mkdtempSync(join(tmpdir(), 'dissent-disk-'));
  readonly #files = ['n1', 'n2', 'n3'].map((name) => openSync(join(this.#directory, name), 'w+'));
  #offset = 0;

  constructor() {
    for (const file of this.#files) {
      writeSync(file, Buffer.alloc(fileBytes));
      fsyncSync(file);
    }
  }

  connect(): Pipe {
    const writer = new Writer<Put>((puts) => this.#write(puts));
    return {
      put: (_, key, value, answered) => writer.push({ text: key + value, answered }),
      get: (_client, _key, answered) => answered(true),
      close: () => {},
    };
  }

  #write(puts: readonly Put[]): void {
    const bytes = Buffer.from(puts.map(({ text }) => text).join(''));
    if (this.#offset + bytes.length > fileBytes) this.#offset = 0;
    let synced = 0;
    for (const file of this.#files) {
      writeSync(file, bytes, 0, bytes.length, this.#offset);
      fdatasync(file, (error) => {
        synced += 1;
        if (synced === 2) for (const { answered } of puts) answered(error === null);
      });
    }
    this.#offset += bytes.length;
  }

  [Symbol.dispose](): void {
    for (const file of this.#files) closeSync(file);
    rmSync(this.#directory, { recursive: true });
  }
}
