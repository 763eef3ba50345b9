/** The packets of GDB's remote protocol, on a blocking descriptor. */

import { readSync, writeSync } from 'node:fs';
import { heartbeat } from '../../kernel/turns.ts';

export const packetBytes = 0x8000;

export const toHex = (text: string): string => Buffer.from(text).toString('hex');
export const fromHex = (digits = ''): number => Number.parseInt(digits, 16);

const escaped = (character: string): string =>
  `}${String.fromCharCode(character.charCodeAt(0) ^ 0x20)}`;

/** What another process needs to take over the descriptor. */
export interface ConnectionState {
  readonly unread: string;
  readonly acknowledges: boolean;
}

export class GdbConnection {
  readonly #fd: number;
  readonly #chunk = Buffer.alloc(packetBytes);
  #unread: string;
  #acknowledges: boolean;

  constructor(fd: number, state: ConnectionState = { unread: '', acknowledges: true }) {
    this.#fd = fd;
    this.#unread = state.unread;
    this.#acknowledges = state.acknowledges;
  }

  get state(): ConnectionState {
    return { unread: this.#unread, acknowledges: this.#acknowledges };
  }

  /** gdb ignores a stray acknowledgement, but the parent process waits for it. */
  announce(): void {
    this.#write('+');
  }

  /** `text` has one character for each byte. */
  send(text: string): void {
    const body = text.replace(/[#$}*]/g, escaped);
    const sum = Buffer.from(body, 'latin1').reduce((a, b) => a + b, 0) & 0xff;
    this.#write(`$${body}#${sum.toString(16).padStart(2, '0')}`);
  }

  /** Only while gdb waits for a stop. */
  print(line: string): void {
    this.send(`O${toHex(`${line}\n`)}`);
  }

  /** Undefined once the peer has gone, or has sent more than a packet can hold. */
  receive(): string | undefined {
    Atomics.add(heartbeat, 0, 1);
    for (;;) {
      const found = /\$([^#$]*)#../s.exec(this.#unread);
      if (found !== null) {
        this.#unread = this.#unread.slice(found.index + found[0].length);
        if (this.#acknowledges) this.#write('+');
        if (found[1] === 'QStartNoAckMode') this.#acknowledges = false;
        return found[1];
      }
      const size = this.#transfer(() => readSync(this.#fd, this.#chunk));
      if (size === 0 || this.#unread.length > 2 * packetBytes) return undefined;
      this.#unread += this.#chunk.toString('latin1', 0, size);
    }
  }

  #write(text: string): void {
    const bytes = Buffer.from(text, 'latin1');
    for (let sent = 0; sent < bytes.length;) {
      const size = this.#transfer(() => writeSync(this.#fd, bytes, sent));
      if (size === 0) return;
      sent += size;
    }
  }

  /** 0 once the peer has gone. */
  #transfer(call: () => number): number {
    for (;;) {
      try {
        return call();
      } catch (error) {
        const { code } = error as NodeJS.ErrnoException;
        if (code === 'EPIPE' || code === 'ECONNRESET') return 0;
        if (code !== 'EINTR') throw error;
      }
    }
  }
}
