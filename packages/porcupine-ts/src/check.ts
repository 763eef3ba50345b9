/**
 * Checks a history. Each partition first gets the fast paths; the rest are searched round-robin, so
 * that a hard one cannot starve the others. docs/search.md is the map of these methods.
 */

import { Budget, OutOfTime } from './budget.ts';
import { sumDecision } from './collections/sums.ts';
import { type Explanation, explained, explanationSteps, partialOrders } from './explanation.ts';
import { decideFast, type FastViolation } from './fast-path.ts';
import { fieldDecision } from './fields/decide.ts';
import { lazily } from './lazily.ts';
import type { Model } from './model.ts';
import type { Operation } from './operation.ts';
import { type Part, partitions } from './partitions.ts';
import { decideRegister } from './register/register.ts';
import { type Walker, walker } from './register/walk.ts';
import type {
  CheckOptions,
  CheckResult,
  PartitionResult,
  UnknownReason,
  Verdict,
} from './result.ts';
import { explored } from './search/exploration.ts';
import { withIdle } from './search/idle.ts';
import { Portfolio } from './search/portfolio.ts';
import { type Problem, problem } from './search/problem.ts';
import type { SpecializedSearch } from './search/specialized-search.ts';
import { Violation } from './violation.ts';

/** Steps for each partition in the first round; doubled in every round. */
const firstSliceSteps = 2048;
/**
 * From this size on, a register's beam search (`Walker`) runs before the general search. Below it,
 * it runs only if that proves hard.
 */
const walkFromOperations = 4096;
/** Smaller partitions are not worth enumerating the model's state space. */
const exploreFromOperations = 16;
/** The general search counts as hard after this many steps per operation, plus a constant. */
const easyStepsPerOperation = 4;
const easySteps = 2048;
/** The corresponding threshold for starting a specialized search (fields, counter sums). */
const stepsPerOperationBeforeSpecialized = 3;
const stepsBeforeSpecialized = 256;
/** Registers have their own fast methods, so the specialized search starts later. */
const registerStepsBeforeSpecialized = 200_000;
/** The specialized search first runs alone, and then takes this many steps per general step. */
const specializedHeadStart = 100_000;
const specializedStepsPerStep = 16;
/** Steps between budget checks. */
const stepsPerCheck = 256;

/** Keeps only the model's semantics, state equality and partitioning. */
function withoutHints<State, Input, Output>(
  model: Model<State, Input, Output>,
): Model<State, Input, Output> {
  return {
    init: () => model.init(),
    step: (state, input, output) => model.step(state, input, output),
    ...(model.equal === undefined ? {} : { equal: model.equal.bind(model) }),
    ...(model.hash === undefined ? {} : { hash: model.hash.bind(model) }),
    ...(model.partition === undefined ? {} : { partition: model.partition.bind(model) }),
  };
}

