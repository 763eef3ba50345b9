/** The situations of a hunt. `../generate/plan.ts` schedules them, and `claims.ts` reports them. */

import type { FaultSpec, ScheduleEntry } from '#nemesis/schedule/schedule';
import { isCompleted } from '#nemesis/world/shutdown';
import { remarksIn } from '#packages/core/history/long';
import { pick, shuffle } from '#packages/core/random/random';
import { writesEmptyValue } from '#workloads/register';
import { startCrashRemark } from '../../../run/programs/jobs.ts';
import {
  blackout,
  crash,
  hold,
  instant,
  isolate,
  membership,
  noClients,
  refuse,
  tornWrite,
} from '../generate/faults.ts';
import { promote } from '../generate/recovery-sequences.ts';
import { between, upTo } from '../generate/sampling.ts';
import { endOf, type Generate, type Placement } from '../generate/sequence.ts';
import { allows } from '../generate/space.ts';
import * as is from './evidence.ts';
import * as need from './needs.ts';
import * as shows from './revealing.ts';
import type { Situation } from './situation.ts';

const ofReplicas = {
  size: 'replicated',
  load: 'steady',
  hasShortKeys: true,
  workload: 'default',
} as const;

/** `election-test.ts` chooses the load and the sequences of such a test. */
const ofElections = { size: 'any-replicated', load: 'low', workload: 'sensitive' } as const;

/** A stale read needs a key that both leaders serve. */
const oneKey = { activeKeys: 1, operationsPerKey: 150, readShare: 0.5 };

function onAll(at: number, ms: number, fault: FaultSpec): ScheduleEntry {
  return { at, for: ms, fault, target: 'all' };
}

/** The default of Kubernetes. */
const terminate = { kind: 'kill', graceMs: 30_000 };
const full = { kind: 'disk', mode: 'error', code: 'ENOSPC', once: false };
const failedSync = { kind: 'disk', mode: 'error', code: 'EIO', only: 'fsync', once: true };

/** Only about one in four leaves a part of a small record on the disk. */
const tearsPerNode = 6;

/** All nodes crash twice, and get no requests in between. */
const doubleRestart: Generate = (random, { t }) => [
  onAll(3 * t, 10, crash(random)),
  onAll(3 * t, 4 * t, noClients),
  onAll(between(random, 5.5 * t, 6.5 * t), 10, crash(random)),
];

/** Applying it twice changes the result, unlike a write or a compare-and-set. */
const replayed = (operation: string, name: string, ...bugs: string[]): Situation => ({
  title: `\`${operation}\` before a restart`,
  bugs,
  needs: [need.crash, need.operation(operation), need.workload(name)],
  test: { ...ofReplicas, workloadName: name, limits: 'default' },
  sequence: 'double-restart',
  faults: doubleRestart,
  isReached: (run) => run.spec.workload === name && is.some(is.crash, shows.earlierWrite())(run),
});

const ofOwnFiles = [need.simulation, need.ownAdapter, need.ownIo];

const ofMembership = [need.ownIo, need.replicas, need.leader, need.declared('membership')];

/** The time that a sequence allows for a membership change or a few restarts. */
const operationMs = ({ t, endMs }: Placement): number => Math.floor(endMs ? endMs / 6 : 6 * t);

const smallerValues = 'declare `maxValueSize` if the server refuses large values';

/** The default limit of a gRPC message. */
const backlogBytes = 4 * 2 ** 20;

