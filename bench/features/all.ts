/**
 * The features, each as a command and as the equivalent call of the library. The process of a call
 * loads this file, so it imports the library only on demand.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestRequest } from '#src/index';
import type { InputKind } from './inputs.ts';

export interface Case {
  readonly size: number;
  readonly seed: number;
  /** The path of the feature's input, if it has one. */
  readonly input: string;
}

export interface Feature {
  readonly name: string;
  /** The small and the large input, in `unit`. A feature without an input of any size has none. */
  readonly sizes?: readonly [number, number];
  readonly unit?: string;
  readonly input?: InputKind;
  /** Whether the command runs in the folder of its input, instead of an empty one. */
  readonly isInInput?: true;
  /** The exit codes with which a time counts; by default only 0. */
  readonly exitCodes?: readonly number[];
  readonly command: (one: Case) => string;
  /** Returns the exit code. It is omitted if the library lacks the feature. */
  readonly library?: (one: Case) => Promise<number>;
}

const main = () => import('#src/index');
const sim = () => import('#src/sim-api');
const example = (path: string): string => join(import.meta.dirname, '../../examples', path);
const stepped = example('libraries/typescript/dissent.yaml');
const server = example('systems/kv.yaml');
const store = { store: 'store' };
const systems = ['raft', 'paxos'];
const codeOf = ({ valid }: { valid: boolean | 'unknown' }): number =>
  valid === 'unknown' ? 2 : Number(!valid);
const loaded = async (system: string): Promise<string> =>
  system.endsWith('.yaml') ? (await main()).loadSystemFile(system) : system;

/** A short test may lack the evidence for a pass, which does not change its cost. */
const unlessFailed = [0, 2];

const check = (model: string, input: InputKind, sizes: readonly [number, number]): Feature => ({
  name: `check ${model}`,
  sizes,
  unit: 'operations',
  input,
  command: (one) => `check ${one.input} --model ${model}`,
  library: async (one) => codeOf(await (await main()).checkFile({ file: one.input, model })),
});

const test = (
  name: string,
  system: string,
  world: TestRequest['world'] & string,
  sizes: readonly [number, number],
): Feature => ({
  name: `test ${name}`,
  sizes,
  unit: 'seconds',
  command: ({ size, seed }) =>
    `test ${system} --world ${world} --nodes 3 --rate 50 --time ${size} --seed ${seed}`,
  async library({ size, seed }) {
    const { buildSpec, runTest } = await main();
    const request = { system: await loaded(system), world, nodes: 3, rate: 50, time: size };
    return (await runTest(buildSpec(request, seed), store)).results.exitCode;
  },
});

const hunt = (name: string, system: string, sizes: readonly [number, number]): Feature => ({
  name: `hunt ${name}`,
  sizes,
  unit: 'tests',
  exitCodes: unlessFailed,
  command: ({ size, seed }) =>
    `hunt ${system} --world sim --runs ${size} --seed ${seed} --workers 1`,
  async library({ size, seed }) {
    const options = { system: await loaded(system), runs: size, seed, workers: 1 };
    return codeOf(await (await sim()).hunt(options));
  },
});

const recorded = { sizes: [10_000, 200_000], unit: 'operations', input: 'run' } as const;
const stored = { sizes: [10, 200], unit: 'runs', input: 'store' } as const;
const repro = { sizes: [20, 400], unit: 'operations/s', input: 'repro' } as const;
const compared = 'compare raft paxos --world sim';

