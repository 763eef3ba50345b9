/**
 * Short sequences of faults that share a cause of bugs in storage and recovery. A swarm test strings several together.
 *
 *     crashes              -xx--x---xxx-      restarts in quick succession
 *     crash loop           -x-x-x-x-x-x-      of one node, while the others serve
 *     crash on slow disk   -~~~~xx-~~~xx      a crash while syncs are pending
 *     staggered            -xxxxxxxxxxx-      one node stays down
 *                          ---xx---xxxxxx     while others restart
 *     maintenance crash    -mmmmxxmm----      a crash during or just after maintenance
 *     long outage          -////////----      one node falls far behind
 */

import type { FaultSpec, ScheduleEntry } from '#nemesis/schedule/schedule';
import { triggerTarget } from '#nemesis/schedule/trigger';
import { pick, type Random, shuffle } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import type { FaultSpace } from './reactions.ts';
import { between, logUniform } from './timing-patterns.ts';

export interface FaultSequence {
  /** Whether the space has the faults and nodes that it needs. */
  fits(space: FaultSpace): boolean;
  /** Its entries, from time 0. */
  generate(random: Random, space: FaultSpace, testMs: number): readonly ScheduleEntry[];
}

export const allows = ({ faults }: FaultSpace, kind: string): boolean =>
  faults.some((fault) => fault.kind === kind);

const canCrash = (space: FaultSpace): boolean =>
  allows(space, 'kill') || allows(space, 'power-loss');

/** A power loss includes a kill, and only it loses the writes whose sync is pending. */
const crash = (random: Random, space: FaultSpace, powerWeight = 1): FaultSpec =>
  weighted<FaultSpec>(random, [
    [{ kind: 'kill' }, allows(space, 'kill') ? 2 : 0],
    [{ kind: 'power-loss', unsynced: 'lost' }, allows(space, 'power-loss') ? 2 * powerWeight : 0],
    [{ kind: 'power-loss', unsynced: 'torn' }, allows(space, 'power-loss') ? powerWeight : 0],
  ]);

/** A target that resolves to the same nodes twice in a row. */
const stableTarget = (random: Random, { nodes, isLeaderless }: FaultSpace): string =>
  pick(random, [pick(random, nodes), 'all', ...(isLeaderless ? [] : ['leader', 'leader'])]);

export const crashes: FaultSequence = {
  fits: canCrash,
  generate(random, space) {
    const { t } = space;
    let at = 0;
    // Without replacement, because a test of a slow system has only a dozen crashes.
    const targets = shuffle(random, ['leader', 'one', 'majority', 'all', 'all']);
    return targets.slice(0, between(random, 2, 5)).map((target) => {
      const entry = { at, for: logUniform(random, 10, 2 * t), fault: crash(random, space), target };
      at += entry.for + logUniform(random, t / 4, 3 * t);
      return entry;
    });
  },
};

/** The others keep serving, so every crash interrupts a node under full load, or while it catches up. */
export const crashLoop: FaultSequence = {
  fits: (space) => allows(space, 'kill') && space.nodes.length > 2,
  generate(random, { t }) {
    const fault = {
      kind: 'kill',
      pattern: 'loop',
      downMs: 10,
      upMs: logUniform(random, t / 4, 1.5 * t),
    };
    return [{ at: 0, for: between(random, 6 * t, 12 * t), fault, target: 'follower' }];
  },
};

export const crashOnSlowDisk: FaultSequence = {
  fits: (space) => canCrash(space) && allows(space, 'disk'),
  generate(random, space) {
    const target = stableTarget(random, space);
    const fsyncMs = logUniform(random, 20, space.t / 2);
    const at = between(random, 2 * fsyncMs, 2 * fsyncMs + space.t);
    const downMs = logUniform(random, 10, space.t);
    return [
      { at: 0, for: at + downMs, fault: { kind: 'disk', mode: 'slow', fsyncMs }, target },
      { at, for: downMs, fault: crash(random, space, 3), target },
    ];
  },
};

