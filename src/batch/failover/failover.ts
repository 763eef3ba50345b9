/**
 * Makes the leaders of one or more systems fail many times in each failure mode, and measures the
 * downtime:
 *
 *     run 1 of raft: pause kill partition ... | run 1 of etcd: ... | run 2 of raft: ...
 *
 * One cluster goes through many failovers, each once throughput has returned to its baseline.
 * Failure modes and systems are interleaved, so that drift of the host affects all alike.
 */

import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import type { Schedule } from '#nemesis/schedule/schedule';
import { BadInput } from '#packages/core/errors';
import { documentText } from '#packages/core/format';
import { independentStream, shuffle } from '#packages/core/random/random';
import type { Regions } from '#packages/core/regions';
import type { DiskProfile } from '#packages/faulty-folder/model/profile';
import type { FailoverResult } from '#reports/failover/types';
import type { Setup } from '#reports/kit/setup-text';
import { writeWhole } from '../../run/folder/folder.ts';
import type { RunOptions } from '../../run/run-test.ts';
import { buildSpec, isLeaderless } from '../../run/spec/build-spec.ts';
import { registerWorkloads } from '../../run/spec/known.ts';
import { isExcluded } from '../../run/spec/possible-faults.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { folderPart, subjectName, subjectOf } from '../../run/spec/subjects.ts';
import { systems as known, type SystemKind } from '../../systems/index.ts';
import {
  type BatchResult,
  type ResumeOptions,
  runInFolder,
  type WithDefaults,
} from '../batch-folder.ts';
import { failoverFile } from '../file-names.ts';
import { requireIntegers } from '../require-integers.ts';
import type { Batch } from '../run-batch.ts';
import { whyImpossible } from '../scorecard/impossible.ts';
import { systemsGiven } from '../system-argument.ts';
import { hasUnknownLeader } from '../unknown-leader.ts';
import { worldOf } from '../world.ts';
import { concludeFailover, type MeasuredSystem } from './conclude.ts';
import type { Expectation } from './expectation.ts';
import { parseExpectation } from './expectation.ts';
import { type FailoverRun, failoverRunSchema, runFailovers } from './run-failovers.ts';
import { faultOf, wayNames } from './ways.ts';

export interface FailoverRequest extends Setup {
  /** With their options, as in `raft:electionTimeoutMs=600`. */
  readonly systems: readonly string[];
  readonly ways: readonly string[];
  /** The number of failovers per failure mode. */
  readonly times: number;

  readonly opTimeoutMs: number;
  /** By default derived from the fault-free latency. */
  readonly outageThresholdMs?: number | undefined;
  /** By default that of the system. */
  readonly workload?: string;
  /** Each real node's allowance of CPU time, in cores; see docs/capacity.md. */
  readonly nodeCpu?: number | 'auto' | 'none';
  /** Where nodes and clients are; see docs/regions.md. */
  readonly regions?: Regions;
  /** What a power loss keeps of an external system's files; see docs/disks.md. Default: `ext4`. */
  readonly diskProfile?: DiskProfile;
}

export type FailoverInput = WithDefaults<FailoverRequest, 'systems'> & {
  /** Objectives, such as `kill p99 < 2s`. */
  readonly expect?: readonly string[];
};

export interface FailoverOptions extends RunOptions, ResumeOptions {
  /** Parsed objectives, in addition to `expect`. */
  readonly expectations?: readonly Expectation[];
  /** Called after every run with the number of failovers measured. */
  readonly onProgress?: (progress: { readonly done: number; readonly of: number }) => void;
}

export const failoverDefaults = { times: 30, nodes: 5, rate: 200, opTimeoutMs: 1000 } as const;

/** Throws BadInput. */
function checkRequest({ systems, times, nodes, rate, ways }: FailoverRequest): void {
  if (systems.length === 0) throw new BadInput('failover needs at least one system');
  requireIntegers(1, { times }, 10_000);
  if (!Number.isInteger(nodes) || nodes < 3) {
    throw new BadInput(
      `--nodes ${nodes}: must be an integer of at least 3; a smaller cluster cannot elect a new leader`,
    );
  }
  // Every 250 ms needs enough requests to tell an outage from noise.
  const least = 20 * nodes;
  if (!(rate >= least)) {
    throw new BadInput(
      `--rate ${rate}: ${nodes} nodes need at least ${least} requests a second to detect that throughput has recovered`,
    );
  }
  for (const way of ways) faultOf(way);
}

/** Failovers per failure mode in one run. */
const timesPerRun = 3;

