/**
 * The table of all situations: the circumstances that a hunt tries to reach, each with its needs,
 * its tests and its evidence. `../generate/plan.ts` assigns them to seeds, and `claims.ts` reports
 * them. `situation.ts` describes the fields. In `faults`, `t` is the election timeout in ms. In
 * `isReached`, `is` matches the faults of a run, and `shows` the requests that would reveal a bug.
 */

import type { FaultSpec, ScheduleEntry } from '#nemesis/schedule/schedule';
import { isCompleted } from '#nemesis/world/shutdown';
import { remarksIn } from '#packages/core/history/long';
import { pick, shuffle } from '#packages/core/random/random';
import { writesEmptyValue } from '#workloads/register';
import { startCrashRemark } from '../../../run/programs/jobs.ts';
import {
  blackout,
  crash,
  failedSync,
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

/** The settings that most situations share. */
const replicatedTest = {
  size: 'replicated',
  load: 'steady',
  hasShortKeys: true,
  workload: 'default',
} as const;

/** The settings of an election test. `election-test.ts` chooses its load and its sequences. */
const electionTest = { size: 'any-replicated', load: 'low', workload: 'sensitive' } as const;

/** Workload options with a single key, because a stale read needs a key that both leaders serve. */
const oneKey = { activeKeys: 1, operationsPerKey: 150, readShare: 0.5 };

/** Returns a fault on all nodes that starts at `at` and lasts `ms`. */
function onAll(at: number, ms: number, fault: FaultSpec): ScheduleEntry {
  return { at, for: ms, fault, target: 'all' };
}

/** A graceful shutdown, with the default grace period of Kubernetes. */
const terminate = { kind: 'kill', graceMs: 30_000 };
const diskFull = { kind: 'disk', mode: 'error', code: 'ENOSPC', once: false };

/**
 * How many torn writes each node gets. Only about one in four leaves a part of a small record on
 * the disk.
 */
const tearsPerNode = 6;

/** All nodes crash twice, and get no requests in between. */
const doubleRestart: Generate = (random, { t }) => [
  onAll(3 * t, 10, crash(random)),
  onAll(3 * t, 4 * t, noClients),
  onAll(between(random, 5.5 * t, 6.5 * t), 10, crash(random)),
];

/**
 * Returns the situation in which a restart may apply `operation` twice. Unlike a repeated write or
 * compare-and-set, that changes the state. `workload` is a workload that has the operation.
 */
const appliedTwice = (operation: string, workload: string, ...bugs: string[]): Situation => ({
  title: `\`${operation}\` before a restart`,
  bugs,
  needs: [need.crash, need.operation(operation), need.workload(workload)],
  test: { ...replicatedTest, workloadName: workload, limits: 'default' },
  sequence: 'double-restart',
  faults: doubleRestart,
  isReached: (run) =>
    run.spec.workload === workload && is.some(is.crash, shows.earlierWrite())(run),
});

/** The needs of a situation that tests how a user's simulated program handles its files. */
const ownFilesNeeds = [need.simulation, need.ownAdapter, need.ownIo];

const membershipNeeds = [need.ownIo, need.replicas, need.leader, need.declared('membership')];

/** Returns the time that a sequence allows for a membership change or a few restarts. */
const operationMs = ({ t, endMs }: Placement): number => Math.floor(endMs ? endMs / 6 : 6 * t);

const valueSizeRemedy = 'declare `maxValueSize` if the server refuses large values';

/** The default limit of a gRPC message. */
const backlogBytes = 4 * 2 ** 20;

/** The situations, in the order of their first tests. */
const table = {
  // Nodes crash and recover under load. The load is a closed loop: the more entries a node applies,
  // the likelier a crash falls between two of its writes.
  recovery: {
    title: 'a crash after writes',
    bugs: ['loses-last-write'],
    needs: [need.crash],
    test: {
      ...replicatedTest,
      isBrief: true,
      sequences: ['crashes', 'crash-loop'],
      load: 'closed',
    },
    testsPerRound: { userSim: 2, shippedSim: 4 },
    isReached: is.some(is.crash, shows.earlierWrite()),
  },
  // A node crashes while its syncs are pending. The test has the smallest cluster and the default
  // limits. Replication would hide a node's missing sync, and so would tiny batches, which are
  // synced at once.
  durability: {
    title: 'a crash on a slow disk',
    bugs: ['ack-before-sync'],
    needs: [need.crash, need.faultyDisks],
    test: {
      ...replicatedTest,
      isBrief: true,
      sequences: ['crash-on-slow-disk'],
      limits: 'default',
      size: 'smallest',
      disks: 'faulty',
    },
    testsPerRound: { userSim: 2, shippedSim: 5 },
    isReached: is.some(is.disk({ mode: 'slow' }), is.overlapping(is.crash, shows.earlierWrite())),
  },
  // Many concurrent requests on the smallest cluster, with few faults, reveal races within a node.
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
    testsPerRound: { shippedSim: 2 },
  },
  // Leaders are deposed one after another, over slow links.
  elections: {
    title: "a read at an isolated leader after its successor's write",
    bugs: ['deposed-reads'],
    needs: [need.isolation],
    test: { ...electionTest, finalChecks: { replication: 1, survivors: 2 } },
    testsPerRound: { userSim: 28, shippedSim: 3, userReal: 6, shippedReal: 3 },
    isReached: is.some(shows.staleRead()),
  },
  // These are election tests whose faults are mostly leadership transfers and membership changes.
  operations: {
    needs: [need.isolation, need.fault('transfer', 'membership')],
    test: {
      ...electionTest,
      finalChecks: { replication: 1, transfers: 1, reconfiguration: 3, pauses: 5 },
    },
    testsPerRound: { userSim: 16, userReal: 3, shippedReal: 2 },
  },
  // Nodes crash during or just after a maintenance operation. A comparison of the replicas shows an
  // entry that was skipped or applied twice.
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
    testsPerRound: { userSim: 2, shippedSim: 5 },
    isReached: is.some(is.of('maintenance'), is.overlapping(is.crash, shows.earlierWrite())),
  },
  // A node falls behind and catches up from a snapshot. It is interrupted meanwhile, or leads
  // afterwards.
  'installed-state': {
    needs: [need.simulation, need.isolation],
    test: {
      ...replicatedTest,
      sequences: ['catch-up-and-lead', 'interrupted-catch-up', 'missed-promotion'],
      limits: 'lowest',
      finalChecks: { replication: 1, pauses: 5, isolation: 2 },
    },
    testsPerRound: { userSim: 3, shippedSim: 4 },
  },
  'disk-errors': {
    title: "a failed call on the leader's disk",
    bugs: ['replica-read-only-leader'],
    needs: [need.faultyDisks],
    test: { sequences: [], load: 'steady', disks: 'errors' },
    testsPerRound: { shippedSim: 2 },
    isReached: is.some(is.disk({ mode: 'error' }), is.onLeader, shows.laterRequest),
  },
  // One node of a real cluster is isolated for most of the test, under a heavy load.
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
  // A node restarts when its disk matters most: as the only member that two quorums share, or after
  // truncating its log.
  quorums: {
    needs: [need.simulation, need.isolation],
    test: {
      ...replicatedTest,
      sequences: ['bare-quorum', 'truncate-and-restart'],
      disks: 'faulty',
    },
    testsPerRound: { shippedSim: 2 },
  },
  // Leadership is transferred over fast links, so an election can end before any lease does. The
  // tests of `operations` have slow links.
  'fast-transfers': {
    needs: [need.simulation, need.isolation, need.fault('transfer')],
    test: {
      ...replicatedTest,
      sequences: ['unnoticed-transfer', 'stalled-transfer'],
      finalChecks: { transfers: 1 },
    },
    testsPerRound: { userSim: 2 },
  },
  // A test gets one fault of each kind, because the other situations inject mostly crashes and
  // partitions.
  'other-kinds': {
    test: { size: 'replicated', sequences: ['several-kinds'], disks: 'faulty' },
    testsPerRound: { shippedSim: 2 },
  },
  // Nothing is fixed: every setting of the test is random.
  anything: { test: {}, testsPerRound: { shippedSim: 2 } },
  // The test keeps the default limits, because a compaction would replace the torn file.
  'torn-writes': {
    title: 'writes between a torn write and the next restart',
    bugs: ['replica-keeps-tail'],
    needs: [need.simulation, need.ownIo, need.fault('power-loss')],
    test: { ...replicatedTest, limits: 'default' },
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
    testsPerRound: { userSim: 2 },
    isReached: is.some(is.toreWrite, is.crashedAgain(true, shows.earlierWrite())),
  },
  // A power loss reveals a directory that was not synced. The disk profile is `posix`, because on
  // ext4 the next sync of any file hides a missing sync of a directory. The writes must suffice for
  // a snapshot or a new segment.
  'directory-sync': {
    bugs: ['replica-unsynced-rename'],
    needs: [...ownFilesNeeds, need.fault('power-loss')],
    test: { ...replicatedTest, diskProfile: 'posix', operations: 400, limits: 'lowest' },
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
    test: replicatedTest,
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
    test: { ...replicatedTest, size: 'even', workloadOptions: oneKey },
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
      ...replicatedTest,
      workloadName: 'register',
      workloadOptions: { activeKeys: 12, operationsPerKey: 150, readShare: 0.2 },
      operations: 250,
      limits: 'lowest',
      finalChecks: { failover: 1 },
    },
    sequence: 'missed-writes',
    // A follower misses updates of keys that it already has, and then becomes leader. It is
    // partitioned if possible, because a crash would clear its memory.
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
  // The test keeps the default limits, because a snapshot would repair a replica that has dropped
  // an empty value.
  'empty-values': {
    title: 'an empty value before a restart',
    bugs: ['empty-value-lost', 'replica-drops-empty'],
    needs: [need.ownAdapter, need.crash, need.workload('register'), need.strings(0, 'register')],
    test: {
      ...replicatedTest,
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
  increments: appliedTwice('add', 'counter', 'increment-reapplied', 'replica-reapplies'),
  appends: appliedTwice('append', 'set-full', 'append-reapplied'),
  'double-restart': {
    title: 'two restarts without a write between them',
    bugs: ['lost-at-second-restart'],
    needs: [need.crash],
    test: { ...replicatedTest, limits: 'lowest' },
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
    test: { ...replicatedTest, workloadOptions: oneKey },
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
    needs: [need.faultyDisks, need.crash],
    test: { ...replicatedTest, limits: 'default' },
    // All disks are full for a while, and all nodes crash afterwards.
    faults: (random, { t }) => [
      onAll(0, 2 * t, diskFull),
      onAll(between(random, 3 * t, 4 * t), 10, crash(random)),
    ],
    isReached: is.some(is.disk({ code: 'ENOSPC' }), is.onAll, is.restarted, shows.laterRequest),
  },
  'full-follower': {
    title: 'a full disk without a restart',
    bugs: ['replica-wedges'],
    needs: [need.faultyDisks],
    test: { ...replicatedTest, limits: 'default', finalChecks: { replication: 1 } },
    // The disk of a follower, or of the only node, is full for two election timeouts.
    faults: (_, { t, nodes }) => [
      { at: 0, for: 2 * t, fault: diskFull, target: nodes.length > 1 ? 'follower' : 'one' },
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
    test: { ...replicatedTest, workloadOptions: oneKey },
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
      ...replicatedTest,
      workloadName: 'register',
      workloadOptions: { cas: false, readShare: 0, activeKeys: 2, operationsPerKey: 150 },
      bytes: 3 * backlogBytes,
      limits: 'default',
      finalChecks: { replication: 1 },
    },
    // A follower is down for most of the test. It is killed if possible, because a partitioned node
    // would keep its clients waiting.
    faults: (_, space) => {
      const fault = allows(space, 'kill') ? { kind: 'kill' } : refuse;
      return [{ at: 0, for: 0.8 * (space.endMs ?? 12 * space.t), fault, target: 'follower' }];
    },
    isReached: is.some(is.outage, is.duringBytes(backlogBytes), shows.laterRequest),
    remedy: valueSizeRemedy,
  },
  // The test has many keys, so that no later write replaces the lost one.
  'failed-sync': {
    title: 'a power loss just after a failed sync',
    bugs: ['store-retries-fsync'],
    needs: [...ownFilesNeeds, need.faultyDisks, need.fault('power-loss')],
    test: { ...replicatedTest, limits: 'default', workloadOptions: { activeKeys: 200 } },
    sequence: 'failed-syncs',
    // The sync of one write fails on all nodes, which lose power once they have had time to
    // acknowledge it. The next write to the same page would make it durable, so the wait before the
    // power loss starts short, and doubles in each round.
    faults: (_, { t }) => {
      const rounds = upTo(4).flatMap((round) => {
        const [at, delay] = [Math.round(3.5 * round * t), Math.ceil(t / 100) * 2 ** round];
        return [
          { ...onAll(at, 1.5 * t, failedSync), until: { disk: 'write', delay } as const },
          { ...onAll(at + 1, 10, blackout), on: { disk: 'write', delay: delay + 2 } as const },
        ];
      });
      // A last power loss is unconditional: a node may refuse writes until it restarts, and then
      // fires no trigger.
      return [...rounds, onAll(endOf(rounds) + t, 10, blackout)];
    },
    isReached: is.some(is.disk({ only: 'fsync' }), shows.lastWriteBeforePowerLoss),
    remedy: 'ignore this if the nodes do not sync their writes',
  },
  replacement: {
    title: 'a node replaced under its name',
    bugs: ['replica-stale-ack'],
    needs: [need.replicas, need.leader, need.declared('membership'), need.replace],
    // The test keeps the default limits, because a snapshot would repair a node that the leader
    // believes to be up to date.
    test: { ...replicatedTest, limits: 'default', finalChecks: { replication: 1 } },
    // A node is erased and added again. Its last messages are held, and arrive when its replacement
    // is a member but still empty. Unless the node was the leader, no election resets the leader's
    // record of its progress meanwhile.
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
    testsPerRound: { userSim: 3 },
    isReached: is.some(is.change('restore'), is.after(is.change('erase')), shows.laterWrite),
  },
  'rolling-upgrade': {
    title: 'a rolling upgrade and its rollback',
    bugs: ['replica-old-command', 'replica-new-command'],
    needs: [need.ownIo, need.declared('upgrade')],
    test: replicatedTest,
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
    needs: [...membershipNeeds, need.isolation],
    test: { ...replicatedTest, workloadOptions: oneKey },
    // Nodes join, and the leader is left in the smaller half, which was a quorum before. No node
    // restarts, because that would recompute the quorum.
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
    needs: [...membershipNeeds, need.fault('kill')],
    test: { ...replicatedTest, size: 'largest' },
    // All but two nodes are removed and stopped, and the rest restart. A removed node that kept
    // running would vote for a member that has forgotten the removal, and hide that bug.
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

  // These situations have no tests of their own, but are added to a fraction of the others
  // (`oneIn`).
  'start-crash': {
    title: 'a crash in a first start',
    bugs: ['store-bad-init'],
    needs: [need.swarm, ...ownFilesNeeds, need.fault('kill')],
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
    remedy: valueSizeRemedy,
  },
  'huge-values': {
    title: 'values over 1 MB',
    bugs: ['store-drops-huge'],
    needs: [need.ownIo, need.strings(1e6)],
    oneIn: [16, 'swarm'],
    isReached: shows.valueOver(1e6),
    remedy: valueSizeRemedy,
  },
  bursts: {
    title: 'bursts of requests',
    bugs: ['burst-overflows'],
    needs: [need.freeRate],
    oneIn: [5, 'swarm'],
    isReached: shows.writeOfBurst,
  },
  // Varies the workload's sizes, such as its number of keys.
  magnitudes: { oneIn: [2, 'swarm'] },
  'many-clients': { oneIn: [8, 'swarm'] },
  // Clients reconnect after a few operations.
  'short-connections': { oneIn: [8, 'swarm'] },
  // Keys and values may be long, empty or non-ASCII.
  'odd-values': { oneIn: [4, 'swarm'] },
  // One node's files are corrupted in the last third of the test.
  'late-damage': { oneIn: [4, 'swarm'] },
  // Even small messages between nodes are split across reads.
  'split-messages': { oneIn: [8, 'all'] },
  // A connection that a fault stalls soon has full buffers, so that writes block or are cut short.
  'full-buffers': { oneIn: [8, 'all'] },
  // Messages are held from just before a fault until after it.
  'held-messages': { oneIn: [4, 'long'] },
  // Kills become graceful shutdowns, half of which get too little time to finish.
  'hasty-shutdowns': { oneIn: [4, 'all'] },
  // Each of these entries adds the final check of the same name (docs/liveness.md).
  failover: { oneIn: [4, 'all'] },
  transfers: { oneIn: [7, 'long'] },
  pauses: { oneIn: [10, 'long'] },
  reconfiguration: { oneIn: [10, 'long'] },
  isolation: { oneIn: [20, 'long'] },
  'long-outage': { oneIn: [20, 'long'] },

  // These situations change no test. The tests above reach them, if the adapter supports them.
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
