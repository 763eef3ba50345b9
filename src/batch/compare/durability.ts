/** Warns if only some systems of a comparison pay for durability. */

import fs, { lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { listed } from '#reports/kit/text';
import type { Results } from '#reports/run/results';
import { isExcluded } from '../../run/spec/possible-faults.ts';
import type { TestSpec } from '../../run/spec/spec.ts';

export interface MeasuredRun {
  readonly system: string;
  readonly spec: TestSpec;
  readonly folder: string;
  readonly results: Results;
}

const hasData = (directory: string): boolean =>
  readdirSync(directory, { recursive: true, withFileTypes: true }).some(
    (entry) => !entry.isDirectory() && lstatSync(join(entry.parentPath, entry.name)).size > 0,
  );

/** A run deletes directories with much data, so absent ones say nothing. */
function leftNoData(folder: string): boolean {
  const directories = fs.globSync('nodes/*/data', { cwd: folder });
  return directories.length > 0 && !directories.some((one) => hasData(join(folder, one)));
}

/** `loss`: the mildest fault that loses acknowledged writes. Undefined without evidence of one. */
function weaknessOf({ spec, folder, results: { resources, cost } }: MeasuredRun) {
  if (resources?.total.diskBytesPerOp === 0) return { loss: 'kill', why: 'wrote nothing to disk' };
  if (spec.world === 'real' && leftNoData(folder))
    return { loss: 'kill', why: 'left its data directories empty' };
  const loss = ['kill', 'power-loss'].find((kind) =>
    isExcluded(kind, [spec.system], spec.systemOptions),
  );
  if (loss !== undefined) return { loss, why: `excludes the fault ${loss}` };
  const isUnsynced = cost.fsyncsPerOp === 0 || resources?.fsyncs === 0;
  return isUnsynced ? { loss: 'power-loss', why: 'called no fsync' } : undefined;
}

export function durabilityWarning(runs: readonly MeasuredRun[]): string | undefined {
  const served = runs.filter(({ results }) => results.counts.ok > 0);
  const all = [...Map.groupBy(served, ({ system }) => system)].map(([system, own]) => {
    const found = own.map(weaknessOf);
    return { system, ...(found.includes(undefined) ? undefined : found[0]) };
  });
  if (new Set(all.map(({ loss }) => loss)).size < 2) return undefined;
  const facts = all.flatMap(({ system, why }) => (why === undefined ? [] : `${system} ${why}`));
  return `Durability may differ: ${listed(facts)}. Skipping the disk improves latency and throughput.`;
}
