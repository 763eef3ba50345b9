/** The simulated network and disks. Part of a test's description, so that a run can be repeated. */

import { z } from 'zod';

export const ms = z.number().min(0).max(60_000);
const share = z.number().min(0).max(1);
export const spread = z
  .strictObject({ min: ms, mean: ms })
  .refine(({ min, mean }) => mean >= min, { message: 'mean must not be below min' });

const sitesSchema = z
  .strictObject({ from: share, to: share })
  .refine(({ from, to }) => to > from, { message: 'to must be above from' });
export type StallSites = z.infer<typeof sitesSchema>;

export const allSites: StallSites = { from: 0, to: 1 };

/** The sites of source lines form this many equal ranges. See `line-sites.ts`. */
export const lineClasses = 4;

/** As in `dissent_stalls.go`. */
export const stallGroups = 256;

const goroutinesSchema = z.strictObject({
  yields: share
    .default(0.02)
    .describe('fraction of lock and channel operations before which another goroutine runs'),
  stalls: share.default(0).describe('fraction of them before which the goroutine sleeps'),
  stallMs: spread.default({ min: 0, mean: 10 }).describe('duration of such a sleep'),
  sites: sitesSchema
    .exactOptional()
    .describe('limits stalls to the call paths whose hash, from 0 to 1, is in this range'),
  lines: sitesSchema
    .exactOptional()
    .describe(
      'native threads with debug information stall at the source lines in this range instead, for the fraction `stalls` of the time',
    ),
  groups: z
    .array(
      z
        .int()
        .min(0)
        .max(stallGroups - 1),
    )
    .exactOptional()
    .describe(
      `limits an async node's stalls, each of which draws one of ${stallGroups} groups, to these; shrinking sets it`,
    ),
  atEveryCall: z
    .boolean()
    .exactOptional()
    .describe('native threads also switch at clock reads and log output, so logging changes a run'),
});
export type Goroutines = z.infer<typeof goroutinesSchema>;

export const defaultGoroutines: Goroutines = goroutinesSchema.parse({});

const isStartDate = (text: string): boolean =>
  z.union([z.iso.date(), z.iso.datetime()]).safeParse(text).success &&
  text >= '2002' &&
  text < '2100';

/** The defaults are a reliable network and a fast disk. */
export const environmentSchema = z.strictObject({
  clientRestartMs: ms
    .exactOptional()
    .describe(
      'least mean time between two restarts of client programs, until the faults are healed',
    ),
  startDate: z
    .string()
    .refine(isStartDate, 'a date from 2002 to 2099, as 2027-03-01 or 2027-03-01T12:00:00Z')
    .exactOptional()
    .describe("the date in UTC at which programs' clocks start; 2025-01-01 by default"),
  network: z
    .strictObject({
      transport: z
        .enum(['stream', 'datagram'])
        .default('stream')
        .describe(
          '`stream`: ordered connections, like TCP; `datagram`: messages can be lost, duplicated and reordered',
        ),
      latencyMs: spread
        .default({ min: 0.3, mean: 1 })
        .describe('one-way latency between nodes, with a tail of up to 7 times the mean'),
      loss: share
        .default(0)
        .describe('fraction of messages lost; a stream stalls as for a retransmission'),
      duplicates: share.default(0).describe('fraction of datagrams delivered twice'),
      lateDuplicates: share
        .exactOptional()
        .describe(
          'in the step loop: fraction of requests, role changes, restarts and applied entries at which a node gets old datagrams again',
        ),
      reordered: share.default(0).describe('fraction of datagrams delivered ten times later'),
      stragglers: share.default(0).describe('fraction of datagrams delayed by `stragglerMs`'),
      stragglerMs: spread
        .default({ min: 50, mean: 300 })
        .describe('delay of stragglers; about an election timeout, so that stale responses arrive'),
      bytesPerSecond: z
        .number()
        .min(1000)
        .exactOptional()
        .describe('outgoing bandwidth of each node; unlimited by default'),
      segmentBytes: z
        .int()
        .min(1)
        .max(65_536)
        .exactOptional()
        .describe(
          'TCP segment size, at which reads and writes may be cut short; by default 536 or 1448',
        ),
      stalledBufferBytes: z
        .int()
        .min(0)
        .exactOptional()
        .describe(
          'most bytes that a connection between nodes still accepts once a partition, a pause or a power loss stalls it; 0 or none leaves it the rest of its 2 MiB',
        ),
      clientLatencyMs: spread
        .default({ min: 0.2, mean: 0.5 })
        .describe('one-way latency between a client and its node'),
    })
    .prefault({}),
  disk: z
    .strictObject({
      fsyncMs: spread.default({ min: 0.2, mean: 0.6 }).describe('duration of one fsync'),
      atlas: z
        .enum(['bounded', 'off'])
        .default('bounded')
        .describe(
          '`bounded` skips corruption that no correct system could survive; `off` injects it, and violations are then expected',
        ),
      bytesPerSecond: z
        .number()
        .min(1000)
        .exactOptional()
        .describe(
          'disk throughput: an fsync waits for the bytes written before it; unlimited by default',
        ),
      maxTransferMs: ms
        .exactOptional()
        .describe('maximum time that `bytesPerSecond` adds to one write or fsync'),
      cutWrites: share
        .exactOptional()
        .describe(
          'fraction of `torn` power losses that leave the beginning of a write and all before it, which is otherwise a rare outcome',
        ),
    })
    .prefault({}),
  goroutines: goroutinesSchema
    .exactOptional()
    .describe('the scheduling of goroutines and native threads'),
});
export type Environment = z.infer<typeof environmentSchema>;
