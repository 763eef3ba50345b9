/** Runs quick episodes on a program, in the fastest way that gives each the result it has alone. */

import { perCommand } from '#packages/core/command-scope';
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
  /** Whether its glue can hold several clusters. */
  readonly hasClusters: boolean;
  /** Whether its nodes set timers, as async ones do. */
  readonly hasTimers: boolean;
}

/** More lanes hardly save more. */
const widthMax = 16;

/** What this thread has learnt of each program. */
interface Known {
  /** Its glue has failed on the field `cluster`. */
  refusesClusters?: boolean;
  /** Whether an episode among others has had its own result. Globals can prevent that. */
  keepsClustersApart?: boolean;
}

const programs = perCommand(() => new Map<Program, Known>());

const outlineOf = (result: Result | undefined): string =>
  `${result?.inputs} ${result?.suspect?.name}`;

/** Whether any lane may have caused the suspicion. */
const isAmbiguous = ({ suspect: { name } = { name: '' } }: { suspect?: { name: string } }) =>
  name === 'crash' || name === fatalLine || name.startsWith(falseAssertion);

export class Host implements Disposable {
  readonly #stepped: SteppedSystem;
  readonly #shared: Shared;
  readonly #session: Session;
  readonly #known: Known;
  #hasClusters = false;

  constructor(
    stepped: SteppedSystem,
    setup: Setup,
    env: object | undefined,
    continuesPast: readonly string[],
  ) {
    const { program, sources } = stepped;
    this.#stepped = stepped;
    this.#shared = { setup, workload: workloadIn(setup), rules: { sources, continuesPast } };
    this.#session = new Session(program, env);
    this.#known = programs().get(program) ?? {};
    programs().set(program, this.#known);
  }

  /** Starts one node, to see what its glue supports. */
  async abilities(): Promise<Abilities> {
    const { nodes, spares, options } = this.#shared.setup;
    const [node = '', now] = [nodes[0], commonStartMs];
    const start = { node, now, version: contractVersion, nodes, records: [], options, seed: 1 };
    const asks = !this.#known.refusesClusters && 'words' in this.#stepped.program;
    try {
      const line = lineOf([{ type: 'start', ...start, timers: true }], asks ? 0 : undefined);
      const [response = ''] = await this.#session.exchange([line]);
      const types = effectsIn(response, [...nodes, ...spares]).map(({ type }): string => type);
      this.#hasClusters = types.includes('clusters');
      return { hasClusters: this.#hasClusters, hasTimers: types.includes('timer') };
    } catch (error) {
      if (!(error instanceof ProcessLost || error instanceof ContractError)) throw error;
      this.#session.discard();
      this.#known.refusesClusters = true;
      return { hasClusters: false, hasTimers: false };
    }
  }

  /** Returns the results in the order of the tasks. They end early if the program has failed. */
  async run(tasks: readonly Task[]): Promise<readonly Result[]> {
    if (tasks.length === 0) return [];
    const isWide =
      this.#hasClusters && tasks.length > 1 && this.#known.keepsClustersApart !== false;
    const results =
      'module' in this.#stepped.program
        ? await this.#runInModule(tasks)
        : isWide && (await this.#runWide(tasks));
    return results || runInLanes(this.#session, this.#shared, tasks, 1);
  }

  activity(): string | undefined {
    return this.#session.counts.describe();
  }

  [Symbol.dispose](): void {
    this.#session[Symbol.dispose]();
  }

  /** Undefined if the process is lost, and with it the episode that has caused that. */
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
      // Any other line reports a mistake in the module, or the module has written it.
      if (lines.every((line) => line.startsWith('[{"inputs":')))
        return lines.flatMap((line): Result[] => JSON.parse(line));
    } catch (error) {
      if (!(error instanceof ProcessLost || error instanceof SyntaxError)) throw error;
    }
    this.#session.discard();
    return undefined;
  }

  /**
   * The first result, and the first suspect of a search, are compared with a run alone. Undefined
   * if they differ.
   */
  async #runWide(tasks: readonly Task[]): Promise<Result[] | undefined> {
    const results = await runInLanes(this.#session, this.#shared, tasks, widthMax);
    if (results.some(isAmbiguous)) return undefined;
    const suspect = results.findIndex((one) => one.suspect !== undefined);
    if (suspect < 0 && this.#known.keepsClustersApart) return results;
    const at = Math.max(0, suspect);
    const [alone] = await runInLanes(this.#session, this.#shared, tasks.slice(at, at + 1), 1);
    this.#known.keepsClustersApart = outlineOf(alone) === outlineOf(results[at]);
    return this.#known.keepsClustersApart ? results : undefined;
  }
}
