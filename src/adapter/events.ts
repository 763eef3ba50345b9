/** Where an adapter's protocol events come from: `events`, `roleIn` or polls of `leads`. */

import { offerOf } from '../system-kind/events/offer.ts';
import { hasPattern, patternsOf } from '../system-kind/events/patterns.ts';
import {
  type EventRecorder,
  type EventSources,
  roleEvents,
} from '../system-kind/events/recorder.ts';
import { ruleSettingsIn } from '../system-kind/events/rule-settings.ts';
import { mappedIn, unmappedIn } from '../system-kind/messages/mapping.ts';
import type { EventOffer } from '../system-kind/protocol.ts';
import { hasLeads } from './groups.ts';
import type { Options, System } from './system.ts';

const defaultElectionTimeoutMs = 1000;

/** The election timeouts for which stepped nodes get no request unless they hold an election. */
const timeoutsBeforeRequests = 10;

/**
 * Whether stepped nodes without a leader have reported no candidacy for long after their start.
 * Many a Paxos elects its first leader only for a request, so the test must begin without one.
 */
export const awaitsRequest = (
  { matches }: Pick<EventRecorder, 'matches'>,
  waitedTimeouts: number,
): boolean => waitedTimeouts >= timeoutsBeforeRequests && !matches.has(roleEvents.candidate);

/** The first election rarely takes this many candidacies of each node. */
const candidaciesPerNode = 3;

/**
 * Whether nodes that have elected no leader by the end of their start have kept trying. Their
 * adapter then works, so the test begins, and its rules decide.
 */
export const keepCampaigning = (
  { matches }: Pick<EventRecorder, 'matches'>,
  nodes: number,
): boolean => (matches.get(roleEvents.candidate)?.count ?? 0) >= candidaciesPerNode * nodes;

export const electionTimeoutOf = (system: System, { electionTimeoutMs: set }: Options): number =>
  typeof set === 'number' ? set : (system.electionTimeoutMs ?? defaultElectionTimeoutMs);

export const logSourcesOf = (
  system: Pick<System, 'events' | 'tolerates' | 'roleIn'>,
): EventSources => ({
  patterns: patternsOf(system.events),
  mapped: mappedIn(system.events),
  unmapped: unmappedIn(system.events),
  ...ruleSettingsIn(system.events),
  toleratesMinority: system.tolerates === 'minority',
  parsesRoles: system.roleIn !== undefined,
});

function offerIn(system: System, world?: string): EventOffer {
  const mapped = world === 'sim' ? mappedIn(system.events) : [];
  const patterns = patternsOf(system.events);
  if (system.roleIn !== undefined)
    return {
      ...offerOf(patterns, Object.values(roleEvents), mapped),
      logsLeaders: hasPattern(patterns, 'leader'),
    };
  const offer = offerOf(patterns, hasLeads(system) ? [roleEvents.leader] : [], mapped);
  return { ...offer, pollsLeaders: hasLeads(system) && !offer.logsLeaders };
}

/** Omits the advice to map the events of elections, if the system is leaderless. */
export const applicableOffer = (offer: EventOffer, leaderless = false): EventOffer => ({
  ...offer,
  missing: offer.missing.filter(
    ({ key }) => !leaderless || !['leader', 'candidate', 'vote'].includes(key),
  ),
});

/** Generating one test asks many times. */
const offers = new WeakMap<System, Map<string | undefined, EventOffer>>();

export function eventOfferOf(system: System, world?: string): EventOffer {
  const byWorld = offers.get(system) ?? new Map<string | undefined, EventOffer>();
  const offer = byWorld.get(world) ?? {
    ...applicableOffer(offerIn(system, world), system.leaderless),
    isUnmapped: unmappedIn(system.events) !== undefined,
  };
  offers.set(system, byWorld.set(world, offer));
  return offer;
}
