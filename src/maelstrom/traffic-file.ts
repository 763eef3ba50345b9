/** The counts of messages of a run, in its folder. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';

export const trafficFile = 'messages.json';

const schema = z.strictObject({
  /** Sent by nodes and services to each other, lost ones included. */
  servers: z.number(),
  /** Sent by clients or to them. */
  clients: z.number(),
  /** Sent by nodes to other nodes. */
  betweenNodes: z.number(),
  /** Dropped or held by a partition. */
  dropped: z.number(),
  /** Lost on a lossy link. */
  lost: z.number(),
  /** Only with the options `duplicates` and `reordered`. */
  duplicated: z.number().optional(),
  reordered: z.number().optional(),
  /** Delivered messages. */
  received: z.object({ clients: z.number(), servers: z.number() }).optional(),
  /** The fields of responses to clients, as `type.field`. */
  responseFields: z.array(z.string()).optional(),
});
export type Traffic = z.infer<typeof schema>;

/** Undefined where there is none, or it is damaged. */
export function readTraffic(folder: string): Traffic | undefined {
  try {
    return schema.parse(JSON.parse(readFileSync(join(folder, trafficFile), 'utf8')));
  } catch {
    return undefined;
  }
}
