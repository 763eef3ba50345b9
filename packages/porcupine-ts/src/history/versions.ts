/**
 * Strips the versions from `[version value]` registers, as in Jepsen's etcd and Consul tests. The
 * version is nil in requests and set in responses.
 */

import { isNil } from '../unknown-values.ts';
import type { History, Operation } from './operation.ts';
import type { ReadHistory } from './reader.ts';

type Versioned = readonly [version: number | null, value: unknown];

const isVersioned = (value: unknown): value is Versioned =>
  Array.isArray(value) &&
  value.length === 2 &&
  (value[0] === null || (Number.isInteger(value[0]) && value[0] >= 0));

/** A number that appears in a write's response but not in its request must be a version. */
function hasVersions(history: History): boolean {
  let returnsVersion = false;
  for (const { process, type, f, value } of history) {
    if (process === 'nemesis' || isNil(value)) continue;
    if (!isVersioned(value) || (type === 'invoke' && value[0] !== null)) return false;
    if (type === 'ok' && f !== 'read' && value[0] !== null) returnsVersion = true;
  }
  return returnsVersion;
}

const withoutVersion = (op: Operation): Operation =>
  op.process !== 'nemesis' && isVersioned(op.value) ? { ...op, value: op.value[1] } : op;

/** The history with plain values, and a warning, where they had versions. */
export function withoutVersions(read: ReadHistory): ReadHistory {
  if (!hasVersions(read.history)) return read;
  const message = `${read.file}: its values are [version value]; the values were checked, the versions were not`;
  return {
    ...read,
    history: read.history.map(withoutVersion),
    warnings: [...read.warnings, { kind: 'left-out', message }],
  };
}
