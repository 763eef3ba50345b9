/** What a protocol event of an external program shows of its node's state. */

import type { LogEvent } from '#checkers/invariants/log-event';
import type { LogEntry, Observation } from '#reports/state/types';
import { roleEvents } from '../../system-kind/events/recorder.ts';
import { integerOf } from '../../system-kind/messages/values.ts';

const roles = new Map<string, string>(Object.entries(roleEvents).map(([role, ev]) => [ev, role]));

function entriesOf(event: LogEvent, more: Omit<LogEntry, 'index'>): Observation {
  const index = integerOf(event.index);
  const content = event.message ? { checksum: event.value } : { logged: event.value };
  return index === undefined ? {} : { entries: [{ index, ...content, ...more }] };
}

/** Status requests and `roleIn` give a number, unless it only counts the leaderships. */
const termOf = ({ ballot, term, isCounted }: LogEvent): string | undefined =>
  ballot ?? (typeof term === 'number' && !isCounted ? String(term) : undefined);

function observed(event: LogEvent): Observation | undefined {
  const { ev, ballot, candidate, index, entryTerm, message, line } = event;
  const role = roles.get(ev);
  // A poll that ends a leadership shows neither the new role nor the new term.
  if (role === 'follower' && line === undefined) return { role: 'not leader', term: '' };
  if (role !== undefined) return { role, term: termOf(event) };
  switch (ev) {
    case 'voteGranted':
      return { term: ballot, vote: candidate };
    case 'termReported':
      return { term: ballot };
    case 'promised':
      return index === undefined ? { term: ballot } : undefined;
    case 'commit':
      return { commit: integerOf(index) };
    case 'snapshotInstalled':
      return message ? undefined : { snapshot: integerOf(index) ?? null };
    case 'apply':
      return { applied: integerOf(index), ...entriesOf(event, { isDecided: true }) };
    case 'chosen':
      return entriesOf(event, { isDecided: true });
    case 'accepted':
      return entriesOf(event, { ballot });
    case 'entrySent':
      return entriesOf(event, { term: integerOf(entryTerm) });
    default:
      return undefined;
  }
}

/** The messages themselves show these with their commands. */
const replayed = ['entrySent', 'accepted', 'commit'];

/**
 * Converts a protocol event to an observation of its node's state. Undefined if it shows none, or
 * if the messages or the log show that better.
 */
export function loggedState(event: LogEvent, hasMessages: boolean): Observation | undefined {
  if (hasMessages && event.message && replayed.includes(event.ev)) return undefined;
  // A message may leave after the node has logged its next role.
  if (event.isSecondary && roles.has(event.ev)) return undefined;
  const found = observed(event);
  return found && { ...found, group: event.group };
}
