/**
 * Practical Byzantine Fault Tolerance (Castro and Liskov, OSDI 1999), as a pure state machine.
 * Of n = 3f + 1 replicas, f may behave arbitrarily and collude.
 *
 *     durable: view, pre-prepares with their batches, certificates
 *     primary = members[(view - 1) mod n]
 *
 *     client                          -> all: signed request{client, number, operation}
 *     primary                         -> all: prePrepare{view, sequence, digest}, with the batch
 *     first pre-prepare, persisted    -> all: prepare{view, sequence, digest}
 *     prepared certificate, persisted -> all: commit{view, sequence, digest}
 *     quorum of commits               -> execute in order; the client needs f + 1 equal replies
 *     every K sequence numbers        -> all: checkpoint{sequence, state digest}
 *     quorum of equal checkpoints     -> discard the log before it
 *     request not ordered in T, or
 *     not executed in another T       -> all: viewChange{view + 1, certificates}
 *     quorum of view-changes          -> all: newView, from the new primary
 *
 * `normal-case`, `execution` and `view-change` follow the paper, `catch-up` is its state transfer,
 * and `core` holds the state. `incoming` validates every message with the checks in `statements`.
 * This file dispatches inputs.
 *
 * Unlike in the paper, replicas persist their state, so a restart does not count as a fault.
 * Clients sign their requests, so a primary cannot forge any. Membership is fixed.
 */

import { broken, unreachable } from '../../../packages/core/invariant.ts';
import type { AlgorithmConfig, NodeId, Status } from '../../../src/builtin/consensus/algorithm.ts';
import { checkConfig } from '../../../src/builtin/consensus/options.ts';
import type { Signatures } from '../../../src/builtin/consensus/signatures.ts';
import {
  OutgoingSnapshots,
  SnapshotReceiver,
} from '../../../src/builtin/consensus/snapshot-transfer.ts';
import {
  compact,
  onCommitted,
  onFetch,
  onGetState,
  onState,
  onStatus,
  tickStatus,
} from './catch-up.ts';
import { type Application, isPrimary, type Pbft } from './core.ts';
import { onCheckpoint, onStable } from './execution.ts';
import { isObsolete, isProven } from './incoming.ts';
import type { Call, PbftMessage } from './messages.ts';
import {
  hasToPropose,
  onBatch,
  onCall,
  onCommit,
  onDurable,
  onPrePrepare,
  onPrepare,
  propose,
} from './normal-case.ts';
import type { PbftOptions } from './options.ts';
import { faultyOf, firstView, primaryOf, quorumOf } from './quorums.ts';
import { recover } from './recovery.ts';
import { readMessage } from './shapes.ts';
import {
  onNewView,
  onViewChange,
  onViewDurable,
  tickView,
  traceBegin,
  viewChangeDeadlineMs,
} from './view-change.ts';
import { pbftWitness } from './witness.ts';

export type PbftInput = { readonly nowMs: number } & (
  | { readonly kind: 'tick' | 'compact' }
  | { readonly kind: 'message'; readonly from: NodeId; readonly message: unknown }
  /** A request received directly from a client. */
  | { readonly kind: 'call'; readonly call: Call }
  | { readonly kind: 'durable'; readonly sequence: number }
);

export interface PbftSetup {
  readonly config: AlgorithmConfig;
  readonly options: PbftOptions;
  readonly keys: Signatures;
  /** Shared with the application, so that the effects of both stay in order. */
  readonly out: Pbft['out'];
  readonly application: Application;
  readonly durable: readonly unknown[];
  readonly nowMs: number;
}

/**
 * Creates a replica from its durable records, which are empty on first start. Throws RangeError on
 * an invalid configuration and BrokenInvariant on invalid records.
 */
export function createPbft(setup: PbftSetup): Pbft {
  const { config, durable } = setup;
  const { self, members } = config;
  checkConfig(config);
  if (!members.includes(self)) {
    throw new RangeError(
      `node ${self} is not among the members, ${members.join(', ')}, which cannot change in pbft`,
    );
  }
  const pbft = stateOf(setup);
  if (pbft.trace !== undefined) pbft.out.witness = pbftWitness(pbft.trace, durable);
  recover(pbft, durable);
  if (pbft.view === 0) {
    pbft.view = firstView;
    pbft.isActive = true;
    pbft.viewSequence = pbft.out.persist({ kind: 'view', view: firstView });
  }
  if (pbft.isActive && !isPrimary(pbft)) traceBegin(pbft);
  return pbft;
}

