/**
 * Whether the settings of the harness change what a comparison finds:
 *
 *     npm run bench -- compare-invariance [--pairs built-in,stepped,async --rounds R --seed S]
 *
 * Each pair is compared with the defaults, and then with one setting changed. It exits with 1 if a
 * significant difference appears, vanishes or reverses, unless the headline names that setting.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { faultFree } from '#packages/core/metrics/episodes';
import type { HarnessEffect, TitledMetric } from '#reports/compare/types';
import { type CompareInput, compare } from '#src/batch/compare/compare';
import type { Comparison } from '#src/batch/compare/comparison';
import { SharedWorker } from '#src/run/programs/shared-worker';

/** The length of faults is part of the test. */
type Setting = Exclude<HarnessEffect['setting'], 'interval'>;

const defaults: Record<Setting, number> = { clients: 10, opTimeoutMs: 1000, tickMs: 30 };
const changes: readonly (readonly [Setting, number])[] = [
  ['clients', 5],
  ['clients', 90],
  ['opTimeoutMs', 4000],
  ['tickMs', 300],
];

const { values } = parseArgs({
  options: {
    pairs: { type: 'string', default: 'built-in,stepped,async' },
    rounds: { type: 'string', default: '3' },
    seed: { type: 'string', default: '1' },
  },
});
const store = mkdtempSync(join(tmpdir(), 'dissent-bench-'));

/** Writes the adapter of a module, and returns its path. */
function adapter(title: string, path: string, tickMs: number, options: object): string {
  const name = `${title}-${tickMs}`;
  const file = join(store, `${name}.yaml`);
  const stepped = { module: join(import.meta.dirname, path), tickMs };
  writeFileSync(file, JSON.stringify({ name, stepped, electionTimeoutMs: 10 * tickMs, options }));
  return file;
}

const lostLeader = {
  nodes: 3,
  schedule: [{ at: 2500, for: 2500, fault: { kind: 'pause' }, target: 'leader' }],
} as const;

const pairs: Readonly<Record<string, (tickMs: number) => CompareInput>> = {
  'built-in': () => ({ ...lostLeader, systems: ['raft', 'paxos:electionTimeoutMs=900'] }),
  stepped: (tickMs) => ({
    ...lostLeader,
    systems: [
      adapter('small-raft', '../examples/libraries/typescript/raft.ts', tickMs, { batch: 64 }),
      'raft',
    ],
  }),
  async: (tickMs) => ({
    nodes: 1,
    systems: [
      adapter('fast', 'compare/known/async.js', tickMs, { latencyMs: 1, outageMs: 300 }),
      adapter('slow', 'compare/known/async.js', tickMs, { latencyMs: 10, outageMs: 700 }),
    ],
  }),
};

async function compared(pair: string, { tickMs, ...load }: typeof defaults): Promise<Comparison> {
  const input = pairs[pair]?.(tickMs);
  if (input === undefined) throw new Error(`there is no pair ${pair}`);
  const size = { rate: 50, time: 6, rounds: Number(values.rounds), seed: Number(values.seed) };
  const { result, exitCode } = await compare(
    { ...input, ...load, ...size, world: 'sim' },
    { store },
  );
  if (exitCode !== 0) throw new Error(`${pair}: ${result.harnessFailure ?? result.notValid?.[0]}`);
  return result;
}

/** The significant differences, by a description that does not depend on the systems' names. */
const findingsOf = ({ table, systems }: Comparison): Map<string, TitledMetric> =>
  new Map(
    table.flatMap((row) => {
      if (row.verdict.kind !== 'larger-than-noise') return [];
      const winner = systems.indexOf(row.verdict.better) + 1;
      return [[`${row.metric} (${row.fault}) for system ${winner}`, row] as const];
    }),
  );

/** The sentence about the timeout covers neither downtime nor the time without faults. */
const isNamed = (setting: Setting, row: TitledMetric, { dependsOn = [] }: Comparison): boolean =>
  dependsOn.some((effect) => effect.setting === setting) &&
  (setting !== 'opTimeoutMs' ||
    (row.fault !== faultFree && /^(latency|throughput|success)|PerOp$/.test(row.metric)));

function print(title: string, result: Comparison): void {
  const spreads = Object.values(result.table.find(({ isMain }) => isMain)?.values ?? {});
  const downtimes = spreads.map((spread) => spread?.mean?.toFixed(0)).join(' and ');
  console.log(`${title}: downtime ${downtimes} ms, ${findingsOf(result).size} differences`);
}

function printChanges(setting: Setting, base: Comparison, changed: Comparison): void {
  const [before, after] = [findingsOf(base), findingsOf(changed)];
  for (const [finding, row] of [...before, ...after]) {
    if (before.has(finding) && after.has(finding)) continue;
    const isExcused = [base, changed].some((result) => isNamed(setting, row, result));
    if (!isExcused) process.exitCode = 1;
    const change = after.has(finding) ? 'appeared' : 'vanished';
    console.log(`    ${finding} ${change}: ${isExcused ? 'named' : 'NOT NAMED'}`);
  }
}

try {
  using _ = new SharedWorker().use();
  for (const pair of values.pairs.split(',')) {
    const base = await compared(pair, defaults);
    print(pair, base);
    for (const [setting, value] of changes) {
      // The built-in algorithms have no such setting.
      if (pair === 'built-in' && setting === 'tickMs') continue;
      const changed = await compared(pair, { ...defaults, [setting]: value });
      print(`  ${setting}=${value}`, changed);
      printChanges(setting, base, changed);
    }
  }
} finally {
  rmSync(store, { recursive: true, force: true });
}
