/**
 * Detects which scenarios a run of a program reached: a snapshot, a failover or an election
 * timeout. A scenario counts only if the faults explain it. An election that a bug causes
 * disappears with its fix, so it must not become a precondition.
 *
 * A precondition is a scenario that all failing runs of a repro share. A later replay counts only
 * the runs that reach it.
 */

import { BadInput, Undecided } from '#packages/core/errors';
import { getOrCreate } from '#packages/core/maps';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { type FaultWindow, struckBy } from '#packages/core/metrics/faults';
import { workloadEndNs } from '../../../run/folder/recorded.ts';
import type { SimulatedOutcome } from '../../../run/outcome.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { isolate } from '../generate/faults.ts';
import { type Scenario, scenarios } from './preconditions.ts';

export type Simulate = (spec: TestSpec) => Promise<SimulatedOutcome>;

/** Returns the faults that took effect. */
const installedIn = ({ history }: SimulatedOutcome): FaultWindow[] =>
  faultWindowsOf(history).filter(({ outcome }) => outcome.kind === 'installed');

const hasSnapshot = (run: SimulatedOutcome): boolean =>
  installedIn(run).length > 0 &&
  run.claims.some(({ kind, name }) => kind === 'scenario' && name === 'snapshot');

/** The fault kinds that end a leadership, however briefly they last. */
const crashes = ['kill', 'power-loss', 'damage'];

/** The fault kinds that explain a failover. A correct leader may survive any other kind. */
const outages = [...crashes, 'partition', 'pause'];

/**
 * Returns the duration of each failover: from an outage of the leader until the election that it
 * explains.
 */
function failoversNs(run: SimulatedOutcome): number[] {
  return installedIn(run).flatMap((fault) => {
    const { kind, leader = '', startNs, endNs } = fault;
    if (!outages.includes(kind) || !struckBy(fault).includes(leader)) return [];
    const untilNs = crashes.includes(kind) ? workloadEndNs(run.history) : endNs;
    const electedNs = run.electedNs?.find((ns) => ns > startNs && ns <= untilNs);
    return electedNs === undefined ? [] : electedNs - startNs;
  });
}

/**
 * Whether the run is free of effects of the bug, so that all its events would also occur after a
 * fix. Passing is not enough: the bug may have lost data that peers then repaired, or caused an
 * election.
 */
export const isOrdinary = (run: SimulatedOutcome): boolean =>
  run.verdict.kind === 'passed' &&
  (run.elections ?? 0) <= failoversNs(run).length &&
  installedIn(run).every(({ kind }) => !['power-loss', 'damage', 'disk'].includes(kind));

/**
 * Returns a test that isolates the leader for `forMs`. It sends a few requests, because some
 * systems elect a leader only on demand.
 */
function isolationTest(like: TestSpec, forMs: number): TestSpec {
  const {
    operations: _script,
    finalChecks: _checks,
    closedLoop: _loop,
    preload: _preload,
    episode: _episode,
    ...spec
  } = like;
  const schedule = [{ at: 0, for: forMs, fault: isolate, target: 'leader' }];
  return { ...spec, schedule, time: forMs / 1000, clients: spec.nodes, rate: 5 };
}

/** Tells which scenarios the variations of one test have reached in one build of its program. */
export class ScenarioObserver {
  readonly #spec: TestSpec;
  /** The measured failover time, by the duration of the isolation in ms. */
  readonly #measuredNs = new Map<number, Promise<number>>();

  constructor(spec: TestSpec) {
    this.#spec = spec;
  }

  /**
   * Returns the scenarios in `wanted` that the run reached. It may call `simulate` to measure how
   * long a failover takes.
   */
  async reached(
    run: SimulatedOutcome,
    wanted: readonly string[],
    simulate: Simulate,
  ): Promise<Scenario[]> {
    const failover = failoversNs(run).length > 0;
    const has = {
      snapshot: hasSnapshot(run),
      failover,
      'election-timeout':
        failover ||
        (wanted.includes('election-timeout') && (await this.#outlastsTimeout(run, simulate))),
    };
    return scenarios.filter((one) => has[one] && wanted.includes(one));
  }

  /**
   * Whether a fault of the run lasted longer than the election timeout. A follower that times out
   * may leave no trace, as with pre-votes. So this compares the faults with the time that the
   * program needs to replace an isolated leader.
   */
  async #outlastsTimeout(run: SimulatedOutcome, simulate: Simulate): Promise<boolean> {
    const longestNs = Math.max(0, ...installedIn(run).map(({ startNs, endNs }) => endNs - startNs));
    if (longestNs === 0) return false;
    // An election shows that some timeout expired, so the bound is doubled: random timeouts mostly
    // lie within a factor of two.
    const boundNs = longestNs * (run.elections ? 2 : 1);
    for (let forMs = 2000; ; forMs *= 4) {
      const failoverNs = await getOrCreate(this.#measuredNs, forMs, () =>
        this.#measure(forMs, simulate),
      );
      if (failoverNs < Infinity || 1e6 * forMs >= boundNs) return failoverNs <= boundNs;
    }
  }

  async #measure(forMs: number, simulate: Simulate): Promise<number> {
    try {
      return Math.min(...failoversNs(await simulate(isolationTest(this.#spec, forMs))));
    } catch (error) {
      // The system may have no leader to aim at, or no partitions.
      if (error instanceof BadInput || error instanceof Undecided) return Infinity;
      throw error;
    }
  }
}
