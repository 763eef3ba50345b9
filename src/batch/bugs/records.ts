/**
 * One record per bug, derived from the results of all nights. No file holds the records, so any
 * store has them, and removing a result cannot leave them inconsistent.
 */

import { hash } from 'node:crypto';
import { getOrCreate } from '#packages/core/maps';
import { isSameCrash } from '#packages/core/stable-text';
import { stateWord } from '#reports/bugs/text';
import type { Bug } from '#reports/bugs/types';
import { OptionSets } from '../chaos/option-sets.ts';
import { explains, keyOf, needUnlikeFaults, rankOf } from './cause.ts';
import { BugHistory, type Outlasted, type Seen } from './history.ts';
import type { Replayed, Sighting, Tested, TestResult } from './sighting.ts';

/** The result that found the repro was pruned or is damaged, so only the replay describes it. */
function seenBefore({ repro, signature, foundAt }: Replayed): Seen {
  const name = signature || repro;
  const sighting: Sighting = {
    by: 'checker',
    name,
    headline: signature || 'a failure whose repro cannot be read',
    explanation: '',
    signature: signature || undefined,
    tests: 0,
    repro,
  };
  return { sighting, result: { at: foundAt, night: '', tested: [], replayed: [] } };
}

/**
 * Whether a failure continues a bug under another key: an edit has moved the line of its crash or
 * assertion, or the bug was recorded without a signature.
 */
function continues(bug: BugHistory, { sighting, result }: Seen): boolean {
  const [{ main }, { signature }] = [bug, sighting];
  if (signature === undefined || bug.lastResult === result) return false;
  if (main.signature === undefined) return main.by === sighting.by && main.name === sighting.name;
  const isOtherVersion = result.version === undefined || result.version !== bug.lastResult?.version;
  const isMoved = isOtherVersion && bug.seen.at(-1)?.result.night !== result.night;
  return isMoved && signature !== main.signature && isSameCrash(signature, main.signature);
}

class Ledger {
  /** By system. */
  readonly #bugs = new Map<string, BugHistory[]>();
  readonly #byRepro = new Map<string, BugHistory>();
  readonly #ids = new Set<string>();
  /** By system and test: the results so far, with the tests that ended and passed in each. */
  readonly #sittings = new Map<string, { result: TestResult; ended: number; passed: number }[]>();

  readonly #options: OptionSets;

  /** `results` are all that will be added. */
  constructor(results: readonly TestResult[]) {
    const systemsOf = ({ tested, replayed = [] }: TestResult): string[] => [
      ...new Set([...tested, ...replayed].map(({ system }) => system)),
    ];
    this.#options = new OptionSets(results.map((one) => ({ ...one, systems: systemsOf(one) })));
  }

