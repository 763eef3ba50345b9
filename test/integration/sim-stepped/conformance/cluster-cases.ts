/** The cases of the conformance table for many clusters in one process. */

import assert from 'node:assert/strict';
import type { Case, Probe } from './cases.ts';
import { openStepped } from './session.ts';
import type { Fields } from './variant.ts';

/** The lines of a test, whose values differ with `k`. */
type Script = (probe: Probe, k: number) => Fields[][];

const tick = { type: 'tick' };
const start = (node: string, seed: number) => ({
  type: 'start',
  node,
  version: 1,
  nodes: ['n1', 'n2'],
  records: [],
  options: { size: seed },
  seed,
  timers: true,
});
const request = (id: number, fields: Fields) => ({
  type: 'request',
  body: { id, client: 1, key: '1', ...fields },
});
const at = (now: number, ...inputs: Fields[]): Fields[] =>
  inputs.map(({ type, ...fields }) => ({ type, node: 'n1', now, ...fields }));
const textOf = (lines: readonly Fields[][]): string =>
  lines.map((line) => `${JSON.stringify(line)}\n`).join('');

/** Leaves requests, timers, calls and writes outstanding while the other clusters run. */
const stateScript: Script = ({ act, variant }, k) => {
  const now = 9000 - 2000 * k;
  const [waits, reads] = variant.kind === 'async' ? ['sleep', 'date'] : ['ticks', 'ticks'];
  const writes = variant.notApplicable?.write ? [] : [act('write'), { type: 'synced' }];
  return [
    at(now, start('n1', k + 1), start('n2', k + 11)),
    at(now + 1, request(1, { f: 'write', value: String(k) })),
    at(now + 2, act(waits), act(waits, 'n2')),
    ...(variant.kind === 'async' ? [at(now + 3, act('call'))] : []),
    ...writes.map((input) => at(now + 4, input)),
    at(now + 20 + k, ...Array(k + 1).fill(tick), act(reads)),
    at(now + 30, start('n2', k + 21)),
    at(now + 200, tick, { ...tick, node: 'n2' }),
    at(now + 201, request(2, { f: 'read' })),
  ];
};

const randomScript: Script = ({ act }, k) => [
  at(0, start('n1', k + 1)),
  at(1, act('random')),
  at(2, act('random')),
];

/**
 * Runs a test in each of three clusters, twice, with one line of each in flight. A new process runs
 * the same tests one after another, without clusters.
 */
async function assertIndependent(probe: Probe, script: Script): Promise<void> {
  const tests = [0, 1, 2].map((k) => script(probe, k));
  const fresh = openStepped(probe.built);
  const alone: Fields[][][] = [];
  try {
    for (const lines of tests) alone.push(await fresh.pipeline(textOf(lines)));
  } finally {
    await fresh.close();
  }
  assert.notDeepEqual(alone[0], alone[1]);
  const numberings = [
    [0, 1, 32],
    [32, 0, 1],
  ];
  for (const clusters of numberings) {
    for (const i of tests[0].keys()) {
      const lines = clusters.map((cluster, k) => tests[k][i].map((one) => ({ ...one, cluster })));
      const responses = await probe.pipeline(textOf(lines));
      assert.deepEqual(
        responses.map((effects) => effects.filter(({ type }) => type !== 'clusters')),
        alone.map((test) => test[i]),
      );
    }
  }
}

export const clusterCases: Readonly<Record<string, Case>> = {
  handshake: {
    title: 'offers clusters at each start that names one, and only then',
    async run({ step }) {
      const offers = async (...inputs: Fields[]) =>
        (await step(0, ...inputs)).filter(({ type }) => type === 'clusters');
      assert.deepEqual(await offers(start('n1', 1)), []);
      for (const cluster of [0, 7]) {
        const effects = await offers({ ...start('n2', 1), cluster });
        assert.deepEqual(effects, [{ type: 'clusters', node: 'n2' }]);
        assert.deepEqual(await offers({ ...tick, node: 'n2', cluster }), []);
      }
    },
  },
  clusters: {
    title: 'keeps the nodes, clocks and timers of clusters apart',
    run: (probe) => assertIndependent(probe, stateScript),
  },
  clusterRandom: {
    title: 'keeps the random numbers of clusters apart',
    run: (probe) => assertIndependent(probe, randomScript),
  },
  pipeline: {
    title: 'responds to many lines in order, also while the next is incomplete',
    async run({ pipeline }) {
      const ids = Array.from({ length: 32 }, (_, i) => i + 1);
      // The padding makes a line longer than any buffer.
      const first = { ...start('n1', 1), options: { size: 1, padding: 'x'.repeat(200_000) } };
      const text = textOf([at(0, first), ...ids.map((id) => at(id, request(id, { f: 'read' })))]);
      const responses = [
        ...(await pipeline(text.slice(0, -9))),
        ...(await pipeline(text.slice(-9))),
      ];
      assert.deepEqual(
        responses.map((effects) => effects.find(({ type }) => type === 'respond')?.id),
        [undefined, ...ids],
      );
    },
  },
};
