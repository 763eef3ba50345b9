/**
 * Decides which failed tests get a repro, and when each is shrunk, so that one bug is reported
 * once.
 *
 * Tests that first violate the same invariant, or crash at the same place, show the same failure.
 * An anomaly or a stall can have many causes, so it counts as a new failure in two cases:
 *
 * - the test has no fault like those that the saved repro needs;
 * - the saved repro needs no faults, and the test has another workload and does need its faults.
 *
 * A signature is the text that identifies a failure across runs, and a stall is a liveness failure.
 * An open bug is one that already has a failing repro in the user's project.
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
  hasManyCauses,
  isAnomaly,
  isInvariant,
  protocolRuleOf,
  showsSame,
  wrongStepBehind,
} from './grouping.ts';
import { newSymptoms } from './known/match.ts';
import type { OpenBugs } from './open-bugs.ts';
import type { SavedFailure, SaveRequest } from './repro/save-failure.ts';
import type { BriefLimits } from './work.ts';

/** What the world of a hunt does with its failed tests. */
export interface FailureKeeper {
  /** Saves one of the test's failures. */
  save(attempt: Attempt, request: SaveRequest): SavedFailure;
  /** Whether the test also shows this failure without its faults. If omitted, that is unknown. */
  failsWithoutFaults?(attempt: Attempt, signature: string): Promise<boolean>;
  readonly openBugs?: OpenBugs | undefined;
  /** Deletes the files of the test's run. */
  discard?(attempt: Attempt): void;
}

export interface TriageOptions {
  readonly world: FailureKeeper;
  readonly failuresMax: number;
  readonly shrinkBudgetMs: number;
  readonly workers: number;
  readonly timeBudgetSeconds?: number | undefined;
  readonly shrinksWithinBudget?: boolean | undefined;
  /** Returns the seconds that remain of the time budget. */
  leftSeconds(): number;
  /** Returns further limits, besides `shrinkBudgetMs`, on shrinking a failure that is found now. */
  readonly briefLimits?: (() => BriefLimits) | undefined;
  readonly onFailure?: ((failure: HuntFailure) => void) | undefined;
  /** Called with the number of candidate runs, if known. */
  readonly onProgress: (runs?: number) => void;
}

interface DeferredJob {
  readonly seed: number;
  run(): Promise<HuntCounts>;
}

/**
 * Shrinking waits for the end of the search if it could take more than this fraction of the
 * remaining time.
 */
const inlineFractionMax = 0.1;

/**
 * If shrinking must fit into the time budget, the search leaves up to this fraction of it to
 * deferred shrinking.
 */
const deferredFractionMax = 1 / 3;

/** The runs that follow shrinking: one verifies the repro, and one makes its report. */
const finalRuns = 2;

/** The most possible duplicates that are kept until the failure that they resemble is shrunk. */
const possibleDuplicatesMax = 10;

/**
 * Returns the test's new failures. A divergence of replicas is put before an anomaly: whether
 * clients see it depends on the workload and on which keys are read, so the divergence is the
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
 * Returns the counts of a saved failure. The fault kinds of its repro are recorded with its
 * signatures, so that a suggested entry for the known failures applies only under those faults.
 */
function countsOf(failure: HuntFailure): HuntCounts {
  const { signatures = [], faultKinds = [] } = failure;
  const symptoms = signatures.map((signature) => ({ signature }));
  return { ...noCounts, failures: [failure], signatures: signaturesOf([], symptoms, faultKinds) };
}

export class Triage {
  readonly #options: TriageOptions;
  /** The saved failures by seed, including those that are not shrunk yet. */
  readonly #saved = new Map<number, HuntFailure>();
  /** The workload of each failure that was saved since the hunt started or resumed, by seed. */
  readonly #workloads = new Map<number, string>();
  readonly #runMs = new WeakMap<Attempt, number>();
  readonly #deferred: DeferredJob[] = [];
  /**
   * The tests that may duplicate a failure that is not shrunk yet, by signature and fault kinds.
   */
  readonly #possibleDuplicates = new Map<string, DeferredJob>();
  /**
   * Whether a failure needs its faults, by workload, signature and groups of similar fault kinds.
   */
  readonly #needsFaultsCache = new Map<string, Promise<boolean>>();
  readonly recurrences = new Recurrences();
  /** The number of failures that are being shrunk. */
  shrinking = 0;

