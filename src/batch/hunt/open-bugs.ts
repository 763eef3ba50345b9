/**
 * Recognizes the bugs that a project already knows: those of the repros in the folder that its
 * adapter declares. A hunt that finds such a bug again reports the existing repro, and saves no
 * second one.
 *
 * A repro is a file with a failing test. A bug is open as long as that test still fails.
 */

import { isDeepStrictEqual } from 'node:util';
import { BadInput, HarnessFailure, Undecided } from '#packages/core/errors';
import { getOrCreate } from '#packages/core/maps';
import type { Outcome } from '../../run/outcome.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { besideAdapter } from '../../run/spec/system-files.ts';
import { worldKindOf } from '../../run/spec/worlds.ts';
import { adapterOf } from '../../systems/index.ts';
import type { HuntFailure } from '../formats/hunt-result.ts';
import { findRepros } from '../replay/find-repros.ts';
import { ignoreInterruption } from '../worker/workers.ts';
import { variedOptionNames } from './generate/declared.ts';
import { showing } from './known/match.ts';
import { loadRepro } from './repro/load-repro.ts';
import { type Repro, readRepro } from './repro/repro.ts';
import { failureOf } from './repro/save-failure.ts';
import type { Candidates } from './shrink/shrink-failure.ts';
import type { HuntSubject } from './subject.ts';

export interface ProjectRepro {
  readonly path: string;
  readonly repro: Repro;
  readonly signature: string;
}

/**
 * Returns the project's repros of this system. It skips unreadable files, which `replay` reports.
 */
export function projectRepros(system: string): ProjectRepro[] {
  const declared = adapterOf(system)?.repros;
  if (declared === undefined) return [];
  return findRepros(besideAdapter(system, declared)).flatMap((path) => {
    try {
      const repro = readRepro(path);
      const { signature } = repro.failure;
      return signature !== undefined && repro.spec.system === system
        ? { path, repro, signature }
        : [];
    } catch (error) {
      if (error instanceof BadInput) return [];
      throw error;
    }
  });
}

type Runner = Pick<Candidates<Outcome>, 'run' | 'runsPerCandidate' | 'discard'>;

/**
 * The project's repros, which are read and run only once a test has failed, so that a passing hunt
 * pays nothing.
 */
export class OpenBugs {
  readonly #subject: HuntSubject;
  readonly #world: TestSpec['world'];
  readonly #runner: Runner;
  readonly #stillFails = new Map<string, Promise<boolean>>();
  #candidates: readonly HuntFailure[] | undefined;

  constructor(subject: HuntSubject, world: TestSpec['world'], runner: Runner) {
    this.#subject = subject;
    this.#world = world;
    this.#runner = runner;
  }

  /**
   * The failures of the repros that have the hunt's world and options. Their bugs may have been
   * fixed, which `isOpen` checks.
   */
  get candidates(): readonly HuntFailure[] {
    const { system, systemOptions = {} } = this.#subject;
    // Options that the hunt varies need not match, because a bug seldom depends on the chosen
    // value.
    const varied = variedOptionNames(this.#subject);
    const fits = ({ spec }: Repro): boolean =>
      worldKindOf(spec).name === this.#world &&
      Object.entries(systemOptions).every(
        ([name, value]) =>
          varied.includes(name) || isDeepStrictEqual(value, spec.systemOptions[name]),
      );
    this.#candidates ??= projectRepros(system)
      .filter(({ repro }) => fits(repro))
      .map(({ path, repro, signature }) => ({
        ...failureOf(repro, { path }),
        signatures: [signature],
        open: true,
      }));
    return this.#candidates;
  }

  /**
   * Whether the failure's repro still fails. If it passes, a similar failure needs a repro of its
   * own.
   */
  isOpen({ repro: path }: HuntFailure): Promise<boolean> {
    return getOrCreate(this.#stillFails, path, async () => {
      try {
        const { systemFile: adapter } = this.#subject;
        return await this.#fails(await loadRepro(path, adapter ? { adapter } : {}));
      } catch (error) {
        const isUnusable = [BadInput, Undecided, HarnessFailure].some(
          (one) => error instanceof one,
        );
        return !isUnusable && (ignoreInterruption(error) ?? false);
      }
    });
  }

  async #fails({ spec, failure }: Repro): Promise<boolean> {
    for (let left = this.#runner.runsPerCandidate; left > 0; left -= 1) {
      const outcome = await this.#runner.run(spec);
      if (outcome === undefined) return false;
      this.#runner.discard?.(outcome);
      if (showing(failure.signature, outcome) !== undefined) return true;
    }
    return false;
  }
}
