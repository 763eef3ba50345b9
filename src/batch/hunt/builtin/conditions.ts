/**
 * Draws the conditions of a built-in algorithm's test other than faults: system options, network,
 * disks, and the retry policy of clients.
 */

import { changesClocks } from '#nemesis/index';
import type { Random } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import { traceKindOf } from '../../../builtin/consensus/algorithm-kind.ts';
import { algorithmOf } from '../../../systems/index.ts';
import type { HuntSubject } from '../subject.ts';

/**
 * Draws the batch size and the replication window. They are never both small: the load would exceed
 * the capacity, which looks like a liveness failure.
 */
function drawWindow(random: Random) {
  const maxBatchEntries = weighted(random, [
    [256, 3],
    [1, 1],
    [2, 1],
    [5, 1],
  ] as const);
  const drawn = weighted(random, [
    [16, 3],
    [1, 1],
    [2, 1],
  ] as const);
  return { maxBatchEntries, maxInflight: Math.max(drawn, Math.ceil(8 / maxBatchEntries)) };
}

/**
 * Draws the system options for the election timeout `t`, in ms: the heartbeat, sizes at which
 * batches split and windows fill up, and the algorithm's own safe switches.
 */
export function drawOptions(
  { system, nemesis }: HuntSubject,
  t: number,
  nodes: number,
  random: Random,
): Record<string, unknown> {
  const clocksMayJump = nemesis?.some(changesClocks) === true;
  const algorithmOptions = algorithmOf(system)?.draw(random, { clocksMayJump, nodes }) ?? {};
  return {
    electionTimeoutMs: t,
    heartbeatMs: Math.max(
      5,
      Math.round(
        t /
          weighted(random, [
            [6, 3],
            [10, 1],
            [3, 1],
          ] as const),
      ),
    ),
    ...drawWindow(random),
    maxUncommitted: weighted(random, [
      [4096, 4],
      [8, 1],
    ] as const),
    maxPendingReads: weighted(random, [
      [4096, 4],
      [4, 1],
    ] as const),
    ...algorithmOptions,
  };
}

/** Whether the system compacts its logs and expires client sessions. */
export function compacts(system: string): boolean {
  const algorithm = algorithmOf(system);
  return algorithm !== undefined && traceKindOf(algorithm) !== undefined;
}

/**
 * Draws the options for log compaction and snapshots. In half of the tests, logs are compacted
 * constantly and a lagging node gets a snapshot in chunks. With membership changes that holds for
 * most tests, because new members lag. Only one chunk is in flight at a time, so on a slow network
 * (`isSlow`) small chunks would make a transfer so slow that it looks like a liveness failure.
 */
export const drawLogBounds = (
  random: Random,
  { nemesis }: Pick<HuntSubject, 'nemesis'>,
  isSlow = false,
): Record<string, number> =>
  random.below(nemesis?.includes('membership') === true ? 8 : 2) === 0
    ? {}
    : {
        compactBytes: weighted(random, [
          [1, 1],
          [1000, 2],
          [10_000, 1],
        ] as const),
        compactRatio: 1 + random.below(4),
        keptEntries: weighted(random, [
          [0, 2],
          [3, 1],
          [4096, 1],
        ] as const),
        pieceSize: Math.max(
          isSlow ? 65_536 : 0,
          weighted(random, [
            [65_536, 1],
            [4000, 1],
            [1000, 1],
          ] as const),
        ),
      };

export type Conditions = ReturnType<typeof drawConditions>;

/**
 * Draws the simulator options for the election timeout `t`, in ms. Most networks are good, some are
 * slow, some lose, duplicate and reorder messages.
 */
export function drawConditions(random: Random, t: number) {
  const drawn = weighted(random, [
    [1, 4],
    [4, 3],
    [15, 1],
  ] as const);
  // No leader can be elected where messages take as long as the timeout (Ongaro's Raft
  // dissertation, section 9.1: broadcast time << election timeout).
  const mean = Math.min(drawn, t / 15);
  // In some tests all messages take the same time, so that nodes act at the same moments.
  const minLatencyMs = random.below(8) === 0 ? mean : mean / 4;
  const isUnreliable = random.below(2) === 0;
  const share = (): number => (random.below(2) === 0 ? 0 : random.below(20) / 100);
  return {
    network: {
      transport: isUnreliable ? ('datagram' as const) : ('stream' as const),
      latencyMs: { min: minLatencyMs, mean },
      ...(isUnreliable
        ? {
            loss: share(),
            duplicates: share() + (random.below(3) === 0 ? 0.3 : 0),
            reordered: share(),
            ...drawStragglers(random, t),
          }
        : {}),
    },
    ...drawClients(random, t, mean),
    disk: {
      fsyncMs: weighted(random, [
        [{ min: 0.2, mean: 0.6 }, 3],
        // An fsync must also take much less than the election timeout.
        [{ min: 1, mean: Math.min(8, t / 12) }, 1],
      ] as const),
    },
    startMs: weighted(random, [
      [{ min: 1, mean: 5 }, 2],
      [{ min: 20, mean: 60 }, 1],
    ] as const),
  };
}

const hurriedClients = (t: number) => ({ attemptTimeoutMs: Math.max(60, t / 2), retryPauseMs: 10 });

/** A timeout longer than any operation lasts, which turns retries off. */
const neverMs = 60_000;

/**
 * Draws the retry policy of clients. `hurried` clients retry requests that are still in flight;
 * they are not used on a slow network, where none would succeed. `once` never retries, so that a
 * later attempt cannot hide a wrong definite failure.
 */
function drawClients(random: Random, t: number, latencyMs: number) {
  const kind = weighted(random, [
    ['usual', 4],
    ['hurried', 5],
    ['once', 3],
  ] as const);
  if (kind === 'hurried' && latencyMs < 15) return { clients: hurriedClients(t) };
  if (kind !== 'once') return {};
  return { clients: { attemptTimeoutMs: neverMs, retryPauseMs: neverMs } };
}

/**
 * Whether small batches would be overloaded: by the retries of hurried clients, or because more
 * than 15% of messages are lost or late, which delays entries that are sent one by one.
 */
export const overloadsSmallBatches = ({ clients, network }: Conditions): boolean =>
  (clients !== undefined && clients.retryPauseMs !== neverMs) ||
  [network.loss, network.stragglers, network.reordered].reduce<number>(
    (inTime, share = 0) => inTime * (1 - share),
    1,
  ) < 0.85;

/** Whether clients make no retries. */
export const neverRetries = ({
  clients,
}: {
  readonly clients?: { readonly retryPauseMs: number };
}) => clients?.retryPauseMs === neverMs;

/**
 * Draws the fraction and the delay of stragglers: messages that arrive one to several elections
 * late.
 */
function drawStragglers(random: Random, t: number) {
  const stragglers = weighted(random, [
    [0, 1],
    [0.02, 1],
    [0.1, 1],
  ] as const);
  const mean = weighted(random, [
    [t, 1],
    [2 * t, 2],
    [4 * t, 1],
  ] as const);
  return { stragglers, stragglerMs: { min: t / 4, mean } };
}
