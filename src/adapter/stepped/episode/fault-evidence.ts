/** Observes what each fault of an episode has affected, from its injection to its heal. */

import { linkText } from '#nemesis/links-around';
import { cutOff } from '#nemesis/schedule/strikes';
import { firstOptions, upgradeCounts } from '#nemesis/upgrade';
import { type Counts, type Miss, observed } from '#packages/core/observation';
import { type Fault, unsyncedIn } from '../explorer/faults.ts';
import type { Link } from '../explorer/links.ts';
import type { WorldNode } from '../explorer/node.ts';
import type { World } from '../explorer/world.ts';
import { textOf } from '../payload.ts';
import type { Ended } from './fault-log.ts';

type Evidence = Omit<Ended, 'outcome' | 'endNs'>;

/** Called at the heal. */
type Observe = () => Evidence;

const namesOf = (nodes: readonly WorldNode[]): string[] => nodes.map(({ name }) => name);

const unused = (what: string): Miss => ({
  cause: `${what} during the fault`,
  remedy: 'run more tests',
  mayBeChance: true,
});

const withoutPeers: Miss = {
  cause: 'in an episode it only affects the messages between nodes, and there is one node',
  remedy: 'test more nodes',
  isOptional: true,
};

/** Counts the messages that these links had yet to deliver, and those sent until the call. */
function watchLinks(links: readonly Link[]): () => number {
  const before = links.map(
    ({ messages }) => messages.findLastIndex((one) => one.deliveries > 0) + 1,
  );
  return () => links.reduce((sum, { messages }, i) => sum + messages.length - (before[i] ?? 0), 0);
}

function watchPartition({ cuts: all }: Fault, world: World): Observe {
  const blocked = watchLinks(all.map(([from, to]) => world.links.of(from, to)));
  const members = namesOf(world.nodes.filter((one) => one.starts > 0 && !one.isDecommissioned));
  const cuts = all
    .map(([from, to]) => ({ from: from.name, to: to.name }))
    .filter(({ from, to }) => members.includes(from) && members.includes(to));
  return () => ({
    cuts,
    detail: { style: 'drop', cut: cuts.map(linkText) },
    strike: { kind: 'cut', nodes: cutOff(members, cuts) },
    observation: observed(
      { 'messages blocked': blocked() },
      unused('no message was sent on its links'),
    ),
  });
}

export const unsyncedBytesOf = ({ unsynced }: WorldNode): number =>
  unsynced.reduce((sum, { record }) => sum + textOf(record).length, 0);

function watchCrash({ spec, nodes }: Fault): Observe {
  const strike = { kind: 'killed', nodes: namesOf(nodes) } as const;
  const used = nodes.filter(({ durable, unsynced }) => durable.length + unsynced.length > 0);
  const bytes = used.reduce((sum, node) => sum + unsyncedBytesOf(node), 0);
  const counts: Counts =
    spec.kind === 'kill'
      ? { 'nodes killed': nodes.length }
      : { 'disks in use': used.length, 'bytes at risk': bytes };
  const unwritten: Miss = {
    cause: `${strike.nodes.join(', ')} had written nothing`,
    remedy: 'if its state is in memory by design, set `excludeFaults: [power-loss]`',
    isOptional: true,
  };
  return () => ({ strike, observation: observed(counts, unwritten) });
}

/** Like the fault of a schedule, it names the options with which each node restarts. */
function watchUpgrade({ nodes }: Fault, { setup }: World): Observe {
  const restarted = Object.fromEntries(
    nodes.map(({ name, options }) => [name, options === setup.options ? firstOptions : options]),
  );
  return () => ({
    detail: { restarted },
    strike: { kind: 'killed', nodes: namesOf(nodes) },
    observation: { kind: 'observed', counts: upgradeCounts(restarted) },
  });
}

/** Call it before the fault takes effect. `writes` counts those of some nodes so far. */
export function watchFault(
  fault: Fault,
  world: World,
  writes: (nodes: readonly WorldNode[]) => number,
): Observe {
  const { spec, nodes } = fault;
  const at =
    (kind: 'paused' | 'clock' | 'no-clients', label: string): Observe =>
    () => ({
      strike: { kind, nodes: namesOf(nodes) },
      observation: { kind: 'observed', counts: { [label]: nodes.length } },
    });
  if (spec.kind === 'partition') return watchPartition(fault, world);
  if (spec.kind === 'upgrade') return watchUpgrade(fault, world);
  if (unsyncedIn(spec)) return watchCrash(fault);
  if (spec.kind === 'pause') return at('paused', 'nodes paused');
  if (spec.kind === 'clock') return at('clock', 'clocks changed');
  if (spec.kind === 'client-cut') return at('no-clients', 'client routes changed');
  if (spec.kind === 'disk') {
    const before = writes(nodes);
    return () => ({
      observation: observed(
        { 'syncs delayed': writes(nodes) - before },
        unused('nothing was written'),
      ),
    });
  }
  const { links } = world;
  const around = nodes.flatMap((node) =>
    world.nodes.flatMap((peer) =>
      peer === node ? [] : [links.of(node, peer), links.of(peer, node)],
    ),
  );
  const total = (): number => around.reduce((sum, { messages }) => sum + messages.length, 0);
  const before = total();
  // The world also has spare nodes, which may never start.
  const hasPeers = (): boolean => world.nodes.filter(({ starts }) => starts > 0).length > 1;
  return () => ({
    observation: observed(
      { 'messages sent': total() - before },
      hasPeers() ? unused('no message was sent on its links') : withoutPeers,
    ),
  });
}
