/**
 * The proposer of a register: phase 1 finds the newest state that may have been chosen, phase 2
 * proposes the result of applying the change function to it.
 */

import { broken } from '../../../packages/core/invariant.ts';
import { asRepeated } from '../../../packages/core/kv/command.ts';
import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import { hashJson } from '../../../src/builtin/consensus/hash.ts';
import {
  type Ballot,
  compareBallots,
  sameBallot,
} from '../../../src/builtin/consensus/paxos/ballot.ts';
import {
  become,
  broadcast,
  type CasPaxos,
  type PendingRequest,
  type Promised,
  type Proposer,
  type Register,
} from './core.ts';
import type { Accepted, MessageOf } from './messages.ts';
import { change, emptyRegister, type RegisterState } from './register.ts';

/**
 * Queues a request. The response is sent once the change is chosen, so a client timeout is
 * indeterminate.
 */
export function enqueueRequest(node: CasPaxos, register: Register, asked: PendingRequest): void {
  register.waiting = [...register.waiting, asked];
  if (register.proposer.kind === 'idle') begin(node, register);
}

/** Batches all queued requests into one change. */
function begin(node: CasPaxos, register: Register): void {
  const { promised } = register;
  register.promised = undefined;
  if (promised !== undefined && sameBallot(promised.ballot, register.acceptor.promised)) {
    propose(node, register, promised, true);
  } else {
    prepare(node, register);
  }
}

/** Phase 1a. */
function prepare(node: CasPaxos, register: Register): void {
  const { key, acceptor } = register;
  const round = Math.max(register.highestRound, acceptor.promised.round) + 1;
  const ballot: Ballot = { round, node: node.self };
  register.highestRound = round;
  const ownAccepted = acceptor.accepted;
  acceptor.promise(ballot);
  tracePromise(node, register, ballot);
  const ownSequence = node.out.persist({ kind: 'promise', key, ballot });
  const promises = new Map<NodeId, Accepted | undefined>();
  const sentMs = node.nowMs;
  const isRead = node.options.quickReads && areReads(register.waiting);
  become(node, register, {
    kind: 'preparing',
    ballot,
    waiting: register.waiting.length,
    isRead,
    promises,
    ownSequence,
    ownAccepted,
    sentMs,
  });
  broadcast(node, { kind: 'prepare', key, ballot, isRead }, ownSequence);
}

/** Traces the local acceptor's promise. */
export function tracePromise(node: CasPaxos, { key, acceptor }: Register, ballot: Ballot): void {
  const accepted = acceptor.accepted?.ballot ?? null;
  node.trace?.({ ev: 'registerPromised', term: ballot.round, key, ballot, accepted });
}

export function onPromise(
  node: CasPaxos,
  register: Register,
  from: NodeId,
  { ballot, accepted }: MessageOf<'promise'>,
): void {
  const { proposer } = register;
  if (proposer.kind !== 'preparing' || !sameBallot(proposer.ballot, ballot)) return;
  countPromise(node, register, proposer, from, accepted);
}

function countPromise(
  node: CasPaxos,
  register: Register,
  { ballot, waiting, promises, ownSequence }: Extract<Proposer, { readonly kind: 'preparing' }>,
  from: NodeId,
  accepted: Accepted | undefined,
): void {
  promises.set(from, accepted);
  if (promises.size < node.quorum) return;
  const quorum = [...promises.keys()];
  const newest = newestOf(promises.values());
  const promised: Promised = { ballot, quorum, newest, ownSequence };
  const asked = register.waiting.slice(0, waiting);
  if (isAgreed(promises.values()) && node.options.quickReads && areReads(asked)) {
    serveReads(node, register, promised, asked);
  } else {
    propose(node, register, promised, false);
  }
}

/**
 * The state with the highest ballot. Majorities intersect, so it equals or descends from every
 * chosen state.
 */
function newestOf(reported: Iterable<Accepted | undefined>): Accepted | undefined {
  let newest: Accepted | undefined;
  for (const accepted of reported) {
    if (accepted === undefined) continue;
    if (newest === undefined || compareBallots(accepted.ballot, newest.ballot) > 0) {
      newest = accepted;
    }
  }
  return newest;
}

/** If a majority last accepted the same ballot, that state is the latest chosen one. */
function isAgreed(reported: Iterable<Accepted | undefined>): boolean {
  const [first, ...others] = [...reported].map((accepted) => accepted?.ballot);
  return others.every((ballot) =>
    first === undefined || ballot === undefined ? first === ballot : sameBallot(first, ballot),
  );
}

const areReads = (asked: readonly PendingRequest[]): boolean =>
  asked.every(({ body }) => body.kind === 'query');

