/** The sightings and replays of one bug, and the state that follows from them. */

import type { FailureIdentity } from '#packages/core/failure-identity';
import type { Bug, BugReplay, BugState, Occasion } from '#reports/bugs/types';
import { failureTitle } from '#reports/verdict/failure-title';
import { closes } from '../chaos/open-repros.ts';
import { causeOf, rankOf, signaturesIn } from './cause.ts';
import type { Replayed, Sighting, Tested, TestResult } from './sighting.ts';

export interface Seen {
  readonly sighting: Sighting;
  readonly result: TestResult;
  /** A bug that only a replay mentions has no test. */
  readonly tested?: Tested;
}

interface Replay {
  readonly replayed: Replayed;
  readonly result: TestResult;
  /** It passed, but only under other options than those that found it and are still in use. */
  readonly isPartial: boolean;
}

/** Returns the result by which a test has passed as often as it ran in the night of a failure. */
export type Outlasted = (system: string, test: string, night: string) => TestResult | undefined;

const byTime = (a: { result: TestResult }, b: { result: TestResult }): number =>
  a.result.at.localeCompare(b.result.at);

const occasionOf = ({ at, version }: TestResult): Occasion => ({ at, ...(version && { version }) });

/** The replay that keeps a bug open for the strongest reason comes first. */
const statusOrder: readonly BugReplay['status'][] = [
  'failed',
  'inconclusive',
  'error',
  'not-run',
  'known',
  'passed',
];

const unique = (all: readonly string[]): string[] => [...new Set(all)];

const lastOfEach = (replays: readonly Replay[]): Map<string | undefined, Replay> =>
  new Map(replays.map((one) => [one.replayed.repro, one]));

export class BugHistory {
  readonly system: string;
  readonly id: string;
  /** The sighting that is closest to the cause. */
  main: Sighting;
  state: BugState = 'open';
  readonly seen: Seen[] = [];
  readonly #replays: Replay[] = [];
  /** The result that closed it last, and the night in which it opened again. */
  #closedBy: TestResult | undefined;
  #returnedIn: string | undefined;

  constructor(id: string, system: string, main: Sighting) {
    this.id = id;
    this.system = system;
    this.main = main;
  }

  get cause(): FailureIdentity | undefined {
    return causeOf(this.main);
  }

  get signatures(): string[] {
    const all = this.seen.flatMap(({ sighting }) => signaturesIn(sighting));
    return unique([this.cause?.signature ?? [], all].flat());
  }

  /** The result that mentions it last. */
  get lastResult(): TestResult | undefined {
    return [...this.seen.slice(-1), ...this.#replays.slice(-1)].sort(byTime).at(-1)?.result;
  }

  addReplay(replayed: Replayed, result: TestResult, hasOtherOptions: boolean): void {
    this.#replays.push({ replayed, result, isPartial: hasOtherOptions && closes(replayed) });
  }

  /** Takes over the history of a symptom that was recorded as a bug of its own. */
  absorb(other: BugHistory): void {
    this.seen.push(...other.seen);
    this.seen.sort(byTime);
    this.#replays.push(...other.#replays);
    this.#replays.sort(byTime);
  }

  /** The last replay of each repro that bears on its state. */
  get #lastReplays(): Map<string | undefined, Replay> {
    return lastOfEach(this.#replays.filter(({ isPartial }) => !isPartial));
  }

  /** The sightings whose repros campaigns still replay. */
  get #pending(): Seen[] {
    const replays = this.#lastReplays;
    return this.seen.filter(({ sighting: { repro, known }, result }) => {
      if (repro === undefined || known !== undefined || result.replayed === undefined) return false;
      const replay = replays.get(repro);
      if (replay === undefined || replay.result.at <= result.at) return true;
      return !closes(replay.replayed) && !replay.replayed.isDeleted;
    });
  }

