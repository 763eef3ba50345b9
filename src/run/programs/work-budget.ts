/**
 * Bounds the work of a simulated test of programs. Nothing here reads real time, or schedules an
 * event before a limit is reached: a test within its budget runs as it would without one.
 *
 *     a message storm                       ends the run as a liveness failure
 *     over budget, with usual traffic       ends the run as inconclusive
 *     over budget, with unusual traffic     heals all faults, to see whether that is a storm
 */

import type { History } from '#packages/core/history/operation';
import { duration, grouped, plural } from '#reports/kit/text';
import type { Simulation } from '../../sim/runtime/kernel/simulation.ts';
import type { SimulatedSystem } from '../../system-kind/simulated-system.ts';
import type { Control } from '../../system-kind/stage.ts';
import { stallRemark } from '../../system-kind/stall.ts';
import { overBudgetRemark } from '../analyze/over-budget.ts';
import { Activity } from './activity.ts';
import { largestShares } from './shares.ts';
import type { Outage } from './slow-tests.ts';
import { type Reading, StormDetector, type StormLimits } from './storm.ts';

/** The budget grows with the test, by several times what etcd needs. */
const steps = { base: 1_000_000, perNodeSecond: 10_000, perNodeOperation: 300 };
/** For the start of the cluster. A RabbitMQ node needs almost half of it. */
const startStepsPerNode = 2_000_000;
/** Nodes that send this many messages before their first request are in a storm. */
const startMessagesMax = 100_000;
/** This much traffic between nodes counts as one more step, and as one more message. */
const bytesPerStep = 4096;

/** The test that a budget bounds. */
interface BoundedRun extends Pick<Control, 'remark' | 'stop'> {
  /**
   * Counts the messages before the history, if a run can be checked without finishing its start.
   */
  readonly startMessages: (() => number) | undefined;
}

interface Recording {
  readonly system: SimulatedSystem;
  readonly history: History;
  /** Time 0 of the history on the simulation's timeline. */
  readonly originNs: number;
}

export class WorkBudget {
  /** The elections that nodes have started. The caller counts them. */
  candidacies = 0;
  /** Whether a message storm has frozen the nodes before the history began. */
  hasStartStorm = false;
  readonly #simulation: Simulation;
  readonly #limits: StormLimits;
  readonly #run: BoundedRun;
  readonly #activity = new Activity();
  readonly #healEarly = new AbortController();
  #recording: (Recording & { readonly storms: StormDetector }) | undefined;
  #isExtended = false;
  /** What a node's start took on average. Each start gets it on top of the budget. */
  #stepsPerStart = 0;

  constructor(simulation: Simulation, limits: StormLimits, run: BoundedRun) {
    this.#simulation = simulation;
    this.#limits = limits;
    this.#run = run;
    simulation.work.onSteps = () => this.#check();
  }

  /** Aborted when the faults and the main phase must end. */
  get healEarly(): AbortSignal {
    return this.#healEarly.signal;
  }

  get outage(): Outage | undefined {
    return this.#recording?.storms.outageAt(this.#read(this.#recording));
  }

  startHistory(recording: Recording): void {
    this.#stepsPerStart = this.#spent() / Math.max(1, this.#starts());
    this.#recording = {
      ...recording,
      storms: new StormDetector(this.#limits, this.#read(recording)),
    };
  }

