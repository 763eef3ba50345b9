/**
 * Decides which failed tests get a repro, and when each is shrunk. Tests that first violate the
 * same rule, or crash at the same place, are one failure. Many bugs can cause one anomaly or stall,
 * so that is another failure if it shows without any fault like those that its repro needs, or in
 * another workload and only under faults, if its repro needs none.
 */

import { type FailureIdentity, needsFaults } from '#packages/core/failure-identity';
import { getOrCreate } from '#packages/core/maps';
import { hasAll, signaturesOf } from '../formats/hunt-coverage.ts';
import {
  type HuntCounts,
  type HuntFailure,
  identitiesOf,
  newIdentities,
  noCounts,
} from '../formats/hunt-result.ts';
import { runBatch } from '../run-batch.ts';
import type { Attempt } from './attempt.ts';
import { Recurrences } from './avoidance.ts';
import {
  bugOf,
  causeBeyond,
  familiesOf,
  isAnomaly,
  isInvariant,
  isVague,
  protocolRuleOf,
  showsSame,
  wrongStepBehind,
} from './grouping.ts';
import { newSymptoms } from './known/match.ts';
import type { OpenBugs } from './open-bugs.ts';
import type { SavedFailure, SaveRequest } from './repro/save-failure.ts';

/** What the world of a hunt does with its failed tests. */
export interface FailureKeeper {
  /** Saves one of the test's failures. */
  save(attempt: Attempt, request: SaveRequest): SavedFailure;
  /** Whether the test also shows this failure without its faults. If omitted, that is unknown. */
  failsWithoutFaults?(attempt: Attempt, signature: string): Promise<boolean>;
  readonly openBugs?: OpenBugs | undefined;
  /** Deletes the files of its run. */
  discard?(attempt: Attempt): void;
}

export interface TriageOptions {
  readonly world: FailureKeeper;
  readonly failuresMax: number;
  readonly shrinkBudgetMs: number;
  readonly workers: number;
  readonly timeBudgetSeconds?: number | undefined;
  readonly shrinksWithinBudget?: boolean | undefined;
  /** Of the time budget. */
  leftSeconds(): number;
  readonly onFailure?: ((failure: HuntFailure) => void) | undefined;
  /** Called with the number of candidate runs, if known. */
  readonly onProgress: (runs?: number) => void;
}

interface Later {
  readonly seed: number;
  run(): Promise<HuntCounts>;
}

/**
 * Shrinking waits for the end of the search if it could take more than this fraction of the
 * remaining time.
 */
const inlineFractionMax = 0.1;

/** Within one time budget, the search leaves up to this fraction to deferred shrinking. */
const deferredFractionMax = 1 / 3;

/** After shrinking, a repro is verified, and runs again for its report. */
const finalRuns = 2;

/** The most tests that are kept until the failure that they resemble is shrunk. */
const doubtfulMax = 10;

/**
 * Whether clients see a divergence depends on the workload and on which keys are read, so it is the
 * better signature to preserve.
 */
function newFailuresOf({ verdict }: Attempt): readonly FailureIdentity[] {
  const all = newSymptoms(verdict).map(({ identity }) => identity);
  const divergence = all.find(
    ({ rule, anomaly }) => rule === 'replicas' && anomaly === 'diverged-replicas',
  );
  return divergence && isAnomaly(all[0]) ? [divergence, ...all] : all;
}

const kindsOf = ({ facts }: Attempt): string[] => Object.keys(facts.faults).sort();

/**
 * The fault kinds of the repro become the conditions under which its signatures are offered for
 * muting.
 */
function countsOf(failure: HuntFailure): HuntCounts {
  const { signatures = [], faultKinds = [] } = failure;
  const symptoms = signatures.map((signature) => ({ signature }));
  return { ...noCounts, failures: [failure], signatures: signaturesOf([], symptoms, faultKinds) };
}

