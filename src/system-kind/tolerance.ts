/** The outages that a system is designed to serve through, and the checks that cause them. */

import { z } from 'zod';

/**
 * `minority`: any nodes that leave a quorum. `backups`: the same, but not the primary. `none`: it
 * needs every node. A number: any nodes up to that many.
 */
export const toleranceSchema = z.union([z.enum(['minority', 'backups', 'none']), z.int().min(0)]);
export type Tolerance = z.infer<typeof toleranceSchema>;

/**
 * What a test may do to its healed cluster at the end (docs/liveness.md), in this order:
 * restarts come last, because they clear whatever the faults have left stuck in memory.
 * `survivors` begins with the heal itself.
 */
export const finalChecks = [
  'survivors',
  'idle',
  'replication',
  'pauses',
  'isolation',
  'transfers',
  'reconfiguration',
  'failover',
  'long-outage',
] as const;
export type FinalCheck = (typeof finalChecks)[number];

/** The faults of the final outages, each with the remarks on its nodes at its start and end. */
export const outageRemarks = {
  kill: ['killed', 'restarted'],
  pause: ['paused', 'resumed'],
  partition: ['isolated', 'reconnected'],
} as const;
export type OutageFault = keyof typeof outageRemarks;

interface Checked {
  readonly finalChecks?: readonly string[] | undefined;
  readonly sim?: { readonly finalChecks?: readonly string[] } | undefined;
}

/** The simulator option of built-in algorithms can also name `reconfiguration`. */
export const finalChecksOf = ({ finalChecks: named, sim }: Checked): readonly FinalCheck[] =>
  finalChecks.filter((name) => named?.includes(name) === true || sim?.finalChecks?.includes(name));