/** In the order of their first tests. */
const table = {
  // The more entries a node applies, the likelier a crash falls between two of its writes.
  recovery: {
    title: 'a crash after writes',
    bugs: ['loses-last-write'],
    needs: [need.crash],
    test: { ...ofReplicas, isBrief: true, sequences: ['crashes', 'crash-loop'], load: 'closed' },
    turns: { own: 2, shipped: 4 },
    isReached: is.some(is.crash, shows.earlierWrite()),
  },
  // Replication hides a node's missing sync, and so do tiny batches, which are synced at once.
  durability: {
    title: 'a crash on a slow disk',
    bugs: ['ack-before-sync'],
    needs: [need.crash, need.fault('disk')],
    test: {
      ...ofReplicas,
      isBrief: true,
      sequences: ['crash-on-slow-disk'],
      limits: 'default',
      size: 'smallest',
      disks: 'faulty',
    },
    turns: { own: 2, shipped: 5 },
    isReached: is.some(is.disk({ mode: 'slow' }), is.overlapping(is.crash, shows.earlierWrite())),
  },
  races: {
    test: {
      isBrief: true,
      sequences: [],
      size: 'smallest',
      load: 'closed',
      hasShortKeys: true,
      workload: 'sensitive',
      disks: 'plain',
    },
    turns: { shipped: 2 },
  },
  elections: {
    title: "a read at an isolated leader after its successor's write",
    bugs: ['deposed-reads'],
    needs: [need.isolation],
    test: { ...ofElections, finalChecks: { replication: 1, survivors: 2 } },
    turns: { own: 28, shipped: 3, ownReal: 6, real: 3 },
    isReached: is.some(shows.staleRead()),
  },
  operations: {
    needs: [need.isolation, need.fault('transfer', 'membership')],
    test: {
      ...ofElections,
      finalChecks: { replication: 1, transfers: 1, reconfiguration: 3, pauses: 5 },
    },
    turns: { own: 16, ownReal: 3, real: 2 },
  },
  // A comparison of the replicas shows an entry that was skipped or applied twice.
  maintenance: {
    title: 'a crash during maintenance',
    bugs: ['store-deletes-log-first'],
    needs: [need.crash, need.fault('maintenance')],
    test: {
      isBrief: true,
      sequences: ['crash-in-maintenance'],
      size: 'replicated',
      load: 'steady',
      workload: 'sensitive',
    },
    turns: { own: 2, shipped: 5 },
    isReached: is.some(is.of('maintenance'), is.overlapping(is.crash, shows.earlierWrite())),
  },
  'installed-state': {
    needs: [need.simulation, need.isolation],
    test: {
      ...ofReplicas,
      sequences: ['catch-up-and-lead', 'interrupted-catch-up', 'missed-promotion'],
      limits: 'lowest',
      finalChecks: { replication: 1, pauses: 5, isolation: 2 },
    },
    turns: { own: 3, shipped: 4 },
  },
  'disk-errors': {
    title: "a failed call on the leader's disk",
    bugs: ['replica-read-only-leader'],
    needs: [need.fault('disk')],
    test: { sequences: [], load: 'steady', disks: 'errors' },
    turns: { shipped: 2 },
    isReached: is.some(is.disk({ mode: 'error' }), is.onLeader, shows.laterRequest),
  },
  'far-behind': {
    needs: [need.when(({ world }) => world === 'real'), need.isolation],
    test: {
      sequences: ['long-outage'],
      size: 'replicated',
      load: 'closed',
      limits: 'default',
      workload: 'sensitive',
      disks: 'plain',
    },
  },
  quorums: {
    needs: [need.simulation, need.isolation],
    test: { ...ofReplicas, sequences: ['bare-quorum', 'truncate-and-restart'], disks: 'faulty' },
    turns: { shipped: 2 },
  },
  // Unlike operation tests, these have fast links, so an election can end before any lease does.
  'fast-transfers': {
    needs: [need.simulation, need.isolation, need.fault('transfer')],
    test: {
      ...ofReplicas,
      sequences: ['unnoticed-transfer', 'stalled-transfer'],
      finalChecks: { transfers: 1 },
    },
    turns: { own: 2 },
  },
  // The others have hardly any faults but crashes and partitions.
  'other-kinds': {
    test: { size: 'replicated', sequences: ['several-kinds'], disks: 'faulty' },
    turns: { shipped: 2 },
  },
  anything: { test: {}, turns: { shipped: 2 } },
  // A compaction would replace the torn file.
  'torn-writes': {
    title: 'writes between a torn write and the next restart',
    bugs: ['replica-keeps-tail'],
    needs: [need.simulation, need.ownIo, need.fault('power-loss')],
    test: { ...ofReplicas, limits: 'default' },
    // Each node loses power several times between a write and its sync. The cluster then
    // acknowledges more, and all lose power: records behind a torn tail are lost only at this
    // recovery.
    faults: (_, { t, nodes }) => {
      const tears = upTo(tearsPerNode).flatMap((round) =>
        nodes.map((node) => {
          const on = { disk: 'write', node } as const;
          return { at: Math.round(1.5 * round * t), on, for: 10, fault: tornWrite, target: node };
        }),
      );
      const at = endOf(tears) + 6.5 * t;
      return [...tears, onAll(at, 10, blackout), onAll(at, t, noClients)];
    },
    turns: { own: 2 },
    isReached: is.some(is.toreWrite, is.crashedAgain(true, shows.earlierWrite())),
  },
  // On ext4, the next sync of any file hides a missing sync of a directory. The writes must suffice
  // for a snapshot or a new segment.
  'directory-sync': {
    bugs: ['replica-unsynced-rename'],
    needs: [...ofOwnFiles, need.fault('power-loss')],
    test: { ...ofReplicas, diskProfile: 'posix', operations: 400, limits: 'lowest' },
    sequence: 'restart-and-blackout',
    // All nodes restart, and later lose power. Many servers replace a file when they restart, and
    // others after enough writes.
    faults: (_, { t }) => [
      onAll(0, 10, { kind: 'kill' }),
      onAll(10 * t, 10, blackout),
      onAll(10 * t, t, noClients),
    ],
  },
  shutdown: {
    title: 'a completed shutdown',
    bugs: ['store-bad-close'],
    needs: [need.ownIo, need.fault('kill')],
    test: ofReplicas,
    // Shuts down the leader, if there are more than two nodes, and then all nodes. In the end no
    // replica is left to repair what a shutdown has lost.
    faults: (_, { t, nodes }) => [
      ...(nodes.length > 2 ? [{ at: 0, for: 10, fault: terminate, target: 'leader' }] : []),
      onAll(3 * t, 10, terminate),
    ],
    isReached: is.some(
      ({ strikes = [] }) => strikes.some(({ outcome }) => isCompleted(outcome)),
      shows.earlierWrite(),
    ),
    remedy: 'make the program exit within 30 s of SIGTERM',
  },
  'even-cluster': {
    title: 'an even cluster split in half',
    bugs: ['half-is-quorum', 'replica-half-elects'],
    needs: [need.isolation, need.evenCluster],
    test: { ...ofReplicas, size: 'even', workloadOptions: oneKey },
    sequence: 'even-split',
    // Splits the cluster into halves twice. First one half keeps the leader. After a restart, both
    // halves campaign for the same term.
    faults: (random, { t }) => [
      ...[0, 7 * t].map((at) => onAll(at, 4 * t, { ...isolate, shape: 'halves' })),
      onAll(7.25 * t, 1, crash(random)),
    ],
    isReached: (run) =>
      run.spec.nodes % 2 === 0 && is.some(is.halves, shows.writesOnBothSides)(run),
  },
  deletes: {
    title: '`delete` before or during an outage',
    bugs: ['install-keeps-deleted', 'replica-merges'],
    needs: [need.crash, need.workload('register'), need.operation('delete')],
    test: {
      ...ofReplicas,
      workloadName: 'register',
      workloadOptions: { activeKeys: 12, operationsPerKey: 150, readShare: 0.2 },
      operations: 250,
      limits: 'lowest',
      finalChecks: { failover: 1 },
    },
    sequence: 'missed-writes',
    // A node misses updates of keys that it has, keeps its memory if it can, and then leads.
    faults: (random, space) => {
      const { t, nodes } = space;
      if (nodes.length < 3) return [onAll(5 * t, 10, crash(random))];
      const target = pick(random, nodes.slice(1));
      const fault = allows(space, 'partition') ? refuse : crash(random);
      return [
        { at: t, for: 5 * t, fault, target },
        ...promote(random, { at: 10 * t, target }, space),
      ];
    },
    isReached: (run) => {
      const when = run.spec.nodes > 2 ? shows.missedWrite : shows.earlierWrite;
      const deleted = when(
        ({ op, replaced }, { startNs }) =>
          op.f === 'delete' && (replaced?.presentSinceNs ?? Infinity) < startNs,
      );
      return is.some(is.outage, deleted)(run);
    },
  },
  // A snapshot would repair a replica that has dropped one.
  'empty-values': {
    title: 'an empty value before a restart',
    bugs: ['empty-value-lost', 'replica-drops-empty'],
    needs: [need.ownAdapter, need.crash, need.workload('register'), need.strings(0, 'register')],
    test: {
      ...ofReplicas,
      workloadName: 'register',
      workloadOptions: { emptyValues: true },
      operations: 160,
      limits: 'default',
    },
    sequence: 'restart-and-failover',
    // All nodes crash, and the next leader is isolated. The final reads come from a node that has
    // recovered the data as a follower.
    faults: (random, { t }) => [
      onAll(4 * t, 10, crash(random)),
      { at: 8 * t, for: 3 * t, fault: isolate, target: 'leader' },
    ],
    isReached: is.some(
      is.crash,
      shows.earlierWrite(({ op }) => writesEmptyValue(op)),
    ),
    remedy: "write with `body: '{value}'`, or ignore this if the server refuses empty values",
    ownRemedy: 'emptyValues',
  },
  increments: replayed('add', 'counter', 'increment-reapplied', 'replica-reapplies'),
  appends: replayed('append', 'set-full', 'append-reapplied'),
  'double-restart': {
    title: 'two restarts without a write between them',
    bugs: ['lost-at-second-restart'],
    needs: [need.crash],
    test: { ...ofReplicas, limits: 'lowest' },
    faults: doubleRestart,
    isReached: is.some(
      is.crash,
      is.onAll,
      is.afterWrite(),
      is.crashedAgain(false, shows.earlierWrite()),
    ),
  },
  'clock-back': {
    title: "a leader's clock set back",
    bugs: ['lease-trusts-clock', 'replica-wall-lease'],
    needs: [need.fault('clock'), need.overwrites],
    test: { ...ofReplicas, workloadOptions: oneKey },
    // Sets back the clock of a node, usually the leader, and isolates it. Then all nodes crash. A
    // lease on the wall clock outlasts the next election, and timestamps lose their order.
    faults: (random, { t, nodes, isLeaderless }) => {
      const target = isLeaderless || nodes.length < 3 ? pick(random, nodes) : 'leader';
      const fault = { kind: 'clock', mode: 'jump', offsetMs: Math.round(-12 * t) };
      return [
        { at: 0, for: 6 * t, fault, target },
        { at: 1, for: 6 * t, fault: isolate, target },
        onAll(7 * t, 10, crash(random)),
      ];
    },
    isReached: is.some(is.jump(-1), is.onLeader, shows.expiredLease),
  },
  'full-disks': {
    title: 'full disks before a restart',
    bugs: ['replica-ignores-error', 'operations-server-append-error-ignored'],
    needs: [need.fault('disk'), need.crash],
    test: { ...ofReplicas, limits: 'default' },
    // All disks are full for a while, and all nodes crash afterwards.
    faults: (random, { t }) => [
      onAll(0, 2 * t, full),
      onAll(between(random, 3 * t, 4 * t), 10, crash(random)),
    ],
    isReached: is.some(is.disk({ code: 'ENOSPC' }), is.onAll, is.restarted, shows.laterRequest),
  },
  'full-follower': {
    title: 'a full disk without a restart',
    bugs: ['replica-wedges'],
    needs: [need.fault('disk')],
    test: { ...ofReplicas, limits: 'default', finalChecks: { replication: 1 } },
    // The disk of a follower, or of the only node, is full for two election timeouts.
    faults: (_, { t, nodes }) => [
      { at: 0, for: 2 * t, fault: full, target: nodes.length > 1 ? 'follower' : 'one' },
    ],
    isReached: is.some(
      is.disk({ code: 'ENOSPC' }),
      (fault, run) => !is.restarted(fault, run),
      shows.laterRequest,
    ),
  },
  'paused-leader': {
    title: "a read at a paused leader after its successor's write",
    bugs: ['lease-survives-pause', 'raft-server-read-without-quorum'],
    needs: [need.replicas, need.fault('pause'), need.overwrites],
    test: { ...ofReplicas, workloadOptions: oneKey },
    // Isolates and pauses the leader. It resumes with requests in its sockets, and before it can
    // learn of its successor.
    faults: (_, { t }) => [
      { at: 0, for: 6 * t, fault: isolate, target: 'leader' },
      { at: 1, for: 4 * t, fault: { kind: 'pause' }, target: 'leader' },
    ],
    isReached: is.some(is.of('pause'), is.onLeader, shows.readAtResumption),
  },
  locks: {
    title: 'a lock during an outage',
    bugs: ['store-forgets-locks'],
    needs: [
      need.swarm,
      need.crash,
      need.when((setting) => need.operation('acquire')(setting).kind === 'met'),
      need.workload('lock'),
    ],
    test: { sequences: ['crashes'], size: 'replicated', load: 'steady', workloadName: 'lock' },
    isReached: is.some(
      is.outage,
      is.afterWrite(({ f }) => f === 'acquire'),
      ({ endNs }, { writes }) => writes.some(({ op }) => op.f === 'acquire' && op.time >= endNs),
    ),
  },
  backlog: {
    title: 'a backlog above 4 MiB',
    bugs: ['replica-big-batch'],
    needs: [need.isolation, need.workload('register'), need.ownIo, need.strings(16e3, 'register')],
    test: {
      ...ofReplicas,
      workloadName: 'register',
      workloadOptions: { cas: false, readShare: 0, activeKeys: 2, operationsPerKey: 150 },
      bytes: 3 * backlogBytes,
      limits: 'default',
      finalChecks: { replication: 1 },
    },
    // A follower is down for most of the test. A partitioned node would keep its clients waiting.
    faults: (_, space) => {
      const fault = allows(space, 'kill') ? { kind: 'kill' } : refuse;
      return [{ at: 0, for: 0.8 * (space.endMs ?? 12 * space.t), fault, target: 'follower' }];
    },
    isReached: is.some(is.outage, is.duringBytes(backlogBytes), shows.laterRequest),
    remedy: smallerValues,
  },
  // Many keys, so that no later write replaces the lost one.
  'failed-sync': {
    title: 'a power loss just after a failed sync',
    bugs: ['store-retries-fsync'],
    needs: [...ofOwnFiles, need.fault('disk'), need.fault('power-loss')],
    test: { ...ofReplicas, limits: 'default', workloadOptions: { activeKeys: 200 } },
    sequence: 'failed-syncs',
    // The sync of one write fails on all nodes, which lose power once they have had time to
    // acknowledge it. The next write to its page would make it durable, so the delays begin short.
    faults: (_, { t }) => {
      const rounds = upTo(4).flatMap((round) => {
        const [at, delay] = [Math.round(3.5 * round * t), Math.ceil(t / 100) * 2 ** round];
        return [
          { ...onAll(at, 1.5 * t, failedSync), until: { disk: 'write', delay } as const },
          { ...onAll(at + 1, 10, blackout), on: { disk: 'write', delay: delay + 2 } as const },
        ];
      });
      // A node may refuse writes until it restarts, and then fires no trigger.
      return [...rounds, onAll(endOf(rounds) + t, 10, blackout)];
    },
    isReached: is.some(is.disk({ only: 'fsync' }), shows.lastWriteBeforePowerLoss),
    remedy: 'ignore this if the nodes do not sync their writes',
  },
  replacement: {
    title: 'a node replaced under its name',
    bugs: ['replica-stale-ack'],
    needs: [need.replicas, need.leader, need.declared('membership'), need.replace],
    // A snapshot would repair a node that the leader believes to be up to date.
    test: { ...ofReplicas, limits: 'default', finalChecks: { replication: 1 } },
    // The last messages of the old machine arrive when the new one is a member, but still empty.
    // Unless it was the leader, no election resets what the leader knows of it meanwhile.
    faults: (random, space) => {
      const [target, ms] = [pick(random, space.nodes), operationMs(space)];
      const heldMs = between(random, ms / 2, ms);
      return [
        { at: 0, for: heldMs, fault: { ...hold, direction: 'out' }, target },
        { at: space.t / 3, for: heldMs, fault: { ...hold, direction: 'in' }, target },
        instant(space.t / 2, membership('erase'), target),
        { at: space.t, for: 2 * ms, fault: membership('restore'), target: 'one' },
      ];
    },
    turns: { own: 3 },
    isReached: is.some(is.change('restore'), is.after(is.change('erase')), shows.laterWrite),
  },
  'rolling-upgrade': {
    title: 'a rolling upgrade and its rollback',
    bugs: ['replica-old-command', 'replica-new-command'],
    needs: [need.ownIo, need.declared('upgrade')],
    test: ofReplicas,
    // Each mix of the two builds serves for a while.
    faults: (random, space) => {
      const ms = 2.5 * operationMs(space);
      const fault = {
        kind: 'upgrade',
        upMs: between(random, ms / 40, ms / 3 / space.nodes.length),
      };
      return [onAll(space.t, ms, fault), onAll(ms + 2 * space.t, ms, fault)];
    },
    isReached: is.some(is.upgradeOfAll, is.after(is.upgradeOfAll), shows.earlierWrite()),
  },
  'scale-up': {
    title: 'a partition after a scale-up',
    bugs: ['replica-first-quorum'],
    needs: [...ofMembership, need.isolation],
    test: { ...ofReplicas, workloadOptions: oneKey },
    // The smaller half would have been a quorum before. A restart would recompute that.
    faults: (random, space) => {
      const [count, ms] = [pick(random, [1, 2, 2]), operationMs(space)];
      const halves = { ...isolate, shape: 'halves' };
      return [
        ...upTo(count).map((i) => instant(i * ms, membership('add'))),
        { at: (count + 1) * ms, for: 6 * space.t, fault: halves, target: 'leader' },
      ];
    },
    isReached: is.some(is.halves, is.after(is.change('add')), shows.writesOnBothSides),
  },
  'scale-down': {
    title: 'a restart after a scale-down',
    bugs: ['replica-keeps-removed'],
    needs: [...ofMembership, need.fault('kill')],
    test: { ...ofReplicas, size: 'largest' },
    // A removed node that kept running would vote for a member that has forgotten the removal.
    faults: (random, space) => {
      const [count, ms] = [space.nodes.length - 2, operationMs(space)];
      const fault = { ...membership('remove'), decommission: true };
      const targets = shuffle(random, space.nodes).slice(0, count);
      const removals = targets.map((target, i) => instant((2 * i * ms) / count, fault, target));
      return [...removals, onAll(3 * ms, 10, { kind: 'kill' })];
    },
    isReached: is.some(
      is.crash,
      is.after(is.of('membership', { decommission: true })),
      shows.earlierWrite(),
    ),
  },

  'start-crash': {
    title: 'a crash in a first start',
    bugs: ['store-bad-init'],
    needs: [need.swarm, ...ofOwnFiles, need.fault('kill')],
    oneIn: [4, 'swarm'],
    isReached: ({ history }) => remarksIn(history).some(({ f }) => f === startCrashRemark),
    remedy: 'ignore this if a starting node writes no file',
  },
  'large-values': {
    title: 'padded values',
    bugs: ['long-value-cut'],
    needs: [need.strings(31)],
    oneIn: [2, 'swarm'],
    isReached: shows.valueOver(31),
    remedy: smallerValues,
  },
  'huge-values': {
    title: 'values over 1 MB',
    bugs: ['store-drops-huge'],
    needs: [need.ownIo, need.strings(1e6)],
    oneIn: [16, 'swarm'],
    isReached: shows.valueOver(1e6),
    remedy: smallerValues,
  },
  bursts: {
    title: 'bursts of requests',
    bugs: ['burst-overflows'],
    needs: [need.freeRate],
    oneIn: [5, 'swarm'],
    isReached: shows.writeOfBurst,
  },
  magnitudes: { oneIn: [2, 'swarm'] },
  'many-clients': { oneIn: [8, 'swarm'] },
  'short-connections': { oneIn: [8, 'swarm'] },
  'odd-values': { oneIn: [4, 'swarm'] },
  'late-damage': { oneIn: [4, 'swarm'] },
  'split-messages': { oneIn: [8, 'all'] },
  'held-messages': { oneIn: [4, 'long'] },
  'hasty-shutdowns': { oneIn: [4, 'all'] },
  // The final checks.
  failover: { oneIn: [4, 'all'] },
  transfers: { oneIn: [7, 'long'] },
  pauses: { oneIn: [10, 'long'] },
  reconfiguration: { oneIn: [10, 'long'] },
  isolation: { oneIn: [20, 'long'] },
  'long-outage': { oneIn: [20, 'long'] },

  // The tests above reach these, with the help of the adapter.
  'clock-ahead': {
    title: 'clocks set ahead',
    bugs: ['last-write-wins'],
    needs: [need.swarm, need.fault('clock'), need.overwrites],
    isReached: is.some(is.jump(1), shows.overwriteElsewhere),
  },
  membership: {
    title: 'a membership change',
    bugs: ['fixed-quorum'],
    needs: [need.leader, need.declared('membership')],
    isReached: is.some(is.of('membership'), shows.laterWrite),
  },
  transfer: {
    title: 'a leadership transfer',
    bugs: ['lease-survives-transfer'],
    needs: [need.leader, need.declared('transfer')],
    isReached: is.some(is.of('transfer'), shows.readAtFormerLeader),
  },
  snapshot: {
    title: 'an installed snapshot',
    bugs: ['install-skips-state'],
    needs: [need.leader, need.snapshotEvent],
    isReached: shows.readFromSnapshot,
    remedy: `give \`hunt.limits\` a low snapshot threshold, or ${need.adding(need.linesToAdd.snapshot)}`,
    ownRemedy: 'snapshot',
  },
} satisfies Record<string, Situation>;

export type SituationName = keyof typeof table;

export const situations: Readonly<Record<SituationName, Situation>> = table;
