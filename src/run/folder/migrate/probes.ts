/**
 * Earlier releases recorded only the first and the last leader of a calm period, and required every
 * simulated system to keep its leader.
 */

import { isRecord } from '#packages/core/fields';

/** Returns a line of a stored `probes.jsonl` in today's format. */
export function migratedProbe(line: unknown): unknown {
  if (!isRecord(line) || line['kind'] !== 'idle' || 'elections' in line) return line;
  return { ...line, elections: Number(line['before'] !== line['after']), mustStay: true };
}
