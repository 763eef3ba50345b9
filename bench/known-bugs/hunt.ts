/** Runs the tests of a default hunt one at a time, and notes when each known bug first shows. */

import { crashPointSearchOf, type Observed } from '#src/batch/hunt/crash-points/search';
import { strategyOf } from '#src/batch/hunt/strategies';
import type { HuntSubject } from '#src/batch/hunt/subject';
import type { TestSpec } from '#src/run/spec/spec';
import { generatorParts } from './generator-parts.ts';

export interface Limits {
  readonly seed: number;
  readonly seconds: number;
  readonly shrinkSeconds: number;
  readonly signal: AbortSignal;
}

export interface Hunted {
  runs: number;
  seconds: number;
  inconclusive: number;
  /** By bug: the seconds until it first showed. */
  readonly found: Map<string, number>;
}

/** Resolves with undefined if the test was interrupted. `bug` names its failure. */
type RunTest = (
  spec: TestSpec,
  isWanted: (bug: string) => boolean,
  seed: number,
) => Promise<(Observed & { readonly seconds: number; readonly bug?: string }) | undefined>;

export async function huntFor(
  wanted: readonly string[],
  subject: HuntSubject,
  world: TestSpec['world'],
  limits: Limits,
  run: RunTest,
): Promise<Hunted> {
  const total: Hunted = { runs: 0, seconds: 0, inconclusive: 0, found: new Map() };
  const isWanted = (bug: string): boolean => wanted.includes(bug) && !total.found.has(bug);
  const points = crashPointSearchOf(subject, world, {});
  const byFocus = new Map<string, number>();
  while (wanted.some(isWanted) && total.seconds < limits.seconds && !limits.signal.aborted) {
    const seed = limits.seed + total.runs++;
    const test = async (spec = strategyOf(subject.system, world).generate(subject, seed)) => {
      const ran = await run(spec, isWanted, seed);
      return ran && { ...ran, spec };
    };
    const ran = await (points?.attempt(seed, test) ?? test());
    total.seconds += ran?.seconds ?? 0;
    const focus = ran?.spec.focus ?? 'other';
    byFocus.set(focus, (byFocus.get(focus) ?? 0) + (ran?.seconds ?? 0));
    if (ran?.verdict.kind === 'undecided') {
      total.inconclusive += 1;
      console.error(`seed ${seed}: inconclusive: ${ran.verdict.reason}`);
    }
    if (ran?.verdict.kind !== 'failed' || ran.bug === undefined) continue;
    const [what] = ran.verdict.explanation.split('\n');
    const parts = generatorParts(ran.spec);
    console.error(`${total.seconds.toFixed(0)} s, seed ${seed} (${parts}): ${ran.bug}: ${what}`);
    if (!total.found.has(ran.bug)) total.found.set(ran.bug, total.seconds);
  }
  const shares = [...byFocus].map(([focus, seconds]) => `${focus} ${seconds.toFixed(0)} s`);
  console.error(`${total.runs} tests: ${shares.join(', ')}`);
  return total;
}
