/** Where the protocol events of stepped nodes come from: their effects, logs and messages. */

import type { EventSources } from '../../system-kind/events/recorder.ts';
import { logSourcesOf } from '../events.ts';
import type { System } from '../system.ts';
import { eventsOf, reportedKeys } from './events.ts';

/** The fields of an adapter that decide them, as plain data. */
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
