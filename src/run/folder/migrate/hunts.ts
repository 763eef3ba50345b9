/**
 * Converts stored hunts. They once had the flag `--guided` with counts of states, and failures
 * without `evidence`, whose steps exist only as text.
 */

import { isRecord } from '#packages/core/fields';

const withoutFlag = (command: unknown): unknown => {
  if (typeof command === 'string') return command.replace(/ --guided(?= |$)/, '');
  return Array.isArray(command) ? command.filter((word) => word !== '--guided') : command;
};

/** A step that is no part of the proof was indented further. */
const isContext = (line: string): boolean => /^ *(?:[\d.]+ s {4}|… \d+ more$)/.test(line);

const evidenceLinesMax = 6;

/**
 * A summary shows only the start of an explanation, where steps of context would displace the
 * violating step. Such a failure gets `evidence` without the earliest of those steps.
 */
function withEvidence(failure: unknown): unknown {
  if (!isRecord(failure) || 'evidence' in failure) return failure;
  const lines = String(failure['explanation']).split('\n');
  let excess = lines.length - evidenceLinesMax;
  const kept = lines.filter((line) => !isContext(line) || excess-- <= 0);
  if (kept.length === lines.length) return failure;
  return { ...failure, evidence: kept.slice(0, evidenceLinesMax) };
}

/** The fields in which campaigns and batches nest the results of hunts. */
const nesting = ['hunts', 'hunt', 'result'];

/** Converts each hunt that a document has, and each command of one. */
export function withMigratedHunts(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withMigratedHunts);
  if (!isRecord(value)) return value;
  const { guidance: _counts, ...rest }: Record<string, unknown> = value;
  if ('command' in rest) rest['command'] = withoutFlag(rest['command']);
  if (isRecord(rest['asked'])) {
    const { guided: _flag, ...asked } = rest['asked'];
    rest['asked'] = asked;
  }
  // A run's `failures` have another schema, and the result of a run has no `virtualSeconds`.
  if ('virtualSeconds' in rest && Array.isArray(rest['failures']))
    rest['failures'] = rest['failures'].map(withEvidence);
  for (const field of nesting) if (field in rest) rest[field] = withMigratedHunts(rest[field]);
  return rest;
}
