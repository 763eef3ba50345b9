/**
 * Runs the quick episodes of a search on a program. It picks the fastest method that gives each
 * episode the same result as a run alone: inside a module's process, in parallel lanes, or one at a
 * time.
 *
 * A lane is one of several clusters in the same process. All lanes advance in one round trip, which
 * needs support from the glue: the SDK code that connects the program to Dissent.
 */

import { perCommand } from '#packages/core/command-scope';
import type { OnInputs } from '../../../system-kind/step-loop.ts';
import type { Program } from '../builds.ts';
import { commonStartMs } from '../clock.ts';
import { contractVersion, effectsIn } from '../contract.ts';
import { ContractError } from '../contract-error.ts';
import type { SteppedSystem } from '../system.ts';
import type { Batch } from './in-module.ts';
import { lineOf, runInLanes } from './lanes.ts';
import { falseAssertion, fatalLine, type Result, type Shared, type Task } from './quick-episode.ts';
import { ProcessLost, Session } from './session.ts';
import type { Setup } from './setup.ts';
import { workloadIn } from './workloads.ts';

export interface Abilities {
  /** Whether the program's glue can hold several clusters. */
  readonly hasClusters: boolean;
  /** Whether the program's nodes set timers, as async nodes do. */
  readonly hasTimers: boolean;
}

/** The maximum number of lanes. More would save hardly any further time. */
const lanesMax = 16;

/** What this thread has learnt about a program in earlier searches. */
interface ProgramFacts {
  /** Whether the program's glue has failed on an input with the field `cluster`. */
  refusesClusters?: boolean;
  /**
   * Whether an episode had the same result beside others as alone. Global variables in the program
   * can prevent that.
   */
  keepsClustersApart?: boolean;
}

const programs = perCommand(() => new Map<Program, ProgramFacts>());

const fingerprintOf = (result: Result | undefined): string =>
  `${result?.inputs} ${result?.suspect?.name}`;

/**
 * Returns whether the result's suspicion concerns the whole process, so that any lane may have
 * caused it.
 */
const isAmbiguous = ({ suspect: { name } = { name: '' } }: { suspect?: { name: string } }) =>
  name === 'crash' || name === fatalLine || name.startsWith(falseAssertion);

export class SearchRunner implements Disposable {
  readonly #stepped: SteppedSystem;
  readonly #shared: Shared;
  readonly #session: Session;
  readonly #programFacts: ProgramFacts;
  readonly #onInputs: OnInputs | undefined;
  #hasClusters = false;

  constructor(
    stepped: SteppedSystem,
    setup: Setup,
    env: object | undefined,
    continuesPast: readonly string[],
    onInputs?: OnInputs,
  ) {
    const { program, sources } = stepped;
    this.#stepped = stepped;
    this.#onInputs = onInputs;
    this.#shared = { setup, workload: workloadIn(setup), rules: { sources, continuesPast } };
    this.#session = new Session(program, env);
    this.#programFacts = programs().get(program) ?? {};
    programs().set(program, this.#programFacts);
  }

  /** Starts one node, to find out what the program's glue supports. */
  async abilities(): Promise<Abilities> {
    const { nodes, spares, options } = this.#shared.setup;
    const [node = '', now] = [nodes[0], commonStartMs];
    const start = { node, now, version: contractVersion, nodes, records: [], options, seed: 1 };
    const triesClusters = !this.#programFacts.refusesClusters && 'words' in this.#stepped.program;
    try {
      const line = lineOf(
        [{ type: 'start', ...start, timers: true }],
        triesClusters ? 0 : undefined,
      );
      const [response = ''] = await this.#session.exchange([line]);
      const types = effectsIn(response, [...nodes, ...spares]).map(({ type }): string => type);
      this.#hasClusters = types.includes('clusters');
      return { hasClusters: this.#hasClusters, hasTimers: types.includes('timer') };
    } catch (error) {
      if (!(error instanceof ProcessLost || error instanceof ContractError)) throw error;
      this.#session.discard();
      this.#programFacts.refusesClusters = true;
      return { hasClusters: false, hasTimers: false };
    }
  }

  /**
   * Returns the results in the order of the tasks. If the program fails, the last ones are missing.
   */
  async run(tasks: readonly Task[]): Promise<readonly Result[]> {
    if (tasks.length === 0) return [];
    const usesLanes =
      this.#hasClusters && tasks.length > 1 && this.#programFacts.keepsClustersApart !== false;
    const results =
      'module' in this.#stepped.program
        ? await this.#runInModule(tasks)
        : usesLanes && (await this.#runInParallelLanes(tasks));
    const all = results || (await runInLanes(this.#session, this.#shared, tasks, 1));
    for (const { inputs } of all) this.#onInputs?.(inputs);
    return all;
  }

  activity(): string | undefined {
    return this.#session.counts.describe();
  }

  [Symbol.dispose](): void {
    this.#session[Symbol.dispose]();
  }

  /**
   * Runs the tasks inside the module's process. Returns undefined if that process is lost, because
   * it is then unknown which episode caused that.
   */
  async #runInModule(tasks: readonly Task[]): Promise<Result[] | undefined> {
    const { setup, rules } = this.#shared;
    const batch: Batch = {
      setup,
      events: this.#stepped.events,
      continuesPast: rules.continuesPast,
      tasks,
    };
    this.#session.renew();
    try {
      const lines = await this.#session.exchange([JSON.stringify(batch)], tasks.length);
      // Any line but a result reports a mistake in the module, or is the module's own output.
      if (lines.every((line) => line.startsWith('[{"inputs":')))
        return lines.flatMap((line): Result[] => JSON.parse(line));
    } catch (error) {
      if (!(error instanceof ProcessLost || error instanceof SyntaxError)) throw error;
    }
    this.#session.discard();
    return undefined;
  }

  /**
   * Runs the tasks in parallel lanes. The program's first result, and the first suspect of each
   * batch, are compared with a run alone. Returns undefined if they differ, or if a suspicion
   * cannot be attributed to one lane.
   */
  async #runInParallelLanes(tasks: readonly Task[]): Promise<Result[] | undefined> {
    const results = await runInLanes(this.#session, this.#shared, tasks, lanesMax);
    if (results.some(isAmbiguous)) return undefined;
    const suspect = results.findIndex((one) => one.suspect !== undefined);
    if (suspect < 0 && this.#programFacts.keepsClustersApart) return results;
    const at = Math.max(0, suspect);
    const [alone] = await runInLanes(this.#session, this.#shared, tasks.slice(at, at + 1), 1);
    this.#programFacts.keepsClustersApart = fingerprintOf(alone) === fingerprintOf(results[at]);
    return this.#programFacts.keepsClustersApart ? results : undefined;
  }
}
