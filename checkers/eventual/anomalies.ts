/** Witnesses and explanations for violations of eventual consistency. */

import { processOf } from '#packages/core/history/source';
import { type Example, when } from '../found.ts';
import { identity, keyName } from '../identity.ts';
import { brief } from '../lists.ts';
import { linesOf } from '../objects/findings.ts';
import { replicaOf } from './final-reads.ts';
import { type Access, endOf, type Overwrite, type Register } from './registers.ts';

export const nameOf = ({ key }: Register): string =>
  key === undefined ? 'the register' : keyName(key);

/** `1 on n1, n2; 4 on n3`. */
export const valuesIn = (reads: readonly Access[]): string =>
  [...Map.groupBy(reads, ({ value }) => identity(value)).values()]
    .map((same) => `${brief(same[0]?.value)} on ${same.map(replicaOf).sort().join(', ')}`)
    .join('; ');

export function inventedValue(register: Register, read: Access): Example {
  const [later] = register.writersOf(read.value);
  const write =
    later ??
    register.accesses.find((one) => one.isWrite && identity(one.value) === identity(read.value));
  const source =
    write === undefined
      ? 'which no operation wrote'
      : later === undefined
        ? `whose write failed at ${when(endOf(write))}`
        : 'which had not been written yet';
  return {
    operations: linesOf(write === undefined ? [read] : [write, read]),
    explanation: `At ${when(endOf(read))}, process ${processOf(read.invoke)} read ${brief(read.value)} from ${nameOf(register)}, ${source}.`,
    impossible: endOf(read).index,
  };
}

/** `proof` is one of the final `reads`. */
export function lostWrite(
  register: Register,
  { write, survivor }: Overwrite,
  proof: Access,
  reads: readonly Access[],
): Example {
  const acknowledgement = endOf(write);
  const isOfSurvivor = ({ isWrite, value }: Access): boolean =>
    !isWrite && identity(value) === identity(proof.value);
  const sighting =
    survivor === undefined || survivor.invoke.process === write.invoke.process
      ? undefined
      : register.accesses.find(
          (one) => one.invoke.process === write.invoke.process && isOfSurvivor(one),
        );
  const found =
    survivor === undefined
      ? 'the initial value'
      : `a value that this process had ${sighting === undefined ? 'written' : 'read'} before`;
  return {
    operations: linesOf([survivor, sighting, write, proof].filter((one) => one !== undefined)),
    explanation: [
      `The write of ${brief(write.value)} to ${nameOf(register)} by process ${processOf(write.invoke)} was acknowledged at ${when(acknowledgement)} and then lost.`,
      `At ${when(endOf(proof))}, after the replicas had time to converge, a read returned ${found}. The final reads: ${valuesIn(reads)}.`,
    ].join('\n'),
    impossible: endOf(proof).index,
    // Any earlier read may have been merely stale.
    lostBetweenMs: [acknowledgement.time / 1e6, endOf(proof).time / 1e6],
  };
}

/** Blames a read that lacks a write, or else one of the minority. */
export function divergence(register: Register, reads: readonly Access[]): Example {
  const distinct = [...Map.groupBy(reads, ({ value }) => identity(value)).values()]
    .sort((a, b) => a.length - b.length)
    .flatMap((same) => same.slice(0, 1));
  const blamed =
    distinct.find(({ value }) => register.overwriteOf(value)) ?? (distinct[0] as Access);
  const writes = distinct.flatMap(({ value }) => register.writersOf(value).slice(-1));
  const lastWrite = register.accesses.findLast(({ isWrite }) => isWrite) ?? blamed;
  return {
    operations: linesOf([...writes, ...distinct]),
    explanation: `The replicas did not converge. The last write to ${nameOf(register)} began at ${when(lastWrite.invoke, endOf(blamed))}, and the final reads at ${when(endOf(blamed))} returned ${valuesIn(reads)}.`,
    impossible: endOf(blamed).index,
  };
}
