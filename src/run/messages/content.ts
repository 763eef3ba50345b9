/** Decodes the payload of a frame, alike for diagrams and for `events.messages`. */

import type { DecodeEnvelope, DecodeGrpc, StreamFormat } from '../../system-kind/message-format.ts';
import { payloadOf } from './body.ts';
import type { Frame } from './frame.ts';
import { raftValueIn } from './raftpb-frames.ts';
import { decodeValue, hasFieldNames } from './values.ts';

/** What an adapter declares for decoding its messages. */
export interface Schemas extends StreamFormat {
  readonly decodeGrpc?: DecodeGrpc | undefined;
  readonly decodeEnvelope?: DecodeEnvelope | undefined;
}

/**
 * A frame's payload and its decoded value. It has no value if its format is unknown, and an
 * encoding if it is still compressed.
 */
export type Content = Pick<Frame, 'name' | 'value' | 'payload' | 'encoding' | 'problem'>;

/** Decompresses a frame, and decodes it by the adapter's schemas or else by its content. */
export function contentOf(frame: Frame, isResponse: boolean, schemas: Schemas): Content {
  const { value, isGrpc, path = '', encoding } = frame;
  if (value !== undefined) return { value, payload: frame.payload };
  const payload = payloadOf(frame);
  if (encoding !== undefined && payload.length > 0 && payload === frame.payload)
    return { payload, encoding };
  const ofLibrary = schemas.library && raftValueIn(schemas.library, payload);
  if (ofLibrary !== undefined) return { payload, value: ofLibrary };
  try {
    const known = isGrpc && schemas.decodeGrpc?.(path, isResponse, payload);
    if (known !== undefined) return { payload, value: known };
  } catch {
    // It may be gRPC with another codec.
  }
  const found = decodeValue(payload);
  // A few bytes of protobuf may happen to be valid MessagePack.
  const isSettled =
    isGrpc || (payload.length === 0 && frame.name !== undefined) || (found && hasFieldNames(found));
  return {
    payload,
    problem: frame.problem,
    ...((!isSettled && schemas.decodeEnvelope?.(isResponse, payload)) || found),
  };
}