/** Each restart waits for the previous one, however long a node needs to start. Whichever node leads afterwards has caught up itself. */
function rollingRestart(random: Random, { t, nodes }: FaultSpace): readonly ScheduleEntry[] {
  const pauses = { downMs: between(random, t / 8, t / 2), upMs: between(random, t / 2, t) };
  const rollingMs = nodes.length * between(random, 2 * t, 3 * t);
  return [
    {
      at: t,
      for: rollingMs,
      fault: { kind: 'kill', pattern: 'rolling', ...pauses },
      target: 'all',
    },
    { at: rollingMs + 3 * t, for: 2 * t, fault: { kind: 'kill' }, target: 'leader' },
  ];
}

function someRestarts(random: Random, space: FaultSpace, others: readonly string[]) {
  const { t } = space;
  let endMs = 0;
  return Array.from({ length: 1 + random.below(3) }, (): ScheduleEntry => {
    const at = endMs + between(random, t / 2, 3.5 * t);
    const target = random.below(2) === 0 ? 'leader' : pick(random, others);
    const entry = { at, for: between(random, t / 4, 3 * t), fault: crash(random, space), target };
    endMs = at + entry.for;
    return entry;
  });
}

/** The absent node returns to peers whose logs, terms and caches have all changed. */
export const staggered: FaultSequence = {
  fits: (space) => canCrash(space) && space.nodes.length > 2,
  generate(random, space) {
    const { t } = space;
    const [absent = '', ...others] = shuffle(random, space.nodes);
    const isRolling = allows(space, 'kill') && random.below(3) > 0;
    const restarts = isRolling
      ? rollingRestart(random, space)
      : someRestarts(random, space, others);
    const endMs = Math.max(...restarts.map((one) => one.at + one.for));
    // It returns during the last restart, or after it.
    const downMs = between(random, endMs - t, endMs + 2 * t);
    const outage = { at: 0, for: downMs, fault: crash(random, space), target: absent };
    if (random.below(3) > 0) return [outage, ...restarts];
    // What it has just received may not be durable yet.
    const at = Math.max(downMs, endMs) + between(random, t / 2, 2 * t);
    const relapse = { at, for: t, fault: crash(random, space), target: 'all' };
    return [outage, ...restarts, relapse];
  },
};

export const maintenanceCrash: FaultSequence = {
  fits: (space) => canCrash(space) && allows(space, 'maintenance'),
  generate(random, space) {
    const { t } = space;
    const target = stableTarget(random, space);
    const at = between(random, t / 2, 2 * t);
    const isRepeated = random.below(3) > 0;
    const fault = { kind: 'maintenance', ...(isRepeated && { everyMs: 1 }) };
    // Maintenance usually ends by renaming a new file over an old one.
    const on = space.triggers.find(({ disk }) => disk === 'rename');
    const anchor =
      on && isRepeated && random.below(2) === 0
        ? { at, on, target: triggerTarget }
        : { at, target };
    return [
      { at: 0, for: at + t, fault, target },
      { ...anchor, for: logUniform(random, 10, t), fault: crash(random, space) },
    ];
  },
};

const isolate: FaultSpec = {
  kind: 'partition',
  shape: 'isolate',
  direction: 'both',
  style: 'drop',
};

const canIsolate = (space: FaultSpace): boolean =>
  allows(space, 'partition') && space.nodes.length > 2;

/** The isolated node keeps serving its clients while the others elect a leader. It may also lead other groups than the one that Dissent sees. */
export const isolation: FaultSequence = {
  fits: canIsolate,
  generate: (random, { t }) => [
    {
      at: 0,
      for: between(random, 2 * t, 4 * t),
      fault: isolate,
      target: pick(random, ['leader', 'one']),
    },
  ],
};

/** The others discard the log that the node lacks, so it installs a snapshot. It keeps running, and its clients stay connected. */
export const longOutage: FaultSequence = {
  fits: canIsolate,
  generate(random, space, testMs) {
    const [absent = '', ...others] = shuffle(random, space.nodes);
    const outage = {
      at: 0,
      for: between(random, testMs / 2, 0.7 * testMs),
      fault: isolate,
      target: absent,
    };
    if (!canCrash(space)) return [outage];
    // A restarted node has only the log since its last snapshot, however much it retained in memory.
    const at = Math.round(0.8 * outage.for);
    return [
      outage,
      ...others.map((target) => ({ at, for: 10, fault: crash(random, space), target })),
    ];
  },
};

export const crashSequences: readonly FaultSequence[] = [
  crashes,
  crashLoop,
  crashOnSlowDisk,
  staggered,
  maintenanceCrash,
];
