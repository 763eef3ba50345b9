/**
 * Published bugs that default hunts look for in simulation. These rows need only Go, and their
 * times are CPU time with one worker.
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildGo } from '#src/adapter/go/build';
import { goSourceOf } from '#src/adapter/go/source';
import type { GoServer } from '#src/adapter/system';
import { originOf, type Repro, reproOf, serializeRepro } from '#src/batch/hunt/repro/repro';
import { inconclusive } from '#src/batch/hunt/run-simulated';
import { shrinkTest } from '#src/batch/hunt/shrink/shrink-simulated';
import { drawTest } from '#src/batch/hunt/strategies';
import type { HuntSubject } from '#src/batch/hunt/subject';
import { runProgram } from '#src/run/programs/run-program';
import { simulatedTrial } from '#src/run/programs/simulate-program';
import { SimWorker } from '#src/run/programs/worker';
import { runInMemory } from '#src/run/run-in-memory';
import { adapterOf } from '#src/systems/index';
import { ownCpuSeconds } from '../tree-cpu.ts';
import { undoneSnapshot } from './bugs.ts';
import { type Hunted, huntFor, type Limits } from './hunt.ts';
import { isLibrary, libraryBugOf, librarySubject } from './libraries.ts';

type Failure = Pick<Repro, 'spec' | 'failure'>;

export interface SimulatedBug {
  readonly name: string;
  readonly source: string;
  readonly system: string;
  readonly buggy: string;
  readonly fixed: string;
  /** Whether a failure fits this bug. */
  matches(repro: Failure): boolean | Promise<boolean>;
}

const has = ({ spec }: Failure, ...kinds: readonly string[]): boolean =>
  spec.schedule.some(({ fault }) => kinds.includes(fault.kind));

const hasCrash = (repro: Failure): boolean => has(repro, 'kill', 'power-loss');

const hasDiskError = ({ spec }: Failure): boolean =>
  spec.schedule.some(({ fault }) => fault['mode'] === 'error');

/** The watch checker names the deletion that a watch has skipped. */
const lacksDeletion = ({ failure }: Failure): boolean =>
  failure.name === 'watch' && failure.explanation.includes('deletion');

const isAnomaly = (repro: Failure): boolean =>
  repro.failure.by === 'checker' && !lacksDeletion(repro);

/** Runs the test again, to look at the servers' files. */
async function hasLostStream({ spec }: Failure): Promise<boolean> {
  const { removed } = await runProgram({ spec, stopsAtCrash: true });
  const emptied = removed.filter(({ path }) => 'jetstream/$G/streams/dissent'.startsWith(path));
  return 2 * emptied.length > spec.nodes;
}

async function hasLostSnapshot(repro: Failure): Promise<boolean> {
  if (!isAnomaly(repro) || !has(repro, 'power-loss')) return false;
  const { events } = await runProgram({ spec: repro.spec, stopsAtCrash: true, logsEvents: true });
  return events.some(({ kind, text }) => kind === 'discarded' && undoneSnapshot.test(text));
}

const etcd = { system: 'etcd', buggy: '3.5.0', fixed: '3.6.18' };

export const simulatedBugs: readonly SimulatedBug[] = [
  {
    // A member commits the index of an entry before it has applied the entry, and skips it after a
    // crash.
    name: 'sim-etcd-13766',
    source: 'https://github.com/etcd-io/etcd/issues/13766',
    ...etcd,
    matches: (repro) =>
      isAnomaly(repro) && repro.spec.nodes > 1 && hasCrash(repro) && !has(repro, 'maintenance'),
  },
  {
    // Defragmentation commits entries without their index, so they are applied again after a crash.
    name: 'sim-etcd-14685',
    source: 'https://github.com/etcd-io/etcd/issues/14685',
    ...etcd,
    matches: (repro) =>
      isAnomaly(repro) && repro.spec.nodes > 1 && hasCrash(repro) && has(repro, 'maintenance'),
  },
  {
    // A single node acknowledges a write before it has synced its log.
    name: 'sim-etcd-14370',
    source: 'https://github.com/etcd-io/etcd/issues/14370',
    ...etcd,
    matches: (repro) => isAnomaly(repro) && repro.spec.nodes === 1 && hasCrash(repro),
  },
  {
    // A deposed leader serves a stale read.
    name: 'sim-etcd-20418',
    source: 'https://github.com/etcd-io/etcd/issues/20418',
    ...etcd,
    matches: (repro) => isAnomaly(repro) && !hasCrash(repro),
  },
  {
    // A watch that starts at the compacted revision misses its deletions.
    name: 'sim-etcd-18089',
    source: 'https://github.com/etcd-io/etcd/issues/18089',
    ...etcd,
    matches: lacksDeletion,
  },
  {
    // After process crashes, the servers delete the stream.
    name: 'sim-nats-6888',
    source: 'https://github.com/nats-io/nats-server/issues/6888',
    system: 'nats',
    buggy: '2.10.22',
    fixed: '2.10.23',
    matches: (repro) =>
      repro.failure.by === 'liveness' && !has(repro, 'power-loss') && hasLostStream(repro),
  },
  {
    // A new consumer leader skips messages. As in the row for real servers, the witness fits
    // several fixes.
    name: 'sim-nats-6469',
    source: 'https://github.com/nats-io/nats-server/pull/6469',
    system: 'nats',
    buggy: '2.10.24',
    fixed: '2.14.5',
    matches: (repro) =>
      repro.failure.explanation.includes('every receive found the queue empty') &&
      !hasDiskError(repro),
  },
];

