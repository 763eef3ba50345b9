/**
 * Viewstamped Replication (Liskov and Cowling, "Viewstamped Replication Revisited", MIT 2012),
 * pure.
 *
 *     durable: view, lastNormal, log, commit          primary = members[(view - 1) mod n]
 *
 *     normal operation   prepare{view, entries, commit} -> in order, no gaps; on disk -> prepareOk{view, op}
 *                        a majority, the primary included -> committed        idle: commit{view, commit}
 *     view change        nothing heard for T, or a later view change -> view on disk -> all: startViewChange{view}
 *                        from a majority -> the new primary: doViewChange{view, lastNormal, log, commit}
 *                        from a majority: the log of max(lastNormal, op) -> all: startView{view, log, commit}
 *                        not done in time -> view + 1, and T doubles
 *
 * `primary` and `backup` are the two sides of normal operation, `view-change` and `state-transfer`
 * the paper's other parts, `reads` an addition, `core` the state. This file dispatches inputs. It
 * drops messages from earlier views, and enters a later view before handling its message.
 *
 * Unlike in the paper, replicas persist their state, so they need no recovery protocol and survive
 * a whole-cluster crash. Messages carry log suffixes instead of whole logs. Membership is fixed.
 */

import { broken, unreachable } from '../../../packages/core/invariant.ts';
import type {
  Algorithm,
  AlgorithmConfig,
  Effect,
  Input,
  NodeId,
  RequestId,
  Status,
} from '../../../src/builtin/consensus/algorithm.ts';
import { checkConfig } from '../../../src/builtin/consensus/options.ts';
import { Outbox } from '../../../src/builtin/consensus/outbox.ts';
import {
  OutgoingSnapshots,
  SnapshotReceiver,
} from '../../../src/builtin/consensus/snapshot-transfer.ts';
import { followPrimary, onCommit, onPrepare, onStartView } from './backup.ts';
import { commitUpTo, emitCommitted, primaryOf, type Viewstamped, writeLog } from './core.ts';
import type { ViewstampedMessage, ViewstampedRecord } from './messages.ts';
import type { ViewstampedOptions } from './options.ts';
import { backupNamed, commitByMajority, onPrepareOk, propose } from './primary.ts';
import { onRead, releaseReads } from './reads.ts';
import { type Recovered, recover } from './recovery.ts';
import { compact, onGetState, onNewState, onSnapshot } from './state-transfer.ts';
import {
  changeView,
  enterView,
  firstView,
  maybeStartView,
  onDoViewChange,
  onLaterView,
  onStartViewChange,
  tickView,
  viewChangeDeadlineMs,
} from './view-change.ts';
import { waitingFor } from './waiting.ts';
import { viewstampedWitness } from './witness.ts';

type Message<C> = ViewstampedMessage<C>;

/**
 * Creates a replica from its durable records, which are empty on first start. Throws RangeError on
 * an invalid configuration and BrokenInvariant on invalid records.
 */
export function createViewstamped<Command>(
  config: AlgorithmConfig,
  options: ViewstampedOptions,
  durable: readonly unknown[],
  nowMs: number,
): Algorithm<Message<Command>, ViewstampedRecord<Command>, Command> {
  checkConfig(config);
  if (!config.members.includes(config.self)) {
    throw new RangeError(
      `node ${config.self} is not among the members, ${config.members.join(', ')}, which cannot change in viewstamped`,
    );
  }
  const recovered = recover<Command>(durable);
  const vr = stateOf(config, options, recovered, nowMs);
  if (vr.trace !== undefined) vr.out.witness = viewstampedWitness(vr.trace, recovered, config);
  if (recovered.snapshot !== undefined) {
    const { index, term, state } = recovered.snapshot;
    vr.out.put({ kind: 'restore', index, term, state });
  }
  commitUpTo(vr, recovered.commit);
  restart(vr);
  return {
    step: (input) => step(vr, input),
    status: () => statusOf(vr),
    quietUntilMs: () => quietUntilMs(vr),
    waitingFor: (atMs) => waitingFor({ ...vr, nowMs: atMs }),
  };
}

function stateOf<C>(
  config: AlgorithmConfig,
  options: ViewstampedOptions,
  { view, lastNormal, log, snapshot }: Recovered<C>,
  nowMs: number,
): Viewstamped<C> {
  const out = new Outbox<Message<C>, ViewstampedRecord<C>, C>();
  return {
    self: config.self,
    peers: config.members.filter((node) => node !== config.self),
    config,
    options,
    log,
    out,
    trace: config.trace === false ? undefined : (event) => out.put({ kind: 'trace', event }),
    nowMs,
    view,
    lastNormal,
    viewSequence: 0,
    normalSequence: 0,
    durableSequence: 0,
    commit: log.offset,
    emitted: log.offset,
    status: { kind: 'backup' },
    heardMs: nowMs,
    failures: 0,
    snapshot,
    gatherer: new SnapshotReceiver(),
    sendings: new OutgoingSnapshots(config),
    asked: { view: 0, op: 0, atMs: Number.NEGATIVE_INFINITY },
  };
}

