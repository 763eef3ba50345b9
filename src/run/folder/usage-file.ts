/** The format of `usage.jsonl`. */

import { z } from 'zod';
import type { UsageSample } from '#packages/core/metrics/usage';

const counter = z.number().optional();

/** A line of `usage.jsonl`. */
export const usageSchema: z.ZodType<UsageSample> = z.object({
  timeNs: z.number(),
  nodes: z.record(
    z.string(),
    z.object({
      cpuMs: counter,
      peakMemoryBytes: counter,
      diskBytes: counter,
      fsyncs: counter,
      peerBytes: counter,
      peerMessages: counter,
    }),
  ),
  unattributedBytes: counter,
  harness: z
    .object({
      cores: z.number(),
      cpuMs: z.number(),
      eventLoopBusyMs: z.number(),
      hostBusyMs: z.number(),
      proxyCpuMs: counter,
      proxyBusyMs: z.record(z.string(), z.number()).optional(),
    })
    .optional(),
});
