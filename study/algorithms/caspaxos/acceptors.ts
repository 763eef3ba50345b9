/**
 * The CASPaxos acceptor. Its state and rules are those of single-decree Paxos, except that a higher
 * ballot may carry a different value.
 */

import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import { type Ballot, sameBallot } from '../../../src/builtin/consensus/paxos/ballot.ts';
import type { CasPaxos, Register } from './core.ts';
import type { MessageOf } from './messages.ts';
import { onOwnPromise, tracePromise, writeAcceptance } from './proposer.ts';

export function onPrepare(
  node: CasPaxos,
  register: Register,
  from: NodeId,
  { ballot, isRead }: MessageOf<'prepare'>,
): void {
  const { key, acceptor } = register;
  if (!acceptor.allows(ballot)) return refuse(node, register, from, ballot);
  if (acceptor.promise(ballot)) node.out.persist({ kind: 'promise', key, ballot });
  tracePromise(node, register, ballot);
  // Defer to the other proposer only for writes. No message marks the end of a read, so continuous
  // reads would starve this node.
  if (!isRead) {
    register.takenUntilMs = node.nowMs + node.timing.electionTimeoutMs / node.limits.casWaitDivisor;
  }
  onOwnPromise(node, register);
  const { accepted } = acceptor;
  const promise = { kind: 'promise', key, ballot } as const;
  // The promise and the accepted state that it reports must be durable before it is sent.
  node.out.send(
    from,
    accepted === undefined ? promise : { ...promise, accepted },
    node.out.lastSequence,
  );
}

export function onAccept(
  node: CasPaxos,
  register: Register,
  from: NodeId,
  { ballot, state, next }: MessageOf<'accept'>,
): void {
  const { key, acceptor } = register;
  const before = acceptor.accepted?.ballot;
  // A retransmitted accept must be acknowledged again, although its piggybacked next ballot is
  // promised by now.
  const isKnown = before !== undefined && sameBallot(before, ballot);
  if (!isKnown) {
    if (!acceptor.allows(ballot)) return refuse(node, register, from, ballot);
    acceptor.accept(ballot, state);
    writeAcceptance(node, register, ballot, next);
    register.takenUntilMs = 0;
    onOwnPromise(node, register);
  }
  node.out.send(from, { kind: 'accepted', key, ballot }, node.out.lastSequence);
}

/** Sends a nack, which saves the proposer a timeout. */
function refuse(
  node: CasPaxos,
  { key, acceptor: { promised } }: Register,
  from: NodeId,
  ballot: Ballot,
): void {
  node.trace?.({ ev: 'registerRefused', term: ballot.round, key, ballot, promised });
  node.out.send(from, { kind: 'nack', key, ballot, promised }, 0);
}
