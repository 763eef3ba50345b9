/**
 * Whether branches have the trace hashes of their runs from the start, and what both cost.
 *
 *     npm run bench -- branches [--subjects raft-rs,hashicorp,python,etcd,java,postgres] [--branches 100] [--seed 8100] [--cache DIR]
 *
 * A subject is one of `sim-cost`, or any other system. It exits with 1 if a hash differs.
 */

import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { scriptOf } from '#packages/core/generator/script';
import { drawTest } from '#src/batch/hunt/strategies';
import type { ProgramRun } from '#src/run/programs/jobs';
import { SimWorker } from '#src/run/programs/worker';
import type { TestSpec } from '#src/run/spec/spec';
import { systemNamed } from '#src/run/spec/system-files';
import { changeCount, relatedTest } from '../test/support/related-tests.ts';
import { subjects } from './sim-cost/subjects.ts';
import { ownCpuSeconds } from './tree-cpu.ts';

const { values } = parseArgs({
  options: {
    subjects: { type: 'string', default: Object.keys(subjects).join() },
    branches: { type: 'string', default: '100' },
    seed: { type: 'string', default: '8100' },
    cache: { type: 'string', default: '.cache/sim-cost' },
  },
});

process.env['DISSENT_TEST_CHECKPOINT_MS'] = '400';

async function timed(worker: SimWorker, spec: TestSpec, usesCheckpoints = false) {
  const before = ownCpuSeconds();
  const run = await worker.run({ spec, stopsAtCrash: true, findsPoints: true, usesCheckpoints });
  return { ...(run as ProgramRun), cpuSeconds: ownCpuSeconds() - before };
}

async function compare(name: string): Promise<void> {
  const prepared = subjects[name]?.prepare(resolve(values.cache), join(import.meta.dirname, '..'));
  const system = await systemNamed(prepared?.system ?? name);
  const hunted = {
    workload: 'register',
    ...prepared,
    system,
    nodes: 3,
    time: 2,
    rate: 10,
    isNative: true,
  };
  using branching = new SimWorker();
  using plain = new SimWorker();
  const total = { branches: 0, late: 0, differing: 0, branchSeconds: 0, plainSeconds: 0 };
  const isDone = (): boolean => total.branches >= Number(values.branches);
  for (let seed = Number(values.seed); !isDone(); seed += 1) {
    const drawn = { ...drawTest(hunted, seed), finalChecks: undefined, startSeed: seed };
    const { history } = await timed(branching, drawn);
    const operations = scriptOf(history, drawn.clients, drawn.time * 1e9);
    const trunk = seed % 2 === 0 ? drawn : { ...drawn, operations };
    for (let i = 0; i < 2 * changeCount && !isDone(); i += 1) {
      const spec = relatedTest(trunk, 100 * seed + i);
      const branch = await timed(branching, spec, true);
      if (branch.branchedAtNs === undefined) continue;
      const whole = await timed(plain, spec);
      total.branches += 1;
      total.late += Number(branch.branchedAtNs > branch.originNs);
      total.branchSeconds += branch.cpuSeconds;
      total.plainSeconds += whole.cpuSeconds;
      if (branch.traceHash === whole.traceHash) continue;
      total.differing += 1;
      console.log(`${name}: the hashes differ for ${JSON.stringify(spec)}`);
      process.exitCode = 1;
    }
    if (total.branches === 0) throw new Error('this machine saves no checkpoints');
    console.error(`${name}: ${total.branches} of ${values.branches}`);
  }
  console.log(
    `${name}: ${total.differing} of ${total.branches} branches differ; ${total.late} began during the workload; ` +
      `${total.branchSeconds.toFixed(0)} CPU s, and ${total.plainSeconds.toFixed(0)} from the start`,
  );
}

for (const name of values.subjects.split(',')) await compare(name);