/** Bugs without a row of their own. */
async function otherName(repro: Failure): Promise<string> {
  const { failure, spec } = repro;
  // A read-only transaction whose client has gone makes etcd 3.5.0 panic.
  if (failure.explanation.includes('unexpected error during txn')) return 'etcd-14110';
  // etcd 3.5.0 reads its index from the closed database after recovering another from a snapshot.
  if (failure.explanation.includes('assertion failed: tx closed')) return 'etcd-closed-backend';
  // etcd 3.6.18 can panic in an election after a restart. The likely cause is a compaction before
  // Raft knows that the log is applied.
  if (failure.explanation.includes('error scanning unapplied')) return 'etcd-restart-panic';
  if (hasDiskError(repro)) {
    const { logs } = await runProgram({ spec, stopsAtCrash: true });
    const hasStopped = [...logs.values()].some((log) => log.includes('Critical write error'));
    if (hasStopped) return failure.by === 'liveness' ? 'nats-7788' : 'nats-stalled-consumer';
  }
  const isUnsynced = spec.systemOptions['serverVersion'] === '2.10.22' && has(repro, 'power-loss');
  return isUnsynced ? 'nats-unsynced-raft-log' : 'unrecognized';
}

async function recognized(repro: Failure, logs?: ReadonlyMap<string, string>): Promise<string> {
  if (isLibrary(repro.spec.system)) return libraryBugOf(repro, logs);
  // It would also fit the rows of other divergences.
  if (await hasLostSnapshot(repro)) return 'etcd-snapshot-divergence';
  for (const bug of simulatedBugs) {
    if (bug.system === repro.spec.system && (await bug.matches(repro))) return bug.name;
  }
  return otherName(repro);
}

interface Setup {
  readonly cache: string;
  readonly out: string;
  readonly runtime?: GoServer['runtime'];
}

async function built(
  system: string,
  serverVersion: string,
  { cache, runtime }: Setup,
): Promise<HuntSubject> {
  if (isLibrary(system)) return librarySubject(system, serverVersion, cache, runtime);
  const adapter = adapterOf(system);
  const source = adapter && goSourceOf(adapter, { serverVersion });
  if (source && runtime === 'native') {
    const native = { system, systemOptions: { binary: (await buildGo(source, 'real')).file } };
    const { isNative, supported } = await simulatedTrial(drawTest(native, 1));
    return { ...native, isNative, ...supported };
  }
  using worker = new SimWorker();
  const subject = { system, systemOptions: { serverVersion } };
  await worker.run({ spec: drawTest(subject, 1), stopsAtCrash: true, isTrial: true });
  return subject;
}

/**
 * Runs the tests of a default hunt of one release until they have shown all these bugs, or the time
 * is up. A release may have several, so a failure counts only if it still fits its bug after
 * shrinking, which is not timed. Each failure leaves a repro and logs in `out`.
 */
export async function huntInSimulation(
  system: string,
  version: string,
  wanted: readonly string[],
  limits: Limits,
  setup: Setup,
): Promise<Hunted> {
  const subject = await built(system, version, setup);
  const { out } = setup;
  mkdirSync(out, { recursive: true });
  return huntFor(wanted, subject, 'sim', limits, async (spec, isWanted, seed) => {
    const before = ownCpuSeconds();
    const { logs, ...outcome } = await runInMemory(spec, { findsPoints: true, core: 'some' }).catch(
      (error: unknown) => ({ ...inconclusive(error), logs: undefined }),
    );
    const ran = { ...outcome, seconds: ownCpuSeconds() - before };
    if (outcome.verdict.kind !== 'failed') return ran;
    const unshrunk = reproOf({ spec, outcome }, { ...originOf({ spec, outcome }), seed });
    writeFileSync(join(out, `${system}-${version}-${seed}.repro.json`), serializeRepro(unshrunk));
    for (const [node, log] of logs ?? [])
      writeFileSync(join(out, `${system}-${version}-${seed}-${node}.log`), log);
    const bug = await recognized(unshrunk, logs);
    if (!isWanted(bug) || limits.shrinkSeconds === 0) return { ...ran, bug };
    const { repro } = await shrinkTest(spec, spec.seed, 1000 * limits.shrinkSeconds);
    return { ...ran, bug: await recognized(repro) };
  });
}
