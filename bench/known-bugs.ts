/**
 * How long default hunts take to find published bugs in released servers, and whether the fixed
 * releases pass.
 *
 *     npm run bench -- known-bugs [--only NAME,...] [--minutes 10] [--seeds 1,1001,2001] [--shrink-budget 180] [--releases buggy,fixed] [--go-runtimes wasm,native] [--cache DIR] [--out DIR]
 *
 * It needs root, micromamba, Go, Maven and apt; the rows `sim-…` need only Go, or Cargo for
 * openraft. By default, etcd and NATS run as WebAssembly, and hashicorp/raft natively. Exits with 1
 * if a fixed release fails, unless by another of the known bugs.
 */

import { globSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { aligned } from '#reports/kit/aligned';
import { retryingStart } from '#src/batch/hunt/retry-start';
import { discard, runReal } from '#src/batch/hunt/run-real';
import { bugs, type FailedRun, type KnownBug, otherBugs } from './known-bugs/bugs.ts';
import { type Hunted, huntFor, type Limits } from './known-bugs/hunt.ts';
import { installed } from './known-bugs/install.ts';
import { libraryBugs } from './known-bugs/libraries.ts';
import { huntInSimulation, simulatedBugs } from './known-bugs/simulated.ts';

const all = [...bugs, ...simulatedBugs, ...libraryBugs];

const { values } = parseArgs({
  options: {
    only: { type: 'string', default: all.map(({ name }) => name).join() },
    minutes: { type: 'string', default: '10' },
    seeds: { type: 'string', default: '1,1001,2001' },
    'shrink-budget': { type: 'string', default: '180' },
    releases: { type: 'string', default: 'buggy,fixed' },
    'go-runtimes': { type: 'string' },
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

const unrecognized = 'unrecognized';

/** The name of the bug that a run shows. A release may also have another of the known bugs. */
const recognized = (bug: KnownBug, run: FailedRun): string =>
  [bug, ...bugs, ...otherBugs].find((one) => one.system === bug.system && one.matches(run))?.name ??
  unrecognized;

type Release = 'buggy' | 'fixed';

/** Keeps the folders of failed runs. */
function huntOnProcesses(bug: KnownBug, release: Release, limits: Limits): Promise<Hunted> {
  const binary = installed(bug[release], resolve(values.cache));
  const subject = {
    system: bug.system,
    systemOptions: { binary },
    ...(bug.nodes && { nodes: bug.nodes }),
  };
  const options = {
    store: join(values.out, `${bug.name}-${release}`),
    toxiproxy: 'auto',
    findsPoints: true,
    signal,
  };
  const run = retryingStart((spec) => runReal(spec, options), console.error);
  return huntFor([bug.name], subject, 'real', limits, async (spec) => {
    const startedMs = performance.now();
    const outcome = await run(spec);
    if (outcome === undefined) return undefined;
    const ran = { ...outcome, seconds: (performance.now() - startedMs) / 1000 };
    const { verdict, results, folder } = outcome;
    if (verdict.kind === 'failed') {
      const nodes = globSync(join(folder, 'nodes', '*'));
      return { ...ran, bug: recognized(bug, { by: verdict.by, results, nodes }) };
    }
    discard(outcome);
    return ran;
  });
}

/** A miss counts as longer than any hunt. Of an even number of hunts, this is the upper median. */
function medianTime(name: string, hunts: readonly Hunted[], unit: string): string {
  const times = hunts.map(({ found }) => found.get(name) ?? Infinity).sort((a, b) => a - b);
  const median = times[Math.floor(times.length / 2)] ?? Infinity;
  return `${median === Infinity ? `over ${60 * Number(values.minutes)}` : median.toFixed(0)} ${unit}`;
}

const rows = [
  ['bug', 'release', 'found in', 'median time', 'tests', 'inconclusive', 'other failures'],
];

/** Hunts one release from each seed, and adds a row for each of these bugs. */
async function measure(
  names: readonly string[],
  version: string,
  release: Release,
  unit: string,
  hunt: (limits: Limits) => Promise<Hunted>,
): Promise<void> {
  const limits = {
    seconds: 60 * Number(values.minutes),
    shrinkSeconds: Number(values['shrink-budget']),
    signal,
  };
  const hunts: Hunted[] = [];
  for (const seed of values.seeds.split(',').map(Number)) {
    if (signal.aborted) break;
    console.error(`${names.join(', ')}: ${version} from seed ${seed}`);
    hunts.push(await hunt({ ...limits, seed }));
  }
  const shown = new Set(hunts.flatMap(({ found }) => [...found.keys()]));
  if (release === 'fixed' && [...names, unrecognized].some((one) => shown.has(one)))
    process.exitCode = 1;
  const total = (field: 'runs' | 'inconclusive') =>
    String(hunts.reduce((sum, one) => sum + one[field], 0));
  for (const name of hunts.length > 0 ? names : []) {
    rows.push([
      name,
      `${version} (${release})`,
      `${hunts.filter(({ found }) => found.has(name)).length} of ${hunts.length} hunts`,
      medianTime(name, hunts, unit),
      total('runs'),
      total('inconclusive'),
      [...shown].filter((one) => !names.includes(one)).join(', ') || 'none',
    ]);
  }
}

const goRuntimes = values['go-runtimes']
  ? selected(values['go-runtimes'], ['wasm', 'native'] as const, String)
  : [undefined];
const chosen = selected(values.only, all, ({ name }) => name);
for (const release of selected(values.releases, ['buggy', 'fixed'] as const, String)) {
  for (const bug of bugs.filter((one) => chosen.includes(one))) {
    await measure([bug.name], bug[release].version, release, 's', (limits) =>
      huntOnProcesses(bug, release, limits),
    );
  }
  // A simulated hunt is the same whichever bug it is for, so the bugs of one release share it.
  const simulated = [...simulatedBugs, ...libraryBugs].filter(
    (one) => chosen.includes(one) && one[release] !== undefined,
  );
  for (const [key, group] of Map.groupBy(simulated, (bug) => `${bug.system} ${bug[release]}`)) {
    const [system = '', version = ''] = key.split(' ');
    const names = group.map(({ name }) => name);
    for (const runtime of system === 'openraft' ? [undefined] : goRuntimes)
      await measure(
        names,
        runtime ? `${version}, ${runtime}` : version,
        release,
        'CPU s',
        (limits) =>
          huntInSimulation(system, version, names, limits, {
            cache: resolve(values.cache),
            out: join(values.out, runtime ?? ''),
            runtime,
          }),
      );
  }
}
console.log(aligned(rows).join('\n'));
