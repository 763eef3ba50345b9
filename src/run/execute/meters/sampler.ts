/** Polls the nodes' statuses: their roles, commit indices and cost counters. */

import type { Clock } from '#nemesis/schedule/clock';
import type { World } from '#nemesis/world/world';
import type { NodeStatus } from '#packages/core/node-status';

/** Short enough that a killed node's last counters are nearly its final ones. */
const usualEveryMs = 250;

export interface Sample {
  readonly timeNs: number;
  readonly status: NodeStatus;
}

export interface Sampler {
  /** The leader with the highest term in the latest sample. */
  leader(): string | undefined;
  /** How many different pairs of a leader and its term the samples have had. */
  leaderships(): number;
  stop(): Promise<void>;
}

/** What the sampler needs of a system. */
export interface Sampled {
  statuses(): Promise<readonly NodeStatus[]>;
  readonly world: Pick<World, 'leaders'>;
}

/**
 * Starts polling the nodes' statuses. Passes each sample to `append` as JSON lines, one per node.
 * `append` must not throw.
 */
export function startSampler(
  system: Sampled,
  clock: Clock,
  append: (lines: string) => void,
  sampleEveryMs = usualEveryMs,
  onTick?: () => void,
): Sampler {
  const ended = new AbortController();
  let leader: string | undefined;
  let hasStatuses = false;
  const leaderships = new Set<string>();
  const sample = async (): Promise<void> => {
    const found = await system.statuses();
    const timeNs = clock.nowNs();
    if (found.length === 0) {
      // An external system may report only its leader.
      [leader] = await system.world.leaders();
      if (leader !== undefined && !hasStatuses) leaderships.add(leader);
      return;
    }
    leader = newestLeader(found);
    hasStatuses = true;
    for (const { node, role, term } of found)
      if (role === 'leader') leaderships.add(`${node} ${term}`);
    const lines = found
      .filter(({ pid, counters }) => pid !== undefined && counters !== undefined)
      .map((status) => JSON.stringify({ timeNs, status } satisfies Sample));
    if (lines.length > 0) append(`${lines.join('\n')}\n`);
  };
  const loop = (async () => {
    while (!ended.signal.aborted) {
      onTick?.();
      await sample();
      await clock.sleepUntil(clock.nowNs() + sampleEveryMs * 1e6, ended.signal);
    }
    await sample();
  })();
  return {
    leader: () => leader,
    leaderships: () => leaderships.size,
    async stop() {
      ended.abort();
      await loop;
    },
  };
}

function newestLeader(statuses: readonly NodeStatus[]): string | undefined {
  const leaders = statuses.filter((status) => status.role === 'leader');
  return leaders.sort((a, b) => b.term - a.term)[0]?.node;
}
