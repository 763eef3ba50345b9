/**
 * Decodes the messages between nodes as they are sent, and keeps only the last few.
 *
 * Rules infer from the absence of messages. So by the time that a node can read a message, the sink
 * has been told either of its arrival, or that some traffic on its link is undecoded.
 */

import { isText } from '#reports/trace/message-text';
import type { WriteListener } from '../../sim/runtime/net/capture.ts';
import type { MessageSink, Receipt } from '../../system-kind/messages/message.ts';
import { messageBytesMax } from './backlog.ts';
import { contentOf, type Schemas } from './content.ts';
import { type Direction, inputOf, withLine } from './decoder-program.ts';
import type { DecoderSession } from './decoder-session.ts';
import { DecoderSplitter } from './decoder-splitter.ts';
import type { Decoded, Frame, Splitter } from './frame.ts';
import { startsGob } from './gob/frames.ts';
import { isUnfinishedMsgpack } from './msgpack.ts';
import { messagesIn } from './naming.ts';
import { Pairing } from './pairing.ts';
import { cachingRepeats } from './repeats.ts';
import { mayBecomeHttp, splittersFor } from './streams.ts';
import { hasFieldNames } from './values.ts';
import { WholeConnections } from './whole-connections.ts';

export interface LiveFormat extends Schemas {
  readonly decoder?: DecoderSession | undefined;
}

/** One direction of a connection. It holds no bytes, since it may outlive the connection. */
interface Progress {
  bytes: number;
  /** The writes since the last one that was understood. */
  stuckWrites: number;
  /** Whether those began like JSON, gob or MessagePack, and so may be one long message. */
  isFamiliar: boolean;
  /** Why it is not decoded any further. */
  abandoned?: string;
  /** Whether the sink knows that it may miss messages. */
  isReported?: true;
}

interface Connection {
  /** What the dialler wrote while the transport was unknown. */
  opening: Buffer[];
  splitters: (Splitter | undefined)[] | undefined;
  /** What the other end wrote meanwhile. */
  greeting: Buffer[];
  readonly progress: readonly [Progress, Progress];
  readonly pairing: Pairing;
}

const causes = {
  tls: 'encrypted with TLS',
  unknown: 'in an unknown format',
  doubtful: 'cut short by a crash or a pause, or in an unknown format',
  unended: 'read before the end of its connection, despite `framing: connection`',
  noProto: 'gRPC that `proto` does not describe',
  text: 'decoded as text, but mappings need a decoder that prints JSON',
  long: `in a message of over ${messageBytesMax / 2 ** 20} MiB`,
};

/** Less may be a handshake or a length. */
const unknownBytes = { least: 24, most: 2 ** 20 };

const lengthBytesMax = 8;

/** Single bytes are keep-alives or acknowledgements, and one write may hold several. */
const isKeepAlive = (chunk: Buffer): boolean =>
  (chunk.length <= 8 || chunk[0] === 0) && chunk.every((byte) => byte === chunk[0]);

/** Plain text in a request that a follower forwards. */
const isClientValue = ({ path, isGrpc, payload }: Frame): boolean =>
  path !== undefined &&
  !isGrpc &&
  isText(payload) &&
  payload[0] !== 0x7b &&
  !/raft|paxos|rpc|vote|append|snap|prepare|accept/i.test(path);

const isTls = (bytes: Buffer): boolean =>
  bytes[0] === 0x16 && bytes[1] === 3 && (bytes[2] ?? 9) <= 4 && bytes[5] === 1;

const noProgress = (): Progress => ({
  bytes: 0,
  stuckWrites: 0,
  isFamiliar: false,
});

export class LiveDecoder {
  readonly #format: LiveFormat;
  readonly #sink: MessageSink;
  readonly #connections = new WeakMap<object, Connection>();
  readonly #stuck = new Set<Progress>();
  readonly #undecoded = new Set<string>();
  readonly onWrite: WriteListener;
  /** Defined if the end of a connection delimits its message. Call it when a sender shuts down. */
  readonly onEnd: ((dialler: object, isResponse: boolean) => void) | undefined;

