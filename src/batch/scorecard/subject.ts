/** One system of a scorecard: its tests, and the scenarios that cannot apply to it. */

import { planScenario, type Scenario } from '#nemesis/scenario/file';
import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { needsLeader } from '#nemesis/schedule/targets';
import { validateSchedule } from '#nemesis/schedule/validate';
import { BadInput } from '#packages/core/errors';
import {
  buildSpec,
  isLeaderless,
  nodesOf,
  type TestRequest,
  withoutRoles,
} from '../../run/spec/build-spec.ts';
import { known } from '../../run/spec/known.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { folderPart } from '../../run/spec/subjects.ts';
import type { Inferred } from '../../system-kind/messages/inferred.ts';
import { type SystemKind, systems } from '../../systems/index.ts';
import { withSpareClients } from '../compare/same-rate.ts';
import { hasUnknownLeader } from '../unknown-leader.ts';
import { whyImpossible } from './impossible.ts';

/** Faults are held for at most this many election timeouts, unless the test sets a time. */
const holdTimeouts = 30;

/** The test's time limit allows this much for each scenario, besides two periods of `holdMs`. */
const spareSeconds = 200;

interface Context {
  readonly inferred?: Inferred | undefined;
  /** The tests of all systems, which get spare clients only if each can have them. */
  readonly others?: readonly TestSpec[];
}

export class Subject {
  /** The name of its column. */
  readonly name: string;
  /** Its test without faults. */
  readonly spec: TestSpec;
  readonly kind: SystemKind;
  readonly electionTimeoutMs: number;
  readonly #test: TestRequest;
  readonly #others: readonly TestSpec[];
  readonly #inferred: { readonly inferred?: Inferred };

  /** Throws BadInput for a test that cannot be run even without faults. */
  constructor(name: string, test: TestRequest, { inferred, others = [] }: Context = {}) {
    this.#others = others;
    this.name = name;
    this.#test = test;
    this.#inferred = inferred ? { inferred } : {};
    this.spec = { ...buildSpec({ ...test, schedule: [] }, 0), ...this.#inferred };
    this.kind = known(systems, 'system', test.system);
    this.electionTimeoutMs = this.kind.electionTimeoutMs(this.spec.systemOptions);
  }

  /** Why the scenario cannot be tested; undefined if it is worth trying. */
  whyNotTested(scenario: Scenario): string | undefined {
    const { planned, schedule } = this.#plan(scenario);
    const nodes = scenario.nodes ?? this.spec.nodes;
    // Only the roles of a scenario are taken from the traffic, and not the targets of a schedule.
    if (this.#lacksLeader() && schedule.some(({ target }) => needsLeader(target)))
      return 'the leader is unknown: write the schedule as a scenario, `{ "schedule": [...] }`';
    if (planned.roles.length > nodes) return `it needs ${planned.roles.length} nodes`;
    const [why] = schedule.flatMap(({ fault }) => whyImpossible(fault.kind, this.spec) ?? []);
    if (why !== undefined) return why;
    try {
      const spec = this.specOf([scenario], 0);
      validateSchedule(spec.schedule, { nodes: nodesOf(spec) }, 'its schedule');
      return undefined;
    } catch (error) {
      if (error instanceof BadInput) return error.message.replace(/\.?\nnext:.*/s, '');
      throw error;
    }
  }

  /** Returns the test that plays these scenarios, which have the same cluster size, in turn. */
  specOf(scenarios: readonly Scenario[], seed: number): TestSpec {
    const plans = scenarios.map((scenario) => this.#plan(scenario));
    const schedule = plans.flatMap((plan) => plan.schedule).map((entry) => this.#playable(entry));
    const lastMs = Math.max(0, ...schedule.map(({ at }) => at));
    const seconds = plans.map(({ planned }) => spareSeconds + (lastMs + 3 * planned.holdMs) / 1000);
    const nodes = scenarios[0]?.nodes ?? this.spec.nodes;
    // A long time would change the defaults of the system and the checkers.
    const time = lastMs / 1000 + 1;
    const spec = buildSpec({ ...this.#test, nodes, schedule, time }, seed);
    return {
      ...withSpareClients(spec, [spec, ...this.#others]),
      ...this.#inferred,
      name: folderPart(`${scenarios[0]?.name}-${this.name}`)
        .replace(/^[.-]+/, '')
        .slice(0, 120),
      time: Math.ceil(seconds.reduce((sum, one) => sum + one, 0)),
      inTurn: true,
      scenarios: plans.map(({ planned }) => planned),
    };
  }

  /** Whether it may have a leader, but reports none. Single-decree Paxos has none to report. */
  #lacksLeader(): boolean {
    return hasUnknownLeader(this.spec) && this.spec.workload !== 'consensus';
  }

  #plan(scenario: Scenario) {
    const { electionTimeoutMs } = this;
    const { time } = this.#test;
    const holdMs = time === undefined ? holdTimeouts * electionTimeoutMs : 1000 * time;
    const plan = planScenario(scenario, { electionTimeoutMs, holdMs });
    if (plan.planned.roles.length === 0 || !this.#lacksLeader()) return plan;
    return { ...plan, planned: { ...plan.planned, rolesFromTraffic: true as const } };
  }

  #playable(given: ScheduleEntry): ScheduleEntry {
    const entry = isLeaderless(this.spec) ? withoutRoles(given) : given;
    const { cutStyle } = this.kind;
    if (cutStyle === undefined || !('style' in entry.fault)) return entry;
    return { ...entry, fault: { ...entry.fault, style: cutStyle } };
  }
}
