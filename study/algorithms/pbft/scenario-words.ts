/** Narrates PBFT trace events and messages in scenarios. */

import type { TraceEvent } from '../../../src/builtin/consensus/algorithm.ts';
import {
  listOf,
  numberOf,
  textOf,
  valueText,
} from '../../../src/builtin/consensus/scenario/detail.ts';
import { commandLabel } from '../../../src/builtin/consensus/scenario/logged.ts';
import type { Facts, LogSlot, Sent } from '../../../src/builtin/consensus/scenario/terms.ts';
import type { Batch, Order, PbftMessage, PrePrepare } from './messages.ts';
import { firstView } from './quorums.ts';

/** The cast is safe, because all nodes of a scenario run the same algorithm. */
const decode = (message: unknown): PbftMessage => message as PbftMessage;

export const placeName = ({ label, term }: LogSlot): string => `${label}@${term}`;

const batchText = (batch: Batch): string =>
  batch
    .map((call) =>
      call.kind === 'query' ? `read ${valueText(Object(call.query).key)}` : commandLabel(call),
    )
    .join(' ') || 'nothing';

/** Enough of the digest to tell two batches apart. */
const mark = ({ digest }: Order): string => `#${digest.slice(0, 4)}`;

const ordersText = (orders: readonly PrePrepare[]): string =>
  orders.map(({ sequence }) => sequence).join(', ') || 'none';

export function pbftLabel(raw: unknown): string {
  const message = decode(raw);
  switch (message.kind) {
    case 'prePrepare':
      return `prePrepare ${message.view}: ${message.sequence} is ${batchText(message.batch)} ${mark(message)}`;
    case 'prepare':
    case 'commit':
      return `${message.kind} ${message.view}: ${message.sequence} is ${mark(message)}`;
    case 'checkpoint':
      return `checkpoint ${message.sequence}`;
    case 'viewChange': {
      const proven = message.prepared.map(({ prePrepare }) => prePrepare);
      return `viewChange ${message.view}, proofs: ${ordersText(proven)}`;
    }
    case 'newView':
      return `newView ${message.view}, orders: ${ordersText(message.orders)}`;
    case 'request':
      return `request ${batchText(message.calls)}`;
    case 'status':
      return `status: view ${message.view}, executed ${message.executed}`;
    case 'fetch':
      return 'fetch a batch';
    case 'batch':
      return `batch ${batchText(message.batch)}`;
    case 'committed':
      return `committed ${message.orders.map(({ sequence }) => sequence).join(', ')}`;
    case 'stable':
      return `stable ${message.proof[0]?.sequence}`;
    case 'getState':
      return `getState ${message.chunk.index}`;
    case 'state':
      return `state up to ${message.chunk.index}, chunk ${message.chunk.number + 1}`;
    default:
      return 'unknown message';
  }
}

export function describePbftEvent(self: string, event: TraceEvent): string | undefined {
  const { term } = event;
  const slot = numberOf(event, 'slot');
  switch (event.ev) {
    case 'orderAccepted':
      return `${self} accepts this batch for sequence number ${slot} in view ${term}, and no other one.`;
    case 'orderPrepared':
      return `${listOf(event, 'by').join(', ')} agree on sequence number ${slot}: a quorum. No conflicting prepared certificate can exist. ${self} keeps this one, and sends commit.`;
    case 'orderCommitted':
      return `${listOf(event, 'by').join(', ')} have that certificate: sequence number ${slot} is committed in all later views.`;
    case 'checkpointStable':
      return `The checkpoint at sequence number ${slot} is stable: a quorum has the same state as ${self}, which discards the log up to it.`;
    case 'viewWanted':
      return `${self} starts a view change to view ${term}. It broadcasts its prepared certificates.`;
    case 'becomeLeader':
      return term === firstView
        ? `${self} is the primary of view ${term}.`
        : `${self} is the primary of view ${term}, and sends the view-change messages that justify it.`;
    case 'becomeFollower':
      if (term === firstView) return undefined;
      return `${self} has derived the pre-prepares of view ${term} from the certificates, and enters that view. Its primary is ${textOf(event, 'leader')}.`;
    case 'stepDown':
      return `${self} steps down as primary of view ${term}.`;
    case 'messageRefused':
      return `${self} ignores this message: it fails validation.`;
    case 'lied':
      return `${self} lies: ${textOf(event, 'lie')}.`;
    default:
      return undefined;
  }
}

export function explainPbftMessage(
  self: string,
  from: string,
  raw: unknown,
  before: Facts,
  sent: readonly Sent[],
): string[] {
  const message = decode(raw);
  if (message.kind === 'prePrepare' && sent.length === 0) {
    return [
      `${self} keeps the first pre-prepare that it accepted for sequence number ${message.sequence}.`,
    ];
  }
  if (message.kind === 'prepare' && message.view < before.term) {
    return [
      `${self} has entered view ${before.term}: it agrees to nothing in view ${message.view}.`,
    ];
  }
  if (message.kind === 'prepare' || message.kind === 'commit') {
    return [
      `${self} notes that ${from} sent ${message.kind} for sequence number ${message.sequence}.`,
    ];
  }
  return message.kind === 'viewChange'
    ? [`${self} knows that ${from} wants view ${message.view}.`]
    : [];
}
