/** Repeats a test up to a suspicious response, and injects the faults that would expose it. */

import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { pick, type Random } from '#packages/core/random/random';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { isHarmful } from '../../../run/triggers/observer.ts';
import type { Suspicion } from '../../../run/triggers/suspicions.ts';
import { isolate } from '../generate/faults.ts';
import { endOf } from '../generate/sequence.ts';
import type { FaultSpace } from '../generate/space.ts';
import { testWith } from './derive.ts';

interface FollowUp {
  /** The fault kinds that the hunt must allow. */
  readonly needs: readonly string[];
  slots(suspicion: Suspicion, space: FaultSpace): readonly ScheduleEntry[];
}

/** The response has reached its client. */
const justAfter = ({ ms }: Suspicion): number => ms + 0.001;

/**
 * All nodes lose power, and those without the write elect a leader. No client can replace the lost
 * value before the final reads.
 */
const blackout: FollowUp = {
  needs: ['power-loss'],
  slots(suspicion, { t }) {
    const at = justAfter(suspicion);
    return [
      { at, for: t / 10, target: 'all', fault: { kind: 'power-loss' } },
      ...suspicion.active.map((target) => ({ at, for: 4 * t, target, fault: isolate })),
      { at, for: 4 * t, target: 'all', fault: { kind: 'client-cut' } },
    ];
  },
};

/**
 * The node keeps its clients and its lease while the others move on. Election tests already do so
 * without a clock fault.
 */
const deposition: FollowUp = {
  needs: ['partition', 'clock'],
  slots(suspicion, { t }) {
    const slot = { at: justAfter(suspicion), for: 8 * t, target: suspicion.node };
    return [
      { ...slot, fault: isolate },
      { ...slot, fault: { kind: 'clock', mode: 'jump', offsetMs: -slot.for } },
    ];
  },
};

const followUps: Readonly<Record<Suspicion['kind'], FollowUp>> = {
  'unsynced-write': blackout,
  'local-read': deposition,
};

const isAllowed = ({ needs }: FollowUp, kinds: readonly string[]): boolean =>
  needs.every((kind) => kinds.includes(kind));

/** Whether these fault kinds allow any follow-up of a suspicious response. */
export const hasFollowUps = (kinds: readonly string[]): boolean =>
  Object.values(followUps).some((one) => isAllowed(one, kinds));

interface Lead {
  /** Of the latest test that had any. */
  found: { readonly spec: TestSpec; readonly suspicions: readonly Suspicion[] } | undefined;
  tries: number;
  dueTurn: number;
}

export class FollowUps {
  readonly #kinds: readonly string[];
  readonly #leads = new Map<Suspicion['kind'], Lead>();
  #turn = 0;

  /** `kinds`: the faults that the hunt may use. */
  constructor(kinds: readonly string[]) {
    this.#kinds = kinds;
  }

  /** The test must have passed. */
  add(spec: TestSpec, all: readonly Suspicion[]): void {
    const usable = all.filter(
      ({ kind, ms }) =>
        isAllowed(followUps[kind], this.#kinds) &&
        !spec.schedule.some((one) => isHarmful(one) && one.at <= ms),
    );
    for (const [kind, suspicions] of Map.groupBy(usable, (one) => one.kind))
      this.#leads.set(kind, {
        tries: 0,
        dueTurn: 0,
        ...this.#leads.get(kind),
        found: { spec, suspicions },
      });
  }

  /**
   * The next test, if one is due. A correct design may be suspicious in every test, so the pause
   * doubles after each try. `time`: the duration in seconds, if the user has set it.
   */
  take(
    random: Random,
    spaceOf: (spec: TestSpec) => FaultSpace,
    time: number | undefined,
  ): TestSpec | undefined {
    this.#turn += 1;
    const lead = this.#leads.values().find(({ found, dueTurn }) => found && dueTurn <= this.#turn);
    if (lead?.found === undefined) return undefined;
    const { spec, suspicions } = lead.found;
    lead.found = undefined;
    lead.tries += 1;
    lead.dueTurn = this.#turn + 2 ** lead.tries;
    const [suspicion, space] = [pick(random, suspicions), spaceOf(spec)];
    const slots = followUps[suspicion.kind]
      .slots(suspicion, space)
      .map((slot) => ({ ...slot, sequence: suspicion.kind }));
    const endMs = time === undefined ? Math.ceil(endOf(slots)) : time * 1000;
    return {
      ...testWith(slots, { route: { spec, ms: suspicion.ms }, space }, endMs),
      focus: 'follow-up',
    };
  }
}