  #read({ system, history, originNs }: Recording): Reading {
    this.#activity.follow(history);
    const { invoked, succeeded, hasFault, isWaiting } = this.#activity;
    const { messages, bytes } = system.traffic();
    const members = system.world.nodes;
    return {
      nowNs: this.#simulation.timeline.nowNs() - originNs,
      messages: messages + Math.floor(bytes / bytesPerStep),
      steps: this.#simulation.work.byName('steps'),
      candidacies: this.candidacies,
      invoked,
      succeeded,
      isWaiting,
      isHealthy:
        !hasFault &&
        system.nodes.every(({ id, isResponsive }) => isResponsive || !members.includes(id)),
    };
  }

  #check(): void {
    const recording = this.#recording;
    if (recording !== undefined) {
      const now = this.#read(recording);
      const onset = recording.storms.observe(now);
      if (onset !== undefined) return this.#end(() => this.#recordStorm(onset, now));
      const { isElevated, isExploding } = recording.storms;
      const isSuspect = (isExploding && !now.isHealthy) || (isElevated && this.#isSpent());
      if (isSuspect && !this.#isExtended) return this.#extend();
    } else {
      const sent = this.#run.startMessages?.() ?? 0;
      if (sent > this.#limits.factor * startMessagesMax)
        return this.#end(() => this.#recordStartStorm(sent));
    }
    if (this.#isSpent()) this.#end(() => this.#recordExcess());
  }

  #spent(): number {
    const { work, network } = this.#simulation;
    return work.steps + Math.floor(network.traffic.bytes / bytesPerStep);
  }

  #starts(): number {
    return this.#simulation.machines.reduce((sum, { starts }) => sum + starts, 0);
  }

  #isSpent(): boolean {
    const { nodes, factor } = this.#limits;
    const perNode =
      (steps.perNodeSecond * this.#simulation.timeline.nowNs()) / 1e9 +
      steps.perNodeOperation * this.#activity.invoked +
      (this.#recording ? 0 : startStepsPerNode);
    const spent = this.#spent() - this.#stepsPerStart * this.#starts();
    return spent > factor * (steps.base * (this.#isExtended ? 2 : 1) + nodes * perNode);
  }

  /** A test that is cut short can still fail, but no longer pass. */
  #extend(): void {
    this.#isExtended = true;
    if (this.#activity.phase !== 'main') return;
    this.#simulation.harness.at(0, () => {
      this.#recordExcess();
      this.#simulation.stallsUntilNs = 0;
      this.#healEarly.abort('the work budget is spent');
    });
  }

  #end(record: () => string): void {
    this.#simulation.work.onSteps = undefined;
    this.#simulation.freeze();
    this.#simulation.harness.at(0, () => this.#run.stop(record()));
  }

  #recordStorm(onset: Reading, now: Reading): string {
    const within = duration((now.nowNs - onset.nowNs) / 1e6);
    const count = now.succeeded - onset.succeeded;
    const served = count === 0 ? 'no operation' : `only ${plural(count, 'operation')}`;
    const explanation =
      `message storm: the nodes exchanged ${grouped(now.messages - onset.messages)} messages in ${within}, ` +
      `while no fault was in effect and ${served} succeeded (busiest: ${largestShares(now.steps, onset.steps)})`;
    const during = { fromNs: onset.nowNs, untilNs: now.nowNs };
    this.#run.remark(stallRemark({ rule: 'traffic-is-bounded', explanation, ...during }));
    return explanation;
  }

  #recordStartStorm(sent: number): string {
    const explanation = `message storm: the nodes exchanged ${grouped(sent)} messages while the cluster was starting`;
    this.#run.remark(
      stallRemark({ rule: 'traffic-is-bounded', explanation, fromNs: 0, untilNs: 0 }),
    );
    this.hasStartStorm = true;
    return explanation;
  }

  #recordExcess(): string {
    const ms = (this.#simulation.timeline.nowNs() - (this.#recording?.originNs ?? 0)) / 1e6;
    const when = this.#recording ? `at ${duration(ms)}` : 'while the cluster was starting';
    const more = Number((10 * this.#limits.factor).toPrecision(3));
    const busiest = largestShares(this.#simulation.work.byName('steps'));
    const error =
      `the simulation exceeded its work budget ${when}, after ${grouped(this.#spent())} steps (${busiest}); ` +
      `raise it with --sim-options '{"workBudget":${more}}' or DISSENT_SIM_WORK_BUDGET=${more}, or use --world real`;
    this.#run.remark({ f: overBudgetRemark, error });
    return error;
  }
}
