/**
 * Holds a partial partition, and observes whether the cluster elects a leader that serves requests.
 */

import type { Schedule } from '#nemesis/schedule/schedule';
import { entriesOf, validateSchedule } from '#nemesis/schedule/validate';
import type { Node } from '#nemesis/world/world';
import { simulate } from '../../run/execute/simulate.ts';
import { buildSpec, nodeNames } from '../../run/spec/build-spec.ts';
import { classifyOutcome, type Outcome } from './outcome.ts';

/** The other durations are multiples of it. */
const electionTimeoutMs = 300;
/** The intended leader has been elected long before. */
const cutMs = 3000;
/** Longer than any election that terminates. */
export const heldMs = 100 * electionTimeoutMs;
/** The last part of it, which determines the outcome. */
const lateMs = 40 * electionTimeoutMs;

export interface Broken {
  readonly nodes: number;
  /** Leads when the links break. */
  readonly leader: Node;
  /** The links that remain, in both directions. */
  readonly links: readonly (readonly [Node, Node])[];
  /** A node that is killed at that moment. */
  readonly dead?: Node;
  /**
   * A node that is partitioned from the leader a little earlier than the others, and so misses some
   * writes.
   */
  readonly behind?: Node;
}

/** Initially slows the other nodes' clocks, so that only the intended leader campaigns. */
function scheduleOf({ nodes, leader, links, dead, behind }: Broken): Schedule {
  const names = nodeNames(nodes);
  const remains = (a: Node, b: Node): boolean =>
    links.some(([x, y]) => (x === a && y === b) || (x === b && y === a));
  const cuts = names.flatMap((a, i) =>
    names.slice(i + 1).flatMap((b) => (remains(a, b) ? [] : [[a, b]])),
  );
  const others = names.filter((node) => node !== leader).join(',');
  const cut = (pairs: readonly (readonly Node[])[], at: number) => ({
    at,
    for: 600_000,
    fault: { kind: 'partition', shape: 'graph', cuts: pairs },
    target: 'all',
  });
  const entries = [
    { at: 0, for: 1000, fault: { kind: 'clock', mode: 'drift', rate: 0.05 }, target: others },
    ...(behind === undefined ? [] : [cut([[behind, leader]], cutMs - 150)]),
    cut(cuts, cutMs),
    ...(dead === undefined
      ? []
      : [{ at: cutMs, for: 600_000, fault: { kind: 'kill' }, target: dead }]),
  ];
  return entriesOf(validateSchedule(entries, { nodes: names }));
}

/** Throws Error if the run is invalid: a fault did not take effect, or another node led. */
export async function holdLinks(
  broken: Broken,
  system: string,
  options: Readonly<Record<string, unknown>>,
  seed: number,
): Promise<Outcome> {
  const leaders: { readonly node: Node; readonly timeNs: number }[] = [];
  const spec = buildSpec(
    {
      system,
      systemOptions: { ...options, electionTimeoutMs },
      world: 'sim',
      schedule: scheduleOf(broken),
      nodes: broken.nodes,
      clients: 2 * broken.nodes,
      rate: 100,
      time: (cutMs + heldMs) / 1000,
    },
    seed,
  );
  const run = await simulate(spec, {
    observe: ({ ev, node, timeNs }) => {
      if (ev === 'becomeLeader') leaders.push({ node, timeNs });
    },
  });
  const before = leaders.findLast(({ timeNs }) => timeNs < cutMs * 1e6);
  const unfit = run.faults.find(({ outcome }) => outcome.kind !== 'installed');
  if (before?.node !== broken.leader || unfit !== undefined) {
    throw new Error(`${system}, seed ${seed}: ${before?.node} led, ${JSON.stringify(unfit)}`);
  }
  return classifyOutcome(
    run.history,
    leaders.map(({ timeNs }) => timeNs),
    { fromNs: cutMs * 1e6, untilNs: (cutMs + heldMs) * 1e6, lateNs: lateMs * 1e6 },
  );
}