/** Schedules the methods on one partition until one reaches a verdict. */
class PartitionCheck<State, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #part: Part<Input, Output>;
  /**
   * Each search is created on first use and freed with the verdict, to save memory with many
   * partitions.
   */
  #search: Portfolio<State, Input, Output> | undefined;
  #walker: Walker<State, Input, Output> | undefined;
  #problem: Problem<State, Input, Output> | undefined;
  #shouldWalk = false;
  #specialized: SpecializedSearch<State, Input, Output> | undefined;
  #triedSpecialized = false;
  #searchedAlone = 0;
  /** The walk's lead over the general search, in steps, when the walk became hard. */
  #walkHeadStart: number | undefined;
  #hasDeferredRefutation = false;
  #conflict: readonly Operation<Input, Output>[] | undefined;
  #result: PartitionResult<State, Input, Output> | undefined;
  #steps = 0;

  constructor(model: Model<State, Input, Output>, part: Part<Input, Output>) {
    this.#model = model;
    this.#part = part;
  }

  get steps(): number {
    return (
      this.#steps +
      (this.#search?.steps ?? 0) +
      (this.#walker?.steps ?? 0) +
      (this.#specialized?.steps ?? 0)
    );
  }

  get verdict(): Verdict {
    return this.#result?.verdict ?? 'unknown';
  }

  /** Tries the near-linear fast paths. Throws OutOfTime. */
  begin(memoryLimitBytes: number, checkBudget: () => void): void {
    let p = problem(this.#model, this.#part.operations, checkBudget);
    const isEasy = p.required.length < walkFromOperations;
    let verdict = decideFast(p, checkBudget, isEasy);
    const isOpaque = p.register === undefined && p.text === undefined;
    if (verdict.kind === 'unsuited' && isOpaque && p.required.length >= exploreFromOperations) {
      p = explored(p) ?? p;
      if (p.register !== undefined) verdict = decideFast(p, checkBudget, isEasy);
    }
    if (verdict.kind === 'ok') {
      this.#finish({
        ...this.#commonFields(),
        verdict: 'ok',
        linearization: verdict.linearization,
      });
      return;
    }
    checkBudget();
    if (verdict.kind === 'unsuited') {
      this.#problem = p;
      this.#shouldWalk = p.register !== undefined;
      this.#hasDeferredRefutation = this.#shouldWalk && isEasy;
      return;
    }
    this.#reportViolation(p, verdict, memoryLimitBytes, checkBudget);
  }

  /** Records a violation that a fast path found, and completes its explanation. */
  #reportViolation(
    p: Problem<State, Input, Output>,
    verdict: FastViolation<State, Input, Output>,
    memoryLimitBytes: number,
    checkBudget: () => void,
  ): void {
    this.#conflict = verdict.conflict;
    if (verdict.isLazy === true) {
      const later = (): Explanation<State, Input, Output> =>
        explained(p, verdict, memoryLimitBytes);
      this.#finish(this.#illegal(p, lazily(later)));
      return;
    }
    const { before, blocked } = verdict;
    if (verdict.isExact !== true) {
      // A short search often explains it better.
      this.#problem = p;
      this.run(explanationSteps, memoryLimitBytes, checkBudget);
    }
    if (this.#result !== undefined) return;
    const order = this.#search?.order() ?? [];
    this.#finish(
      this.#illegal(p, () => ({
        order: before?.order ?? order,
        blocked,
        statesBefore: before === undefined ? [] : [before.state],
      })),
    );
  }

  /** Runs this many steps, or until there is a verdict. Throws OutOfTime. */
  run(steps: number, memoryLimitBytes: number, checkBudget: () => void): void {
    const p = this.#problem;
    if (p === undefined) return;
    const until = this.steps + steps;
    while (this.steps < until) {
      checkBudget();
      if (this.#usesSpecialized(p) && !this.#isSearchNext()) {
        if (this.#runSpecialized(p, memoryLimitBytes)) return;
        continue;
      }
      if (this.#shouldWalk && this.#isWalkNext(p)) {
        if (this.#tryRefutation(p, memoryLimitBytes, checkBudget) || this.#walk(p)) return;
        continue;
      }
      this.#search ??= new Portfolio(p);
      const end = this.#search.run(stepsPerCheck, memoryLimitBytes);
      if (end === 'paused') continue;
      this.#decide(p, this.#search, end);
      return;
    }
  }

  /** Starts the specialized search, if the model has one, once the general search proves hard. */
  #usesSpecialized(p: Problem<State, Input, Output>): boolean {
    if (this.#specialized !== undefined) return true;
    const searched = this.#search?.steps ?? 0;
    const easy =
      p.register === undefined
        ? stepsPerOperationBeforeSpecialized * p.required.length + stepsBeforeSpecialized
        : registerStepsBeforeSpecialized;
    if (this.#triedSpecialized || searched < easy) return false;
    this.#triedSpecialized = true;
    this.#searchedAlone = searched;
    this.#specialized = fieldDecision(p) ?? sumDecision(p);
    return this.#specialized !== undefined;
  }

  /** The general search keeps a small share of the steps, because it wins on some histories. */
  #isSearchNext(): boolean {
    const searched = (this.#search?.steps ?? 0) - this.#searchedAlone;
    const specializedSteps = this.#specialized?.steps ?? 0;
    // On registers neither search dominates, so they share equally.
    if (this.#problem?.register !== undefined) return searched < specializedSteps;
    return specializedStepsPerStep * searched < specializedSteps - specializedHeadStart;
  }

  /** Returns whether it reached a verdict. */
  #runSpecialized(p: Problem<State, Input, Output>, memoryLimitBytes: number): boolean {
    const known = this.#specialized as SpecializedSearch<State, Input, Output>;
    const verdict = known.run(stepsPerCheck, memoryLimitBytes);
    if (verdict === 'paused') return false;
    this.#conflict = known.conflict;
    this.#finish(
      verdict === 'ok'
        ? { ...this.#commonFields(), verdict, linearization: known.linearization() }
        : this.#illegal(
            p,
            lazily(() => known.explanation()),
          ),
    );
    return true;
  }

  #isWalkNext({ required }: Problem<State, Input, Output>): boolean {
    const { length } = required;
    const searched = this.#search?.steps ?? 0;
    if (this.#walker?.isHard === true) {
      // From now on, alternate with the general search.
      this.#walkHeadStart ??= this.#walker.steps - searched;
      return this.#walker.steps - this.#walkHeadStart <= searched;
    }
    return length >= walkFromOperations || searched >= easyStepsPerOperation * length + easySteps;
  }

  /**
   * Runs the register checks that were skipped while the partition looked easy. Returns whether
   * they found a violation.
   */
  #tryRefutation(
    p: Problem<State, Input, Output>,
    memoryLimitBytes: number,
    checkBudget: () => void,
  ): boolean {
    if (!this.#hasDeferredRefutation) return false;
    this.#hasDeferredRefutation = false;
    const verdict = decideRegister(p, checkBudget, false);
    if (verdict.kind !== 'illegal') return false;
    this.#shouldWalk = false;
    this.#reportViolation(p, verdict, memoryLimitBytes, checkBudget);
    return true;
  }

  /** Returns whether it found a linearization. */
  #walk(p: Problem<State, Input, Output>): boolean {
    this.#walker ??= walker(p);
    const got = this.#walker?.run(stepsPerCheck) ?? 'failed';
    if (got === 'paused') return false;
    if (got === 'failed') {
      this.#steps += this.#walker?.steps ?? 0;
      this.#walker = undefined;
      this.#shouldWalk = false;
      return false;
    }
    this.#finish({ ...this.#commonFields(), verdict: 'ok', linearization: withIdle(p, got, true) });
    return true;
  }

  result(reason: UnknownReason): PartitionResult<State, Input, Output> {
    if (this.#result !== undefined) return this.#result;
    const partialLinearizations = [this.#search?.order() ?? []];
    return { ...this.#commonFields(), verdict: 'unknown', reason, partialLinearizations };
  }

  #commonFields() {
    const { key, operations } = this.#part;
    return { ...(key === undefined ? {} : { key }), operations, steps: this.steps };
  }

  #decide(
    p: Problem<State, Input, Output>,
    search: Portfolio<State, Input, Output>,
    verdict: 'ok' | 'illegal',
  ): void {
    const order = search.order();
    if (verdict === 'ok') {
      this.#finish({ ...this.#commonFields(), verdict, linearization: order });
      return;
    }
    const known = { order, blocked: search.blocked(), statesBefore: search.statesBefore() };
    this.#finish(this.#illegal(p, () => known));
  }

  #illegal(
    p: Problem<State, Input, Output>,
    explanation: () => Explanation<State, Input, Output>,
  ): PartitionResult<State, Input, Output> {
    const orders = lazily(() => partialOrders(p, explanation().blocked, explanation().order));
    return new Violation(this.#part, this.steps, this.#conflict, { explanation, orders });
  }

  #finish(result: PartitionResult<State, Input, Output>): void {
    this.#steps = this.steps;
    this.#result = result;
    this.#search = undefined;
    this.#walker = undefined;
    this.#specialized = undefined;
    this.#problem = undefined;
  }
}

