/** Regions: where the nodes and clients of a test are, and the round-trip times between those places. */

import { z } from 'zod';

const limits = { regions: 64, rttMs: 10_000, placements: 1000 } as const;

const name = z.string();
const placement = z.array(name).min(1).max(limits.placements);
const ms = z.number().min(0).max(limits.rttMs);

const fields = z.strictObject({
  /** The region of each node, in order. The list repeats, so it fits any cluster size. */
  nodes: placement,
  /** The same for clients, which then use the nearest nodes. By default, each client is in the region of its node. */
  clients: placement.optional(),
  /** By pair of regions, in either order. Within a region, it is 0 by default. */
  rttMs: z.record(name, z.record(name, ms)),
  /** A uniformly distributed delay of up to this much is added to each delayed message between nodes. */
  jitterMs: ms.optional(),
});
export type Regions = z.infer<typeof fields>;

const own = <T>(record: Readonly<Record<string, T>> | undefined, key: string): T | undefined =>
  record !== undefined && Object.hasOwn(record, key) ? record[key] : undefined;

const stated = ({ rttMs }: Regions, from: string, to: string) => own(own(rttMs, from), to);

export const rttBetween = (regions: Regions, a: string, b: string): number =>
  stated(regions, a, b) ?? stated(regions, b, a) ?? 0;

/** The regions that have nodes or clients. */
export const regionNames = ({ nodes, clients = [] }: Regions): readonly string[] => [
  ...new Set([...nodes, ...clients]),
];

function problemIn(regions: Regions): string | undefined {
  const names = regionNames(regions);
  if (names.length > limits.regions) return `there are more than ${limits.regions} regions`;
  // As in the targets of faults.
  const odd = names.find((one) => !/^[a-z][a-z0-9-]{0,39}$/.test(one));
  if (odd !== undefined) {
    return `the name ${JSON.stringify(odd.slice(0, 60))} must have up to 40 lower-case letters, digits and dashes, and begin with a letter`;
  }
  for (const a of new Set(regions.nodes)) {
    for (const b of names) {
      const [there, back] = [stated(regions, a, b), stated(regions, b, a)];
      if (a !== b && (there ?? back) === undefined)
        return `rttMs lacks the round-trip time between ${a} and ${b}`;
      if ((there ?? back) !== (back ?? there))
        return `rttMs has two round-trip times between ${a} and ${b}: ${there} and ${back}`;
    }
  }
  return undefined;
}

export const regionsSchema = fields.superRefine((regions, context) => {
  const message = problemIn(regions);
  if (message !== undefined) context.addIssue({ code: 'custom', message });
});

/** `firstNode` is the number in the name of the first node. Nodes that join later continue the sequence. */
export const regionOfNode = ({ nodes }: Regions, node: string, firstNode = 1): string =>
  nodes[(Number(node.slice(1)) - firstNode) % nodes.length] as string;

/** Of any node to another or to a client, with jitter; 0 without regions. */
export function longestRttMs(regions: Regions | undefined): number {
  if (regions === undefined) return 0;
  const names = regionNames(regions);
  const all = [...new Set(regions.nodes)].flatMap((a) =>
    names.map((b) => rttBetween(regions, a, b)),
  );
  return Math.max(...all) + 2 * (regions.jitterMs ?? 0);
}

/** Raises a default or generated timeout to one that covers a request with retries across these regions. */
export const timeoutAcross = (regions: Regions | undefined, timeoutMs: number): number =>
  Math.max(timeoutMs, Math.ceil(10 * longestRttMs(regions)));
