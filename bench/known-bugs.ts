/**
 * How long default hunts take to find published bugs in released servers, and whether the fixed releases pass.
 *
 *     npm run bench:known-bugs -- [--only NAME,...] [--minutes 10] [--seed 1] [--releases buggy,fixed] [--cache DIR] [--out DIR]
 *
 * It needs root, micromamba, Go, Maven and apt; the rows `sim-…` need only Go. Exits with 1 if a fixed release fails, unless by another of the known bugs.
 */

import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { aligned } from '#reports/kit/aligned';
import type { Results } from '#reports/run/results';
import type { HuntFailure, HuntResult } from '#src/batch/formats/hunt-result';
import { realStrategy } from '#src/batch/hunt/generate/real';
import { huntReal, type RealHuntOptions } from '#src/batch/hunt/hunt';
import { isStartFailure } from '#src/run/execute/start-failure';
import { bugs, type FailedRun, type KnownBug, otherBugs } from './known-bugs/bugs.ts';
import { installed } from './known-bugs/install.ts';
import { huntInSimulation, type SimulatedBug, simulatedBugs } from './known-bugs/simulated.ts';

const all = [...bugs, ...simulatedBugs];

const { values } = parseArgs({
  options: {
    only: { type: 'string', default: all.map(({ name }) => name).join() },
    minutes: { type: 'string', default: '10' },
    seed: { type: 'string', default: '1' },
    releases: { type: 'string', default: 'buggy,fixed' },
    cache: { type: 'string', default: '.cache/known-bugs' },
    out: { type: 'string', default: 'store/known-bugs' },
  },
});

const interruption = new AbortController();
const { signal } = interruption;
process.once('SIGINT', () => interruption.abort());

function selected<T>(list: string, choices: readonly T[], nameOf: (choice: T) => string): T[] {
  return list.split(',').map((name) => {
    const found = choices.find((choice) => nameOf(choice) === name);
    if (found !== undefined) return found;
    throw new RangeError(`unknown: ${name}; allowed: ${choices.map(nameOf).join(', ')}`);
  });
}

/** A hunt keeps only the folders of failed runs, and the first is the original. */
function failedRun(out: string, { by }: HuntFailure): FailedRun {
  const [file = ''] = globSync(join(out, 'runs', 'hunt-*', '2*', 'results.json')).sort();
  const results = JSON.parse(readFileSync(file, 'utf8')) as Results;
  return { by, results, nodes: globSync(join(dirname(file), 'nodes', '*')) };
}

const unrecognized = 'unrecognized';

/** The name of the bug that a run shows. A release may also have another of the known bugs. */
const recognized = (bug: KnownBug, run: FailedRun): string =>
  [bug, ...bugs, ...otherBugs].find((one) => one.system === bug.system && one.matches(run))?.name ??
  unrecognized;

function tally(names: readonly string[]): string {
  const groups = Map.groupBy(names, (name) => name);
  return [...groups].map(([name, { length }]) => `${length} × ${name}`).join(', ') || 'none';
}

/** Runs one seed of a hunt, and does not shrink its failure. Each is a hunt's first test, which gets no second start by itself. */
function runSeed(
  subject: RealHuntOptions,
  seed: number,
  out: string,
  startsLeft = 3,
): Promise<HuntResult> {
  const failed = new AbortController();
  return huntReal({
    ...subject,
    seed,
    out,
    runs: 1,
    signal: AbortSignal.any([signal, failed.signal]),
    onProgress: ({ failures }) => failures > 0 && failed.abort(),
  }).catch((error: unknown) => {
    if (startsLeft === 1 || !isStartFailure(error)) throw error;
    console.error(`seed ${seed} did not start: ${error.message.split('\n')[0]}`);
    rmSync(out, { recursive: true });
    return runSeed(subject, seed, out, startsLeft - 1);
  });
}

/** Hunts until the bug is found or the time is up. Other failures are counted, and the hunt goes on. */
async function measure(bug: KnownBug, release: 'buggy' | 'fixed') {
  const binary = installed(bug[release], resolve(values.cache));
  const subject = {
    system: bug.system,
    systemOptions: { binary },
    ...(bug.nodes && { nodes: bug.nodes }),
  };
  const total = { runs: 0, seconds: 0, inconclusive: 0, found: '' };
  const others: string[] = [];
  const budget = 60 * Number(values.minutes);
  while (total.found === '' && total.seconds < budget && !signal.aborted) {
    mkdirSync(values.out, { recursive: true });
    const out = mkdtempSync(join(values.out, `${bug.name}-${release}-`));
    const seed = Number(values.seed) + total.runs;
    const result = await runSeed(subject, seed, out);
    const [failure] = result.failures;
    total.runs += result.runs;
    total.seconds += result.seconds;
    total.inconclusive += result.undecided;
    const matched = failure && recognized(bug, failedRun(out, failure));
    if (matched === bug.name) total.found = `seed ${seed}`;
    else if (matched !== undefined) others.push(matched);
    const outcome = failure
      ? `${matched}: ${failure.explanation.split('\n')[0]} (${failure.repro})`
      : (result.undecidedSeeds?.[0]?.reason ?? 'no failure');
    console.error(
      `${bug.name} ${release}, ${total.seconds.toFixed(0)} s, seed ${seed}: ${outcome}`,
    );
  }
  if (release === 'fixed' && (total.found !== '' || others.includes(unrecognized)))
    process.exitCode = 1;
  const workloadSeconds = total.runs * realStrategy.generate(subject, 1).time;
  return [
    bug.name,
    `${bug[release].version} (${release})`,
    total.found || 'no',
    `${total.seconds.toFixed(0)} s`,
    String(total.runs),
    tally(others),
    String(total.inconclusive),
    `${Math.round((100 * workloadSeconds) / total.seconds)} %`,
  ];
}

async function measureSimulated(bug: SimulatedBug, release: 'buggy' | 'fixed') {
  const { seed, minutes, out } = values;
  const limits = { seed: Number(seed), seconds: 60 * Number(minutes), out, signal };
  const { found, others, ...total } = await huntInSimulation(bug, bug[release], limits);
  if (release === 'fixed' && (found !== '' || others.includes(unrecognized))) process.exitCode = 1;
  return [
    bug.name,
    `${bug[release]} (${release})`,
    found || 'no',
    `${total.seconds.toFixed(0)} CPU s`,
    String(total.runs),
    tally(others),
    String(total.inconclusive),
    '',
  ];
}

const rows = [
  ['bug', 'release', 'found', 'time', 'tests', 'other failures', 'inconclusive', 'workload'],
];
const releases = selected(values.releases, ['buggy', 'fixed'] as const, String);
for (const bug of selected(values.only, all, ({ name }) => name)) {
  console.error(`${bug.name}: ${bug.source}`);
  for (const release of releases) {
    if (signal.aborted) break;
    const isSimulated = (one: typeof bug): one is SimulatedBug => typeof one.buggy === 'string';
    rows.push(await (isSimulated(bug) ? measureSimulated(bug, release) : measure(bug, release)));
  }
}
console.log(aligned(rows).join('\n'));