  constructor(format: LiveFormat, sink: MessageSink) {
    this.#format = {
      ...format,
      decodeGrpc: format.decodeGrpc && cachingRepeats(format.decodeGrpc),
    };
    this.#sink = sink;
    const whole =
      format.framing === 'connection'
        ? new WholeConnections(this.#onWrite, (direction) => {
            this.#undecoded.add(causes.unended);
            this.#sendUndecoded(direction, causes.unended);
          })
        : undefined;
    this.onWrite = whole?.onWrite ?? this.#onWrite;
    this.onEnd = whole?.onEnd.bind(whole);
  }

  /** Each continues "some traffic is". */
  undecoded(): string[] {
    return [...new Set([...this.#undecoded, ...(this.#stuck.size > 0 ? [causes.unknown] : [])])];
  }

  readonly #onWrite: WriteListener = ({ from, to }, written, dialler, isResponse = false) => {
    // The receiver may change its buffer.
    const bytes = Buffer.from(written);
    const connection = dialler && this.#connectionOf(dialler);
    const direction = { from, to, isResponse };
    const frames = connection
      ? this.#split(connection, bytes, direction)
      : [{ end: bytes.length, payload: bytes }];
    const inFlight: Receipt[] = [];
    for (const frame of frames) {
      for (const receipt of this.#send(frame, direction, connection?.pairing)) {
        if (frame.isLate) receipt.arrive('earlier');
        else inFlight.push(receipt);
      }
    }
    const checkRest = connection && this.#watchRest(connection, direction, bytes);
    if (inFlight.length === 0) return checkRest;
    return () => {
      for (const receipt of inFlight.splice(0)) receipt.arrive('now');
      checkRest?.();
    };
  };

  #send(frame: Frame, direction: Direction, pairing: Pairing | undefined): Receipt[] {
    const { from, to, isResponse } = direction;
    if (this.#isBlank(frame, isResponse)) return [];
    const [named, { name, value, problem }] = this.#decode(frame, direction);
    const request = isResponse ? pairing?.requestOf(frame, value) : undefined;
    const batch = messagesIn(named, name, value, isResponse);
    const receipts = batch.map(({ label, qualified, fields }) =>
      this.#sink({
        from,
        to,
        label,
        qualified,
        fields,
        request: batch.length > 1 ? undefined : request,
      }),
    );
    if (!isResponse) pairing?.add(frame, value, receipts.length > 1 ? undefined : receipts[0]);
    // A node learns nothing from itself, as when its gateway calls its gRPC server.
    if (value !== undefined || problem === undefined || from === to) return receipts;
    this.#undecoded.add(problem);
    if (isClientValue(frame)) return [];
    const route = isResponse || frame.isGrpc ? undefined : frame.name;
    return [{ arrive: () => this.#sendUndecoded(direction, problem, route) }];
  }

  #sendUndecoded({ from, to }: Direction, label: string, route?: string): void {
    if (from !== to)
      this.#sink({ from, to, label, fields: undefined, isUndecoded: true, route }).arrive('now');
  }

  /**
   * If the last write has left bytes that may hide a message, returns a check for its arrival. By
   * then, later writes have usually completed that message.
   */
  #watchRest(
    connection: Connection,
    direction: Direction,
    chunk: Buffer,
  ): (() => void) | undefined {
    const side = direction.isResponse ? 1 : 0;
    const [splitter, progress] = [connection.splitters?.[side], connection.progress[side]];
    const report = (cause: string): void => {
      if (!progress.isReported) this.#sendUndecoded(direction, cause);
      progress.isReported = true;
    };
    if (progress.abandoned !== undefined) report(progress.abandoned);
    if (progress.isReported || splitter === undefined || isKeepAlive(chunk)) return undefined;
    const written = progress.bytes;
    const isDoubtful = (): boolean =>
      this.#stuck.has(progress) ||
      splitter.doubtfulBytes - (progress.bytes - written) >
        (splitter.end === 0 ? unknownBytes.least : lengthBytesMax);
    return () => {
      if (isDoubtful()) report(causes.doubtful);
    };
  }

  /** An empty payload is a message only in protobuf. */
  #isBlank({ payload, isGrpc, name }: Frame, isResponse: boolean): boolean {
    if (payload.length > 0 || isGrpc) return false;
    return name !== undefined || !this.#format.decodeEnvelope?.(isResponse, payload);
  }

  #connectionOf(dialler: object): Connection {
    const known = this.#connections.get(dialler);
    if (known !== undefined) return known;
    const progress = [noProgress(), noProgress()] as const;
    const pairing = new Pairing();
    const created = { opening: [], greeting: [], splitters: undefined, progress, pairing };
    this.#connections.set(dialler, created);
    return created;
  }

  #split(connection: Connection, bytes: Buffer, direction: Direction): Frame[] {
    const { isResponse } = direction;
    const side = isResponse ? 1 : 0;
    const waiting = isResponse ? connection.greeting : connection.opening;
    waiting.push(bytes);
    connection.splitters ??= this.#recognize(connection, direction);
    if (connection.splitters === undefined) return [];
    const chunks = waiting.splice(0);
    const [splitter, progress] = [connection.splitters[side], connection.progress[side]];
    if (splitter === undefined) return [];
    const frames = chunks.flatMap((chunk) => {
      const found = this.#advance(splitter, progress, chunk);
      return chunk === bytes ? found : found.map((frame) => ({ ...frame, isLate: true }));
    });
    if (progress.abandoned) connection.splitters[side] = undefined;
    return frames;
  }

  #recognize(
    { opening, greeting, progress }: Connection,
    direction: Direction,
  ): Connection['splitters'] {
    const [sent, received] = [Buffer.concat(opening), Buffer.concat(greeting)];
    if (mayBecomeHttp(sent) && received.length < unknownBytes.least) return undefined;
    if (!isTls(sent)) return this.#splittersFor(sent, received, direction);
    this.#undecoded.add(causes.tls);
    for (const side of progress) side.abandoned = causes.tls;
    return [];
  }

  /** `direction` is that of any write on the connection. */
  #splittersFor(sent: Buffer, received: Buffer, direction: Direction): Splitter[] {
    const { splitters, isUnframed } = splittersFor(sent, received, this.#format);
    const { decoder } = this.#format;
    if (!isUnframed || decoder === undefined) return splitters;
    const reverse = { from: direction.to, to: direction.from, isResponse: !direction.isResponse };
    const sides = direction.isResponse ? [reverse, direction] : [direction, reverse];
    return splitters.map(
      (one, side) => new DecoderSplitter(one, decoder, sides[side] as Direction),
    );
  }

  #advance(splitter: Splitter, progress: Progress, chunk: Buffer): Frame[] {
    const before = splitter.end;
    const frames = splitter.split(chunk);
    progress.bytes += chunk.length;
    const pending = progress.bytes - splitter.end;
    if (splitter.end > before) {
      progress.stuckWrites = 0;
      this.#stuck.delete(progress);
      return frames;
    }
    if (!isKeepAlive(chunk)) progress.stuckWrites += 1;
    if (before === 0 && progress.stuckWrites < 3)
      progress.isFamiliar ||=
        chunk.subarray(0, 16).includes('{"') || startsGob(chunk) || isUnfinishedMsgpack(chunk);
    const isUnknown = before === 0 && !progress.isFamiliar;
    // A crash may cut a long message short, but that has few writes or large ones.
    const isLost = progress.stuckWrites > 8 && pending < 1024 * progress.stuckWrites;
    if (isLost || (isUnknown && progress.stuckWrites > 0 && pending >= unknownBytes.least))
      this.#stuck.add(progress);
    if (pending > (this.#stuck.has(progress) ? unknownBytes.most : messageBytesMax))
      progress.abandoned = pending > messageBytesMax ? causes.long : causes.unknown;
    if (progress.abandoned) this.#undecoded.add(progress.abandoned);
    return frames;
  }

  /** A decoder program gives a new frame, whose value may name the message. */
  #decode(frame: Frame, direction: Direction): [Frame, Decoded] {
    const { isResponse } = direction;
    const { decoder } = this.#format;
    const content = contentOf(frame, isResponse, this.#format);
    const { value, payload, encoding } = content;
    // Bytes of another format may happen to be valid MessagePack.
    const isDoubtful = Array.isArray(value) && !hasFieldNames(content) && !isText(payload);
    // Mappings that were written for a decoder of gob depend on its names.
    if (value !== undefined && !(decoder && (isDoubtful || (!frame.isRpc && startsGob(payload)))))
      return [frame, content];
    const reply = (payload.length > 0 && decoder?.(inputOf(direction, frame))) || { line: '' };
    const told = 'line' in reply ? withLine(frame, reply.line) : frame;
    if (told !== frame && typeof told.value === 'object') return [told, told];
    // A response such as `OK`, or the text of an error, hides no message.
    if (value !== undefined || (!frame.isGrpc && isResponse && isText(payload)))
      return [frame, content];
    // A library's messages are one-way, so their transport only acknowledges them.
    if (this.#format.library && isResponse && payload.length < unknownBytes.least)
      return [frame, {}];
    if ('problem' in reply) return [frame, { problem: `left to a decoder that ${reply.problem}` }];
    if (told !== frame) return [frame, { problem: causes.text }];
    if (encoding !== undefined) return [frame, { problem: `compressed with ${encoding}` }];
    return [
      frame,
      { problem: content.problem ?? (frame.isGrpc ? causes.noProto : causes.unknown) },
    ];
  }
}