/**
 * A fault is injected at a random moment within this interval, which is longer than the heartbeat
 * interval.
 */
const phaseMs = 500;

/**
 * Measures the downtime after repeated leader failures, and checks it against objectives.
 *
 * Throws BadInput for a request that cannot be run, and what `runTest` throws when nothing was
 * measured before.
 */
export async function failover(
  input: FailoverInput,
  options: FailoverOptions,
): Promise<BatchResult<FailoverResult>> {
  const { expect = [], ways: named, seed = randomInt(2 ** 31), ...given } = input;
  const expectations = [
    ...(options.expectations ?? []),
    ...expect.map((text) => parseExpectation(text, 'expect')),
  ];
  const { network, toxiproxy } = options;
  const systems = await systemsGiven(input.systems);
  const world = worldOf(input.world, systems, network);
  const ways = named ?? wayNames.filter((way) => !isExcluded(faultOf(way).kind, systems));
  const request = { ...failoverDefaults, ...given, systems, ways: [...new Set(ways)], seed, world };
  checkRequest(request);
  const subjects = systems.map((name) => new Subject(name, request));
  const names = subjects.map(({ name }) => name);
  refuseSame(names);
  refuseUnknown(expectations, subjects);

  const name = `failover-${names.map(folderPart).join('-')}`.slice(0, 100);
  const stored = { name, request, schema: failoverRunSchema };
  const { failure, ...batch } = await runInFolder(stored, options, (folder) => {
    writeWhole(folder, failoverFile, documentText({ systems: names }));
    return batchOf(subjects, { ...options, store: join(folder, 'runs') });
  });
  if (failure !== undefined && subjects.every(({ runs }) => runs.length === 0)) throw failure;
  const harnessFailure = failure?.message;
  return concludeFailover({
    ...batch,
    network,
    toxiproxy,
    request,
    subjects,
    expectations,
    harnessFailure,
  });
}

function refuseSame(names: readonly string[]): void {
  const twice = names.find((name, at) => names.indexOf(name) < at);
  if (twice === undefined) return;
  throw new BadInput(`${twice} is given twice; allowed: each system once, or with other options`);
}

/** An objective for something that is not measured could never be missed. */
function refuseUnknown(expectations: readonly Expectation[], subjects: readonly Subject[]): void {
  for (const { text, system, way } of expectations) {
    const meant = subjects.filter(({ name }) => system === undefined || name === system);
    if (meant.length === 0) {
      throw new BadInput(
        `"${text}" is about ${system}, which is not measured; measured are: ${subjects.map(({ name }) => name).join(', ')}`,
      );
    }
    if (way === undefined || meant.some((one) => one.possible.includes(way))) continue;
    const why = meant[0]?.impossible.get(way) ?? 'it is not among --ways';
    throw new BadInput(`"${text}" cannot be measured: ${why}`);
  }
}

/** One system under test, and what is known of it so far. */
class Subject implements MeasuredSystem {
  readonly name: string;
  readonly runs: FailoverRun[] = [];
  /** The failure modes that do not apply to it, with the reasons. */
  readonly impossible = new Map<string, string>();
  readonly #request: FailoverRequest;
  readonly #asked: ReturnType<typeof subjectOf>;
  readonly #kind: SystemKind;
  readonly #longestMs: number;

