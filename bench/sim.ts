/**
 * Measures the simulator's speed: `npm run bench -- sim`, or `node bench/sim.ts [--profile]`.
 *
 *     steady   virtual seconds per CPU second, 5 nodes at 100 operations/s without faults, tracing off
 *     short    whole short tests per CPU second: 3 nodes, 7 s, about 100 operations, partitions, kills and pauses
 *
 * CPU time of the process, all its threads included (the garbage collector's too); each result is
 * the best of several rounds, since other load only slows it down, and is shown with the median.
 * With --profile, the functions that took longest.
 *
 *     node bench/sim.ts --against CHECKOUT [--systems raft,paxos] [--rounds 30] [--tests 500]
 *
 * compares with another checkout instead: `rounds` steady runs, and a hunt of `tests` tests with
 * all checks. A count of 0 skips that part.
 */

import { Session } from 'node:inspector/promises';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { simulate } from '../src/run/public/simulate.ts';
import { buildSpec, type TestRequest } from '../src/run/spec/build-spec.ts';
import { compare, huntJobs } from './sim/against.ts';
import type { Job } from './sim/side.ts';

const { values: flags } = parseArgs({
  options: {
    against: { type: 'string' },
    systems: { type: 'string', default: 'raft,paxos' },
    // The JIT reaches steady state only after a dozen rounds, and a hunt runs for minutes.
    rounds: { type: 'string', default: '30' },
    tests: { type: 'string', default: '500' },
    profile: { type: 'boolean', default: false },
  },
});

const rounds = Number(flags.rounds);
const goals = { steady: 1_000, short: 50 } as const;

const cpuSeconds = (): number => {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
};

const sim = { world: 'sim', trace: false } as const;

interface Measurement {
  readonly best: number;
  readonly median: number;
}

function summarize(values: readonly number[]): Measurement {
  const sorted = values.toSorted((a, b) => a - b);
  return { best: sorted.at(-1) ?? 0, median: sorted[sorted.length >> 1] ?? 0 };
}

const steadySeed = 7;
const steadyRequest = (system: string): TestRequest => ({
  ...sim,
  system,
  nodes: 5,
  clients: 10,
  rate: 100,
  time: 200,
});

async function steady(system: string): Promise<Measurement> {
  const spec = buildSpec(steadyRequest(system), steadySeed);
  const values: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    const start = cpuSeconds();
    const { endNs, history } = await simulate(spec);
    if (history.length < 35_000) throw new Error(`only ${history.length} lines of history`);
    values.push(endNs / 1e9 / (cpuSeconds() - start));
  }
  return summarize(values);
}

async function short(system: string): Promise<Measurement> {
  const perRound = 100;
  const values: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    const start = cpuSeconds();
    for (let seed = 0; seed < perRound; seed += 1) {
      const nemesis = ['partition', 'kill', 'pause'];
      const request = { ...sim, system, nemesis, nodes: 3, clients: 3, rate: 15, time: 7 };
      const { brokenNodes } = await simulate(buildSpec(request, seed));
      if (brokenNodes.length > 0) throw new Error(`seed ${seed}: ${brokenNodes[0]?.error}`);
    }
    values.push(perRound / (cpuSeconds() - start));
  }
  return summarize(values);
}

/** Self time by function. */
async function profiled(work: () => Promise<unknown>): Promise<string[]> {
  const session = new Session();
  session.connect();
  await session.post('Profiler.enable');
  await session.post('Profiler.start');
  await work();
  const { profile } = await session.post('Profiler.stop');
  session.disconnect();
  const selfMs = new Map<string, number>();
  const names = new Map(
    profile.nodes.map(({ id, callFrame }) => [
      id,
      `${callFrame.functionName} ${callFrame.url.split('/').slice(-2).join('/')}:${callFrame.lineNumber + 1}`,
    ]),
  );
  const { samples = [], timeDeltas = [] } = profile;
  samples.forEach((id, index) => {
    const name = names.get(id) ?? '';
    selfMs.set(name, (selfMs.get(name) ?? 0) + (timeDeltas[index] ?? 0) / 1000);
  });
  return [...selfMs]
    .sort(([, a], [, b]) => b - a)
    .slice(0, 15)
    .map(([name, ms]) => `  ${ms.toFixed(0).padStart(6)} ms  ${name}`);
}

const words = (name: string, { best, median }: Measurement, unit: string, goal: number): string =>
  `${name.padEnd(14)} ${best.toFixed(0).padStart(6)} ${unit} (median ${median.toFixed(0)}; goal ${goal}, ratio ${(best / goal).toFixed(2)})\n`;

async function measure(system: string): Promise<void> {
  process.stdout.write(
    words(`steady ${system}`, await steady(system), 'virtual s per CPU s', goals.steady),
  );
  process.stdout.write(
    words(`short ${system}`, await short(system), 'seeds per CPU s', goals.short),
  );
}

async function measureAgainst(other: string, system: string): Promise<void> {
  const run: Job = { kind: 'steady', request: steadyRequest(system), seed: steadySeed };
  const parts = {
    steady: Array.from({ length: rounds }, () => run),
    hunt: await huntJobs(other, system, Number(flags.tests)),
  };
  for (const [name, jobs] of Object.entries(parts)) {
    if (jobs.length === 0) continue;
    const lines = await compare(other, jobs);
    process.stdout.write(`${name} ${system}\n${lines.map((line) => `  ${line}\n`).join('')}`);
  }
}

for (const system of flags.systems.split(',')) {
  if (flags.against === undefined) await measure(system);
  else await measureAgainst(resolve(flags.against), system);
}
if (flags.profile) {
  const lines = await profiled(() => steady('raft'));
  process.stdout.write(`where the time goes (steady raft, self time):\n${lines.join('\n')}\n`);
}
