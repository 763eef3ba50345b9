/**
 * Derives follow-up tests. Some responses are wrong only in some designs, such as the
 * acknowledgement of a write that no majority has synced. A follow-up repeats a test up to such a
 * suspicious response, and injects the faults that would expose it.
 *
 * A `Suspicion` records such a response, with its node and time. `t` is the election timeout in ms.
 */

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
  entries(suspicion: Suspicion, space: FaultSpace): readonly ScheduleEntry[];
}

/** Returns a time just after the response has reached its client. */
const justAfter = ({ ms }: Suspicion): number => ms + 0.001;

/**
 * Exposes an unsynced write: all nodes lose power, and those without the write elect a leader.
 * Clients are cut off, so that none replaces the lost value before the final reads.
 */
const exposeUnsyncedWrite: FollowUp = {
  needs: ['power-loss'],
  entries(suspicion, { t }) {
    const at = justAfter(suspicion);
    return [
      { at, for: t / 10, target: 'all', fault: { kind: 'power-loss' } },
      // The `active` nodes are those that have synced the write.
      ...suspicion.active.map((target) => ({ at, for: 4 * t, target, fault: isolate })),
      { at, for: 4 * t, target: 'all', fault: { kind: 'client-cut' } },
    ];
  },
};

/**
 * Exposes a local read: the node keeps its clients and its lease while the others move on. Election
 * tests already do that without a clock fault.
 */
const exposeLocalRead: FollowUp = {
  needs: ['partition', 'clock'],
  entries(suspicion, { t }) {
    const entry = { at: justAfter(suspicion), for: 8 * t, target: suspicion.node };
    return [
      { ...entry, fault: isolate },
      { ...entry, fault: { kind: 'clock', mode: 'jump', offsetMs: -entry.for } },
    ];
  },
};

const followUps: Readonly<Record<Suspicion['kind'], FollowUp>> = {
  'unsynced-write': exposeUnsyncedWrite,
  'local-read': exposeLocalRead,
};

const isAllowed = ({ needs }: FollowUp, kinds: readonly string[]): boolean =>
  needs.every((kind) => kinds.includes(kind));

/** Whether these fault kinds allow any follow-up of a suspicious response. */
export const hasFollowUps = (kinds: readonly string[]): boolean =>
  Object.values(followUps).some((one) => isAllowed(one, kinds));

interface Progress {
  /** The latest test that had suspicious responses of this kind, with those responses. */
  found: { readonly spec: TestSpec; readonly suspicions: readonly Suspicion[] } | undefined;
  tries: number;
  /** The number of the call of `take` from which the next follow-up is due. */
  dueTurn: number;
}

export class FollowUps {
  readonly #kinds: readonly string[];
  readonly #byKind = new Map<Suspicion['kind'], Progress>();
  #turn = 0;

  /** `kinds` are the faults that the hunt may use. */
  constructor(kinds: readonly string[]) {
    this.#kinds = kinds;
  }

  /** Records the suspicious responses of a test, which must have passed. */
  add(spec: TestSpec, all: readonly Suspicion[]): void {
    const usable = all.filter(
      ({ kind, ms }) =>
        isAllowed(followUps[kind], this.#kinds) &&
        !spec.schedule.some((one) => isHarmful(one) && one.at <= ms),
    );
    for (const [kind, suspicions] of Map.groupBy(usable, (one) => one.kind))
      this.#byKind.set(kind, {
        tries: 0,
        dueTurn: 0,
        ...this.#byKind.get(kind),
        found: { spec, suspicions },
      });
  }

  /**
   * Returns the next follow-up test, if one is due. A correct design may look suspicious in every
   * test, so the interval between follow-ups of one kind doubles after each. `time` is the duration
   * in seconds, if the user has set it.
   */
  take(
    random: Random,
    spaceOf: (spec: TestSpec) => FaultSpace,
    time: number | undefined,
  ): TestSpec | undefined {
    this.#turn += 1;
    const due = this.#byKind.values().find(({ found, dueTurn }) => found && dueTurn <= this.#turn);
    if (due?.found === undefined) return undefined;
    const { spec, suspicions } = due.found;
    due.found = undefined;
    due.tries += 1;
    due.dueTurn = this.#turn + 2 ** due.tries;
    const [suspicion, space] = [pick(random, suspicions), spaceOf(spec)];
    const entries = followUps[suspicion.kind]
      .entries(suspicion, space)
      .map((entry) => ({ ...entry, sequence: suspicion.kind }));
    const endMs = time === undefined ? Math.ceil(endOf(entries)) : time * 1000;
    return {
      ...testWith(entries, { route: { spec, ms: suspicion.ms }, space }, endMs),
      focus: 'follow-up',
    };
  }
}
