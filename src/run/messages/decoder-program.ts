/** The protocol of an adapter's decoder program, which docs/messages.md describes. */

import { hash } from 'node:crypto';
import { z } from 'zod';
import { parseJson } from '#reports/trace/message-text';
import type { DecoderProgram } from '../../system-kind/message-format.ts';
import { payloadOf } from './body.ts';
import { runDecoder } from './decoder-process.ts';
import { type Frame, framed } from './frame.ts';
import type { Stream } from './streams.ts';

const streamOutput = z.array(
  z.object({ length: z.int().positive(), message: z.unknown().optional() }),
);

export type Direction = Pick<Stream, 'from' | 'to' | 'isResponse'>;

/**
 * Returns the JSON line that a user's decoder gets for a frame, or without one for the whole
 * stream.
 */
export const inputOf = (
  { from, to, isResponse, bytes }: Direction & Partial<Stream>,
  frame?: Frame,
): string =>
  JSON.stringify({
    kind: frame === undefined ? 'stream' : 'message',
    from,
    to,
    isResponse,
    path: frame?.path,
    hex: (frame ? payloadOf(frame) : bytes)?.toString('hex'),
  });

/** V8 hashes long strings only by their length, so they make slow keys. */
const keyOf = (input: string): string => hash('sha256', input, 'base64');

/** Compressed messages may be far larger than the capture. */
const inputCharactersMax = 256 * 2 ** 20;

/** The first distinct ones, by key. */
function inputsOf(streams: readonly Stream[]): Map<string, string> {
  const inputs = new Map<string, string>();
  let room = inputCharactersMax;
  for (const stream of streams) {
    const frames = stream.frames.filter(({ payload }) => payload.length > 0);
    for (const frame of stream.isUnframed ? [undefined] : frames) {
      const input = inputOf(stream, frame);
      room -= input.length;
      if (room < 0) return inputs;
      inputs.set(keyOf(input), input);
    }
  }
  return inputs;
}

/** The first word of a text names the message, as in the output of Rust's `Debug`. */
function withMessage(frame: Frame, message: unknown): Frame {
  if (message === undefined || message === null || message === '') return frame;
  if (typeof message !== 'string') return { ...frame, value: message };
  const [name = ''] = /^\p{L}[\p{L}\p{N}_.:-]*/u.exec(message) ?? [];
  return { ...frame, name: name || frame.name, value: message.slice(name.length).trim() };
}

/** Returns the frame with the message that a user's decoder has printed for it. */
export const withLine = (frame: Frame, line: string): Frame =>
  withMessage(frame, line === 'null' ? '' : (parseJson(line) ?? line));

/**
 * Returns the frames that a decoder's line lists, or undefined if it does not describe the stream.
 */
export function framesIn(bytes: Buffer, line: string): Frame[] | undefined {
  let end = 0;
  const frames = streamOutput.safeParse(parseJson(line)).data?.map(({ length, message }) => {
    end += length;
    return withMessage({ end, payload: bytes.subarray(end - length, end) }, message);
  });
  return end <= bytes.length ? frames : undefined;
}

/**
 * Decodes the streams with a user's decoder, and passes its problems to `note`. What the program
 * does not decode stays as it is.
 */
export async function applyDecoder(
  program: DecoderProgram,
  streams: readonly Stream[],
  note: (text: string) => void,
  signal?: AbortSignal,
): Promise<readonly Stream[]> {
  const inputs = inputsOf(streams);
  if (inputs.size === 0) return streams;
  const blame = (problem: string): void =>
    note(`The decoder \`${program.words.join(' ')}\` ${problem}`);
  const { lines, problem } = await runDecoder(program, [...inputs.values()], signal).catch(
    ({ message }: Error) => ({ lines: [], problem: `could not be started: ${message}` }),
  );
  if (problem !== undefined) blame(problem);
  const outputs = new Map(inputs.keys().map((key, i) => [key, lines[i]?.trim()]));
  return streams.map((stream) => {
    if (!stream.isUnframed) {
      const frames = stream.frames.map((frame) => {
        const line = outputs.get(keyOf(inputOf(stream, frame))) ?? '';
        return withLine(frame, line);
      });
      return { ...stream, frames };
    }
    const frames = framesIn(stream.bytes, outputs.get(keyOf(inputOf(stream))) || '[]');
    if (frames === undefined) {
      blame(
        'must split a stream into [{"length", "message"}, …], unless the adapter sets `framing`',
      );
    }
    return frames?.length ? { ...stream, ...framed(frames) } : stream;
  });
}
