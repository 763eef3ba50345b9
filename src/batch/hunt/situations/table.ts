/**
 * The situations that a hunt owes. `../generate/plan.ts` schedules them, and `claims.ts` reports
 * those that no run has shown. `../generate/README.md` cites the bugs behind them.
 */

import { remarksIn } from '#packages/core/history/long';
import { writesEmptyValue } from '#workloads/register';
import { startCrashRemark } from '../../../run/programs/jobs.ts';
import type { Remedies } from '../../../system-kind/system.ts';
import type { Focus } from '../generate/focus.ts';
import * as is from './evidence.ts';
import * as need from './needs.ts';
import * as shows from './revealing.ts';

/**
 * A circumstance that a hunt tries to reach: its prerequisites, its tests and how a run shows it.
 */
export interface Situation {
  readonly needs?: readonly need.Need[];
  /** It gets tests of its own. */
  readonly focus?: Focus;
  /**
   * How many in each round; by default one. In simulation a user's protocol gets most, and a
   * shipped server's storage, where its known bugs are.
   */
  readonly turns?: Partial<Record<'own' | 'shipped' | 'real', number>>;
  /** It is added to one in so many consecutive tests of a group. */
  readonly joins?: readonly [oneIn: number, Group];
  /** For the summary. Without it, the counts of fault sequences or final checks report it. */
  readonly title?: string;
  /** With a title: the bug in `bench/catalogue` that the situation exposes. */
  readonly bug?: string;
  /** Whether a run had the situation, and also the request that would have revealed that bug. */
  readonly sign?: is.Sign;
  /** What else may help, if more tests do not. */
  readonly remedy?: string;
  /** The system's own remedy that replaces it. */
  readonly ownRemedy?: keyof Remedies;
}

/** `long`: neither brief nor scripted. `swarm`: neither an election test nor scripted. */
export type Group = 'all' | 'long' | 'swarm';

const ofReplicas = {
  size: 'replicated',
  pace: 'steady',
  hasShortKeys: true,
  workload: 'default',
} as const;

const scripted = (script: Focus['script'] & string, more?: Focus): Focus => ({
  ...ofReplicas,
  script,
  ...more,
});

/** A stale read needs a key that both leaders serve. */
const oneKey = { workloadOptions: { activeKeys: 1, operationsPerKey: 150, readShare: 0.5 } };

/** Applying it twice changes the result, unlike a write or a compare-and-set. */
const replayed = (operation: string, name: string, bug: string): Situation => ({
  title: `\`${operation}\` before a restart`,
  bug,
  needs: [need.swarm, need.crash, need.operation(operation), need.workload(name)],
  focus: scripted('double-restart', { workloadName: name, limits: 'default' }),
  sign: (run) => run.spec.workload === name && is.some(is.crash, shows.earlierWrite())(run),
});

const smallerValues = 'declare `maxValueSize` if the server refuses large values';

/** The default limit of a gRPC message. */
const backlogBytes = 4 * 2 ** 20;