function stateOf({ config, options, keys, out, application, nowMs }: PbftSetup): Pbft {
  const { self, members } = config;
  return {
    self,
    members,
    peers: members.filter((node) => node !== self),
    faulty: faultyOf(members.length),
    quorum: quorumOf(members.length),
    config,
    options,
    keys,
    application,
    out,
    trace: config.trace === false ? undefined : (event) => out.put({ kind: 'trace', event }),
    nowMs,
    view: 0,
    isActive: false,
    viewSequence: Number.POSITIVE_INFINITY,
    newView: undefined,
    stable: { sequence: 0, proof: [], state: undefined },
    compacted: 0,
    executed: 0,
    given: 0,
    slots: new Map(),
    batches: new Map(),
    checkpoints: new Map(),
    claims: new Map(),
    viewChanges: new Map(),
    pending: new Map(),
    watchedMs: nowMs,
    orderedMs: nowMs,
    failures: 0,
    nextStatusMs: nowMs,
    told: new Map(),
    unsynced: [],
    gatherer: new SnapshotReceiver(),
    sendings: new OutgoingSnapshots(config),
    transfer: undefined,
    transferMs: 64 * config.timing.electionTimeoutMs,
    distrusted: new Set(),
  };
}

export function quietUntilMs(pbft: Pbft): number {
  if (!pbft.out.isEmpty || hasToPropose(pbft)) return 0;
  return Math.min(pbft.nextStatusMs, viewChangeDeadlineMs(pbft));
}

export function statusOf(pbft: Pbft): Status {
  const { view: term, isActive, members, application } = pbft;
  const about = { term, commitIndex: application.lastIndex, lastIndex: application.lastIndex };
  if (!isActive) {
    return { role: isPrimary(pbft) ? 'candidate' : 'follower', leader: undefined, ...about };
  }
  const leader = primaryOf(term, members);
  return { role: isPrimary(pbft) ? 'leader' : 'follower', leader, ...about };
}

/** Handles one input and leaves its effects in the outbox. */
export function step(pbft: Pbft, input: PbftInput): void {
  pbft.nowMs = Math.max(pbft.nowMs, input.nowMs);
  switch (input.kind) {
    case 'tick':
      tickView(pbft);
      tickStatus(pbft);
      break;
    case 'message':
      onMessage(pbft, input.from, input.message);
      break;
    case 'call':
      onCall(pbft, input.call);
      break;
    case 'durable':
      durable(pbft, input.sequence);
      break;
    case 'compact':
      compact(pbft);
      break;
    default:
      unreachable(input);
  }
  if (pbft.config.gathersCommands !== true || input.kind === 'tick') propose(pbft);
}

function durable(pbft: Pbft, sequence: number): void {
  if (sequence > pbft.out.lastSequence) {
    broken(`sequence ${sequence} is durable, but only ${pbft.out.lastSequence} were written`);
  }
  pbft.trace?.({ ev: 'durable', term: pbft.view, sequence, durableIndex: pbft.executed });
  onViewDurable(pbft, sequence);
  onDurable(pbft, sequence);
}

/** Signatures, not the sender, authenticate a message, so any replica may relay it. */
function onMessage(pbft: Pbft, from: NodeId, raw: unknown): void {
  const message = readMessage(raw);
  if (message !== undefined && isObsolete(pbft, message)) return;
  if (message === undefined || !isProven(pbft, message)) {
    pbft.trace?.({ ev: 'messageRefused', term: pbft.view, from, message: String(message?.kind) });
    return;
  }
  receive(pbft, from, message);
}

function receive(pbft: Pbft, from: NodeId, message: PbftMessage): void {
  switch (message.kind) {
    case 'prePrepare':
      return onPrePrepare(pbft, message);
    case 'prepare':
      return onPrepare(pbft, message);
    case 'commit':
      return onCommit(pbft, message);
    case 'checkpoint':
      return onCheckpoint(pbft, message);
    case 'viewChange':
      return onViewChange(pbft, message);
    case 'newView':
      return onNewView(pbft, message);
    case 'request':
      for (const call of message.calls) onCall(pbft, call);
      return;
    case 'status':
      return onStatus(pbft, from, message);
    case 'fetch':
      return onFetch(pbft, from, message.digest);
    case 'batch':
      return onBatch(pbft, message.batch);
    case 'committed':
      return onCommitted(pbft, from, message.orders);
    case 'stable':
      return onStable(pbft, message.proof);
    case 'getState':
      return onGetState(pbft, from, message);
    case 'state':
      return onState(pbft, from, message);
    default:
      return unreachable(message);
  }
}
