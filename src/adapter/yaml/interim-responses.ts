/**
 * A client must skip any interim response (RFC 9110, 15.2). Undici closes the connection at 100
 * Continue instead, and has no option for that.
 */

import { Socket } from 'node:net';

// An import would also load Node's own copy of undici.
const { maxHeaderSize } = process.getBuiltinModule('node:http');

/** 101 Switching Protocols is final. */
const interimStatus = /^HTTP\/1\.\d 1(?!01)/;
const statusBytes = 'HTTP/1.1 100'.length;

/** Drops interim responses from what it receives. Requests must not be pipelined. */
export class FinalResponseSocket extends Socket {
  /** The bytes that are held back, until the final response begins. */
  #held: Buffer | undefined;

  /** Call it before each request. */
  expectResponse(): void {
    this.#held = Buffer.alloc(0);
  }

  override push(chunk: Buffer | null): boolean {
    if (this.#held === undefined || chunk === null) return super.push(chunk);
    let rest = this.#held.length === 0 ? chunk : Buffer.concat([this.#held, chunk]);
    while (rest.length >= statusBytes) {
      if (!interimStatus.test(rest.toString('latin1', 0, statusBytes))) return this.#release(rest);
      const end = rest.indexOf('\r\n\r\n');
      if (end < 0) break;
      rest = rest.subarray(end + 4);
    }
    // The parser rejects it.
    if (rest.length > maxHeaderSize) return this.#release(rest);
    this.#held = rest;
    return true;
  }

  #release(bytes: Buffer): boolean {
    this.#held = undefined;
    return super.push(bytes);
  }
}
