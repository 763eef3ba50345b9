/**
 * How many situations do 100 tests of etcd's Raft as a stepped node reach, in how much CPU time,
 * and what does one more fault kind cost? Another checkout runs each hunt at the same time. Exits
 * with 1 if a hunt of this checkout does not pass, or misses a target. Needs Go and Linux.
 *
 *     npm run bench -- stepped-breadth [--against CHECKOUT] [--seeds 1,10001] [--kinds slow-cpu,disk]
 *
 * An empty --kinds runs only the default hunts.
 */

import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { aligned } from '#reports/kit/aligned';
import { hunt } from './catalogue/hunt.ts';
import type { Hunted } from './catalogue/outcome.ts';
import { count } from './options.ts';

const { values } = parseArgs({
  options: {
    against: { type: 'string' },
    seeds: { type: 'string', default: '1' },
    kinds: { type: 'string', default: 'slow-cpu,disk' },
  },
});
const seeds = values.seeds.split(',').map(count);
const kinds = values.kinds.split(',').filter(Boolean);
const baseKinds = 'kill,pause';
const targets = { situations: 14, ofOther: 1.3, ofBase: 1.5 };

using folder = mkdtempDisposableSync(join(tmpdir(), 'dissent-bench-'));

function sideOf(name: string, checkout: string): Record<'name' | 'checkout' | 'cwd', string> {
  const cwd = join(folder.path, name);
  cpSync(join(checkout, 'examples/libraries/go'), cwd, { recursive: true, dereference: true });
  execFileSync('go', ['build', '-o', 'etcd-raft'], { cwd });
  return { name, checkout, cwd };
}

const sides = [
  sideOf('this', join(import.meta.dirname, '..')),
  ...(values.against ? [sideOf('other', resolve(values.against))] : []),
];
const rows = [
  ['seed', 'tests', 'faults', 'checkout', 'result', 'CPU s', 'ratio', 'situations', 'not reached'],
];
const misses: string[] = [];

function huntBoth(seed: number, nemesis?: string): Promise<Hunted[]> {
  console.error(`seed ${seed}: ${nemesis ?? 'default faults'}`);
  return Promise.all(
    sides.map(({ checkout, cwd }) =>
      hunt({
        checkout,
        adapter: join(cwd, 'dissent.yaml'),
        systemOptions: {},
        seed,
        runs: nemesis ? 40 : 100,
        cpuSeconds: Infinity,
        flags: ['--skip-build', ...(nemesis ? [`--nemesis=${nemesis}`] : [])],
        out: join(cwd, `${seed}-${nemesis ?? 'default'}`),
      }),
    ),
  );
}

/** The CPU time of each hunt is divided by that of its baseline, if it has one. */
function record(
  seed: number,
  faults: string,
  hunts: readonly Hunted[],
  baselines: readonly Hunted[],
): void {
  const isDefault = faults === 'default';
  const ratioMax = isDefault ? targets.ofOther : targets.ofBase;
  const miss = (text: string) => misses.push(`seed ${seed}, ${faults}: ${text}`);
  for (const [i, { outcome, tests, cpuSeconds, situations, ...failure }] of hunts.entries()) {
    const { reached, missed } = situations;
    const ratio = baselines[i] && cpuSeconds / baselines[i].cpuSeconds;
    rows.push([
      String(seed),
      String(tests),
      faults,
      sides[i]?.name ?? '',
      outcome,
      cpuSeconds.toFixed(1),
      ratio?.toFixed(2) ?? '',
      `${reached.length} of ${reached.length + missed.length}`,
      missed.join(' '),
    ]);
    if (i > 0) continue;
    if (outcome !== 'passed')
      miss(failure.signature ? `${failure.signature} in seed ${failure.seed}` : outcome);
    if (ratio !== undefined && ratio > ratioMax) miss(`the ratio is above ${ratioMax}`);
    if (isDefault && reached.length < targets.situations)
      miss(`fewer than ${targets.situations} situations`);
  }
}

for (const seed of seeds) {
  const usual = await huntBoth(seed);
  record(seed, 'default', usual, usual.slice(1));
  if (kinds.length === 0) continue;
  const base = await huntBoth(seed, baseKinds);
  record(seed, baseKinds, base, []);
  for (const kind of kinds)
    record(seed, `+ ${kind}`, await huntBoth(seed, `${baseKinds},${kind}`), base);
}
const legend = `A default hunt's ratio is to the other checkout, and an added kind's to ${baseKinds}.`;
console.log([...aligned(rows), '', legend, ...misses].join('\n'));
if (misses.length > 0) process.exitCode = 1;