  constructor(options: TriageOptions) {
    this.#options = options;
  }

  /** The number of saved failures. */
  get found(): number {
    return this.#saved.size;
  }

  /** Whether the hunt has found `failuresMax` new failures. */
  get isFull(): boolean {
    return this.#failuresUntilFull <= 0;
  }

  /** How many further failures end the search. Open bugs do not count. */
  get #failuresUntilFull(): number {
    const newlyFound = [...this.#saved.values()].filter(({ open }) => open !== true);
    return this.#options.failuresMax - newlyFound.length;
  }

  /** Whether the search must end, so that the deferred failures are shrunk within its budget. */
  get needsRestOfTime(): boolean {
    const {
      shrinksWithinBudget,
      shrinkBudgetMs,
      timeBudgetSeconds = Infinity,
      workers,
    } = this.#options;
    const neededSeconds = (Math.ceil(this.#deferred.length / workers) * shrinkBudgetMs) / 1000;
    const reserved = Math.min(neededSeconds, deferredFractionMax * timeBudgetSeconds);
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
   * Saves the test's failure unless it is a duplicate. Returns the counts to add, or undefined if
   * the run is no longer needed.
   *
   * One bug often has several signatures, so a test is a duplicate if its first failure matches a
   * saved one. The exception is a test that also has a crash or a failed assertion that the hunt
   * has not seen yet. `before` has the hunt's counts before this test, and `runMs` is how long the
   * test took.
   */
  async take(attempt: Attempt, before: HuntCounts, runMs: number): Promise<HuntCounts | undefined> {
    const [first, ...others] = this.#failuresOf(attempt);
    if (first === undefined || this.isFull) return undefined;
    this.#runMs.set(attempt, runMs);
    const kinds = kindsOf(attempt);
    const needsItsFaults =
      this.#isDuplicateOnlyIfFaultless(first, attempt) &&
      (await this.#needsItsFaults(first, attempt));
    const open = this.#options.world.openBugs && (await this.#openBugLike(first, attempt));
    // Other workers may have saved failures meanwhile.
    if (this.isFull) return undefined;
    const similar = this.#similarFailures(first, attempt, needsItsFaults);
    if (similar.length === 0 && open) return this.#addOpen(open, attempt);
    if (similar.length === 0) return this.#save(attempt, first, this.#defersShrinking());
    const seen = newIdentities(before).map(bugOf);
    const isNew = (one: FailureIdentity): boolean =>
      !isInvariant(first) && !needsFaults(one) && !seen.includes(bugOf(one));
    const otherBug = others.find((one) => bugOf(one) !== bugOf(first) && isNew(one));
    if (otherBug !== undefined) return this.#save(attempt, otherBug, this.#defersShrinking());
    for (const { seed } of similar) this.recurrences.add(seed, attempt.facts, kinds);
    // Until a failure is shrunk, it is unknown which of its faults it needs. A test that lacks one
    // of them may therefore have another bug.
    const mayDiffer = ({ unshrunk, faultKinds }: HuntFailure): boolean =>
      unshrunk === true && !hasAll(familiesOf(kinds), familiesOf(faultKinds));
    const mayBeDuplicate =
      this.#options.shrinkBudgetMs > 0 && hasManyCauses(first) && similar.every(mayDiffer);
    return mayBeDuplicate ? this.#keepPossibleDuplicate(attempt, first) : undefined;
  }

  /**
   * Shrinks the deferred failures, and then decides about the possible duplicates. Resolves with
   * the first error, if any.
   */
  async finish(onJob: (name: string, counts: HuntCounts) => void): Promise<Error | undefined> {
    const nameOf = ({ seed }: DeferredJob): string => `shrink ${seed}`;
    const run = async (job: DeferredJob): Promise<undefined> => {
      onJob(nameOf(job), await job.run());
    };
    const runAll = (jobs: DeferredJob[], workers: number) =>
      runBatch({ next: () => jobs.shift(), nameOf, run, restore: () => undefined }, { workers });
    const error = await runAll(this.#deferred, this.#options.workers);
    return error ?? runAll([...this.#possibleDuplicates.values()], 1);
  }

  /** Returns the test's new failures, with the likeliest cause first. */
  #failuresOf(attempt: Attempt): readonly FailureIdentity[] {
    const [all, rules] = [newFailuresOf(attempt), this.faultlessRules];
    const step = wrongStepBehind(all);
    if (step !== undefined && this.#similarFailures(step, attempt).length > 0)
      return [step, ...all];
    const cause = rules.includes(protocolRuleOf(all[0]) ?? '') && causeBeyond(rules, all);
    return cause ? [cause, ...all] : all;
  }

  async #openBugLike(failure: FailureIdentity, attempt: Attempt): Promise<HuntFailure | undefined> {
    const { openBugs } = this.#options.world;
    const added = new Set([...this.#saved.values()].map(({ repro }) => repro));
    const others = openBugs?.candidates.filter(({ repro }) => !added.has(repro)) ?? [];
    for (const one of this.#similarFailures(failure, attempt, true, others))
      if (await openBugs?.isOpen(one)) return one;
    return undefined;
  }

  #addOpen(open: HuntFailure, attempt: Attempt): HuntCounts {
    const shown = newFailuresOf(attempt).map(({ signature }) => signature);
    const signatures = [...new Set([...(open.signatures ?? []), ...shown])];
    const failure = { ...open, seed: attempt.seed, signatures };
    this.#saved.set(attempt.seed, failure);
    this.#workloads.set(attempt.seed, attempt.facts.workload);
    this.recurrences.add(attempt.seed, attempt.facts, open.faultKinds ?? []);
    this.#options.onFailure?.(failure);
    return countsOf(failure);
  }

  /** Returns the failures in `among` that may have the same bug as this failure. */
  #similarFailures(
    failure: FailureIdentity,
    attempt: Attempt,
    needsItsFaults = false,
    among: readonly HuntFailure[] = [...this.#saved.values()],
  ): HuntFailure[] {
    const families = familiesOf(kindsOf(attempt));
    const { workload } = attempt.facts;
    return among.filter((saved) => {
      const { seed, faultKinds = [] } = saved;
      const symptoms = identitiesOf(saved);
      const [main] = symptoms;
      // A crash or a violated invariant must match the saved failure's first symptom, because a
      // later panic is another bug. An anomaly may match any saved symptom, since the order of
      // anomalies is arbitrary.
      if (!hasManyCauses(failure)) return main !== undefined && bugOf(main) === bugOf(failure);
      const sharesFault = familiesOf(faultKinds).some((one) => families.includes(one));
      // Each workload has its own names for the anomalies of one bug.
      const isAnomalyOfOtherWorkload =
        (this.#workloads.get(seed) ?? workload) !== workload && [failure, main].every(isAnomaly);
      const hasSameSymptom = showsSame(symptoms, [failure, ...newFailuresOf(attempt)]);
      if (faultKinds.length === 0)
        return hasSameSymptom || (isAnomalyOfOtherWorkload && !needsItsFaults);
      return (isAnomalyOfOtherWorkload || hasSameSymptom) && sharesFault;
    });
  }

  /**
   * Whether the test duplicates a saved failure only if its own failure needs no faults. A run
   * without faults must then decide.
   */
  #isDuplicateOnlyIfFaultless(failure: FailureIdentity, attempt: Attempt): boolean {
    const isAlike = (needsItsFaults: boolean): boolean =>
      this.#similarFailures(failure, attempt, needsItsFaults).length > 0;
    return kindsOf(attempt).length > 0 && isAlike(false) && !isAlike(true);
  }

  /**
   * Whether the failure disappears when the test runs without faults. One run decides for all
   * similar tests, because a failure that needs no faults ends most tests.
   */
  #needsItsFaults({ signature }: FailureIdentity, attempt: Attempt): Promise<boolean> {
    const families = new Set(familiesOf(kindsOf(attempt)));
    const key = [attempt.facts.workload, signature, ...families].join('\n');
    const { world } = this.#options;
    const decide = async () => (await world.failsWithoutFaults?.(attempt, signature)) !== true;
    return getOrCreate(this.#needsFaultsCache, key, decide);
  }

  #keepPossibleDuplicate(attempt: Attempt, failure: FailureIdentity): HuntCounts | undefined {
    const kinds = kindsOf(attempt);
    const key = [failure.signature, ...kinds].join('\n');
    if (this.#possibleDuplicates.has(key) || this.#possibleDuplicates.size >= possibleDuplicatesMax)
      return undefined;
    const run = async (): Promise<HuntCounts> => {
      const needsItsFaults =
        this.#isDuplicateOnlyIfFaultless(failure, attempt) &&
        (await this.#needsItsFaults(failure, attempt));
      const isNew =
        !this.isFull && this.#similarFailures(failure, attempt, needsItsFaults).length === 0;
      if (isNew) return this.#save(attempt, failure, false);
      this.#options.world.discard?.(attempt);
      return noCounts;
    };
    this.#possibleDuplicates.set(key, { seed: attempt.seed, run });
    return noCounts;
  }

  /** Whether to shrink a new failure only after the search, which it would delay too much. */
  #defersShrinking(): boolean {
    const { shrinkBudgetMs, workers } = this.#options;
    const leftMs = this.#failuresUntilFull > 1 ? 1000 * this.#options.leftSeconds() : 0;
    return leftMs > 0 && shrinkBudgetMs > inlineFractionMax * leftMs * workers;
  }

  /**
   * Returns the time for shrinking this failure. It shares the rest of the budget equally with the
   * failures that are still deferred.
   */
  #leftMsFor(attempt: Attempt): number {
    const { shrinksWithinBudget, workers } = this.#options;
    if (!shrinksWithinBudget) return Infinity;
    const shareMs =
      (1000 * this.#options.leftSeconds()) / Math.ceil((1 + this.#deferred.length) / workers);
    return Math.max(0, shareMs - finalRuns * (this.#runMs.get(attempt) ?? 0));
  }

  async #save(
    attempt: Attempt,
    { signature }: FailureIdentity,
    isDeferred: boolean,
  ): Promise<HuntCounts> {
    const { onFailure, onProgress } = this.#options;
    let signatures = [
      ...new Set([signature, ...newFailuresOf(attempt).map((one) => one.signature)]),
    ];
    const record = (saved: HuntFailure): HuntFailure => {
      // A repro may still schedule faults that had no effect, which are omitted here.
      const faultKinds = kindsOf(attempt).filter((kind) => saved.faultKinds?.includes(kind));
      const failure = { ...saved, signatures, faultKinds };
      this.#saved.set(attempt.seed, failure);
      return failure;
    };
    const { limitMs = Infinity, workMs } = this.#options.briefLimits?.() ?? {};
    const leftMs = (): number => Math.min(limitMs, this.#leftMsFor(attempt));
    const saved = this.#options.world.save(attempt, {
      signature,
      onRun: onProgress,
      leftMs,
      workMs,
    });
    this.#workloads.set(attempt.seed, attempt.facts.workload);
    // The failure is recorded before it runs again, so that other workers recognize its duplicates.
    const found = record(saved.unshrunk);
    onFailure?.(found);
    onProgress();
    const faultless = await saved.withoutFaults?.();
    // Only the symptoms of the run without faults are kept, since the others may have needed the
    // faults.
    if (faultless?.signatures) signatures = faultless.signatures;
    const unshrunk = faultless ? record(faultless) : found;
    await saved.verify();
    const run = async (): Promise<HuntCounts> => {
      const shrinks = Number(this.#options.shrinkBudgetMs > 0);
      this.shrinking += shrinks;
      onProgress();
      const failure = record(await saved.finish());
      this.shrinking -= shrinks;
      return countsOf(failure);
    };
    if (isDeferred) this.#deferred.push({ seed: attempt.seed, run });
    const counts = isDeferred ? countsOf(unshrunk) : await run();
    this.recurrences.add(attempt.seed, attempt.facts, counts.failures[0]?.faultKinds ?? []);
    return counts;
  }
}
