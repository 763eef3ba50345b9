/**
 * Calls a decoder program synchronously, because a message may trigger a fault before virtual time
 * advances. The program serves all tests of this process, and ends when its input is closed.
 */

import {
  MessageChannel,
  type MessagePort,
  receiveMessageOnPort,
  Worker,
} from 'node:worker_threads';
import type { DecoderProgram } from '../../system-kind/message-format.ts';
import { type DecoderLimits, defaultLimits } from './decoder-process.ts';

export type DecoderReply = { readonly line: string } | { readonly problem: string };

export type DecoderSession = (input: string) => DecoderReply;

export interface SessionData {
  readonly program: DecoderProgram;
  readonly limits: DecoderLimits;
  readonly port: MessagePort;
  /** Counts them. */
  readonly replies: Int32Array;
}

/** Heartbeats repeat. */
const cached = { inputs: 4096, characters: 1000 };

const verifiedReplies = 32;

/** For the thread to start on a loaded machine. */
const graceMs = 60_000;

/** Call it outside a run. After a problem, every input gets that problem. */
export function decoderSession(program: DecoderProgram, limits = defaultLimits): DecoderSession {
  const { port1: own, port2: port } = new MessageChannel();
  const replies = new Int32Array(new SharedArrayBuffer(4));
  const workerData: SessionData = { program, limits, port, replies };
  const thread = new URL(import.meta.resolve('#src/run/messages/decoder-thread'));
  new Worker(thread, { workerData, transferList: [port] }).unref();
  const known = new Map<string, DecoderReply>();
  let received = 0;
  let failure: DecoderReply | undefined;
  const request = (input: string): DecoderReply => {
    own.postMessage(input);
    // The notification of the previous reply may come late.
    while (Atomics.wait(replies, 0, received, limits.timeoutMs + graceMs) === 'ok');
    received += 1;
    return receiveMessageOnPort(own)?.message ?? { problem: 'did not respond' };
  };
  /** A surplus line would give each message the fields of the one before. */
  const verified = (input: string): DecoderReply => {
    const reply = request(input);
    if ('problem' in reply || received > verifiedReplies) return reply;
    const again = request(input);
    return 'problem' in again || again.line === reply.line
      ? again
      : { problem: 'printed different lines for the same input' };
  };
  return (input) => {
    const reply = failure ?? known.get(input) ?? verified(input);
    if ('problem' in reply) failure = reply;
    if (known.size === cached.inputs) known.clear();
    if (input.length <= cached.characters) known.set(input, reply);
    return reply;
  };
}
