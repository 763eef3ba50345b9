/**
 * Messages from one process to another, in a file that all copies of a worker inherit. Unlike a
 * pipe it never blocks, and a sender that is killed leaves nothing to drain.
 */

import { fstatSync, ftruncateSync, readSync, writeSync } from 'node:fs';
import { deserialize, serialize } from 'node:v8';
import { call } from './linux.ts';

const MFD_CLOEXEC = 1;
const headerBytes = 4;

export class Mailbox<Message> {
  readonly #fd = call('memfd_create', Buffer.from('dissent\0'), MFD_CLOEXEC);
  #readBytes = 0;

  send(message: Message): void {
    const frame = Buffer.concat([Buffer.alloc(headerBytes), serialize(message)]);
    frame.writeUInt32LE(frame.length - headerBytes);
    const { size } = fstatSync(this.#fd);
    for (let sent = 0; sent < frame.length;) {
      sent += writeSync(this.#fd, frame, sent, frame.length - sent, size + sent);
    }
  }

  /** The complete messages that this process has not taken yet. */
  *take(): Generator<Message> {
    for (;;) {
      const header = this.#read(this.#readBytes, headerBytes);
      const body = header && this.#read(this.#readBytes + headerBytes, header.readUInt32LE());
      if (body === undefined) return;
      this.#readBytes += headerBytes + body.length;
      yield deserialize(body);
    }
  }

  clear(): void {
    ftruncateSync(this.#fd);
    this.rewind();
  }

  /** After another process has cleared it. */
  rewind(): void {
    this.#readBytes = 0;
  }

  #read(at: number, size: number): Buffer | undefined {
    const bytes = Buffer.alloc(size);
    return readSync(this.#fd, bytes, 0, size, at) === size ? bytes : undefined;
  }
}
