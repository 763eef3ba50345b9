/** The leader failure modes of `dissent failover`, by the names that objectives use. */

import type { FaultSpec } from '#nemesis/schedule/schedule';
import { BadInput } from '#packages/core/errors';
import { faultInWords } from '#reports/kit/fault-sentence';

const slowMs = 500;

const ways = {
  kill: { kind: 'kill' },
  pause: { kind: 'pause' },
  'power-loss': { kind: 'power-loss' },
  partition: { kind: 'partition' },
  'partition-out': { kind: 'partition', direction: 'out' },
  'partition-in': { kind: 'partition', direction: 'in' },
  'slow-disk': { kind: 'disk', mode: 'slow', fsyncMs: slowMs },
  'slow-link': { kind: 'slow-link', latencyMs: slowMs, jitterMs: 0 },
  transfer: { kind: 'transfer' },
} as const satisfies Record<string, FaultSpec>;

export const wayNames: readonly string[] = Object.keys(ways);

/** Throws BadInput for an unknown failure mode. */
export function faultOf(way: string): FaultSpec {
  const fault = new Map<string, FaultSpec>(Object.entries(ways)).get(way);
  if (fault !== undefined) return fault;
  throw new BadInput(
    `"${way}" is not a leader failure mode; there are: ${wayNames.join(', ')}.\nnext: see docs/failover.md`,
  );
}

/** `the leader is killed` */
export function wayInWords(way: string): string {
  const { kind, ...parameters } = faultOf(way);
  if (kind === 'transfer') return 'the leader transfers leadership';
  return faultInWords(kind, { who: 'the leader', isOne: true }, { kind, ...parameters });
}
