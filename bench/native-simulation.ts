/**
 * The speed, repeatability and memory of native simulation. Needs x86-64 Linux; `tokio` needs
 * cargo, and `etcd` an etcd on PATH.
 *
 *     node bench/native-simulation.ts [--subjects tokio,etcd] [--tests 20] [--replays 20] [--hunt-seeds 0] [--memory-tests 200]
 *
 * A subject may also be any other system or adapter file. Tests run three nodes for 10 s at 20
 * operations/s, with kills and partitions. Rates cover the worker, the nodes and the checkers,
 * after `--warm-up` tests. `--hunt-seeds` runs the tests that a hunt would generate, each in two
 * workers, and compares their hashes. A count of 0 skips that measurement.
 *
 *     node bench/native-simulation.ts --against CHECKOUT --subjects ADAPTER [--system-options JSON] [--election-timeout 300] [--tests 20]
 *
 * This compares the virtual seconds per CPU second of the same election tests in two checkouts.
 * `--with-events ADAPTER` replaces the subject in this one by an adapter whose log names the
 * leader.
 */

import { execFileSync } from 'node:child_process';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { executableIn } from '#packages/core/executable';
import { drawTest } from '#src/batch/hunt/strategies';
import { canHave, type HuntSubject } from '#src/batch/hunt/subject';
import { SimWorker } from '#src/run/programs/worker';
import { runInMemory } from '#src/run/run-in-memory';
import { buildSpec } from '#src/run/spec/build-spec';
import type { TestSpec } from '#src/run/spec/spec';
import { systemNamed } from '#src/run/spec/system-files';
import { systems } from '#src/systems/index';
import { compare } from './sim/against.ts';
import { electionTest } from './sim/elections.ts';
import { childrenOf, ownCpuSeconds } from './tree-cpu.ts';

const count = (fallback: number) => ({ type: 'string', default: String(fallback) }) as const;
const { values } = parseArgs({
  options: {
    subjects: { type: 'string', default: 'tokio,etcd' },
    'with-events': { type: 'string' },
    against: { type: 'string' },
    'system-options': { type: 'string', default: '{}' },
    'election-timeout': count(300),
    seed: count(1),
    time: count(10),
    rate: count(20),
    'warm-up': count(3),
    tests: count(20),
    replays: count(20),
    'hunt-seeds': count(0),
    'memory-tests': count(200),
  },
});

const load = {
  workload: 'register',
  nodes: 3,
  time: Number(values.time),
  rate: Number(values.rate),
};
const crate = join(import.meta.dirname, 'native-simulation');

const seeds = (length: number): number[] =>
  Array.from({ length }, (_, i) => Number(values.seed) + i);

async function subjectNamed(name: string): Promise<HuntSubject> {
  if (name === 'tokio') {
    execFileSync('cargo', ['build', '--release', '--quiet'], { cwd: crate, stdio: 'inherit' });
    return subjectNamed(join(crate, 'register.yaml'));
  }
  const given: Record<string, unknown> = JSON.parse(values['system-options']);
  if (name !== 'etcd') return { system: await systemNamed(name), systemOptions: given };
  // Without a binary it would run as WebAssembly.
  const binary = executableIn(process.env['PATH'] ?? '', 'etcd');
  if (!binary) throw new Error('etcd is not on PATH');
  return { system: await systemNamed(name), systemOptions: { binary, ...given } };
}

function testOf({ system, systemOptions = {} }: HuntSubject, seed: number): TestSpec {
  const nemesis = ['kill', 'partition'].filter((kind) => canHave(system, kind));
  return buildSpec({ ...load, system, systemOptions, nemesis, clients: 5, world: 'sim' }, seed);
}

const hashIn = async (worker: SimWorker, spec: TestSpec): Promise<string | undefined> =>
  (await worker.run({ spec, stopsAtCrash: false }))?.traceHash;