/** In the order of their first tests. */
const table = {
  // The more entries a node applies, the likelier a crash falls between two of its writes.
  recovery: {
    title: 'a crash after writes',
    bug: 'loses-last-write',
    needs: [need.crash],
    focus: { ...ofReplicas, isBrief: true, sequences: ['crashes', 'crash-loop'], pace: 'closed' },
    turns: { own: 2, shipped: 4 },
    sign: is.some(is.crash, shows.earlierWrite()),
  },
  // Replication hides a node's missing sync, and so do tiny batches, which are synced at once.
  durability: {
    title: 'a crash on a slow disk',
    bug: 'ack-before-sync',
    needs: [need.crash, need.fault('disk')],
    focus: {
      ...ofReplicas,
      isBrief: true,
      sequences: ['crash-on-slow-disk'],
      limits: 'default',
      size: 'smallest',
      disks: 'faulty',
    },
    turns: { own: 2, shipped: 5 },
    sign: is.some(
      is.of('disk', { mode: 'slow' }),
      is.hitCalls,
      is.overlapping(is.crash, shows.earlierWrite()),
    ),
  },
  races: {
    focus: {
      isBrief: true,
      sequences: [],
      size: 'smallest',
      pace: 'closed',
      hasShortKeys: true,
      workload: 'sensitive',
      disks: 'plain',
    },
    turns: { shipped: 2 },
  },
  // `election-test.ts` chooses the load and the sequences of these two.
  elections: {
    title: "a read at an isolated leader after its successor's write",
    bug: 'deposed-reads',
    needs: [need.isolation],
    focus: {
      size: 'any-replicated',
      pace: 'low',
      workload: 'sensitive',
      finalChecks: { replication: 1, survivors: 2 },
    },
    turns: { own: 18, shipped: 3, real: 3 },
    sign: is.some(shows.staleRead()),
  },
  operations: {
    needs: [need.isolation, need.fault('transfer', 'membership')],
    focus: {
      size: 'any-replicated',
      pace: 'low',
      workload: 'sensitive',
      finalChecks: { replication: 1, transfers: 1, reconfiguration: 3, pauses: 5 },
    },
    turns: { own: 12, real: 2 },
  },
  // A comparison of the replicas shows an entry that was skipped or applied twice.
  maintenance: {
    title: 'a crash during maintenance',
    bug: 'store-deletes-log-first',
    needs: [need.crash, need.fault('maintenance')],
    focus: {
      isBrief: true,
      sequences: ['crash-in-maintenance'],
      size: 'replicated',
      pace: 'steady',
      workload: 'sensitive',
    },
    turns: { own: 2, shipped: 5 },
    sign: is.some(is.of('maintenance'), is.overlapping(is.crash, shows.earlierWrite())),
  },
  'installed-state': {
    needs: [need.simulation, need.isolation],
    focus: {
      ...ofReplicas,
      sequences: ['catch-up-and-lead', 'interrupted-catch-up', 'missed-promotion'],
      limits: 'lowest',
      finalChecks: { replication: 1, pauses: 5, isolation: 2 },
    },
    turns: { own: 3, shipped: 4 },
  },
  'disk-errors': {
    title: "a failed call on the leader's disk",
    bug: 'replica-read-only-leader',
    needs: [need.fault('disk')],
    focus: { sequences: [], pace: 'steady', disks: 'errors' },
    turns: { shipped: 2 },
    sign: is.some(is.of('disk', { mode: 'error' }), is.hitCalls, is.onLeader, shows.laterRequest),
  },
  'far-behind': {
    needs: [({ world }) => world === 'real', need.isolation],
    focus: {
      sequences: ['long-outage'],
      size: 'replicated',
      pace: 'closed',
      limits: 'default',
      workload: 'sensitive',
      disks: 'plain',
    },
  },
  quorums: {
    needs: [need.simulation, need.isolation],
    focus: { ...ofReplicas, sequences: ['bare-quorum', 'truncate-and-restart'], disks: 'faulty' },
    turns: { shipped: 2 },
  },
  // Unlike operation tests, these have fast links, so an election can end before any lease does.
  'fast-transfers': {
    needs: [need.simulation, need.isolation, need.fault('transfer')],
    focus: {
      ...ofReplicas,
      sequences: ['unnoticed-transfer', 'stalled-transfer'],
      finalChecks: { transfers: 1 },
    },
    turns: { own: 2 },
  },
  // The others have hardly any faults but crashes and partitions.
  'other-kinds': {
    focus: { size: 'replicated', sequences: ['several-kinds'], disks: 'faulty' },
    turns: { shipped: 2 },
  },
  anything: { focus: {}, turns: { shipped: 2 } },
  // A compaction would replace the torn file.
  'torn-writes': {
    title: 'writes between a torn write and the next restart',
    bug: 'replica-keeps-tail',
    needs: [need.simulation, need.swarm, need.ownIo, need.fault('power-loss')],
    focus: scripted('torn-writes', { limits: 'default' }),
    turns: { own: 2 },
    sign: is.some(is.toreWrite, is.againAfterWrites(shows.earlierWrite())),
  },
  // On ext4, the next sync of any file hides a missing sync of a directory. The writes must suffice
  // for a snapshot or a new segment.
  'directory-sync': {
    needs: [need.simulation, need.swarm, need.ownAdapter, need.ownIo, need.fault('power-loss')],
    focus: scripted('restart-and-blackout', {
      diskProfile: 'posix',
      operations: 400,
      limits: 'lowest',
    }),
  },
  shutdown: {
    title: 'a completed shutdown',
    bug: 'store-bad-close',
    needs: [need.swarm, need.ownIo, need.fault('kill')],
    focus: scripted('shutdown'),
    sign: is.some(is.completedShutdown, shows.earlierWrite()),
    remedy: 'make the program exit within 30 s of SIGTERM',
  },
  'even-cluster': {
    title: 'an even cluster split in half',
    bug: 'half-is-quorum',
    needs: [need.swarm, need.isolation, need.evenCluster],
    focus: scripted('even-split', { size: 'even', ...oneKey }),
    sign: (run) =>
      run.spec.nodes % 2 === 0 &&
      is.some(is.of('partition', { shape: 'halves' }), shows.writesOnBothSides)(run),
  },
  deletes: {
    title: '`delete` before or during an outage',
    bug: 'install-keeps-deleted',
    needs: [need.swarm, need.crash, need.workload('register'), need.operation('delete')],
    focus: scripted('missed-writes', {
      workloadName: 'register',
      workloadOptions: { activeKeys: 12, operationsPerKey: 150, readShare: 0.2 },
      operations: 250,
      limits: 'lowest',
      finalChecks: { failover: 1 },
    }),
    sign: (run) => {
      const when = run.spec.nodes > 2 ? shows.missedWrite : shows.earlierWrite;
      return is.some(
        is.outage,
        when(
          ({ op, replaced }, { startNs }) =>
            op.f === 'delete' && (replaced?.presentSinceNs ?? Infinity) < startNs,
        ),
      )(run);
    },
  },
  // A snapshot would repair a replica that has dropped one.
  'empty-values': {
    title: 'an empty value before a restart',
    bug: 'empty-value-lost',
    needs: [need.ownAdapter, need.crash, need.workload('register'), need.strings(0, 'register')],
    focus: scripted('restart-and-failover', {
      workloadName: 'register',
      workloadOptions: { emptyValues: true },
      operations: 160,
      limits: 'default',
    }),
    sign: is.some(
      is.crash,
      shows.earlierWrite(({ op }) => writesEmptyValue(op)),
    ),
    remedy: "write with `body: '{value}'`, or ignore this if the server refuses empty values",
    ownRemedy: 'emptyValues',
  },
  increments: replayed('add', 'counter', 'increment-reapplied'),
  appends: replayed('append', 'set-full', 'append-reapplied'),
  'double-restart': {
    title: 'two restarts without a write between them',
    bug: 'lost-at-second-restart',
    needs: [need.swarm, need.crash],
    focus: scripted('double-restart', { limits: 'lowest' }),
    sign: is.some(is.crash, is.onAll, is.afterWrite(), is.againWithoutWrites(shows.earlierWrite())),
  },
  'clock-back': {
    title: "a leader's clock set back",
    bug: 'lease-trusts-clock',
    needs: [need.swarm, need.fault('clock'), need.overwrites],
    focus: scripted('clock-back', oneKey),
    sign: is.some(is.jump(-1), is.onLeader, shows.expiredLease),
  },
  'full-disks': {
    title: 'full disks before a restart',
    bug: 'replica-ignores-error',
    needs: [need.swarm, need.fault('disk'), need.crash],
    focus: scripted('full-disks', { limits: 'default' }),
    sign: is.some(
      is.of('disk', { code: 'ENOSPC' }),
      is.hitCalls,
      is.onAll,
      is.restarted(true),
      shows.laterRequest,
    ),
  },
  'full-follower': {
    title: 'a full disk without a restart',
    bug: 'replica-wedges',
    needs: [need.swarm, need.fault('disk')],
    focus: scripted('full-follower', { limits: 'default', finalChecks: { replication: 1 } }),
    sign: is.some(
      is.of('disk', { code: 'ENOSPC' }),
      is.hitCalls,
      is.restarted(false),
      shows.laterRequest,
    ),
  },
  'paused-leader': {
    title: "a read at a paused leader after its successor's write",
    bug: 'lease-survives-pause',
    needs: [need.swarm, need.replicas, need.fault('pause'), need.overwrites],
    focus: scripted('paused-leader', oneKey),
    sign: is.some(is.of('pause'), is.onLeader, shows.readAtResumption),
  },
  locks: {
    title: 'a lock during an outage',
    bug: 'store-forgets-locks',
    needs: [
      need.swarm,
      need.crash,
      (setting) => need.operation('acquire')(setting) === true,
      need.workload('lock'),
    ],
    focus: { sequences: ['crashes'], size: 'replicated', pace: 'steady', workloadName: 'lock' },
    sign: is.some(
      is.outage,
      is.afterWrite(({ f }) => f === 'acquire'),
      shows.laterAcquire,
    ),
  },
  backlog: {
    title: 'a backlog above 4 MiB',
    bug: 'replica-big-batch',
    needs: [
      need.swarm,
      need.isolation,
      need.workload('register'),
      need.ownIo,
      need.strings(16e3, 'register'),
    ],
    focus: scripted('backlog', {
      workloadName: 'register',
      workloadOptions: { cas: false, readShare: 0, activeKeys: 2, operationsPerKey: 150 },
      bytes: 3 * backlogBytes,
      limits: 'default',
      finalChecks: { replication: 1 },
    }),
    sign: is.some(is.outage, is.duringBytes(backlogBytes), shows.laterRequest),
    remedy: smallerValues,
  },
  // Many keys, so that no later write replaces the lost one.
  'failed-sync': {
    title: 'a power loss just after a failed sync',
    bug: 'store-retries-fsync',
    needs: [
      need.simulation,
      need.swarm,
      need.ownAdapter,
      need.ownIo,
      need.fault('disk'),
      need.fault('power-loss'),
    ],
    focus: scripted('failed-syncs', { limits: 'default', workloadOptions: { activeKeys: 200 } }),
    sign: is.some(is.of('disk', { only: 'fsync' }), is.hitCalls, shows.lastWriteBeforePowerLoss),
    remedy: 'ignore this if the server does not sync its writes',
  },

  'start-crash': {
    title: 'a crash in a first start',
    bug: 'store-bad-init',
    needs: [need.simulation, need.swarm, need.ownAdapter, need.ownIo, need.fault('kill')],
    joins: [4, 'swarm'],
    sign: ({ history }) => remarksIn(history).some(({ f }) => f === startCrashRemark),
    remedy: 'ignore this if a starting node writes no file',
  },
  'large-values': {
    title: 'padded values',
    bug: 'long-value-cut',
    needs: [need.strings(31)],
    joins: [2, 'swarm'],
    sign: shows.valueOver(31),
    remedy: smallerValues,
  },
  'huge-values': {
    title: 'values over 1 MB',
    bug: 'store-drops-huge',
    needs: [need.ownIo, need.strings(1e6)],
    joins: [16, 'swarm'],
    sign: shows.valueOver(1e6),
    remedy: smallerValues,
  },
  bursts: {
    title: 'bursts of requests',
    bug: 'burst-overflows',
    needs: [need.freeRate],
    joins: [5, 'swarm'],
    sign: shows.writeOfBurst,
  },
  magnitudes: { joins: [2, 'swarm'] },
  'many-clients': { joins: [8, 'swarm'] },
  'short-connections': { joins: [8, 'swarm'] },
  'odd-values': { joins: [4, 'swarm'] },
  'late-damage': { joins: [4, 'swarm'] },
  'split-messages': { joins: [8, 'all'] },
  'held-messages': { joins: [4, 'long'] },
  'hasty-shutdowns': { joins: [4, 'all'] },
  // The final checks.
  failover: { joins: [4, 'all'] },
  transfers: { joins: [7, 'long'] },
  pauses: { joins: [10, 'long'] },
  reconfiguration: { joins: [10, 'long'] },
  isolation: { joins: [20, 'long'] },
  'long-outage': { joins: [20, 'long'] },

  // The tests above reach these, with the help of the adapter.
  'clock-ahead': {
    title: 'clocks set ahead',
    bug: 'last-write-wins',
    needs: [need.swarm, need.fault('clock'), need.overwrites],
    sign: is.some(is.jump(1), shows.overwriteElsewhere),
  },
  membership: {
    title: 'a membership change',
    bug: 'fixed-quorum',
    needs: [need.leader, need.declared('membership')],
    sign: is.some(is.of('membership'), shows.laterWrite),
  },
  transfer: {
    title: 'a leadership transfer',
    bug: 'lease-survives-transfer',
    needs: [need.leader, need.declared('transfer')],
    sign: is.some(is.of('transfer'), shows.readAtFormerLeader),
  },
  snapshot: {
    title: 'an installed snapshot',
    bug: 'install-skips-state',
    needs: [need.leader, need.snapshotEvent],
    sign: shows.readFromSnapshot,
    remedy: `give \`hunt.limits\` a low snapshot threshold, or ${need.adding(need.linesToAdd.snapshot)}`,
    ownRemedy: 'snapshot',
  },
} satisfies Record<string, Situation>;

export type SituationName = keyof typeof table;

export const situations: Readonly<Record<SituationName, Situation>> = table;
