/** How soon a hunt prints the failure of a generated mutant that fails in its first tests. */

import { mkdirSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { Variant } from '../catalogue/bug.ts';
import type { Mutant } from '../generated-mutants/generate.ts';
import { runDissent } from './project.ts';

const firstTests = 10;

const found = /^new failure.*\)/m;

function huntOf(project: string, mutant: Mutant, variant: Variant, runs: number): string {
  const folder = join(project, 'mutant');
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder);
  const { adapter, systemOptions } = mutant.write(folder, variant);
  const options = `--system-options=${JSON.stringify(systemOptions)}`;
  return `hunt ${relative(project, adapter)} --world=sim ${options} --runs=${runs}`;
}

/** The CPU time of a failing mutant, as a multiple of its correct node's `hunt --runs 1`. */
export interface Ratios {
  /** Until the failure is printed, or a stall that has yet to be confirmed. */
  readonly evidence: number;
  readonly confirmed: number;
}

export async function mutantRatios(project: string, mutants: readonly Mutant[]): Promise<Ratios[]> {
  const ratios: Ratios[] = [];
  for (const own of Map.groupBy(mutants, ({ program }) => program).values()) {
    const line = huntOf(project, own[0] as Mutant, 'twin', 1);
    // The first run fills the caches.
    await runDissent(project, line);
    const { cpuSeconds } = await runDissent(project, line);
    for (const mutant of own) {
      const ran = await runDissent(project, huntOf(project, mutant, 'bug', firstTests), found);
      const [evidence = 0, confirmed = 0] = [/^(new failure|possible stall)/m, found].map(
        (pattern) => (ran.secondsUntil(pattern) ?? 0) / cpuSeconds,
      );
      const [failure] = found.exec(ran.output) ?? [];
      const times = `${evidence.toFixed(1)} and ${confirmed.toFixed(1)} times`;
      console.error(`${mutant.name}: ${failure ? `${times}, ${failure}` : 'no failure'}`);
      if (failure) ratios.push({ evidence, confirmed });
    }
  }
  return ratios;
}
