/**
 * Combines an adapter's declarations into the sources of its protocol events, such as "became
 * leader", which invariants and fault triggers use. For stepped nodes these are the nodes' effects,
 * their log lines and their messages.
 */

import type { EventSources } from '../../system-kind/events/recorder.ts';
import { logSourcesOf } from '../events.ts';
import type { System } from '../system.ts';
import { eventsOf, reportedKeys } from './events.ts';

/** The fields of an adapter that determine its event sources, as plain data. */
export interface DeclaredEvents {
  readonly events: Parameters<typeof eventsOf>[0];
  readonly leaderless: System['leaderless'];
  readonly tolerates: System['tolerates'];
  readonly file: string;
}

export function sourcesOf({ leaderless, tolerates, file, ...own }: DeclaredEvents): EventSources {
  const events = eventsOf(own.events, leaderless);
  return {
    ...logSourcesOf({ events, ...(tolerates !== undefined && { tolerates }) }),
    file,
    reported: reportedKeys(events),
  };
}
