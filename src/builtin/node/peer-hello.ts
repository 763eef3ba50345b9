/**
 * The handshake frame that identifies both ends of a peer connection. Only PeerMessage frames
 * follow, in one direction.
 */

import type { NodeId } from '../consensus/algorithm.ts';
import type { PeerMessage } from '../consensus/replica.ts';
import type { Signatures } from '../consensus/signatures.ts';

/** The version of the peer protocol. Increment it on any change. */
const peerProtocol = 1;

export interface PeerHello {
  readonly kind: 'hello';
  readonly protocol: number;
  readonly node: NodeId;
  /** The intended recipient, so that a misrouted link is detected at once. */
  readonly to: NodeId;
  readonly incarnation: number;
  /** Numbers this incarnation's connections on this link. The latest one wins. */
  readonly connection: number;
  /** Authenticates `node` in Byzantine fault-tolerant algorithms, to prevent impersonation. */
  readonly signature?: string;
}

const signedText = ({ node, to, incarnation, connection }: PeerHello): string =>
  `hello ${node} ${to} ${incarnation} ${connection}`;

export function hello(
  node: NodeId,
  to: NodeId,
  incarnation: number,
  connection: number,
  signatures?: Signatures,
): PeerHello {
  const frame = {
    kind: 'hello',
    protocol: peerProtocol,
    node,
    to,
    incarnation,
    connection,
  } as const;
  return signatures === undefined
    ? frame
    : { ...frame, signature: signatures.sign(signedText(frame)) };
}

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns the validated hello, or the reason for rejecting it. */
export function readHello(
  value: unknown,
  self: NodeId,
  members: readonly NodeId[],
  signatures?: Signatures,
): PeerHello | string {
  if (!isRecord(value) || value['kind'] !== 'hello') return 'it did not begin with a hello';
  const { protocol, node, to, incarnation, connection, signature } = value;
  if (protocol !== peerProtocol)
    return `it speaks protocol ${JSON.stringify(protocol)}, this node ${peerProtocol}`;
  if (typeof node !== 'string' || node === self || !members.includes(node)) {
    return `it says that it is ${JSON.stringify(node)}, which is no peer of ${self}`;
  }
  if (to !== self) return `${node} meant to reach ${JSON.stringify(to)}, and this is ${self}`;
  if (typeof incarnation !== 'number' || typeof connection !== 'number') {
    return `${node} did not say which incarnation and connection it is`;
  }
  const frame = hello(node, self, incarnation, connection);
  const isAuthentic =
    signatures === undefined ||
    (typeof signature === 'string' && signatures.isBy(node, signedText(frame), signature));
  return isAuthentic ? frame : `it says that it is ${node}, and cannot prove it`;
}

/** Peers run the same code, so only the outermost shape is checked. */
export function isPeerMessage(value: unknown): value is PeerMessage {
  if (!isRecord(value)) return false;
  const { kind } = value;
  return kind === 'algorithm' || kind === 'forward' || kind === 'forwarded';
}
