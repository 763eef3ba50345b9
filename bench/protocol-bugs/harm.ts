/** Runs the server's own message scheduler, which does not involve Dissent. */

import { execFileSync } from 'node:child_process';
import { libraryOf } from './mutants/libraries.ts';
import type { Mutant } from './mutants/list.ts';
import { startScheduler } from './mutants/scheduler.ts';
import type { Server } from './plant.ts';

/** Repeats the mutant's recorded schedules. Each must fail with it, and pass without it. */
export async function harmOfMutant(
  binary: string,
  { server, name, seeds }: Mutant,
  schedules: number,
): Promise<{ readonly isExpected: boolean; readonly text: string }> {
  using scheduler = startScheduler(binary, libraryOf(server).name);
  const texts: string[] = [];
  let isExpected = true;
  for (const seed of seeds.slice(0, schedules)) {
    const { harm } = await scheduler.run(server, seed, [name]);
    const control = await scheduler.run(server, seed, []);
    isExpected &&= harm !== '' && control.harm === '';
    texts.push(`seed ${seed}: ${control.harm ? 'the control fails' : harm || 'no harm'}`);
  }
  return { isExpected, text: texts.join('; ') };
}

/** A bug must cause more than a panic, and only under faults. A control must cause nothing. */
export function harmOf(
  binary: string,
  server: Server,
  bug: string | undefined,
  schedules: number,
): { readonly isExpected: boolean; readonly text: string } {
  const output = execFileSync(binary, [server, `--schedules=${schedules}`], {
    env: { PLANTED_BUG: bug },
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const outcomes = output
    .split('\n')
    .filter(Boolean)
    .map((line) => {
      const [, faults, outcome = ''] = line.split(',');
      return faults === 'faults' ? outcome : 'failure without faults';
    });
  const isHarmful = outcomes.some((one) => one !== 'panic');
  const counts = [...Map.groupBy(outcomes, String)].map(([one, all]) => `${one} in ${all.length}`);
  return {
    isExpected: bug
      ? isHarmful && !outcomes.includes('failure without faults')
      : outcomes.length === 0,
    text: `${counts.join(', ') || 'no harm in any'} of ${schedules} schedules`,
  };
}