export class Triage {
  readonly #options: TriageOptions;
  /** By seed, including those that are not shrunk yet. */
  readonly #saved = new Map<number, HuntFailure>();
  /** Of those that were saved since the hunt started or resumed. */
  readonly #workloads = new Map<number, string>();
  readonly #runMs = new WeakMap<Attempt, number>();
  readonly #deferred: Later[] = [];
  /** By signature and fault kinds. */
  readonly #doubtful = new Map<string, Later>();
  /** By workload, signature and fault families. */
  readonly #needingFaults = new Map<string, Promise<boolean>>();
  readonly recurrences = new Recurrences();
  shrinking = 0;

  constructor(options: TriageOptions) {
    this.#options = options;
  }

  get found(): number {
    return this.#saved.size;
  }

  get isFull(): boolean {
    return this.#wanted <= 0;
  }

  /** How many further failures end the search. Open bugs do not count. */
  get #wanted(): number {
    const fresh = [...this.#saved.values()].filter(({ open }) => open !== true);
    return this.#options.failuresMax - fresh.length;
  }

  /** Whether the search must end, so that the deferred failures are shrunk within its budget. */
  get needsRestOfTime(): boolean {
    const {
      shrinksWithinBudget,
      shrinkBudgetMs,
      timeBudgetSeconds = Infinity,
      workers,
    } = this.#options;
    const wanted = (Math.ceil(this.#deferred.length / workers) * shrinkBudgetMs) / 1000;
    const reserved = Math.min(wanted, deferredFractionMax * timeBudgetSeconds);
    return shrinksWithinBudget === true && this.#options.leftSeconds() < reserved;
  }

  /** The protocol rules that are violated without faults, and so would end most tests. */
  get faultlessRules(): string[] {
    return [...this.#saved.values()].flatMap((saved) =>
      saved.faultKinds?.length === 0 ? (protocolRuleOf(identitiesOf(saved)[0]) ?? []) : [],
    );
  }

  restore({ failures }: HuntCounts): void {
    for (const failure of failures) this.#saved.set(failure.seed, failure);
  }

  /**
   * Returns the counts of the test's failure, or undefined if its run is not needed. One bug often
   * has several signatures, so a test is a duplicate if its first fits a saved failure, unless it
   * has a crash or an assertion that the counts `before` it lack. `runMs`: how long the test took.
   */
  async take(tried: Attempt, before: HuntCounts, runMs: number): Promise<HuntCounts | undefined> {
    const [first, ...others] = this.#failuresOf(tried);
    if (first === undefined || this.isFull) return undefined;
    this.#runMs.set(tried, runMs);
    const kinds = kindsOf(tried);
    const needsItsFaults =
      this.#isLikeFaultless(first, tried) && (await this.#needsItsFaults(first, tried));
    const open = this.#options.world.openBugs && (await this.#openBugLike(first, tried));
    // Other workers may have saved failures meanwhile.
    if (this.isFull) return undefined;
    const alike = this.#alike(first, tried, needsItsFaults);
    if (alike.length === 0 && open) return this.#addOpen(open, tried);
    if (alike.length === 0) return this.#save(tried, first, this.#searchesFirst());
    const seen = newIdentities(before).map(bugOf);
    const isNew = (one: FailureIdentity): boolean =>
      !isInvariant(first) && !needsFaults(one) && !seen.includes(bugOf(one));
    const further = others.find((one) => bugOf(one) !== bugOf(first) && isNew(one));
    if (further !== undefined) return this.#save(tried, further, this.#searchesFirst());
    for (const { seed } of alike) this.recurrences.add(seed, tried.facts, kinds);
    // Any fault of an unshrunk failure may be the one that it needs.
    const mayDiffer = ({ unshrunk, faultKinds }: HuntFailure): boolean =>
      unshrunk === true && !hasAll(familiesOf(kinds), familiesOf(faultKinds));
    const isDoubtful = this.#options.shrinkBudgetMs > 0 && isVague(first) && alike.every(mayDiffer);
    return isDoubtful ? this.#keepForLater(tried, first) : undefined;
  }

  /** Shrinks what has waited for the end of the search. Resolves with the first error. */
  async finish(onJob: (name: string, counts: HuntCounts) => void): Promise<Error | undefined> {
    const nameOf = ({ seed }: Later): string => `shrink ${seed}`;
    const run = async (job: Later): Promise<undefined> => {
      onJob(nameOf(job), await job.run());
    };
    const runAll = (jobs: Later[], workers: number) =>
      runBatch({ next: () => jobs.shift(), nameOf, run, restore: () => undefined }, { workers });
    const error = await runAll(this.#deferred, this.#options.workers);
    return error ?? runAll([...this.#doubtful.values()], 1);
  }

  /** The likeliest cause first. */
  #failuresOf(tried: Attempt): readonly FailureIdentity[] {
    const [all, rules] = [newFailuresOf(tried), this.faultlessRules];
    const step = wrongStepBehind(all);
    if (step !== undefined && this.#alike(step, tried).length > 0) return [step, ...all];
    const cause = rules.includes(protocolRuleOf(all[0]) ?? '') && causeBeyond(rules, all);
    return cause ? [cause, ...all] : all;
  }

  async #openBugLike(failure: FailureIdentity, tried: Attempt): Promise<HuntFailure | undefined> {
    const { openBugs } = this.#options.world;
    const added = new Set([...this.#saved.values()].map(({ repro }) => repro));
    const others = openBugs?.candidates.filter(({ repro }) => !added.has(repro)) ?? [];
    for (const one of this.#alike(failure, tried, true, others))
      if (await openBugs?.isOpen(one)) return one;
    return undefined;
  }

  #addOpen(open: HuntFailure, tried: Attempt): HuntCounts {
    const shown = newFailuresOf(tried).map(({ signature }) => signature);
    const signatures = [...new Set([...(open.signatures ?? []), ...shown])];
    const failure = { ...open, seed: tried.seed, signatures };
    this.#saved.set(tried.seed, failure);
    this.#workloads.set(tried.seed, tried.facts.workload);
    this.recurrences.add(tried.seed, tried.facts, open.faultKinds ?? []);
    this.#options.onFailure?.(failure);
    return countsOf(failure);
  }

  /** The failures that may have the same bug. */
  #alike(
    failure: FailureIdentity,
    tried: Attempt,
    needsItsFaults = false,
    among: readonly HuntFailure[] = [...this.#saved.values()],
  ): HuntFailure[] {
    const families = familiesOf(kindsOf(tried));
    const { workload } = tried.facts;
    return among.filter((saved) => {
      const { seed, faultKinds = [] } = saved;
      const symptoms = identitiesOf(saved);
      const [main] = symptoms;
      // Which anomaly of one bug comes first is chance, but a second panic is a second bug.
      if (!isVague(failure)) return main !== undefined && bugOf(main) === bugOf(failure);
      const sharesFault = familiesOf(faultKinds).some((one) => families.includes(one));
      // Each workload has its own names for the anomalies of one bug.
      const isRenamed =
        (this.#workloads.get(seed) ?? workload) !== workload && [failure, main].every(isAnomaly);
      const isShown = showsSame(symptoms, [failure, ...newFailuresOf(tried)]);
      if (faultKinds.length === 0) return isShown || (isRenamed && !needsItsFaults);
      return (isRenamed || isShown) && sharesFault;
    });
  }

  /** Whether it resembles a failure only if it needs none of its faults. */
  #isLikeFaultless(failure: FailureIdentity, tried: Attempt): boolean {
    const isAlike = (needsItsFaults: boolean): boolean =>
      this.#alike(failure, tried, needsItsFaults).length > 0;
    return kindsOf(tried).length > 0 && isAlike(false) && !isAlike(true);
  }

  /** One run decides for all similar tests, because a failure without faults ends most of them. */
  #needsItsFaults({ signature }: FailureIdentity, tried: Attempt): Promise<boolean> {
    const families = new Set(familiesOf(kindsOf(tried)));
    const key = [tried.facts.workload, signature, ...families].join('\n');
    const { world } = this.#options;
    const decide = async () => (await world.failsWithoutFaults?.(tried, signature)) !== true;
    return getOrCreate(this.#needingFaults, key, decide);
  }

  #keepForLater(tried: Attempt, failure: FailureIdentity): HuntCounts | undefined {
    const kinds = kindsOf(tried);
    const key = [failure.signature, ...kinds].join('\n');
    if (this.#doubtful.has(key) || this.#doubtful.size >= doubtfulMax) return undefined;
    const run = async (): Promise<HuntCounts> => {
      const needsItsFaults =
        this.#isLikeFaultless(failure, tried) && (await this.#needsItsFaults(failure, tried));
      const isNew = !this.isFull && this.#alike(failure, tried, needsItsFaults).length === 0;
      if (isNew) return this.#save(tried, failure, false);
      this.#options.world.discard?.(tried);
      return noCounts;
    };
    this.#doubtful.set(key, { seed: tried.seed, run });
    return noCounts;
  }

  #searchesFirst(): boolean {
    const { shrinkBudgetMs, workers } = this.#options;
    const leftMs = this.#wanted > 1 ? 1000 * this.#options.leftSeconds() : 0;
    return leftMs > 0 && shrinkBudgetMs > inlineFractionMax * leftMs * workers;
  }

  /** The failures that are still deferred get equal shares. */
  #leftMsFor(tried: Attempt): number {
    const { shrinksWithinBudget, workers } = this.#options;
    if (!shrinksWithinBudget) return Infinity;
    const shareMs =
      (1000 * this.#options.leftSeconds()) / Math.ceil((1 + this.#deferred.length) / workers);
    return Math.max(0, shareMs - finalRuns * (this.#runMs.get(tried) ?? 0));
  }

  async #save(
    tried: Attempt,
    { signature }: FailureIdentity,
    isDeferred: boolean,
  ): Promise<HuntCounts> {
    const { onFailure, onProgress } = this.#options;
    let signatures = [...new Set([signature, ...newFailuresOf(tried).map((one) => one.signature)])];
    const keep = (saved: HuntFailure): HuntFailure => {
      // A repro may still plan faults that took no effect.
      const faultKinds = kindsOf(tried).filter((kind) => saved.faultKinds?.includes(kind));
      const failure = { ...saved, signatures, faultKinds };
      this.#saved.set(tried.seed, failure);
      return failure;
    };
    const leftMs = (): number => this.#leftMsFor(tried);
    const saved = this.#options.world.save(tried, { signature, onRun: onProgress, leftMs });
    this.#workloads.set(tried.seed, tried.facts.workload);
    // Other workers must see it while it runs again.
    const found = keep(saved.unshrunk);
    onFailure?.(found);
    onProgress();
    const faultless = await saved.withoutFaults?.();
    // Its other symptoms may have needed the faults.
    if (faultless?.signatures) signatures = faultless.signatures;
    const unshrunk = faultless ? keep(faultless) : found;
    await saved.verify();
    const run = async (): Promise<HuntCounts> => {
      const shrinks = Number(this.#options.shrinkBudgetMs > 0);
      this.shrinking += shrinks;
      onProgress();
      const failure = keep(await saved.finish());
      this.shrinking -= shrinks;
      return countsOf(failure);
    };
    if (isDeferred) this.#deferred.push({ seed: tried.seed, run });
    const counts = isDeferred ? countsOf(unshrunk) : await run();
    this.recurrences.add(tried.seed, tried.facts, counts.failures[0]?.faultKinds ?? []);
    return counts;
  }
}
