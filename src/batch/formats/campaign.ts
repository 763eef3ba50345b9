/** `campaign.json`: the result of every run of a campaign, small enough to keep and to merge. */

import { z } from 'zod';
import { formatFields } from '#packages/core/format-fields';
import { hitRoles } from '#packages/core/metrics/coverage';
import { shardSchema } from './campaign-shards.ts';
import { coverageFields } from './hunt-coverage.ts';
import { huntResultSchema } from './hunt-result.ts';

const ms = z.number().nullable();

const faultSchema = z.strictObject({
  kind: z.string(),
  target: z.string(),
  /** Whom it affected, as a comparison says it: `leader cut off`. Without it, `hit` counts. */
  role: z.string().optional(),
  /** The fault as it was scheduled. */
  parameters: z.record(z.string(), z.unknown()).optional(),
  /** Identifies an injection across the systems that ran the same schedule. */
  firing: z.string(),
  outcome: z.enum(['installed', 'skipped', 'aborted', 'failed']),
  /** The roles of the affected nodes. */
  hit: z.array(z.enum(hitRoles)),
  lostMs: ms,
  readDowntimeMs: ms.optional(),
  writeDowntimeMs: ms.optional(),
  /** The longest of these three by phase. Omitted if the system's events do not show them. */
  phases: z.record(z.string(), z.number()).optional(),
  detectionMs: ms,
  timeToFirstOkMs: ms,
  recoveryMs: ms,
  /** Omitted if the baseline before the fault was too short. */
  degradedMs: ms.optional(),
  /** Omitted if the nodes do not report their commit index. */
  catchUpMs: ms.optional(),
  unavailableMs: z.number(),
});
export type CampaignFault = z.infer<typeof faultSchema>;

export const campaignRunSchema = z.strictObject({
  system: z.string(),
  group: z.string(),
  workload: z.string(),
  seed: z.number().int(),
  /** Seconds of workload. */
  seconds: z.number(),
  /** Relative to the campaign's folder; omitted if it was not kept. */
  folder: z.string().optional(),
  /** As of `dissent test`; 255 when the harness failed. */
  exitCode: z.number().int(),
  reasons: z.array(z.string()),
  /** Of a failed run: the first line of its report. */
  headline: z.string().optional(),
  /** Of a failed run: its distinct failures, the new ones first. */
  signatures: coverageFields.signatures,
  /** All its failures are known, so it does not affect the campaign's verdict. */
  known: z.literal(true).optional(),
  counts: z.strictObject({ ok: z.number(), fail: z.number(), info: z.number() }),
  availability: z.number(),
  longestOutageMs: z.number(),
  /** The run's own outage threshold. */
  outageThresholdMs: z.number().optional(),
  /** The downtime at thresholds from `fromMs` on. Omitted if the user set the threshold. */
  byThreshold: z
    .array(
      z.strictObject({
        fromMs: z.number(),
        availability: z.number(),
        longestOutageMs: z.number(),
        faults: z.array(
          faultSchema.pick({
            lostMs: true,
            readDowntimeMs: true,
            writeDowntimeMs: true,
            phases: true,
            unavailableMs: true,
          }),
        ),
      }),
    )
    .optional(),
  leaderChanges: z.number(),
  /** The host, or Dissent's clients or proxies, lacked CPU time. */
  isSaturated: z.literal(true).optional(),
  /** In the time without faults. */
  faultFree: z.strictObject({ latencyP50Ms: ms, messagesPerOp: ms, fsyncsPerOp: ms }).optional(),
  faults: z.array(faultSchema),
  claims: coverageFields.claims,
  /** The names of its untested claims, if nothing else makes the run inconclusive. */
  missed: z.array(z.string()).optional(),
  /** The program's reachability assertions: 1 if reached. Omitted if it has none. */
  reached: z.record(z.string(), z.number()).optional(),
  /** Of a failure: the file that replays it, relative to the campaign's folder. */
  repro: z.string().optional(),
  /** Of a harness failure, which leaves no folder to replay: the command that repeats the run. */
  command: z.string().optional(),
  /** The size after shrinking. Omitted if no smaller test failed. */
  shrunk: z.strictObject({ faults: z.number().int(), operations: z.number().int() }).optional(),
  /** How often the repro was repeated, and failed in the same way. */
  again: z.strictObject({ runs: z.number().int(), failed: z.number().int() }).optional(),
  /** Its repro repeats the faults that preceded the failure. */
  amplified: z.boolean().optional(),
});
export type CampaignRun = z.infer<typeof campaignRunSchema>;

export const campaignHuntSchema = z.strictObject({
  group: z.string(),
  /** The command that repeats it, without its seeds. */
  command: z.string().optional(),
  /** Paths in it are relative to the campaign's folder. */
  result: huntResultSchema,
});
export type CampaignHunt = z.infer<typeof campaignHuntSchema>;

/** The replay of an earlier campaign's repro. */
export const campaignReplaySchema = z.strictObject({
  system: z.string(),
  world: z.enum(['sim', 'real']),
  /** Relative to this campaign's folder. */
  repro: z.string(),
  /** Empty if it is unknown. */
  signature: z.string(),
  /** When the campaign that found it started, in which group it did, and its `testDigest`. */
  foundAt: z.string(),
  group: z.string(),
  testDigest: z.string().optional(),
  status: z.enum(['passed', 'known', 'failed', 'inconclusive', 'not-run', 'error']),
  /**
   * That of its failure if it still fails, and 2 if it got no result. It is 0 if this campaign
   * could not have found it, or if its file was deleted.
   */
  exitCode: z.int(),
  detail: z.string(),
});
export type CampaignReplay = z.infer<typeof campaignReplaySchema>;

export const campaignSchema = z.strictObject({
  ...formatFields,
  kind: z.literal('dissent-campaign'),
  version: z.literal(1),
  systems: z.array(z.string()),
  startedAt: z.string(),
  /** The budget and the actual duration, summed over shards. */
  minutes: z.number(),
  seconds: z.number(),
  seed: z.number().int(),
  /** The shards that it contains. */
  shards: z.array(shardSchema).min(1),
  /** A merged campaign is conclusive only with all of its shards. */
  merged: z.boolean(),
  /**
   * The groups of faults that a merged campaign must contain; omitted: those that its shards name.
   */
  expectedGroups: z.array(z.string()).optional(),
  /** True until its end is recorded, so also while it runs and after it was killed. */
  interrupted: z.boolean(),
  command: z.string(),
  /** Identifies the options of its tests. Omitted if its shards differ. */
  testDigest: z.string().optional(),
  /** Identifies the code under test. Omitted for built-in algorithms. */
  programDigest: z.string().optional(),
  /** The cells that got no time, such as `real raft clocks`. */
  notRun: z.array(z.string()),
  /** If there are any: the same campaign with more time. */
  longerCommand: z.string().optional(),
  runs: z.array(campaignRunSchema),
  hunts: z.array(campaignHuntSchema),
  /** Omitted if no earlier campaign had an open repro. */
  replayed: z.array(campaignReplaySchema).optional(),
});
export type Campaign = z.infer<typeof campaignSchema>;
