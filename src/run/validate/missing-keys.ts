/**
 * Detects a user's client that returns a default, such as "" or 0, for a missing key, for which the
 * checkers would blame the server. The probe follows the history, and only one that has such a
 * read: 0 is right for a counter, and an earlier request would change the test.
 */

import { notAnAnswer } from '#checkers/answers';
import { Undecided } from '#packages/core/errors';
import type { History, Invocation } from '#packages/core/history/operation';
import { shown } from '#packages/core/shape';
import { accessesOf } from '#workloads/accesses';
import type { Session } from '../../system-kind/system.ts';
import type { TestSpec } from '../spec/spec.ts';

const unusedKey = 'never-written';
const timeoutMs = 3000;

/** Keys are missing at the start of a run, so this much of its history suffices. */
const operationsMax = 20_000;

const isDefault = (value: unknown): boolean =>
  typeof value === 'string' || ['0', '-1', 'false', '[]', '{}'].includes(shown(value));

interface Suspect {
  readonly node: string;
  /** Whether this value of a missing key explains the result. */
  isExplainedBy(value: unknown): boolean;
}

/** The first malformed result or read of an unwritten default, unless some read returns null. */
function suspectIn(history: History): Suspect | undefined {
  const hasRegisters = history.some((op) => accessesOf(op).some(([f]) => f === 'w'));
  const written = new Set<string>();
  let suspect: Suspect | undefined;
  for (const op of history) {
    const { type, error, node = '' } = op;
    if (error?.startsWith(notAnAnswer)) {
      suspect ??= { node, isExplainedBy: (value) => error === notAnAnswer + shown(value) };
    }
    for (const [f, key, value] of accessesOf(op)) {
      if (f === 'r' && type !== 'ok') continue;
      if (f === 'r' && value === null) return undefined;
      if (!isDefault(value)) continue;
      const entry = JSON.stringify([key, value]);
      if (f === 'w') written.add(entry);
      else if (!written.has(entry) && (hasRegisters || typeof value === 'string')) {
        // With padded values, the history has a description in place of an unknown string.
        suspect ??= { node, isExplainedBy: (found) => typeof found === typeof value };
      }
    }
  }
  return suspect;
}

type Clients = Pick<Session, 'connect' | 'marker'>;

/** Null also if the key could not be read. */
async function readUnusedKey(system: Clients, node: string): Promise<unknown> {
  const read = system.marker?.read as Invocation | undefined;
  if (read === undefined || accessesOf(read).length === 0) return null;
  const request = Array.isArray(read.value)
    ? { ...read, value: [['r', unusedKey, null]] }
    : { ...read, key: unusedKey };
  const connection = system.connect(node);
  const outcome = await connection.call(request, timeoutMs).finally(() => connection.close());
  return outcome.kind === 'ok'
    ? (accessesOf({ ...request, value: outcome.result })[0]?.[2] ?? null)
    : null;
}

/**
 * Throws Undecided if the history suggests, and a read of an unused key confirms, that the user's
 * client returns a default value for a missing key.
 */
export async function refuseDefaultValues(
  spec: TestSpec,
  history: History,
  system: Clients,
): Promise<void> {
  const { systemFile, workloadFile, workloadOptions, operations, schedule } = spec;
  const { init = null, initFromFirstRead } = workloadOptions;
  // Shrinking may have removed the reads that returned null before a fault broke the server.
  const isShrunk = operations !== undefined && schedule.length > 0;
  if (!systemFile || workloadFile || isShrunk || init !== null || initFromFirstRead) return;
  const suspect = suspectIn(history.slice(0, operationsMax));
  if (suspect === undefined) return;
  const value = await readUnusedKey(system, suspect.node);
  if (value === null || !suspect.isExplainedBy(value)) return;
  throw new Undecided(
    `${systemFile}: the client returned ${shown(value)} for the key "${unusedKey}", which was never written.\n` +
      'next: return null for a missing key (for YAML requests, add client.read.missing). ' +
      'If every key starts with this value, set the workload option `init`',
  );
}
