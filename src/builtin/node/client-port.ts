/**
 * The node's client listener. Clients connect through their proxy, and the harness directly. See
 * protocol.ts for the format.
 */

import type { Socket } from 'node:net';
import { type ClientRequest, type ClientResponse, tooLarge } from '#packages/core/kv/command';
import type { RequestId } from '../consensus/algorithm.ts';
import { decodeRequest } from './decode-request.ts';
import { errorMessage } from './error-message.ts';
import type { ControlRequest, ControlResponse } from './fault-hooks.ts';
import { encodeFrames, FrameDecoder, fitsFrame } from './frames.ts';
import { maxClientBufferedBytes } from './limits.ts';
import type { NodeStatus, ResponseFrame } from './protocol.ts';

export interface ClientPortParts {
  /** Longest request accepted, in bytes; a longer one is refused as a bad command. */
  readonly maxRequestBytes: number;
  /** `ClientPort.reply` is called with the same number later. */
  readonly onRequest: (request: RequestId, body: ClientRequest) => void;
  readonly status: () => NodeStatus;
  /** Handles fault injection requests. If absent, such a request closes the connection. */
  readonly control?: (request: ControlRequest) => ControlResponse;
  /** Output was queued, so `flush` must be called at the end of this event loop turn. */
  readonly queued: () => void;
  readonly log: (line: string) => void;
}

/** An indeterminate error, because the command may have been applied. */
const tooLong: ClientResponse = {
  kind: 'error',
  code: 'sequence-stale',
  detail: 'the answer is too long for a frame',
};

interface Client {
  readonly socket: Socket;
  queue: string[];
}

interface PendingRequest {
  readonly client: Client;
  readonly id: number;
}

export class ClientPort {
  readonly #parts: ClientPortParts;
  readonly #pending = new Map<RequestId, PendingRequest>();
  readonly #withQueue = new Set<Client>();
  #lastRequest = 0;

  constructor(parts: ClientPortParts) {
    this.#parts = parts;
  }

  /** The number of pending requests. */
  get waiting(): number {
    return this.#pending.size;
  }

  /** Serves one incoming connection for as long as it lasts. */
  accept(socket: Socket): void {
    const client: Client = { socket, queue: [] };
    const decoder = new FrameDecoder();
    const refuse = (why: string): void => {
      this.#parts.log(`ERROR closed a connection to the client port: ${why}`);
      socket.destroy();
    };
    const onFrame = (value: unknown, bytes: number): void => {
      if (!socket.destroyed && !this.#request(client, value, bytes)) {
        refuse('it sent something that is not a request');
      }
    };
    socket.on('data', (chunk: Buffer) => {
      try {
        decoder.push(chunk, onFrame);
      } catch (error) {
        refuse(errorMessage(error));
      }
    });
    socket.on('error', () => socket.destroy());
    socket.once('close', () => this.#withQueue.delete(client));
  }

  /** Queues the response until `flush`, if the client is still connected. */
  reply(request: RequestId, response: ClientResponse): void {
    const pending = this.#pending.get(request);
    if (pending === undefined)
      throw new Error(`request ${request} was answered before or never made`);
    this.#pending.delete(request);
    this.#send(pending.client, { id: pending.id, body: response });
  }

  /** Sends the queued responses, with one write per connection. */
  flush(): void {
    for (const client of this.#withQueue) {
      client.socket.write(encodeFrames(client.queue));
      client.queue = [];
      if (client.socket.writableLength > maxClientBufferedBytes) {
        this.#parts.log('ERROR closed the connection of a client that does not read its answers');
        client.socket.destroy();
      }
    }
    this.#withQueue.clear();
  }

  /** Returns false for a frame that permits no response. */
  #request(client: Client, value: unknown, bytes: number): boolean {
    const decoded = decodeRequest(value);
    if (decoded.kind === 'alien') return false;
    const { id } = decoded;
    if (decoded.kind === 'status') {
      this.#send(client, { id, body: { kind: 'status', status: this.#parts.status() } });
    } else if (decoded.kind === 'control') {
      if (this.#parts.control === undefined) return false;
      this.#send(client, { id, body: this.#parts.control(decoded.body) });
    } else if (bytes > this.#parts.maxRequestBytes) {
      const detail = `${tooLarge}: it has ${bytes} bytes; at most ${this.#parts.maxRequestBytes}`;
      this.#send(client, { id, body: { kind: 'error', code: 'bad-command', detail } });
    } else {
      this.#lastRequest += 1;
      this.#pending.set(this.#lastRequest, { client, id });
      this.#parts.onRequest(this.#lastRequest, decoded.body);
    }
    return true;
  }

  #send(client: Client, frame: ResponseFrame): void {
    if (client.socket.destroyed) return;
    const text = JSON.stringify(frame);
    client.queue.push(fitsFrame(text) ? text : JSON.stringify({ id: frame.id, body: tooLong }));
    this.#withQueue.add(client);
    this.#parts.queued();
  }
}
