/**
 * The scenarios that a run of a program reached. Each must follow from the faults: an election that
 * a bug causes disappears with its fix, and so cannot be required of the fix.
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

const installedIn = ({ history }: SimulatedOutcome): FaultWindow[] =>
  faultWindowsOf(history).filter(({ outcome }) => outcome.kind === 'installed');

const hasSnapshot = (run: SimulatedOutcome): boolean =>
  installedIn(run).length > 0 &&
  run.claims.some(({ kind, name }) => kind === 'scenario' && name === 'snapshot');

/** These end a leadership however short they are. */
const crashes = ['kill', 'power-loss', 'damage'];

/** A correct leader may survive any other kind of fault. */
const outages = [...crashes, 'partition', 'pause'];

/** From each outage of a leader until the next election, if that outage explains it. */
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
 * Whether all events of a run would also occur after a fix. Even in a run that passes, a bug may
 * have lost data that peers then repaired, or caused an election.
 */
export const isOrdinary = (run: SimulatedOutcome): boolean =>
  run.verdict.kind === 'passed' &&
  (run.elections ?? 0) <= failoversNs(run).length &&
  installedIn(run).every(({ kind }) => !['power-loss', 'damage', 'disk'].includes(kind));

/** Few requests, for a system that elects only on demand. */
function isolationTest(like: TestSpec, forMs: number): TestSpec {
  const {
    operations: _script,
    finalChecks: _checks,
    closedLoop: _loop,
    episode: _episode,
    ...spec
  } = like;
  const schedule = [{ at: 0, for: forMs, fault: isolate, target: 'leader' }];
  return { ...spec, schedule, time: forMs / 1000, clients: spec.nodes, rate: 5 };
}

/** Tells which scenarios the variations of one test have reached in one build of its program. */
export class ScenarioObserver {
  readonly #spec: TestSpec;
  /** By the duration of the isolation. */
  readonly #measuredNs = new Map<number, Promise<number>>();

  constructor(spec: TestSpec) {
    this.#spec = spec;
  }

  /** Those of `wanted` that the run reached. It may `simulate` an isolation of the leader. */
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
   * A follower that times out may leave no trace, as with pre-votes. So this compares the faults
   * with the time that the program needs to replace an isolated leader.
   */
  async #outlastsTimeout(run: SimulatedOutcome, simulate: Simulate): Promise<boolean> {
    const longestNs = Math.max(0, ...installedIn(run).map(({ startNs, endNs }) => endNs - startNs));
    if (longestNs === 0) return false;
    // Timeouts are random, mostly within a factor of two, and an election shows that one expired.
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