async function speed(subject: HuntSubject, tests: number): Promise<string> {
  for (const seed of seeds(Number(values['warm-up']))) await runInMemory(testOf(subject, seed));
  const before = ownCpuSeconds();
  let succeeded = 0;
  for (const seed of seeds(tests)) {
    const run = await runInMemory(testOf(subject, seed));
    succeeded += run.history.filter(({ type }) => type === 'ok').length;
  }
  const seconds = ownCpuSeconds() - before;
  const details = `${tests} tests, ${seconds.toFixed(1)} CPU s, ${succeeded} successful operations`;
  return `${((60 * tests) / seconds).toFixed(0)} tests per CPU minute (${details})`;
}

async function replays(subject: HuntSubject, runs: number): Promise<string> {
  using warm = new SimWorker();
  using fresh = new SimWorker();
  const spec = testOf(subject, Number(values.seed));
  const expected = await hashIn(fresh, spec);
  let equal = 0;
  for (let run = 0; run < runs; run += 1) equal += Number((await hashIn(warm, spec)) === expected);
  return `${equal} of ${runs} replays have the hash of a new worker`;
}

async function huntSeeds(subject: HuntSubject, tests: number): Promise<string> {
  using second = new SimWorker();
  let equal = 0;
  for (const seed of seeds(tests)) {
    try {
      const spec = drawTest(
        { ...subject, workload: load.workload, nodes: load.nodes, isNative: true },
        seed,
      );
      const { verdict, ...run } = await runInMemory(spec);
      if (verdict.kind !== 'passed')
        console.log(`  seed ${seed}: ${JSON.stringify(verdict).slice(0, 300)}`);
      const again = await hashIn(second, spec);
      if (again === run.traceHash) equal += 1;
      else console.log(`  seed ${seed} diverges`);
    } catch (error) {
      console.log(`  seed ${seed}: ${String(error)}`);
    }
    if (seed % 10 === 0)
      console.error(`  up to seed ${seed}: ${equal} repeat, ${ownCpuSeconds()} CPU s`);
  }
  return `${equal} of ${tests} hunt seeds ran to their end and repeated`;
}

async function memory(subject: HuntSubject, tests: number): Promise<string> {
  using worker = new SimWorker();
  const samples: string[] = [];
  for (const [i, seed] of seeds(tests).entries()) {
    await hashIn(worker, testOf(subject, seed));
    if ((i + 1) % Math.ceil(tests / 5) !== 0) continue;
    const { heap, resident } = await worker.memoryBytes();
    // Workers, then their launchers, then programs.
    const left = childrenOf(process.pid).flatMap(childrenOf).flatMap(childrenOf).length;
    const sizes = `heap ${(heap / 1e6).toFixed(0)} MB, resident ${(resident / 1e6).toFixed(0)} MB`;
    samples.push(`\n  after ${i + 1} tests: ${sizes}, ${left} programs left`);
  }
  return `memory${samples.join('')}`;
}

async function elections({ system, systemOptions = {} }: HuntSubject, other: string) {
  const subject = { system: systems.get(system)?.file ?? system, systemOptions };
  const jobs = seeds(Number(values.tests)).map((seed) => {
    const request = { ...subject, ...electionTest(seed, Number(values['election-timeout'])) };
    return { kind: 'program', request, seed } as const;
  });
  const withEvents = values['with-events'];
  if (withEvents === undefined) return compare(resolve(other), jobs);
  const ours = jobs.map(({ request, ...job }) => ({
    ...job,
    request: {
      ...request,
      system: withEvents,
      sim: { ...Object(request.sim), followsEvents: true },
    },
  }));
  return compare(resolve(other), jobs, ours);
}

const measurements = [
  [values.tests, speed],
  [values.replays, replays],
  [values['hunt-seeds'], huntSeeds],
  [values['memory-tests'], memory],
] as const;

for (const name of values.subjects.split(',')) {
  const subject = await subjectNamed(name);
  if (values.against !== undefined) {
    for (const line of await elections(subject, values.against))
      console.log(`${subject.system}: ${line}`);
    continue;
  }
  for (const [runs, measure] of measurements) {
    if (Number(runs) > 0) console.log(`${name}: ${await measure(subject, Number(runs))}`);
  }
}
