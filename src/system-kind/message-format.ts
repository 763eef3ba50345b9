/** What a system declares about the messages between its nodes. */

import type { RaftLibrary } from './messages/raftpb.ts';

/** The length that precedes each message on a TCP connection. It does not count itself. */
export const framings = ['u32be', 'u32le', 'u64be', 'u64le', 'u16be', 'u16le', 'varint'] as const;
export type Framing = (typeof framings)[number];

/**
 * With `connection`, each direction of a connection carries one message, which its end delimits.
 */
export const declarableFramings = [...framings, 'connection'] as const;
export type DeclaredFraming = (typeof declarableFramings)[number];

/** Returns the fields of a gRPC message, or undefined for an unknown method. May throw. */
export type DecodeGrpc = (path: string, isResponse: boolean, bytes: Uint8Array) => unknown;

/** For protobuf outside gRPC. Returns undefined for bytes that are no such message. */
export type DecodeEnvelope = (
  isResponse: boolean,
  bytes: Uint8Array,
) => { readonly name: string; readonly value: unknown } | undefined;

export interface DecoderProgram {
  readonly words: readonly string[];
  readonly cwd: string;
}

/** What tells where the messages of a stream end. */
export interface StreamFormat {
  readonly framing?: DeclaredFraming | undefined;
  /** From a preset of `events.messages`. */
  readonly library?: RaftLibrary | undefined;
}

export interface MessageFormat extends StreamFormat {
  /** Throws if the `.proto` files cannot be loaded. */
  readonly loadProto?: (() => DecodeGrpc) | undefined;
  readonly loadEnvelope?: (() => DecodeEnvelope) | undefined;
  readonly decoder?: DecoderProgram | undefined;
}
