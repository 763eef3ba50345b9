/**
 * The CPU time and the verdicts of a hunt's tests that have delays at source lines, and of the same
 * tests with delays at system calls.
 *
 *     npm run bench -- line-stalls ADAPTER [--system-options JSON] [--tests 10] [--seed 1]
 *
 * An untimed run first warms up the worker, which reads the debug information once.
 */

import { parseArgs } from 'node:util';
import { drawTest } from '#src/batch/hunt/strategies';
import { simulatedTrial } from '#src/run/programs/simulate-program';
import { runInMemory } from '#src/run/run-in-memory';
import type { TestSpec } from '#src/run/spec/spec';
import { systemNamed } from '#src/run/spec/system-files';
import { ownCpuSeconds } from './tree-cpu.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    'system-options': { type: 'string', default: '{}' },
    tests: { type: 'string', default: '10' },
    seed: { type: 'string', default: '1' },
  },
});

const given = {
  system: await systemNamed(positionals[0] ?? 'dissent.yaml'),
  systemOptions: JSON.parse(values['system-options']),
};
const { isNative, supported } = await simulatedTrial(drawTest(given, 1));
if (!isNative) throw new RangeError(`${given.system} is not a native program`);

const totals = { lines: { seconds: 0, failed: 0 }, calls: { seconds: 0, failed: 0 } };

async function measure(spec: TestSpec, where: keyof typeof totals): Promise<string> {
  const before = ownCpuSeconds();
  const { verdict } = await runInMemory(spec);
  const seconds = ownCpuSeconds() - before;
  totals[where].seconds += seconds;
  totals[where].failed += Number(verdict.kind === 'failed');
  const outcome = verdict.kind === 'failed' ? verdict.signature : verdict.kind;
  return `at ${where} ${seconds.toFixed(2)} CPU s, ${outcome}`;
}

for (let seed = Number(values.seed), tests = 0; tests < Number(values.tests); seed += 1) {
  const spec = drawTest({ ...given, isNative, ...supported }, seed);
  if (!spec.sim?.goroutines?.stalls) continue;
  const { lines, ...goroutines } = spec.sim.goroutines;
  if (lines === undefined) continue;
  if (tests === 0) await runInMemory(spec);
  tests += 1;
  const atCalls = await measure({ ...spec, sim: { ...spec.sim, goroutines } }, 'calls');
  const atLines = await measure(spec, 'lines');
  console.log(`seed ${seed}, lines ${lines.from} to ${lines.to}: ${atCalls}; ${atLines}`);
}
for (const [where, { seconds, failed }] of Object.entries(totals))
  console.log(`at ${where}: ${seconds.toFixed(1)} CPU s, ${failed} of ${values.tests} failed`);
