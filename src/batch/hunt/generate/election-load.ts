/**
 * Draws the load of an election test or of a server's episode. Rates and timeouts are in election
 * timeouts, unless their name has a unit.
 */

import { pick, type Random } from '#packages/core/random/random';
import type { TestSpec } from '../../../run/spec/spec.ts';
import type { EpisodeKind } from '../situations/situation.ts';
import { defaultsOf, type HuntSubject } from '../subject.ts';
import { fixedOptions } from './build.ts';
import { hasLightClients, traitsOf } from './magnitudes.ts';
import type { Plan } from './plan.ts';

/** Each list has the values to choose from. */
interface Profile {
  readonly rates: readonly number[];
  readonly activeKeys: readonly number[];
  readonly readShare: number;
  readonly leaderBursts: readonly number[];
  /** The factor on the usual number of clients. */
  readonly clients: number;
}

/**
 * Rates are low, because requests cost more than elections. With few requests, logs are also often
 * equal, so that any node can win. One key shows a stale read. With many, a wrong value survives
 * until its node leads. One request of a burst is likely to be an update.
 */
const ofTest: Profile = {
  rates: [1, 1, 2, 2, 5],
  activeKeys: [1, 2, 4, 12],
  readShare: 0.5,
  leaderBursts: [3],
  clients: 1,
};

/** A workload with a single key would rule out the final check `survivors`. */
const ofEpisode: Profile = { ...ofTest, activeKeys: [2, 2, 4, 12] };

/** At this rate, a short gap in the writes shows that the cluster makes no progress. */
const steadyWrites: Profile = { ...ofEpisode, rates: [2.5], readShare: 0.2 };

/** Many writes last until the final reads. */
const lastingWrites: Profile = { ...ofEpisode, activeKeys: [4, 12], readShare: 0.2 };

const profiles: Readonly<Record<EpisodeKind, Profile>> = {
  protocol: ofEpisode,
  'empty-log': ofEpisode,
  membership: ofEpisode,
  io: ofEpisode,
  quorum: steadyWrites,
  'catch-up': steadyWrites,
  operation: steadyWrites,
  storage: lastingWrites,
  // Each error must meet a write.
  'disk-error': { ...lastingWrites, rates: [4] },
  // Each hold must meet a request.
  reorder: { ...lastingWrites, rates: [4], readShare: 0.3 },
  // The bursts decide how many entries conflict, and each entry of a deposed leader blocks a
  // client. A leader without requests has only entries of earlier terms.
  conflict: { ...lastingWrites, leaderBursts: [0, 1, 1, 3, 8, 8], clients: 2 },
};

/** The least number of operations. With fewer, a test might have no successful write. */
const minOperations = 30;
const maxRatePerSecond = 50;

const requestTimeout = 1.5;
const minRequestTimeoutMs = 300;
/**
 * The longer request timeout that some clients get. It is long enough to receive the response of a
 * leader that was deposed and has rejoined.
 */
const longRequestTimeout = 10;

/**
 * Returns the number of clients for each node. Every node needs clients that are not blocked, since
 * any may become an isolated leader.
 */
export const clientsPerNode = (subject: HuntSubject): number => (hasLightClients(subject) ? 4 : 2);

/** Draws the load of a test whose election timeout is `t` ms. */
export function loadOf(spec: TestSpec, { subject, test }: Plan, t: number, random: Random) {
  const profile = test.episode ? profiles[test.episode] : ofTest;
  const hasFixedTimeout =
    (subject.opTimeoutMs ?? subject.regions ?? defaultsOf(subject)?.opTimeoutMs) !== undefined;
  const opTimeoutMs = hasFixedTimeout
    ? spec.opTimeoutMs
    : Math.max(minRequestTimeoutMs, Math.ceil(requestTimeout * t));
  const rate = Math.max((1000 * pick(random, profile.rates)) / t, minOperations / spec.time);
  const keys = { activeKeys: pick(random, profile.activeKeys), operationsPerKey: 150 };
  return {
    ...(traitsOf(spec).hasRegisters && {
      workloadOptions: {
        ...spec.workloadOptions,
        ...keys,
        ...('readShare' in spec.workloadOptions && { readShare: profile.readShare }),
        ...fixedOptions(subject, spec),
      },
    }),
    clients: subject.clients ?? spec.nodes * clientsPerNode(subject) * profile.clients,
    rate: subject.rate ?? Math.min(maxRatePerSecond, Math.ceil(rate)),
    leaderBursts: [...profile.leaderBursts],
    opTimeoutMs,
    ...(subject.opTimeoutMs === undefined && { longOpTimeoutMs: longRequestTimeout * t }),
  };
}
