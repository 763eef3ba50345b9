/**
 * Calls a decoder program synchronously, because a message may trigger a fault before virtual time
 * advances. The program serves all tests of this process, and ends when its input is closed.
 *
 * A thread supervises the program. It is reached through pipes, which also work in a branch: a fork
 * has neither the threads of its process nor their memory.
 */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, openSync, readSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import host from 'node:process';
import { Worker } from 'node:worker_threads';
import { messageOf } from '#packages/core/errors';
import type { DecoderProgram } from '../../system-kind/message-format.ts';
import { type DecoderLimits, defaultLimits } from './decoder-process.ts';

export type DecoderReply = { readonly line: string } | { readonly problem: string };

/** Sends one line to a user's running decoder, and blocks until it replies. */
export type DecoderSession = (input: string) => DecoderReply;

/** What the thread that runs a user's decoder starts with. */
export interface SessionData {
  readonly program: DecoderProgram;
  readonly limits: DecoderLimits;
  /**
   * Descriptors of pipes. Each line has the ID of its call, a space, and the input or the reply.
   */
  readonly requests: number;
  readonly replies: number;
  readonly started: Int32Array;
}

/** Heartbeats repeat. */
const cached = { inputs: 4096, characters: 1000 };

const verifiedReplies = 16;

/** For the thread to start on a loaded machine. */
const graceMs = 60_000;

/** Returns this thread's ends of the pipes. */
function startThread(program: DecoderProgram, limits: DecoderLimits): [number, number] {
  const folder = mkdtempSync(join(tmpdir(), 'dissent-decoder-'));
  try {
    const [requests, replies] = [join(folder, 'requests'), join(folder, 'replies')];
    execFileSync('mkfifo', [requests, replies]);
    const started = new Int32Array(new SharedArrayBuffer(4));
    const workerData: SessionData = {
      program,
      limits,
      started,
      requests: openSync(requests, 'r+'),
      replies: openSync(replies, 'r+'),
    };
    const thread = new URL(import.meta.resolve('#src/run/messages/decoder-thread'));
    new Worker(thread, { workerData }).unref();
    if (Atomics.wait(started, 0, 0, graceMs) === 'timed-out')
      throw new Error('its thread did not start');
    return [openSync(requests, 'w'), openSync(replies, 'r')];
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** A branch that was killed may have left a part of its call in either pipe. */
function callsThrough([requests, replies]: readonly [number, number]): DecoderSession {
  const buffer = Buffer.alloc(2 ** 16);
  let calls = 0;
  return (input) => {
    const id = `${host.pid}.${calls++} `;
    writeFileSync(requests, `\0\n${id}${input}\n`);
    const chunks: Buffer[] = [];
    for (let size = readSync(replies, buffer); size > 0; size = readSync(replies, buffer)) {
      chunks.push(Buffer.copyBytesFrom(buffer, 0, size));
      if (buffer[size - 1] !== 0x0a) continue;
      const line = Buffer.concat(chunks.splice(0)).toString().split('\n').at(-2);
      if (line?.startsWith(id)) return JSON.parse(line.slice(id.length));
    }
    return { problem: 'did not respond' };
  };
}

/**
 * Starts a user's decoder for synchronous calls. Call it outside a run. After a problem, every
 * input gets that problem.
 */
export function decoderSession(program: DecoderProgram, limits = defaultLimits): DecoderSession {
  let request: DecoderSession;
  try {
    request = callsThrough(startThread(program, limits));
  } catch (error) {
    return () => ({ problem: `could not be started: ${messageOf(error)}` });
  }
  const known = new Map<string, DecoderReply>();
  let received = 0;
  let failure: DecoderReply | undefined;
  /** A surplus line would give each message the fields of the one before. */
  const verified = (input: string): DecoderReply => {
    const reply = request(input);
    if ('problem' in reply || ++received > verifiedReplies) return reply;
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
