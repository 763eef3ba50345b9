/**
 * Observes what each fault of an episode has affected, from its injection to its heal.
 *
 * That evidence decides whether the fault counts as tested. Its `observation` has counts, or a
 * `Miss` that says why nothing was affected. Its `strike` says which nodes were unavailable, and
 * how.
 */

import { linkText } from '#nemesis/links-around';
import { cutOff } from '#nemesis/schedule/strikes';
import { firstOptions, upgradeCounts } from '#nemesis/upgrade';
import { type Counts, type Miss, observed } from '#packages/core/observation';
import { type Fault, unsyncedIn } from '../explorer/faults.ts';
import type { Link } from '../explorer/links.ts';
import type { EpisodeNode } from '../explorer/node.ts';
import type { EpisodeState } from '../explorer/state.ts';
import { textOf } from '../payload.ts';
import type { Ended } from './fault-log.ts';

type Evidence = Omit<Ended, 'outcome' | 'endNs'>;

/** Returns the evidence of a fault. It is called when the fault heals. */
type Observe = () => Evidence;

const namesOf = (nodes: readonly EpisodeNode[]): string[] => nodes.map(({ name }) => name);

const missBecause = (what: string): Miss => ({
  cause: `${what} during the fault`,
  remedy: 'run more tests',
  mayBeChance: true,
});

const withoutPeers: Miss = {
  cause: 'in an episode it only affects the messages between nodes, and there is one node',
  remedy: 'test more nodes',
  isOptional: true,
};

/**
 * Returns a function that counts the messages that these links have not delivered yet, plus those
 * that are sent until it is called.
 */
function watchLinks(links: readonly Link[]): () => number {
  const before = links.map(
    ({ messages }) => messages.findLastIndex((one) => one.deliveries > 0) + 1,
  );
  return () => links.reduce((sum, { messages }, i) => sum + messages.length - (before[i] ?? 0), 0);
}

function watchPartition({ cuts: all }: Fault, state: EpisodeState): Observe {
  const blocked = watchLinks(all.map(([from, to]) => state.links.of(from, to)));
  const members = namesOf(state.nodes.filter((one) => one.starts > 0 && !one.isDecommissioned));
  const cuts = all
    .map(([from, to]) => ({ from: from.name, to: to.name }))
    .filter(({ from, to }) => members.includes(from) && members.includes(to));
  return () => ({
    cuts,
    detail: { style: 'drop', cut: cuts.map(linkText) },
    strike: { kind: 'cut', nodes: cutOff(members, cuts) },
    observation: observed(
      { 'messages blocked': blocked() },
      missBecause('no message was sent on its links'),
    ),
  });
}

export const unsyncedBytesOf = ({ disk }: EpisodeNode): number =>
  disk.unsynced.reduce((sum, { record }) => sum + textOf(record).length, 0);

function watchCrash({ spec, nodes }: Fault): Observe {
  const strike = { kind: 'killed', nodes: namesOf(nodes) } as const;
  const used = nodes.filter(({ disk }) => disk.durable.length + disk.unsynced.length > 0);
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

/**
 * The evidence names the options with which each node restarts, as for an upgrade in a schedule.
 */
function watchUpgrade({ nodes }: Fault, { setup }: EpisodeState): Observe {
  const restarted = Object.fromEntries(
    nodes.map(({ name, options }) => [name, options === setup.options ? firstOptions : options]),
  );
  return () => ({
    detail: { restarted },
    strike: { kind: 'killed', nodes: namesOf(nodes) },
    observation: { kind: 'observed', counts: upgradeCounts(restarted) },
  });
}

/**
 * Starts to observe a fault, and must be called before the fault takes effect. `writes` returns how
 * many writes the given nodes have made so far.
 */
export function watchFault(
  fault: Fault,
  state: EpisodeState,
  writes: (nodes: readonly EpisodeNode[]) => number,
): Observe {
  const { spec, nodes } = fault;
  const observeStrike =
    (kind: 'paused' | 'clock' | 'no-clients', label: string): Observe =>
    () => ({
      strike: { kind, nodes: namesOf(nodes) },
      observation: { kind: 'observed', counts: { [label]: nodes.length } },
    });
  if (spec.kind === 'partition') return watchPartition(fault, state);
  if (spec.kind === 'upgrade') return watchUpgrade(fault, state);
  if (unsyncedIn(spec)) return watchCrash(fault);
  if (spec.kind === 'pause') return observeStrike('paused', 'nodes paused');
  if (spec.kind === 'clock') return observeStrike('clock', 'clocks changed');
  if (spec.kind === 'client-cut') return observeStrike('no-clients', 'client routes changed');
  if (spec.kind === 'disk') {
    const before = writes(nodes);
    return () => ({
      observation: observed(
        { 'syncs delayed': writes(nodes) - before },
        missBecause('nothing was written'),
      ),
    });
  }
  const { links } = state;
  const linksOfTargets = nodes.flatMap((node) =>
    state.nodes.flatMap((peer) =>
      peer === node ? [] : [links.of(node, peer), links.of(peer, node)],
    ),
  );
  const total = (): number =>
    linksOfTargets.reduce((sum, { messages }) => sum + messages.length, 0);
  const before = total();
  // Only started nodes count, because an episode also has spare nodes, which may never start.
  const hasPeers = (): boolean => state.nodes.filter(({ starts }) => starts > 0).length > 1;
  return () => ({
    observation: observed(
      { 'messages sent': total() - before },
      hasPeers() ? missBecause('no message was sent on its links') : withoutPeers,
    ),
  });
}
