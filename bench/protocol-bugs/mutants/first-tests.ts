/**
 * Runs the first tests of a default hunt of release 0.6.0. Its `hunt` starts new workers each time,
 * which costs as much as the tests, so this calls its modules in one warm process.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Verdict } from '#src/run/analyze/verdict';

interface Outcome {
  readonly verdict: Verdict;
  readonly history: unknown;
}

type Attempt = (seed: number, run: (derived?: object) => Promise<Outcome>) => Promise<Outcome>;

/** The release's internals, which no longer change. */
interface Release {
  loadSystemFile(path: string): Promise<string>;
  drawTest(subject: object, seed: number): { readonly focus?: string };
  simulatedTrial(spec: object): Promise<{ readonly supported?: object }>;
  isElectionLayout(focus: string | undefined): boolean;
  electionTimeoutFor(
    subject: object,
    test: object,
    run: (spec: object) => unknown,
  ): Promise<object>;
  measuredMs(timeout: object): number | undefined;
  isUnsafe(verdict: Verdict): boolean;
  crashPointSearchOf(subject: object, world: 'sim', options: object): { attempt: Attempt };
  runSimulated(spec: object, options?: object): Promise<Outcome>;
  inconclusive(error: unknown): Outcome;
}

const modules = [
  'run/spec/system-files',
  'run/programs/simulate-program',
  'batch/hunt/strategies',
  'batch/hunt/generate/focus',
  'batch/hunt/election-timeout',
  'batch/hunt/protocol-depth',
  'batch/hunt/crash-points/search',
  'batch/hunt/run-simulated',
];

export async function loadRelease(checkout: string): Promise<Release> {
  const manifest = readFileSync(join(checkout, 'package.json'), 'utf8');
  if (!manifest.includes('"version": "0.6.0"')) throw new RangeError(`not 0.6.0: ${checkout}`);
  const loaded = modules.map((path) => import(join(checkout, 'src', `${path}.ts`)));
  return Object.assign({}, ...(await Promise.all(loaded)));
}

/** The first of the seeds 1 to 10 whose test fails, or 0. */
export async function firstFailure(
  release: Release,
  adapter: string,
  bug: string,
): Promise<number> {
  const system = await release.loadSystemFile(adapter);
  const asked = { system, systemFile: adapter, systemOptions: { bug } };
  const { supported } = await release.simulatedTrial(release.drawTest(asked, 1));
  const subject = { ...asked, isNative: true, ...supported };
  const points = release.crashPointSearchOf(subject, 'sim', {});
  const measurements: Verdict[] = [];
  let timeout: object | undefined;

  async function generate(seed: number): Promise<object> {
    const test = release.drawTest(subject, seed);
    if (!release.isElectionLayout(test.focus)) return test;
    timeout ??= await release.electionTimeoutFor(subject, test, async (spec) => {
      const { verdict, history } = await release.runSimulated(spec);
      measurements.push(verdict);
      return history;
    });
    return release.drawTest({ ...subject, electionTimeoutMs: release.measuredMs(timeout) }, seed);
  }

  for (let seed = 1; seed <= 10; seed += 1) {
    const { verdict } = await points.attempt(seed, async (derived) => {
      const spec = derived ?? (await generate(seed));
      const running = release.runSimulated(spec, { findsPoints: true });
      return { spec, ...(await running.catch((error: unknown) => release.inconclusive(error))) };
    });
    if (verdict.kind === 'failed' || measurements.some((one) => release.isUnsafe(one))) return seed;
  }
  return 0;
}