class Check<State, Input, Output> {
  readonly #options: CheckOptions;
  readonly #budget: Budget;
  #checks: readonly PartitionCheck<State, Input, Output>[] = [];
  #anyIllegal = false;
  /** Disables the budget for the result's lazily computed fields. */
  #isOver = false;

  constructor(options: CheckOptions) {
    this.#options = options;
    this.#budget = new Budget(options);
  }

  run(
    model: Model<State, Input, Output>,
    history: readonly Operation<Input, Output>[],
  ): CheckResult<State, Input, Output> {
    let reason: UnknownReason = 'another-partition-is-illegal';
    try {
      const parts = partitions(model, history, this.#budget.tick);
      this.#checks = parts.map((part) => new PartitionCheck(model, part));
      this.#decideAll();
    } catch (error) {
      if (!(error instanceof OutOfTime)) throw error;
      reason = this.#budget.reason;
      // The budget ran out during partitioning: report the whole history as one unknown partition.
      if (this.#checks.length === 0) {
        this.#checks = [new PartitionCheck(model, { key: undefined, operations: history })];
      }
    }
    this.#isOver = true;
    const verdicts = this.#checks.map((partition) => partition.verdict);
    return {
      verdict: this.#anyIllegal ? 'illegal' : verdicts.includes('unknown') ? 'unknown' : 'ok',
      partitions: this.#checks.map((partition) => partition.result(reason)),
      steps: this.#steps(),
      elapsedMs: this.#budget.elapsedMs,
    };
  }

  /** Runs all fast paths first, then rounds of search. */
  #decideAll(): void {
    const { exhaustive = false } = this.#options;
    let undecided = this.#checks;
    const round = (
      turn: (partition: PartitionCheck<State, Input, Output>, bytes: number) => void,
    ): boolean => {
      const bytes = Math.floor(this.#budget.memoryLimitBytes / Math.max(1, undecided.length));
      for (const partition of undecided) {
        turn(partition, bytes);
        this.#anyIllegal ||= partition.verdict === 'illegal';
        if (this.#anyIllegal && exhaustive === false) return false;
      }
      undecided = undecided.filter((partition) => partition.verdict === 'unknown');
      const isEnough = this.#anyIllegal && exhaustive !== true;
      return undecided.length > 0 && !isEnough;
    };
    let isUnfinished = round((partition, bytes) => partition.begin(bytes, this.#checkBudget));
    for (let slice = firstSliceSteps; isUnfinished; slice *= 2) {
      isUnfinished = round((partition, bytes) => partition.run(slice, bytes, this.#checkBudget));
    }
  }

  readonly #checkBudget = (): void => {
    if (this.#isOver) return;
    this.#budget.tick();
    if (this.#options.onProgress === undefined || !this.#budget.progressIsDue()) return;
    this.#options.onProgress({
      elapsedMs: this.#budget.elapsedMs,
      steps: this.#steps(),
      partitionsDecided: this.#checks.filter((partition) => partition.verdict !== 'unknown').length,
      partitions: this.#checks.length,
    });
  };

  #steps(): number {
    return this.#checks.reduce((sum, partition) => sum + partition.steps, 0);
  }
}

/**
 * Decides whether the history is linearizable with respect to the model. Blocks until there is a
 * verdict or a limit is reached. Throws RangeError for an invalid limit or an operation that
 * returns before its call, and rethrows the model's exceptions.
 */
export function check<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: readonly Operation<Input, Output>[],
  options: CheckOptions = {},
): CheckResult<State, Input, Output> {
  const used = options.ignoreHints === true ? withoutHints(model) : model;
  return new Check<State, Input, Output>(options).run(used, history);
}
