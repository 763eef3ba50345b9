/**
 * CASPaxos (Rystsov, "CASPaxos: Replicated State Machines without logs", 2018), pure: a register
 * for every key, without log and leader. Every node is proposer and acceptor. A client asks any
 * node to change a register by a function f; reading is f(v) = v.
 *
 *     proposer                             acceptors
 *     prepare b            ------------->  unless something higher was promised: promise nothing below b
 *                          <-------------  promise b, and the newest accepted (ballot, state)
 *     a majority: v = the state of the highest ballot reported, or the empty one;  w = f(v)
 *     accept b, w, next b' ------------->  unless something higher was promised: accept w in b, promise b'
 *                          <-------------  accepted b
 *     a majority: w is chosen; the client gets its response
 *     the next change begins with "accept b', f(w)", unless another proposer intervened
 *
 * Acceptors persist their state before they respond. Single-decree Paxos keeps the value that it
 * finds; CASPaxos applies f to it, so each chosen state derives from the previous one.
 *
 * The parts: `register` f and the state; `proposer` both phases; `acceptors` the acceptor; `core`
 * shared state; `replica` client requests.
 */

import { broken, unreachable } from '../../../packages/core/invariant.ts';
import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import { Acceptor } from '../../../src/builtin/consensus/single-decree/acceptor.ts';
import { onAccept, onPrepare } from './acceptors.ts';
import type { CasPaxos, Register } from './core.ts';
import type { CasPaxosMessage } from './messages.ts';
import { countOwn, onAccepted, onNack, onPromise, onTick } from './proposer.ts';
import type { RegisterState } from './register.ts';

/** Returns the register for this key, creating it if needed. */
export function registerAt({ registers }: CasPaxos, key: string): Register {
  const known = registers.get(key);
  if (known !== undefined) return known;
  const register: Register = {
    key,
    acceptor: new Acceptor<RegisterState>(),
    proposer: { kind: 'idle' },
    promised: undefined,
    waiting: [],
    highestRound: 0,
    overtaken: 0,
    takenUntilMs: 0,
    chosen: undefined,
  };
  registers.set(key, register);
  return register;
}

export function receive(node: CasPaxos, from: NodeId, message: CasPaxosMessage): void {
  if (!node.peers.includes(from)) broken(`a message from ${from}, which is not a member`);
  const register = registerAt(node, message.key);
  switch (message.kind) {
    case 'prepare':
      return onPrepare(node, register, from, message);
    case 'promise':
      return onPromise(node, register, from, message);
    case 'accept':
      return onAccept(node, register, from, message);
    case 'accepted':
      return onAccepted(node, register, from, message);
    case 'nack':
      return onNack(node, register, message);
    default:
      return unreachable(message);
  }
}

/** Everything persisted up to this sequence is on disk. */
export function durable(node: CasPaxos, sequence: number): void {
  if (sequence > node.out.lastSequence) {
    broken(`durable up to ${sequence}, but only ${node.out.lastSequence} was written`);
  }
  node.durableSequence = Math.max(node.durableSequence, sequence);
  // Iterate over a copy: a register that starts its next change is re-added to the set.
  const active = [...node.active];
  for (const register of active) countOwn(node, register);
}

export function tick(node: CasPaxos): void {
  for (const register of node.active) onTick(node, register);
}
