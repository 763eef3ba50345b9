/**
 * How many simulated tests keep their history when the nodes log more.
 *
 *     node bench/logging.ts --env RUST_LOG=debug REPRO...
 *     node bench/logging.ts --env RUST_LOG=debug --system ADAPTER [--system-options JSON] [--tests 10] [--seed 1] [--time SECONDS]
 *
 * The second form runs the tests that a hunt generates for three nodes. Histories are equal if all
 * their operations, results and times in ns are.
 */

import { isDeepStrictEqual, parseArgs } from 'node:util';
import { readRepro } from '#src/batch/hunt/repro/repro';
import { drawTest } from '#src/batch/hunt/strategies';
import { variable } from '#src/cli/env-option';
import { runInMemory } from '#src/run/run-in-memory';
import { loadParts } from '#src/run/spec/parts';
import type { TestSpec } from '#src/run/spec/spec';
import { systemNamed } from '#src/run/spec/system-files';
import { ownCpuSeconds } from './tree-cpu.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    env: { type: 'string', default: 'RUST_LOG=debug' },
    system: { type: 'string' },
    'system-options': { type: 'string', default: '{}' },
    tests: { type: 'string', default: '10' },
    seed: { type: 'string', default: '1' },
    time: { type: 'string' },
  },
});

async function generated(name: string): Promise<TestSpec[]> {
  const subject = {
    system: await systemNamed(name),
    systemOptions: JSON.parse(values['system-options']),
    workload: 'register',
    nodes: 3,
    isNative: true,
  };
  return Array.from({ length: Number(values.tests) }, (_, i) => {
    const spec = drawTest(subject, Number(values.seed) + i);
    const time = Math.min(spec.time, Number(values.time ?? spec.time));
    return { ...spec, time, schedule: spec.schedule.filter(({ at }) => at < 1000 * time) };
  });
}

async function observe(spec: TestSpec) {
  const { verdict, ...run } = await runInMemory(spec);
  const lines = [...(run.logs?.values() ?? [])].join('').split('\n').length - 1;
  const history = run.history.map(({ time, type, f, value, process }) => [
    time,
    type,
    f,
    value,
    process,
  ]);
  return {
    history,
    lines,
    hash: run.traceHash,
    verdict: verdict.kind === 'failed' ? verdict.signature : verdict.kind,
  };
}

const specs = values.system
  ? await generated(values.system)
  : positionals.map((file) => readRepro(file).spec);
let equal = 0;
for (const spec of specs) {
  await loadParts(spec);
  const usual = await observe(spec);
  const verbose = await observe({ ...spec, env: variable(values.env) });
  const isEqual = isDeepStrictEqual(usual.history, verbose.history);
  equal += Number(isEqual);
  console.log(
    `${spec.system} seed ${spec.seed}: ${isEqual ? 'equal' : 'DIFFERENT'}, hashes ${usual.hash} and ${verbose.hash}, ${usual.history.length} records, ` +
      `${usual.lines} and ${verbose.lines} log lines, ${usual.verdict}`,
  );
}
console.log(`${equal} of ${specs.length} histories are equal (${ownCpuSeconds()} CPU s)`);