  get all(): BugHistory[] {
    return [...this.#bugs.values()].flat();
  }

  add(result: TestResult): void {
    const touched = new Set<BugHistory>();
    for (const tested of result.tested) {
      const { system, test, ended, passed, failures } = tested;
      getOrCreate(this.#sittings, `${system}\n${test}`, () => []).push({ result, ended, passed });
      for (const sighting of failures) {
        if (this.#isCopy(sighting, result)) continue;
        touched.add(this.#note(system, { sighting, result, tested }));
      }
    }
    for (const one of result.replayed ?? []) {
      const bug = this.#byRepro.get(one.repro) ?? this.#note(one.system, seenBefore(one));
      bug.addReplay(one, result, this.#options.isAlternative(result.testDigest, one));
      touched.add(bug);
    }
    for (const bug of touched) bug.settle(result.night, this.#outlasted);
    for (const system of new Set([...touched].map((bug) => bug.system)))
      this.#merge(system, touched);
  }

  /** A bug without a replayed repro is gone once its tests have passed on later nights. */
  endNight(night: string): void {
    for (const bug of this.all) if (bug.state === 'open') bug.settle(night, this.#outlasted);
  }

  readonly #outlasted: Outlasted = (system, test, night) => {
    let missing = 0;
    for (const { result, ended, passed } of this.#sittings.get(`${system}\n${test}`) ?? []) {
      if (result.night === night) missing += ended;
      if (result.night <= night) continue;
      missing -= passed;
      if (missing <= 0) return result;
    }
    return undefined;
  };

  #isCopy({ repro }: Sighting, result: TestResult): boolean {
    const isOriginal = (one: Seen): boolean =>
      one.sighting.repro === repro && Boolean(one.result.isMerged || result.isMerged);
    return this.#byRepro.get(repro ?? '')?.seen.some(isOriginal) === true;
  }

  #note(system: string, seen: Seen): BugHistory {
    const { sighting, result } = seen;
    const [own, key] = [getOrCreate(this.#bugs, system, () => []), keyOf(sighting)];
    const same = own.find(({ main }) => keyOf(main) === key && !needUnlikeFaults(main, sighting));
    const bug =
      same ??
      own.find((one) => continues(one, seen)) ??
      new BugHistory(this.#idOf(system, key), system, sighting);
    if (!own.includes(bug)) own.push(bug);
    if (same === undefined) bug.main = sighting;
    const place = bug.seen.findLastIndex((one) => one.result.at <= result.at);
    bug.seen.splice(place + 1, 0, seen);
    if (result.replayed && sighting.repro !== undefined) this.#byRepro.set(sighting.repro, bug);
    return bug;
  }

  #idOf(system: string, key: string): string {
    const id = hash('sha256', `${system}\n${key}`, 'hex').slice(0, 8);
    if (this.#ids.has(id)) return this.#idOf(system, `${key}'`);
    this.#ids.add(id);
    return id;
  }

  /**
   * Joins each symptom to the bug that explains it. Both must be in the same state, so that a fixed
   * or known bug never hides a failure.
   */
  #merge(system: string, touched: ReadonlySet<BugHistory>): void {
    const own = this.#bugs.get(system) ?? [];
    const live = own
      .filter((bug) => bug.state === 'open' || touched.has(bug))
      .sort((a, b) => rankOf(a.cause) - rankOf(b.cause));
    const kept: BugHistory[] = [];
    for (const bug of live) {
      const { cause: effect, state, main } = bug;
      const owner = kept.find(
        (one) =>
          one.state === state &&
          one.cause !== undefined &&
          effect !== undefined &&
          !needUnlikeFaults(one.main, main) &&
          explains(one.cause, one.signatures, effect),
      );
      if (owner === undefined) {
        kept.push(bug);
        continue;
      }
      owner.absorb(bug);
      own.splice(own.indexOf(bug), 1);
      this.#ids.delete(bug.id);
      for (const [repro, one] of this.#byRepro) if (one === bug) this.#byRepro.set(repro, owner);
    }
  }
}

/** Groups the failures of one hunt by bug. Each group begins with the one that a record shows. */
export function groupedByBug(tested: Tested): Sighting[][] {
  const result = { at: '', night: '', tested: [tested] };
  const ledger = new Ledger([result]);
  ledger.add(result);
  return ledger.all.map(({ shown, seen }) => [
    ...new Set([shown, ...seen.map(({ sighting }) => sighting)]),
  ]);
}

const order = ['new', 'returned', 'open', 'fixed', 'known', 'gone'];

/**
 * Returns the bugs of these results, which are in order of time. Those that need attention come
 * first. `latest` is the night that the records describe, by default that of the last result.
 */
export function bugsOf(
  results: readonly TestResult[],
  latest = results.at(-1)?.night ?? '',
): Bug[] {
  const ledger = new Ledger(results);
  for (const [at, result] of results.entries()) {
    ledger.add(result);
    if (results[at + 1]?.night !== result.night) ledger.endNight(result.night);
  }
  const rank = (bug: Bug): number => order.indexOf(stateWord(bug));
  return ledger.all
    .map((bug) => bug.record(latest))
    .sort((a, b) => rank(a) - rank(b) || b.lastSeen.at.localeCompare(a.lastSeen.at));
}
