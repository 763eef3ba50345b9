/** Narrates the trace events and messages of Viewstamped Replication in scenarios. */

import type { LogCommand } from '../../../packages/core/kv/command.ts';
import type { TraceEvent } from '../../../src/builtin/consensus/algorithm.ts';
import { listOf, numberOf, textOf } from '../../../src/builtin/consensus/scenario/detail.ts';
import { commandLabel } from '../../../src/builtin/consensus/scenario/logged.ts';
import type { Facts, LogSlot } from '../../../src/builtin/consensus/scenario/terms.ts';
import type { Entry, ViewstampedMessage } from './messages.ts';

/** The cast is safe, because all nodes of a scenario run the same algorithm. */
const decode = (message: unknown): ViewstampedMessage<LogCommand> =>
  message as ViewstampedMessage<LogCommand>;

export const placeName = ({ label, term }: LogSlot): string => `${label}@${term}`;

const entriesText = (entries: readonly Entry<LogCommand>[]): string =>
  entries.map(({ command, term }) => placeName({ label: commandLabel(command), term })).join(' ') ||
  'nothing';

export function viewstampedLabel(raw: unknown): string {
  const message = decode(raw);
  const { kind, view } = message;
  switch (kind) {
    case 'prepare':
    case 'startView':
      return `${kind} ${view}: ${entriesText(message.entries)} after ${message.after}, committed ${message.commit}`;
    case 'commit':
      return `commit ${view} up to ${message.commit}`;
    case 'prepareOk':
      return `prepareOk ${view} up to ${message.op}`;
    case 'startViewChange':
      return `startViewChange ${view}`;
    case 'doViewChange':
      return `doViewChange ${view}, log up to ${message.op}, last in use in ${message.lastNormal}: ${entriesText(message.entries)} after ${message.after}`;
    case 'getState':
      return `getState ${view} after ${message.op}`;
    case 'newState':
      return `newState ${view}: ${entriesText(message.entries)} after ${message.after}`;
    case 'snapshot':
      return `snapshot up to ${message.chunk.index}, chunk ${message.chunk.number + 1}`;
    default:
      return 'unknown message';
  }
}

export const describeViewstampedEvent = (self: string, event: TraceEvent): string | undefined =>
  viewSaid(self, event) ?? logSaid(self, event);

function viewSaid(self: string, event: TraceEvent): string | undefined {
  const { term } = event;
  switch (event.ev) {
    case 'viewWanted':
      return `${self} enters view ${term} and asks the others to. It ignores earlier views from now on.`;
    case 'voteSent':
      return `With ${self} a majority wants view ${term}. Its primary is ${textOf(event, 'candidate')}: ${self} tells it its log.`;
    case 'prepared':
      return `${self} knows the logs of ${listOf(event, 'quorum').join(', ')}, a majority. The one with the latest normal view, and of those the longest, has everything that was ever committed.`;
    case 'becomeLeader':
      return `View ${term} begins with a log up to index ${numberOf(event, 'lastIndex')}; ${self} is its primary.`;
    case 'synchronised':
      return `${self} now has the log of view ${term}, and takes part in it.`;
    case 'stepDown':
      return event['reason'] === 'check-quorum'
        ? `No majority has responded to ${self} for an election timeout: it asks for the next view.`
        : `${self} hears of a later view: it steps down as primary.`;
    case 'stateWanted':
      return `${self} is missing entries: it asks ${textOf(event, 'from')} for what follows index ${numberOf(event, 'index')}.`;
    default:
      return undefined;
  }
}

function logSaid(self: string, event: TraceEvent): string | undefined {
  const index = numberOf(event, 'index');
  switch (event.ev) {
    case 'append': {
      const end = index + numberOf(event, 'count') - 1;
      return `${self} appends ${end === index ? `index ${index}` : `indices ${index} to ${end}`} to its log.`;
    }
    case 'conflictTruncated':
      return `${self} removes ${numberOf(event, 'count')} from its log, from index ${index} on.`;
    case 'commit':
      return event['role'] === 'leader'
        ? `A majority has everything up to index ${index} on disk in this view: committed.`
        : `${self} learns that everything up to index ${index} is committed.`;
    case 'snapshotInstalled':
      return `${self} restores the state after index ${index}; its log restarts there.`;
    case 'readRequested':
      return `${self} must not respond yet: a later view may have begun. It waits until a majority has responded to round ${numberOf(event, 'round')}.`;
    case 'readConfirmed':
      return event['round'] === 0
        ? `${self} has heard of no later leader, and responds at once, without confirming its leadership.`
        : `A majority responded to round ${numberOf(event, 'round')}, which began after the read: ${self} may respond.`;
    default:
      return undefined;
  }
}

/** Narrates the messages that have no narrated event, such as a silently ignored lower view. */
export function explainViewstampedMessage(
  self: string,
  from: string,
  raw: unknown,
  before: Facts,
): string[] {
  const { kind, view } = decode(raw);
  if (view < before.term) {
    return [`${self} has entered view ${before.term}: it ignores messages of view ${view}.`];
  }
  return kind === 'startViewChange' ? [`${self} knows that ${from} wants view ${view}.`] : [];
}