  /** Updates the state at the end of a result or of a night. */
  settle(night: string, outlasted: Outlasted): void {
    const [state, closedBy] = this.#conclusion(outlasted);
    const hadEnded = this.state === 'fixed' || this.state === 'gone';
    if (state === 'open' && hadEnded) this.#returnedIn = night;
    [this.state, this.#closedBy] = [state, closedBy];
  }

  #conclusion(outlasted: Outlasted): [BugState, TestResult?] {
    const last = this.seen.at(-1);
    if (last === undefined || this.#pending.length > 0) return ['open'];
    const replays = [...this.#lastReplays.values()].filter((one) => byTime(one, last) > 0);
    const closing = replays.filter(({ replayed }) => closes(replayed)).sort(byTime);
    const { result } = closing.at(-1) ?? {};
    if (result !== undefined)
      return [
        closing.some(({ replayed }) => replayed.status === 'known') ? 'known' : 'fixed',
        result,
      ];
    const fresh = this.seen.filter(({ sighting }) => sighting.known === undefined);
    if (fresh.every((one) => one.result !== last.result)) return ['known', last.result];
    const [deletion] = replays;
    if (deletion !== undefined) return ['gone', deletion.result];
    const ends = fresh
      .filter((one) => one.result.night === last.result.night)
      .map(({ tested }) => tested && outlasted(this.system, tested.test, last.result.night));
    const passes = ends.filter((one) => one !== undefined);
    if (passes.length < ends.length) return ['open'];
    return ['gone', passes.reduce((a, b) => (a.at > b.at ? a : b))];
  }

  /** The sighting to show: one that still fails, is closest to the cause, and is the latest. */
  get shown(): Sighting {
    const pending = this.#pending;
    const order = ({ sighting }: Seen): number =>
      4 * rankOf(causeOf({ ...sighting, symptoms: [] })) +
      2 * Number(sighting.known !== undefined) +
      Number(sighting.page === undefined);
    const [best] = (pending.length > 0 ? pending : this.seen).toSorted(
      (a, b) => order(a) - order(b) || byTime(b, a),
    );
    return best?.sighting ?? this.main;
  }

  #replayIn(night: string): BugReplay | undefined {
    const [worst] = [...lastOfEach(this.#replays).values()]
      .flatMap(({ replayed, result }) => (result.night === night ? replayed : []))
      .sort(
        (a, b) =>
          statusOrder.indexOf(a.status) - statusOrder.indexOf(b.status) || b.exitCode - a.exitCode,
      );
    return worst && { status: worst.status, detail: worst.detail, exitCode: worst.exitCode };
  }

  /** The record as of the latest night. Its paths are those of its sighting. */
  record(night: string): Bug {
    const { id, system, state, seen } = this;
    const [first, last] = [seen[0], seen.at(-1)] as [Seen, Seen];
    const failures = [
      ...seen,
      ...this.#replays.filter((one) => one.replayed.status === 'failed'),
    ].sort(byTime);
    const before = failures.findLast(({ result }) => result.night < night);
    const { headline, explanation, evidence, repro, page } = this.shown;
    const isNew = first.result.night === night;
    const change = isNew ? 'new' : this.#returnedIn === night && 'returned';
    const [replay, closedBy] = [this.#replayIn(night), this.#closedBy];
    const known = seen.findLast(({ sighting }) => sighting.known !== undefined)?.sighting.known;
    const latest = seen.filter(({ result }) => result.night === last.result.night);
    const byTest = Map.groupBy(seen, ({ tested }) => tested);
    const testsOf = (own: readonly Seen[]): number =>
      Math.max(...own.map(({ sighting }) => sighting.tests ?? 1));
    return {
      id,
      system,
      state,
      ...(state === 'open' && change && { change }),
      isCurrent: [this.lastResult?.night, closedBy?.night].includes(night),
      isSeen: last.result.night === night,
      title: headline ?? failureTitle(this.shown),
      evidence: evidence ?? explanation.split('\n').filter(Boolean),
      symptoms: this.signatures,
      tests: [...byTest.values()].reduce((sum, own) => sum + testsOf(own), 0),
      foundBy: unique(latest.flatMap(({ tested }) => tested?.test ?? [])),
      firstSeen: occasionOf(first.result),
      lastSeen: occasionOf((failures.at(-1) ?? last).result),
      ...(state === 'open' &&
        change === 'returned' &&
        before && { returnedAfter: occasionOf(before.result) }),
      ...(closedBy && state !== 'known' && { ended: occasionOf(closedBy) }),
      ...(state === 'known' && known !== undefined && { known }),
      ...(replay && { replay }),
      ...(repro !== undefined && { repro }),
      ...(page !== undefined && { report: page }),
    };
  }
}