/**
 * A backup resumes its view, and an interrupted view change restarts. A primary moves to the next
 * view: it may have sent operations that it had not persisted, and would reuse their op-numbers.
 */
function restart<C>(vr: Viewstamped<C>): void {
  const { view, lastNormal, self, config } = vr;
  if (view === 0) start(vr);
  else if (primaryOf(view, config.members) === self) changeView(vr, view + 1);
  else if (lastNormal !== view) changeView(vr, view);
}

/** On first start, every replica already has the first view's log, which is empty. */
function start<C>(vr: Viewstamped<C>): void {
  const primary = primaryOf(firstView, vr.config.members);
  enterView(vr, firstView);
  if (primary === vr.self) return;
  writeLog(vr, firstView, { after: 0, entries: [] });
  followPrimary(vr, primary);
}

function quietUntilMs<C>(vr: Viewstamped<C>): number {
  const { status, out, heardMs, config } = vr;
  if (vr.emitted < vr.commit || !out.isEmpty) return 0;
  if (status.kind === 'backup') return heardMs + config.timing.electionTimeoutMs;
  if (status.kind === 'primary') return status.nextRoundMs;
  return Math.min(status.nextMs, viewChangeDeadlineMs(vr, status));
}

function statusOf<C>({ status, view, self, commit, log, config }: Viewstamped<C>): Status {
  const about = { term: view, commitIndex: commit, lastIndex: log.lastIndex };
  const leader = primaryOf(view, config.members);
  if (status.kind === 'primary') return { role: 'leader', leader, ...about };
  if (status.kind === 'backup') return { role: 'follower', leader, ...about };
  const role = leader === self ? 'candidate' : 'follower';
  return { role, leader: undefined, ...about };
}

function step<C>(
  vr: Viewstamped<C>,
  input: Input<Message<C>, C>,
): readonly Effect<Message<C>, ViewstampedRecord<C>, C>[] {
  vr.nowMs = Math.max(vr.nowMs, input.nowMs);
  handle(vr, input);
  emitCommitted(vr);
  releaseReads(vr);
  return vr.out.take();
}

function handle<C>(vr: Viewstamped<C>, input: Input<Message<C>, C>): void {
  switch (input.kind) {
    case 'tick':
      tickView(vr);
      return;
    case 'message':
      onMessage(vr, input.from, input.message);
      return;
    case 'propose':
      propose(vr, input.request, input.command);
      return;
    case 'read':
      onRead(vr, input.request);
      return;
    case 'durable':
      onDurable(vr, input.sequence);
      return;
    case 'compact':
      compact(vr, input.index, input.state);
      return;
    case 'change':
    case 'transfer':
      reject(vr, input.request);
      return;
    default:
      unreachable(input);
  }
}

const reject = <C>(vr: Viewstamped<C>, request: RequestId): void =>
  vr.out.put({ kind: 'reject', request, reason: 'unsupported' });

function onDurable<C>(vr: Viewstamped<C>, sequence: number): void {
  if (sequence > vr.out.lastSequence) {
    broken(`sequence ${sequence} is durable, but only ${vr.out.lastSequence} were written`);
  }
  vr.durableSequence = sequence;
  vr.log.completed(sequence);
  const { durableIndex } = vr.log;
  vr.trace?.({ ev: 'durable', term: vr.view, sequence, durableIndex });
  if (vr.status.kind === 'primary') commitByMajority(vr, vr.status);
  else beginIfPossible(vr);
}

/** A new primary may have been waiting for a sync or a state transfer. */
function beginIfPossible<C>(vr: Viewstamped<C>): void {
  if (vr.status.kind === 'view-change' && primaryOf(vr.view, vr.config.members) === vr.self) {
    maybeStartView(vr, vr.status);
  }
}

function onMessage<C>(vr: Viewstamped<C>, from: NodeId, message: Message<C>): void {
  if (message.view > vr.view) onLaterView(vr, from, message);
  if (message.view < vr.view) return;
  const backup = vr.status.kind === 'primary' ? backupNamed(vr.status, from) : undefined;
  if (backup !== undefined) backup.heardMs = vr.nowMs;
  inView(vr, from, message);
}

function inView<C>(vr: Viewstamped<C>, from: NodeId, message: Message<C>): void {
  switch (message.kind) {
    case 'prepare':
      onPrepare(vr, from, message);
      return;
    case 'commit':
      onCommit(vr, from, message);
      return;
    case 'prepareOk':
      onPrepareOk(vr, from, message);
      return;
    case 'startViewChange':
      onStartViewChange(vr, from, message);
      return;
    case 'doViewChange':
      onDoViewChange(vr, from, message);
      return;
    case 'startView':
      onStartView(vr, from, message);
      return;
    case 'getState':
      onGetState(vr, from, message);
      return;
    case 'newState':
      onNewState(vr, from, message);
      beginIfPossible(vr);
      return;
    case 'snapshot':
      onSnapshot(vr, from, message);
      beginIfPossible(vr);
      return;
    default:
      unreachable(message);
  }
}
