/** Prints the results of the cases, and their medians. */

import { median } from '../porcupine/compare.ts';
import type { Hunted, Replay, Verified } from './measure.ts';

export interface Row {
  readonly current: Hunted | undefined;
  /** With the executable of `--against`. */
  readonly other: Hunted | undefined;
  readonly verified: Verified | undefined;
}

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);
const text = (value: number | undefined, digits = 0): string => value?.toFixed(digits) ?? '-';
const hasFailed = ({ exitCode }: Replay): boolean => exitCode === 1 || exitCode === 3;
const hasPassed = ({ exitCode }: Replay): boolean => exitCode === 0;

const huntText = (hunted: Hunted | undefined): string =>
  hunted?.faults === undefined
    ? '-'
    : `${[hunted.searched, hunted.small, hunted.ended].map((one) => text(one)).join(', ')} s; ${hunted.faults} + ${hunted.operations}`;

function printHunts(rows: readonly Row[]): void {
  for (const arm of ['current', 'other'] as const) {
    const hunts = rows.flatMap((row) => row[arm] ?? []);
    const found = hunts.filter(({ faults }) => faults !== undefined).length;
    const searched = text(sum(hunts.map((one) => one.searched)));
    console.log(`${arm}: ${found} of ${hunts.length} found in ${searched} CPU s of search`);
  }
  for (const until of ['small', 'ended'] as const) {
    // Without a small repro, the current sources count as infinitely slow, and the others as done.
    const ratios = rows.flatMap(({ current, other }) => {
      if (current === undefined || other === undefined) return [];
      const seconds = current.small === undefined ? undefined : current[until];
      return (seconds ?? Infinity) / (other[until] ?? other.ended);
    });
    if (ratios.length > 0) console.log(`median ratio until ${until}: ${text(median(ratios), 2)}`);
  }
  const shrinking = rows.flatMap(({ current, other }) =>
    current?.faults === undefined || other?.faults === undefined
      ? []
      : (current.ended - current.searched) / (other.ended - other.searched),
  );
  if (shrinking.length > 0)
    console.log(`median ratio from found to ended: ${text(median(shrinking), 2)}`);
}

function printReplays(verified: readonly Verified[]): void {
  if (verified.length === 0) return;
  const edits = verified.flatMap((one) => one.edits);
  const stated = sum(verified.map(({ miss = 0, edits: { length } }) => miss * length));
  console.log(
    `edits: ${edits.filter(hasFailed).length} of ${edits.length} fail; ${edits.filter(hasPassed).length} pass, and the stated chances add up to ${text(stated, 1)}`,
  );
  const fixes = verified.flatMap(({ fix }) => fix ?? []);
  const seconds = text(median(fixes.map(({ cpuSeconds }) => cpuSeconds)));
  console.log(
    `fixes: ${fixes.filter(hasPassed).length} of ${fixes.length} pass; median ${seconds} CPU s`,
  );
}

export function printTables(rows: readonly (Row & { readonly name: string })[]): void {
  console.log('hunts: CPU time until found, small and ended; faults + operations');
  console.table(
    rows.map(({ name, current, other, verified }) => ({
      name,
      other: huntText(other),
      current: huntText(current),
      ...(verified && {
        shrink: `${text(verified.shrinkSeconds)} s; ${verified.rate ?? '-'}`,
        edits: `${verified.edits.filter(hasFailed).length} of ${verified.edits.length}`,
        fix: `${text(verified.fix?.cpuSeconds)} s; exit ${verified.fix?.exitCode ?? '-'}`,
      }),
    })),
  );
  printHunts(rows);
  printReplays(rows.flatMap(({ verified }) => verified ?? []));
}
