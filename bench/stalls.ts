/**
 * Runs the generated tests of a correct async node in Go that have stalls, and counts their
 * verdicts. The first --pairs also run without stalls, for the difference in CPU time and in idle
 * tests. The first --repeats run again in new processes. Exits with 1 if a test fails or differs.
 * Linux only.
 *
 *     npm run bench -- stalls ADAPTER [--seed 1] [--tests 1000] [--pairs 200] [--repeats 100]
 */

import { parseArgs } from 'node:util';
import { aligned } from '#reports/kit/aligned';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { drawTest } from '#src/batch/hunt/strategies';
import { stallsItself } from '#src/run/spec/sim-options';
import type { TestSpec } from '#src/run/spec/spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { count } from './options.ts';
import { repeatsExactly } from './sim/repeats.ts';
import { ownCpuSeconds } from './tree-cpu.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: 'string', default: '1' },
    tests: { type: 'string', default: '1000' },
    pairs: { type: 'string', default: '200' },
    repeats: { type: 'string', default: '100' },
  },
});
const system = await loadSystemFile(positionals[0] ?? 'dissent.yaml');
if (!stallsItself({ system })) throw new RangeError(`${system} has no dissent_stalls.go`);

const runs: { readonly row: string; readonly kind: string; readonly seconds: number }[] = [];

function complain(seed: number, text: string): void {
  console.error(`seed ${seed}: ${text}`);
  process.exitCode = 1;
}

async function run(row: string, spec: TestSpec): Promise<void> {
  const before = ownCpuSeconds();
  const { verdict } = await runSimulated(spec, { usesCheckpoints: true });
  runs.push({ row, kind: verdict.kind, seconds: ownCpuSeconds() - before });
  if (verdict.kind === 'failed') complain(spec.seed, `${verdict.name}, in ${row}`);
}

let identical = 0;
for (let seed = count(values.seed), done = 0; done < count(values.tests); seed += 1) {
  const spec = drawTest({ system, workloads: ['register', 'counter'] }, seed);
  if (!spec.sim?.stepLoop || !spec.sim.goroutines) continue;
  const { goroutines: _, ...sim } = spec.sim;
  const pair: [string, TestSpec][] = [
    ['pairs with stalls', spec],
    ['pairs without', { ...spec, sim }],
  ];
  if (done >= Number(values.pairs)) await run('other tests with stalls', spec);
  else for (const side of done % 2 === 0 ? pair : pair.toReversed()) await run(...side);
  if (done < Number(values.repeats)) {
    if (await repeatsExactly(spec)) identical += 1;
    else complain(seed, 'the runs differ');
  }
  if (++done % 100 === 0) console.error(`${done} tests`);
}

const kinds = ['passed', 'idle', 'undecided', 'failed'];
const rows = [...Map.groupBy(runs, ({ row }) => row)].map(([row, own]) => [
  row,
  ...kinds.map((kind) => String(own.filter((one) => one.kind === kind).length)),
  ((1000 * own.reduce((sum, { seconds }) => sum + seconds, 0)) / own.length).toFixed(0),
]);
console.log(aligned([['', ...kinds, 'CPU ms per test'], ...rows]).join('\n'));
console.log(`${identical} tests repeated exactly`);
