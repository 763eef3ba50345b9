/**
 * The traffic between nodes since the heal. It is recorded in the history as evidence if the
 * cluster does not recover.
 */

import { z } from 'zod';
import { remarksIn } from '#packages/core/history/long';
import type { History } from '#packages/core/history/operation';
import type { LivenessEvidence } from '#reports/run/results';
import type { Control, Stage } from '../../../system-kind/stage.ts';
import type { LinkTraffic } from '../../../system-kind/system.ts';

/** The `f` of the remark that records the traffic on each link. */
export const trafficRemark = 'link-traffic';

export interface TrafficMeter {
  start(): void;
  /** Records the traffic since `start`, if the network counts it. */
  record(): Promise<void>;
}

/**
 * Returns a meter that records the traffic between the nodes as a remark in the history. `all`
 * includes the nodes that may join or have left.
 */
export function trafficMeter(
  { system }: Stage,
  control: Control,
  all: readonly string[],
): TrafficMeter {
  // Missing evidence must not replace the verdict with a harness failure.
  const read = () => system.linkTraffic?.().catch(() => undefined);
  let started: Promise<LinkTraffic | undefined> | undefined;
  return {
    start() {
      started = read();
    },
    async record() {
      const [before, after] = await Promise.all([started, read()]);
      if (before === undefined || after === undefined) return;
      const sentOn = (link: string): number =>
        (after.sent.get(link) ?? 0) - (before.sent.get(link) ?? 0);
      // A removed node may be the cause of a stall.
      const senders = all.filter((from) => all.some((to) => sentOn(`${from}->${to}`) > 0));
      const nodes = [...new Set([...system.world.nodes, ...senders])];
      const links = nodes.flatMap((from) =>
        nodes
          .filter((to) => to !== from)
          .map((to) => ({ from, to, sent: sentOn(`${from}->${to}`) })),
      );
      control.remark({ f: trafficRemark, value: { unit: after.unit, links } });
    },
  };
}

const trafficSchema = z.object({
  unit: z.enum(['byte', 'message']),
  links: z.array(z.object({ from: z.string(), to: z.string(), sent: z.number() })),
});

/** Returns the traffic that `trafficMeter` has recorded in a history, if any. */
export const trafficIn = (history: History): LivenessEvidence['traffic'] =>
  trafficSchema.safeParse(remarksIn(history).find(({ f }) => f === trafficRemark)?.value).data;
