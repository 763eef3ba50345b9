/**
 * The Byzantine behaviours of a PBFT replica. Each alters a correct replica's messages, and can
 * sign only with its own key.
 */

import type { ClientResponse } from '../../../packages/core/kv/command.ts';
import type { NodeId, RandomSource } from '../../../src/builtin/consensus/algorithm.ts';
import type { Signatures } from '../../../src/builtin/consensus/signatures.ts';
import type {
  Batch,
  Call,
  Checkpoint,
  Commit,
  PbftMessage,
  Prepare,
  Statement,
  ViewChange,
} from './messages.ts';
import { primaryOf, quorumOf } from './quorums.ts';
import { digestOf, signedBy, type Unsigned } from './statements.ts';

/** The context available to a Byzantine replica. */
export interface ByzantineContext {
  readonly self: NodeId;
  readonly members: readonly NodeId[];
  readonly keys: Signatures;
  readonly random: RandomSource;
  /** The peers that receive different messages from the rest. */
  readonly others: ReadonlySet<NodeId>;
  /** Authentic messages recorded for replay. */
  readonly heard: PbftMessage[];
  /** The votes that it has already echoed. */
  readonly agreed: Set<string>;
}

export interface Lie {
  readonly about: string;
  /** Replaces an outgoing message. */
  readonly send?: (
    liar: ByzantineContext,
    message: PbftMessage,
    to: NodeId,
  ) => readonly PbftMessage[];
  /** Returns extra messages for the sender of an incoming one. */
  readonly hear?: (liar: ByzantineContext, message: PbftMessage) => readonly PbftMessage[];
  /** Replaces a client response. */
  readonly answer?: (response: ClientResponse) => ClientResponse;
}

const sign = <T extends Unsigned>({ keys, self }: ByzantineContext, statement: T) =>
  signedBy(keys, self, statement);

function signAgain<T extends Statement>(liar: ByzantineContext, statement: T): T {
  const { by: _, signature: __, ...unsigned } = statement;
  return sign(liar, unsigned as unknown as Unsigned) as unknown as T;
}

const wrong = (digest: string): string => `${digest}0`;

/** A conflicting batch whose client signatures are still valid. */
const otherBatch = (batch: Batch): Batch => (batch.length > 1 ? batch.toReversed() : []);

/** Deterministic, so that Byzantine replicas collude on the same wrong response. */
function wrongResponse(response: ClientResponse): ClientResponse {
  if (response.kind !== 'ok') return { kind: 'ok', result: null };
  const { result } = response;
  if (typeof result === 'number') return { kind: 'ok', result: result + 1 };
  if (typeof result === 'boolean') return { kind: 'ok', result: !result };
  return { kind: 'ok', result: result === null ? 0 : null };
}

/** Votes for whatever the sender voted for. */
function echoVotes(
  liar: ByzantineContext,
  message: PbftMessage,
): readonly (Prepare | Commit | Checkpoint)[] {
  if (message.kind === 'checkpoint') {
    const { by, sequence, digest } = message;
    const name = `${by} ${sequence} ${digest}`;
    if (liar.agreed.has(name)) return [];
    liar.agreed.add(name);
    return [sign(liar, { kind: 'checkpoint', sequence, digest })];
  }
  if (message.kind !== 'prePrepare' && message.kind !== 'prepare' && message.kind !== 'commit') {
    return [];
  }
  const { by, view, sequence, digest } = message;
  const order = { view, sequence, digest };
  const name = `${by} ${view} ${sequence} ${digest}`;
  // Echo only once, or two Byzantine replicas would loop forever.
  if (liar.agreed.has(name)) return [];
  liar.agreed.add(name);
  return [sign(liar, { kind: 'prepare', ...order }), sign(liar, { kind: 'commit', ...order })];
}

/** The next view in which this replica is primary. */
function ownView({ self, members }: ByzantineContext, after: number): number {
  let view = after + 1;
  while (primaryOf(view, members) !== self) view += 1;
  return view;
}

const emptyViewChange = (liar: ByzantineContext, view: number): ViewChange =>
  sign(liar, { kind: 'viewChange', view, stable: 0, proof: [], prepared: [] });

const copies = <T>(liar: ByzantineContext, statement: T): readonly T[] =>
  Array.from({ length: quorumOf(liar.members.length) }, () => statement);

const corrupted = (message: PbftMessage): PbftMessage =>
  'signature' in message
    ? { ...message, signature: `${message.signature.slice(0, -1)}_` }
    : message;

/** Replaces the first command with one that its client never sent. */
function withForgedRequest(batch: Batch): Batch {
  const [first, ...rest] = batch;
  if (first?.kind !== 'command') return batch;
  const command = { f: 'write', key: Object(first.command).key, value: 'invented' };
  return [{ ...first, command } as Call, ...rest];
}

function malformed({ random }: ByzantineContext, message: PbftMessage): PbftMessage {
  const fields = Object.entries(message);
  const lost = 1 + random.below(fields.length - 1);
  const values = [null, -1, 'x', [null], {}];
  return Object.fromEntries(
    fields.map(([name, value], i) => [name, i === lost ? values[random.below(5)] : value]),
  ) as unknown as PbftMessage;
}