/**
 * Serves reads without phase 2. Reads that arrived after the prepare stay queued, because another
 * node may have changed the register since the promises. They and the next change can reuse the
 * promised ballot.
 */
function serveReads(
  node: CasPaxos,
  register: Register,
  promised: Promised,
  asked: readonly PendingRequest[],
): void {
  const { key } = register;
  const { ballot, quorum, newest } = promised;
  const state = newest?.value ?? emptyRegister;
  const accepted = newest?.ballot ?? null;
  const { version } = state;
  node.trace?.({
    ev: 'registerRead',
    term: ballot.round,
    key,
    ballot,
    quorum,
    accepted,
    version,
  });
  const { responses } = change(
    key,
    state,
    asked.map(({ body }) => body),
    node.answersMax,
  );
  register.waiting = register.waiting.slice(asked.length);
  register.promised = node.options.oneRoundTrip ? promised : undefined;
  finish(node, register, state, asked, responses);
}

/** Phase 2a. `direct`: there was no phase 1. */
function propose(node: CasPaxos, register: Register, promised: Promised, direct: boolean): void {
  const { key, acceptor, waiting: asked } = register;
  const { ballot, quorum, newest } = promised;
  const before = newest?.value ?? emptyRegister;
  const { state, responses } = change(
    key,
    before,
    asked.map(({ body }) => body),
    node.answersMax,
  );
  register.waiting = [];
  node.trace?.({
    ev: 'registerProposed',
    term: ballot.round,
    key,
    ballot,
    quorum,
    parent: newest?.ballot ?? null,
    parentHash: hashJson(before),
    hash: hashJson(state),
    version: state.version,
    direct,
  });
  const next = node.options.oneRoundTrip ? { round: ballot.round + 1, node: node.self } : undefined;
  acceptor.accept(ballot, state);
  const ownSequence = writeAcceptance(node, register, ballot, next);
  const afterDurable = promised.ownSequence;
  const sentMs = node.nowMs;
  const accepted = new Set<NodeId>();
  const round = { ballot, next, state, asked, responses, accepted, ownSequence, afterDurable };
  become(node, register, { kind: 'proposing', ...round, sentMs });
  // Sent in parallel with the local write, on which the message does not depend.
  broadcast(node, acceptOf(key, ballot, state, next), afterDurable);
}

const acceptOf = (
  key: string,
  ballot: Ballot,
  state: RegisterState,
  next: Ballot | undefined,
): MessageOf<'accept'> => ({
  kind: 'accept',
  key,
  ballot,
  state,
  ...(next === undefined ? {} : { next }),
});

/**
 * Persists the accepted state and the promise of the next ballot. Returns the sequence to wait for.
 */
export function writeAcceptance(
  node: CasPaxos,
  { key, acceptor }: Register,
  ballot: Ballot,
  next: Ballot | undefined,
): number {
  const state = acceptor.accepted?.value ?? broken(`${key}: accepted nothing`);
  if (node.trace !== undefined) {
    const hash = hashJson(state);
    const term = ballot.round;
    node.trace({ ev: 'registerAccepted', term, key, ballot, hash, next: next ?? null });
  }
  node.out.persist({ kind: 'accept', key, ballot, state });
  if (next === undefined) return node.out.lastSequence;
  acceptor.promise(next);
  return node.out.persist({ kind: 'promise', key, ballot: next });
}

export function onAccepted(
  node: CasPaxos,
  register: Register,
  from: NodeId,
  { ballot }: MessageOf<'accepted'>,
): void {
  const { proposer } = register;
  if (proposer.kind !== 'proposing' || !sameBallot(proposer.ballot, ballot)) return;
  countAccepted(node, register, proposer, from);
}

function countAccepted(
  node: CasPaxos,
  register: Register,
  proposer: Extract<Proposer, { readonly kind: 'proposing' }>,
  from: NodeId,
): void {
  const { ballot, next, state, asked, responses, accepted, ownSequence } = proposer;
  accepted.add(from);
  if (accepted.size < node.quorum) return;
  const { key } = register;
  const quorum = [...accepted];
  if (node.trace !== undefined) {
    const { version } = state;
    const hash = hashJson(state);
    const term = ballot.round;
    node.trace({ ev: 'registerChosen', term, key, ballot, quorum, hash, version });
  }
  register.promised =
    next === undefined
      ? undefined
      : { ballot: next, quorum, newest: { ballot, value: state }, ownSequence };
  finish(node, register, state, asked, responses);
}