export const features: readonly Feature[] = [
  check('cas-register', 'run', recorded.sizes),
  check('list-append', 'transactions', [5000, 100_000]),
  {
    ...recorded,
    name: 'check --visualize',
    command: ({ input }) => `check ${input} --model cas-register --visualize page.html`,
    async library({ input: file }) {
      const { checkFile } = await main();
      return codeOf(await checkFile({ file, model: 'cas-register', visualize: 'page.html' }));
    },
  },
  {
    ...recorded,
    name: 'analyze',
    command: ({ input }) => `analyze ${input}`,
    library: async ({ input }) => (await (await main()).analyze(input)).results.exitCode,
  },
  {
    ...recorded,
    name: 'report',
    command: ({ input }) => `report ${input}`,
    library: async ({ input }) => (await main()).renderReports(input).then(() => 0),
  },
  test('built-in', 'raft', 'sim', [5, 100]),
  test('stepped node', stepped, 'sim', [2, 20]),
  test('real cluster', 'raft', 'real', [2, 10]),
  hunt('stepped node', stepped, [4, 40]),
  hunt('server', server, [1, 5]),
  {
    ...repro,
    name: 'replay',
    exitCodes: [1],
    command: ({ input }) => `replay ${input}`,
    async library({ input }) {
      const { readRepro, replayRepro } = await sim();
      return Number((await replayRepro(readRepro(input))).kind === 'same');
    },
  },
  {
    // Shrinking may use its whole budget, which is five minutes by default.
    ...repro,
    name: 'shrink',
    command: ({ input }) => `shrink ${input} --workers 1 --time-budget 10`,
  },
  {
    name: 'compare',
    sizes: [3, 30],
    unit: 'seconds',
    command: ({ size, seed }) => `${compared} --rounds 3 --rate 50 --time ${size} --seed ${seed}`,
    async library({ size: time, seed }) {
      const request = { systems, world: 'sim', rounds: 3, rate: 50, time, seed } as const;
      return (await (await main()).compare(request, store)).exitCode;
    },
  },
  {
    name: 'compare --vary',
    sizes: [2, 8],
    unit: 'values',
    command: ({ size, seed }) =>
      `${compared} --rounds 1 --time 2 --seed ${seed} --vary clients=${clientCounts(size).join()}`,
    async library({ size, seed }) {
      const vary = { name: 'clients', values: clientCounts(size) };
      const request = { systems, world: 'sim', rounds: 1, time: 2, seed, vary } as const;
      return (await (await main()).compareAcross(request, store)).exitCode;
    },
  },
  {
    name: 'compare --capacity',
    sizes: [20_000, 100_000],
    unit: 'bytes/s',
    command: ({ size, seed }) =>
      `compare raft --capacity --world sim --rounds 1 --seed ${seed} --sim-options {"network":{"bytesPerSecond":${size}}}`,
    async library({ size, seed }) {
      const limits = { network: { bytesPerSecond: size } };
      const request = { systems: ['raft'], world: 'sim', rounds: 1, seed, sim: limits } as const;
      return (await (await main()).compareCapacity(request, store)).exitCode;
    },
  },
  {
    name: 'scorecard',
    sizes: [1, 3],
    unit: 'rounds',
    command: ({ size, seed }) =>
      `compare raft --nemesis standard --world sim --rounds ${size} --seed ${seed}`,
    async library({ size: rounds, seed }) {
      const request = { systems: ['raft'], world: 'sim', rounds, seed } as const;
      return (await (await main()).scorecard(request, store)).exitCode;
    },
  },
  {
    name: 'failover',
    sizes: [3, 30],
    unit: 'failovers',
    command: ({ size, seed }) => `failover raft --ways kill --times ${size} --seed ${seed}`,
    async library({ size: times, seed }) {
      const request = { systems: ['raft'], ways: ['kill'], times, seed } as const;
      return (await (await main()).failover(request, store)).exitCode;
    },
  },
  {
    name: 'sweep',
    sizes: [2, 16],
    unit: 'runs',
    command: ({ size, seed }) =>
      `sweep raft --fault slow-link --from 1ms --to 500ms --runs ${size} --seed ${seed}`,
    async library({ size: runs, seed }) {
      const request = { system: 'raft', fault: 'slow-link', from: '1ms', to: '500ms', runs, seed };
      return (await (await main()).sweep(request, store)).exitCode;
    },
  },
  {
    // A campaign works until its time is up, so load on the machine lowers its CPU time.
    name: 'chaos',
    sizes: [3, 12],
    unit: 'seconds',
    exitCodes: unlessFailed,
    command: ({ size, seed }) =>
      `chaos raft --world sim --groups cuts --workers 1 --minutes ${size / 60} --seed ${seed}`,
    async library({ size, seed }) {
      const request = { systems: ['raft'], groups: ['cuts'], workers: 1, minutes: size / 60, seed };
      return (await (await main()).chaos({ ...request, world: 'sim' }, store)).exitCode;
    },
  },
  {
    name: 'maelstrom',
    sizes: [2, 20],
    unit: 'seconds',
    command: ({ size, seed }) =>
      `maelstrom test -w g-set --bin ${example('maelstrom/g-set.js')} --node-count 3 --rate 50 --world sim --time-limit ${size} --seed ${seed}`,
  },
  {
    name: 'merge',
    sizes: [2, 200],
    unit: 'shards',
    input: 'shards',
    command: ({ input }) => `merge ${input}`,
    async library({ input }) {
      const { huntResultSchema, merge } = await sim();
      const read = (file: string) => huntResultSchema.parse(JSON.parse(readFileSync(file, 'utf8')));
      merge(input.split(' ').map((file) => ({ file, result: read(file) })));
      return 0;
    },
  },
  {
    name: 'resume',
    sizes: [2, 10],
    unit: 'rounds',
    input: 'comparison',
    command: ({ input, size }) => `resume ${input} --rounds ${size}`,
  },
  { ...stored, name: 'store', command: ({ input }) => `store --store ${input}` },
  { ...stored, name: 'serve --export', command: ({ input }) => `serve ${input} --export public` },
  {
    ...stored,
    name: 'store prune',
    command: ({ input }) => `store prune --store ${input} --keep 1`,
  },
  { ...recorded, name: 'store pack', command: ({ input }) => `store pack ${input}` },
  {
    name: 'init',
    sizes: [10, 1000],
    unit: 'files',
    input: 'project',
    isInInput: true,
    command: () => 'init',
  },
  {
    name: 'adapter',
    sizes: [3, 9],
    unit: 'nodes',
    command: ({ size }) => `adapter ${stepped} --nodes ${size}`,
  },
  ...[
    'scenario raft-figure-8',
    'reproduce partial-connectivity',
    'playground',
    'doctor raft',
    'schema adapter',
    'list',
  ].map((line) => ({ name: line, command: () => line })),
];

function clientCounts(length: number): number[] {
  return Array.from({ length }, (_, i) => 10 + i);
}
