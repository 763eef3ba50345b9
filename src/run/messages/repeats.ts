/** Most messages are broadcast or retransmitted, and need to be decoded only once. */

import type { DecodeGrpc } from '../../system-kind/message-format.ts';

/** A leader may have a different message for each follower, and gets their responses. */
const recentMax = 12;
const bytesMax = 2 ** 20;

/**
 * Wraps a decoder with a cache. A recent message gives the same object again, which must not be
 * changed.
 */
export function cachingRepeats(decode: DecodeGrpc): DecodeGrpc {
  const recent: { path: string; isResponse: boolean; bytes: Buffer; value: unknown }[] = [];
  return (path, isResponse, bytes) => {
    const known = recent.find(
      (one) =>
        one.bytes.length === bytes.length &&
        one.isResponse === isResponse &&
        one.path === path &&
        one.bytes.equals(bytes),
    );
    if (known !== undefined) return known.value;
    const value = decode(path, isResponse, bytes);
    if (bytes.length <= bytesMax)
      recent.unshift({ path, isResponse, bytes: Buffer.from(bytes), value });
    if (recent.length > recentMax) recent.pop();
    return value;
  };
}