/** Responds to the clients of a chosen state, and starts the next change. */
function finish(
  node: CasPaxos,
  register: Register,
  state: RegisterState,
  asked: readonly PendingRequest[],
  responses: readonly (typeof node.replies)[number]['response'][],
): void {
  const { key, chosen } = register;
  if (chosen !== undefined && chosen.version > state.version) {
    broken(`${key} went back from version ${chosen.version} to ${state.version}`);
  }
  register.chosen = state;
  // Decay the backoff instead of resetting it, or the next change would collide again under
  // contention.
  register.overtaken = Math.max(0, register.overtaken - 1);
  for (const [at, { request, isAgain }] of asked.entries()) {
    const response = responses[at] ?? broken(`no answer to request ${request}`);
    node.replies.push({ request, response: isAgain === true ? asRepeated(response) : response });
  }
  become(node, register, { kind: 'idle' });
  if (register.waiting.length > 0) begin(node, register);
}

export function onNack(
  node: CasPaxos,
  register: Register,
  { ballot, promised }: MessageOf<'nack'>,
): void {
  register.highestRound = Math.max(register.highestRound, promised.round);
  const { proposer } = register;
  if (proposer.kind !== 'preparing' && proposer.kind !== 'proposing') return;
  if (!sameBallot(proposer.ballot, ballot)) return;
  const next = proposer.kind === 'proposing' ? proposer.next : undefined;
  // A delayed prepare was rejected because of this proposer's own next ballot, which is no
  // preemption.
  if (next !== undefined && sameBallot(next, promised)) return;
  onPreempted(node, register, proposer, promised);
}

/** Abandons phase 1 if the local acceptor has promised a higher ballot. */
export function onOwnPromise(node: CasPaxos, register: Register): void {
  const { proposer, acceptor } = register;
  register.highestRound = Math.max(register.highestRound, acceptor.promised.round);
  if (proposer.kind !== 'preparing') return;
  if (compareBallots(acceptor.promised, proposer.ballot) > 0) {
    onPreempted(node, register, proposer, acceptor.promised);
  }
}

/**
 * Requeues the requests and backs off. Some acceptors may have accepted the change; the responses
 * cached in the state deduplicate the retry.
 */
function onPreempted(
  node: CasPaxos,
  register: Register,
  proposer: Extract<Proposer, { readonly kind: 'preparing' | 'proposing' }>,
  by: Ballot,
): void {
  const { ballot } = proposer;
  const proposed = proposer.kind === 'proposing';
  if (proposed) {
    const again = proposer.asked.map((asked): PendingRequest => ({ ...asked, isAgain: true }));
    register.waiting = [...again, ...register.waiting];
  }
  const waitMs = backOff(node, register);
  register.overtaken = Math.min(register.overtaken + 1, node.limits.casDoublings);
  const { key } = register;
  const term = ballot.round;
  node.trace?.({ ev: 'registerOvertaken', term, key, ballot, by, proposed, waitMs });
}

/** Backs off with jitter, so that competing proposers do not retry together. Returns the delay. */
function backOff(node: CasPaxos, register: Register): number {
  const spreadMs =
    (node.timing.electionTimeoutMs / node.limits.casBackoffDivisor) * 2 ** register.overtaken;
  const waitMs = node.random.below(Math.ceil(spreadMs) + 1);
  become(node, register, { kind: 'backingOff', untilMs: node.nowMs + waitMs });
  return waitMs;
}

/** Counts the local acceptor's promise or acceptance once it is durable. */
export function countOwn(node: CasPaxos, register: Register): void {
  const { proposer } = register;
  if (proposer.kind !== 'preparing' && proposer.kind !== 'proposing') return;
  if (node.durableSequence < proposer.ownSequence) return;
  if (proposer.kind === 'proposing') {
    if (!proposer.accepted.has(node.self)) countAccepted(node, register, proposer, node.self);
  } else if (!proposer.promises.has(node.self)) {
    countPromise(node, register, proposer, node.self, proposer.ownAccepted);
  }
}

/** Retries after a backoff, and retransmits to acceptors that have not responded. */
export function onTick(node: CasPaxos, register: Register): void {
  const { key, proposer } = register;
  if (proposer.kind === 'idle') return;
  if (proposer.kind === 'backingOff') {
    if (node.nowMs < proposer.untilMs) return;
    if (node.nowMs < register.takenUntilMs) backOff(node, register);
    else begin(node, register);
    return;
  }
  if (node.nowMs - proposer.sentMs < node.timing.electionTimeoutMs / 2) return;
  proposer.sentMs = node.nowMs;
  const { ballot } = proposer;
  for (const peer of node.peers) {
    if (proposer.kind === 'preparing') {
      if (proposer.promises.has(peer)) continue;
      const { isRead, ownSequence } = proposer;
      node.out.send(peer, { kind: 'prepare', key, ballot, isRead }, ownSequence);
    } else if (!proposer.accepted.has(peer)) {
      const { state, next, afterDurable } = proposer;
      node.out.send(peer, acceptOf(key, ballot, state, next), afterDurable);
    }
  }
}