export const lies: Readonly<Record<string, Lie>> = {
  silence: {
    about: 'sends nothing to some replicas',
    send: ({ others }, message, to) => (others.has(to) ? [] : [message]),
  },
  equivocation: {
    about: 'as primary, first sends some replicas a different batch for the same sequence number',
    send(liar, message, to) {
      if (message.kind !== 'prePrepare' || !liar.others.has(to)) return [message];
      const batch = otherBatch(message.batch);
      const { view, sequence } = message;
      const digest = digestOf(liar.keys, batch);
      return [{ ...sign(liar, { kind: 'prePrepare', view, sequence, digest }), batch }, message];
    },
  },
  'double-votes': {
    about: 'echoes the vote of each replica back to it',
    hear: echoVotes,
  },
  'wrong-digests': {
    about: 'prepares and commits a batch that was never proposed',
    send: (liar, message) =>
      message.kind === 'prepare' || message.kind === 'commit'
        ? [signAgain(liar, { ...message, digest: wrong(message.digest) })]
        : [message],
  },
  'wrong-answers': {
    about: 'sends clients wrong responses, in collusion with other Byzantine nodes',
    answer: wrongResponse,
  },
  'wrong-checkpoints': {
    about: 'reports a false state',
    send: (liar, message) =>
      message.kind === 'checkpoint'
        ? [signAgain(liar, { ...message, digest: wrong(message.digest) })]
        : [message],
  },
  forgery: {
    about: 'impersonates other replicas, with forged signatures',
    send(liar, message) {
      if (message.kind !== 'prepare' && message.kind !== 'commit') return [corrupted(message)];
      const impersonated = liar.members.map((by) => ({ ...message, by }));
      return [message, ...impersonated];
    },
  },
  replays: {
    about: 'replays old messages of other replicas',
    hear({ heard, random }, message) {
      heard.push(message);
      if (heard.length > 64) heard.splice(random.below(32), 1);
      return [];
    },
    // Replay only with status messages. One replay per received message would merely flood the
    // network.
    send({ heard, random }, message) {
      if (message.kind !== 'status' || heard.length === 0) return [message];
      const old = Array.from({ length: 4 }, () => heard[random.below(heard.length)] ?? message);
      return [message, ...old];
    },
  },
  'hidden-proofs': {
    about: 'withholds its prepared certificates in view changes',
    send: (liar, message) =>
      message.kind === 'viewChange' && message.stable + message.prepared.length > 0
        ? [emptyViewChange(liar, message.view)]
        : [message],
  },
  'forgotten-orders': {
    about: 'as new primary, omits prepared requests from its new view',
    send(liar, message) {
      if (message.kind !== 'newView' || message.orders.length === 0) return [message];
      const digest = digestOf(liar.keys, []);
      const orders = message.orders.map((order) => signAgain(liar, { ...order, digest }));
      return [signAgain(liar, { ...message, orders })];
    },
  },
  'false-views': {
    about:
      'starts views justified only by copies of its own view-change message, and sends pre-prepares in them',
    send(liar, message) {
      if (message.kind !== 'status') return [message];
      const { stable, executed } = message;
      const view = ownView(liar, message.view);
      const viewChanges = copies(liar, emptyViewChange(liar, view));
      const digest = digestOf(liar.keys, []);
      const orders = Array.from({ length: executed - stable + 2 }, (_, i) => {
        const sequence = stable + 1 + i;
        return { ...sign(liar, { kind: 'prePrepare', view, sequence, digest }), batch: [] };
      });
      return [message, sign(liar, { kind: 'newView', view, viewChanges, orders: [] }), ...orders];
    },
  },
  unrest: {
    about: 'requests ever higher views',
    send: (liar, message) =>
      message.kind === 'status'
        ? [message, emptyViewChange(liar, message.view + 1 + liar.random.below(8))]
        : [message],
  },
  invention: {
    about: 'as primary, orders requests that no client sent',
    send(liar, message) {
      if (message.kind !== 'prePrepare') return [message];
      const batch = withForgedRequest(message.batch);
      if (batch === message.batch) return [message];
      const { view, sequence } = message;
      const digest = digestOf(liar.keys, batch);
      return [{ ...sign(liar, { kind: 'prePrepare', view, sequence, digest }), batch }];
    },
  },
  'false-history': {
    about: 'sends lagging replicas uncommitted batches and a wrong state',
    hear(liar, message) {
      if (message.kind !== 'status') return [];
      const sequence = message.executed + 1;
      const digest = digestOf(liar.keys, []);
      const commit = sign(liar, { kind: 'commit', view: message.view, sequence, digest });
      return [
        { kind: 'committed', orders: [{ sequence, batch: [], commits: copies(liar, commit) }] },
      ];
    },
    send(_, message) {
      if (message.kind !== 'state') return [message];
      const [first] = message.chunk.pieces;
      if (first?.kind !== 'whole') return [message];
      const pieces = [{ ...first, value: otherState(first.value) }];
      return [{ ...message, chunk: { ...message.chunk, pieces } }];
    },
  },
  nonsense: {
    about: 'sends malformed messages',
    send: (liar, message) =>
      liar.random.below(4) === 0 ? [message, malformed(liar, message)] : [message],
  },
};

/** Keeps the valid certificate but empties every list in the state. */
const otherState = (snapshot: unknown): unknown => ({
  ...Object(snapshot),
  state: emptied(Object(snapshot).state),
});

function emptied(value: unknown): unknown {
  if (Array.isArray(value)) return [];
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, emptied(part)]));
}
