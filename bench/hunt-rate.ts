/**
 * Tests and crash points per CPU minute of default simulated hunts, in this checkout and in
 * another. Linux only.
 *
 *     node bench/hunt-rate.ts [--against CHECKOUT] [--systems etcd,nats,examples/systems/kv.yaml] [--seconds 120] [--runs N] [--seed 1] [--cache DIR]
 *
 * Each figure is of a whole `dissent hunt` command with one worker and this time budget, so it
 * includes start-up and the checkers. `--runs` replaces the budget. An earlier test builds a Go
 * server. `sim-cost:java` names a subject of that benchmark.
 */

import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { aligned } from '#reports/kit/aligned';
import type { HuntResult } from '#src/batch/formats/hunt-result';
import { adapterOf } from '#src/systems/index';
import { subjects } from './sim-cost/subjects.ts';
import { withCpuTime } from './tree-cpu.ts';

const { values } = parseArgs({
  options: {
    against: { type: 'string' },
    systems: { type: 'string', default: 'etcd,nats,examples/systems/kv.yaml' },
    seconds: { type: 'string', default: '120' },
    runs: { type: 'string' },
    cache: { type: 'string', default: '.cache/sim-cost' },
    seed: { type: 'string', default: '1' },
  },
});

async function measure(root: string, name: string) {
  const subject = subjects[/^sim-cost:(.*)/.exec(name)?.[1] ?? ''];
  const { system = name, systemOptions } = subject?.prepare(resolve(values.cache), root) ?? {};
  using out = mkdtempDisposableSync(join(tmpdir(), 'dissent-bench-'));
  const run = (command: string, flags: string) =>
    withCpuTime(process.execPath, [
      join(root, 'bin/dissent.js'),
      command,
      system,
      ...(systemOptions ? ['--system-options', JSON.stringify(systemOptions)] : []),
      ...`--world sim ${flags}`.split(' '),
      out.path,
    ]);
  const shipped = adapterOf(system);
  if (subject === undefined && (shipped === undefined || shipped.go))
    await run('test', '--nemesis none --time 0.1 --out');
  const budget = values.runs ? `--runs ${values.runs}` : `--time-budget ${values.seconds}`;
  const limits = `${budget} --seed ${values.seed} --known published --failures 1000 --shrink-budget 0.001`;
  const { stdout, stderr, cpuSeconds } = await run('hunt', `--json --workers 1 ${limits} --out`);
  const {
    runs,
    failures = [],
    crashPoints = [],
  } = JSON.parse(stdout || '{}') as Partial<HuntResult>;
  if (runs === undefined) throw new Error(stderr);
  const rate = (60 * runs) / cpuSeconds;
  const points = crashPoints.flatMap(({ covered }) => covered).length;
  return {
    rate,
    pointRate: points / cpuSeconds,
    text: `${rate.toFixed(1)} (${runs} in ${cpuSeconds.toFixed(0)} s, ${failures.length} failed, ${points} crash points)`,
  };
}

const rows = [
  [
    'tests per CPU minute',
    'this checkout',
    ...(values.against ? [values.against, 'ratio', 'of crash points'] : []),
  ],
];
for (const system of values.systems.split(',')) {
  const own = await measure(join(import.meta.dirname, '..'), system);
  const other = values.against ? await measure(values.against, system) : undefined;
  const compared = other && [
    other.text,
    (own.rate / other.rate).toFixed(2),
    other.pointRate > 0 ? (own.pointRate / other.pointRate).toFixed(2) : '-',
  ];
  rows.push([system, own.text, ...(compared ?? [])]);
}
console.log(aligned(rows).join('\n'));