  constructor(given: string, request: FailoverRequest) {
    this.#request = request;
    this.#asked = subjectOf(given);
    // Throws for an unknown system or option.
    const spec = this.#specOf([], 0);
    this.name = subjectName(spec);
    this.#kind = known.get(spec.system) as SystemKind;
    this.#longestMs = Math.max(10_000, 10 * this.#kind.electionTimeoutMs(spec.systemOptions));
    // A failover asks the nodes who leads, so events alone do not suffice.
    if (hasUnknownLeader(spec) || (this.#kind.leaderless === true && !isLeaderless(spec))) {
      throw new BadInput(
        `the leader of ${this.name} is unknown.\nnext: add \`${this.#kind.ownWorkloads ? 'events.leader' : 'leads'}\` to its adapter`,
      );
    }
    if (this.#kind.leaderless === true) {
      throw new BadInput(`${this.name} has no leader to fail over from`);
    }
    for (const way of request.ways) {
      const why = whyImpossible(faultOf(way).kind, spec);
      if (why !== undefined) this.impossible.set(way, why);
    }
    if (this.possible.length > 0) return;
    throw new BadInput(`${this.name}: ${[...this.impossible.values()].join('; ')}`);
  }

  get possible(): readonly string[] {
    return this.#request.ways.filter((way) => !this.impossible.has(way));
  }

  /** A failure mode that has never taken effect is not tried again. */
  add(run: FailoverRun): void {
    this.runs.push(run);
    for (const { way, why } of run.missed) {
      if (this.#measured(way) === 0) this.impossible.set(way, why);
    }
  }

  #measured(way: string): number {
    return this.runs.flatMap(({ lost }) => lost).filter((one) => one.way === way).length;
  }

  /** The number of failovers that each failure mode still needs. */
  get missing(): ReadonlyMap<string, number> {
    const { times } = this.#request;
    const all = this.possible.map((way) => [way, times - this.#measured(way)] as const);
    return new Map(all.filter(([, count]) => count > 0));
  }

  /** The next run; undefined when all is measured, or too many runs have measured too little. */
  next(): Job | undefined {
    const number = this.runs.length + 1;
    const mostRuns = 2 * Math.ceil(this.#request.times / timesPerRun) + 2;
    const isStuck = number > 2 && this.runs.slice(-2).every(({ lost }) => lost.length === 0);
    if (this.missing.size === 0 || number > mostRuns || isStuck) return undefined;
    const random = independentStream(this.#request.seed, `failover/${number}`);
    const ways = shuffle(
      random,
      [...this.missing].flatMap(([way, count]) =>
        Array.from({ length: Math.min(count, timesPerRun) }, () => way),
      ),
    );
    const schedule = ways.map((way) => ({
      at: random.below(phaseMs),
      for: this.#longestMs,
      fault: { ...faultOf(way), ...this.#cutStyle(way) },
      target: 'leader',
    }));
    return { subject: this, number, ways, spec: this.#specOf(schedule, number) };
  }

  /** For a system with only one style of partition. */
  #cutStyle(way: string) {
    const { cutStyle } = this.#kind;
    return cutStyle === undefined || faultOf(way).kind !== 'partition' ? {} : { style: cutStyle };
  }

  #specOf(schedule: Schedule, number: number): TestSpec {
    const { world, seed, nodes, rate, opTimeoutMs } = this.#request;
    const usual = known.get(this.#asked.system)?.workloads?.[0] ?? 'register';
    const { workload = usual } = this.#request;
    const spec = buildSpec(
      {
        ...this.#asked,
        ...(this.#request.nodeCpu && { nodeCpu: this.#request.nodeCpu }),
        ...(this.#request.regions && { regions: this.#request.regions }),
        ...(this.#request.diskProfile && { diskProfile: this.#request.diskProfile }),
        world,
        nodes,
        rate,
        opTimeoutMs,
        workload,
        outageThresholdMs: this.#request.outageThresholdMs,
        // With fewer kinds of request, each is more frequent, and outages are measured more
        // precisely.
        ...(registerWorkloads.includes(workload) ? { workloadOptions: { cas: false } } : {}),
        // Enough that one is free for every request during an outage.
        clients: Math.max(nodes, Math.ceil((rate * opTimeoutMs) / 1000 / nodes) * nodes),
        time: 1 + schedule.reduce((sum, entry) => sum + entry.for / 1000 + 60, 0),
        schedule,
      },
      seed + number,
    );
    return { ...spec, name: `run-${number}-${folderPart(spec.system)}`, inTurn: true };
  }
}

interface Job {
  readonly subject: Subject;
  /** From 1. */
  readonly number: number;
  readonly ways: readonly string[];
  readonly spec: TestSpec;
}

/** Runs of all systems in turn, until each has had enough failovers. */
function batchOf(subjects: readonly Subject[], given: FailoverOptions): Batch<Job, FailoverRun> {
  const { words: _, onProgress, ...options } = given;
  function restore(run: FailoverRun): void {
    subjects.find(({ name }) => name === run.system)?.add(run);
    const done = subjects.flatMap(({ runs }) => runs.flatMap(({ lost }) => lost)).length;
    const missing = subjects.flatMap((subject) => [...subject.missing.values()]);
    onProgress?.({ done, of: missing.reduce((sum, count) => sum + count, done) });
  }
  return {
    next() {
      const order = subjects.toSorted((a, b) => a.runs.length - b.runs.length);
      return order.map((subject) => subject.next()).find((job) => job !== undefined);
    },
    nameOf: ({ subject, number }) => `run ${number} of ${subject.name}`,
    async run({ subject, spec, ways }) {
      const run = await runFailovers(subject.name, spec, ways, options);
      if (run !== undefined) restore(run);
      return run;
    },
    restore,
  };
}
