/** The batch of a scorecard, which fills its table row by row. */

import { join } from 'node:path';
import type { Scenario } from '#nemesis/scenario/file';
import { BadInput, HarnessFailure } from '#packages/core/errors';
import { CompareProgress } from '#reports/compare/progress';
import { terminalTable } from '#reports/scorecard/render';
import type { Cell } from '#reports/scorecard/types';
import type { RunOptions } from '../../run/run-test.ts';
import { type Batch, Stopwatch } from '../run-batch.ts';
import { cellOf } from './cells.ts';
import { notTested } from './measure.ts';
import { jobsOf, type ScorecardRequest, sharingClusters } from './plan.ts';
import { type Job, type Played, runScenarios } from './run-scenarios.ts';
import type { StoredColumn } from './stored.ts';
import type { Subject } from './subject.ts';

/** Runs the jobs in order, and prints the rows that they complete. */
export class Table implements Batch<Job, Played> {
  readonly watch = new Stopwatch();
  readonly played: Played[] = [];
  readonly harnessFailures: string[] = [];
  readonly progress: CompareProgress;
  folder = '';
  isComplete = false;
  readonly #subjects: readonly Subject[];
  readonly #stored: readonly StoredColumn[];
  readonly #options: RunOptions;
  readonly #lines: ReturnType<typeof terminalTable>;
  readonly #jobs: Iterator<Job, undefined>;
  readonly #planned: number;
  readonly #running: Scenario[] = [];

  constructor(
    request: ScorecardRequest,
    subjects: readonly Subject[],
    stored: readonly StoredColumn[],
    { words, ...options }: RunOptions,
  ) {
    this.#subjects = subjects;
    this.#stored = stored;
    this.#options = options;
    this.progress = new CompareProgress(words);
    const names = [
      ...subjects.map(({ name }) => name),
      ...stored.map(({ column }) => column.system),
    ];
    this.#lines = terminalTable(
      request.scenarios.map(({ name }) => name),
      names,
    );
    const sets = sharingClusters(request).map(
      (set) => [set, jobsOf(set, subjects, request)] as const,
    );
    this.#planned = sets.flatMap(([, jobs]) => jobs).length;
    this.#jobs = this.#inOrder(sets);
  }

  *#inOrder(sets: readonly (readonly [Scenario[], Job[]])[]): Generator<Job, undefined> {
    this.progress.print(`\n${this.#lines.head}\n`);
    for (const [scenarios, jobs] of sets) {
      this.#running.push(...scenarios);
      yield* jobs;
      this.printRows();
    }
    this.isComplete = true;
  }

  /** Prints the rows that are being run. After an interruption, they may lack cells. */
  printRows(): void {
    for (const scenario of this.#running.splice(0)) {
      const cells = [
        ...this.#subjects.map((subject) => this.cellOf(subject, scenario)),
        ...this.#stored.map((one) => one.cells.find((cell) => cell.scenario === scenario.name)),
      ];
      this.progress.print(`${this.#lines.row(scenario.name, cells)}\n`);
    }
  }

  playedBy = (subject: Subject): Played[] =>
    this.played.filter(({ system }) => system === subject.name);

  cellOf(subject: Subject, scenario: Scenario): Cell | undefined {
    const trials = this.playedBy(subject).flatMap((one) => one.trials);
    const own = trials.filter((one) => one.scenario === scenario.name);
    const why = own.length === 0 ? subject.whyNotTested(scenario) : undefined;
    return cellOf(subject.name, why ? [{ ...notTested(scenario.name, why), round: 1 }] : own);
  }

  next = (): Job | undefined => this.#jobs.next().value;

  nameOf = ({ round, subject, scenarios }: Job): string =>
    `round ${round} of ${subject.name}: ${scenarios.map(({ name }) => name).join(', ')}`;

  restore = (played: Played): void => void this.played.push(played);

  async run(job: Job): Promise<Played | undefined> {
    const checks = this.played.flatMap((one) => one.checks);
    const progress = {
      place: this.nameOf(job),
      finished: this.played.length,
      planned: this.#planned,
      notValid: checks.filter((one) => one.violation ?? one.notRecovered).length,
      seconds: this.watch.seconds,
    };
    const options = { ...this.#options, store: join(this.folder, 'runs'), summary: false };
    try {
      const played = await this.progress.during(progress, () =>
        runScenarios(job, this.folder, options),
      );
      if (played !== undefined) this.restore(played);
      return played;
    } catch (error) {
      // A system that has run before may still be unable to have this fault or this cluster size.
      const isOwn = error instanceof BadInput || error instanceof HarnessFailure;
      if (!isOwn || this.playedBy(job.subject).length === 0 || options.signal?.aborted) throw error;
      const why = error.message.split('\n')[0]?.replace(/\.$/, '') ?? '';
      if (error instanceof HarnessFailure) this.harnessFailures.push(`${progress.place}: ${why}.`);
      const trials = job.scenarios.map(({ name }) => ({
        ...notTested(name, why),
        round: job.round,
      }));
      this.restore({ system: job.subject.name, trials, checks: [] });
      return undefined;
    }
  }
}
