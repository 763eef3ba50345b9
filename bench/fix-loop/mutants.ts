/** How soon a hunt prints the failure of a generated mutant that fails in its first tests. */

import { mkdirSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { Variant } from '../catalogue/bug.ts';
import type { Mutant } from '../generated-mutants/generate.ts';
import { runDissent } from './project.ts';

const firstTests = 10;

function huntOf(project: string, mutant: Mutant, variant: Variant, runs: number): string {
  const folder = join(project, 'mutant');
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder);
  const { adapter, systemOptions } = mutant.write(folder, variant);
  const options = `--system-options=${JSON.stringify(systemOptions)}`;
  return `hunt ${relative(project, adapter)} --world=sim ${options} --runs=${runs}`;
}

/** Returns each failing mutant's CPU time, as a multiple of its correct node's `hunt --runs 1`. */
export async function mutantRatios(project: string, mutants: readonly Mutant[]): Promise<number[]> {
  const ratios: number[] = [];
  for (const own of Map.groupBy(mutants, ({ program }) => program).values()) {
    const line = huntOf(project, own[0] as Mutant, 'twin', 1);
    // The first run fills the caches.
    await runDissent(project, line);
    const { cpuSeconds } = await runDissent(project, line);
    for (const mutant of own) {
      const watch = { until: /^new failure/m, stops: true };
      const ran = await runDissent(project, huntOf(project, mutant, 'bug', firstTests), watch);
      const ratio = ran.matchedSeconds && ran.matchedSeconds / cpuSeconds;
      const [failure = ''] = /^new failure.*\)/m.exec(ran.output) ?? [];
      console.error(
        `${mutant.name}: ${ratio ? `${ratio.toFixed(1)} times, ${failure}` : 'no failure'}`,
      );
      if (ratio) ratios.push(ratio);
    }
  }
  return ratios;
}
