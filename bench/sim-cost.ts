/**
 * Where the CPU time of simulated native programs goes, in this checkout and in another.
 *
 *     npm run bench -- sim-cost [--against CHECKOUT] [--subjects tinyraft,etcd-raft,tokio,raft-rs,hashicorp,python,java,etcd,postgres] [--tests N] [--seed 8000] [--cache DIR]
 *
 * Both checkouts take turns at the tests that a hunt of the other one generates, each in one
 * worker. The first test loads the code, and is not measured. It needs `perf` with the right to
 * sample the kernel, and the subjects' toolchains and servers.
 */

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { aligned } from '#reports/kit/aligned';
import type { TestSpec } from '#src/run/spec/spec';
import { ask } from './sim/against.ts';
import { moduleOf } from './sim/checkout.ts';
import type { Counts } from './sim-cost/counts.ts';
import { cpuSecondsIn, parts, recordFlags } from './sim-cost/samples.ts';
import { type Subject, subjects } from './sim-cost/subjects.ts';

const { values } = parseArgs({
  options: {
    against: { type: 'string' },
    subjects: { type: 'string', default: Object.keys(subjects).join() },
    tests: { type: 'string' },
    seed: { type: 'string', default: '8000' },
    cache: { type: 'string', default: '.cache/sim-cost' },
  },
});

const here = join(import.meta.dirname, '..');
const other = values.against === undefined ? undefined : resolve(values.against);
const cache = resolve(values.cache);

async function testsOf(subject: Subject): Promise<readonly TestSpec[]> {
  const root = other ?? here;
  const { systemNamed } = await moduleOf(root, 'src/run/spec/system-files.ts');
  const { drawTest } = await moduleOf(root, 'src/batch/hunt/strategies.ts');
  const prepared = subject.prepare(cache, root);
  const system = await systemNamed(prepared.system);
  const hunted = { workload: 'register', ...prepared, system, nodes: 3, isNative: true };
  return Array.from({ length: 1 + Number(values.tests ?? subject.tests) }, (_, i) =>
    drawTest(hunted, Number(values.seed) + i),
  );
}

async function measure(name: string, subject: Subject) {
  const tests = await testsOf(subject);
  using folder = mkdtempDisposableSync(join(tmpdir(), 'dissent-bench-'));
  const sides = (other ? [here, other] : [here]).map((root, i) => {
    const file = join(folder.path, `${i}.perf`);
    const child = fork(join(import.meta.dirname, 'sim-cost/side.ts'), [root], {
      execPath: 'perf',
      execArgv: [...recordFlags, '-o', file, process.execPath],
      serialization: 'advanced',
    });
    return { file, child, adapter: subject.prepare(cache, root).system, runs: [] as Counts[] };
  });
  let fromSeconds = 0;
  for (const [i, test] of tests.entries()) {
    console.error(`${name}: test ${i + 1} of ${tests.length}`);
    if (i === 1) fromSeconds = Number(process.hrtime.bigint()) / 1e9;
    for (const { child, adapter, runs } of i % 2 === 0 ? sides : sides.toReversed()) {
      const run = await ask<Counts>(child, {
        ...test,
        ...(test.systemFile && { systemFile: adapter }),
      });
      if (i > 0) runs.push(run);
    }
  }
  for (const { child } of sides) child.send('end');
  await Promise.all(sides.map(({ child }) => once(child, 'exit')));
  return sides.map(({ file, runs }) => {
    const sum = (field: keyof Counts): number => runs.reduce((all, one) => all + one[field], 0);
    const cpu = cpuSecondsIn(file, fromSeconds);
    const total = parts.reduce((all, part) => all + cpu[part], 0);
    const cells = [
      sum('virtualSeconds').toFixed(0),
      String(sum('operations')),
      String(sum('messages')),
      (sum('roundTrips') / sum('messages')).toFixed(1),
      ...parts.map((part) => cpu[part].toFixed(1)),
      `${((100 * cpu.program) / total).toFixed(0)} %`,
      ((1e6 * total) / sum('messages')).toFixed(0),
    ];
    return { cells, rate: sum('messages') / total };
  });
}

const counted = ['virtual s', 'operations', 'messages', 'round trips each'];
const rows = [['', ...counted, ...parts, 'share', 'µs each', 'speedup']];
const ratios: number[] = [];
for (const name of values.subjects.split(',')) {
  const subject = subjects[name];
  if (!subject) throw new Error(`no subject ${name}; allowed: ${Object.keys(subjects).join(', ')}`);
  const [ours, theirs] = await measure(name, subject);
  const ratio = ours && theirs && ours.rate / theirs.rate;
  if (ours) rows.push([name, ...ours.cells, ratio?.toFixed(2) ?? '']);
  if (theirs) rows.push(['  the other', ...theirs.cells, '']);
  if (ratio) ratios.push(ratio);
}
console.log(aligned(rows).join('\n'));
console.log(
  "Parts are in CPU seconds. The share is the program's, and a message's cost is that of all parts.",
);
const mean = ratios.reduce((product, one) => product * one, 1) ** (1 / ratios.length);
if (other) console.log(`The speedup is ${mean.toFixed(2)}, in the geometric mean.`);
