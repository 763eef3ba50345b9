/**
 * The moves of the adversary, which chooses the actions of an episode at random. A move plans a
 * fault or some requests around one target node, either at a random time or as a reaction to a
 * step. Moves rely only on the contract of stepped nodes, and assume no particular protocol.
 *
 * Durations are in beats, which are tenths of an election timeout.
 */

import type { FaultSpec } from '#nemesis/schedule/schedule';
import type { ActionQueue } from './action-queue.ts';
import type { EpisodeNode } from './node.ts';
import { operate } from './operator.ts';
import type { PendingMessages } from './pending-messages.ts';
import { backlogPerBeat, type Requests } from './requests.ts';
import { beatsPerTimeout, type Setup } from './setup.ts';

/** The parts of the adversary through which a move plans its actions. */
export interface MoveContext {
  readonly queue: ActionQueue;
  readonly messages: PendingMessages;
  readonly requests: Requests;
}

export interface Move {
  readonly weight: number;
  /** The share of episodes in which the move is enabled. The default is 0.6. */
  readonly share?: number;
  /** The move's weight when a profile draws the moves that depose a leader. */
  readonly deposes?: number;
  readonly isFault?: true;
  /** Whether the move gives a leader something to replicate. */
  readonly isWork?: true;
  /**
   * Whether the move, when it reacts to a step, is made before that step's writes are all durable.
   */
  readonly interruptsWrite?: true;
  isPossible(setup: Setup): boolean;
  make(context: MoveContext, node: EpisodeNode): void;
}

const allowsAnyOf =
  (...kinds: readonly string[]) =>
  ({ episode }: Setup): boolean =>
    kinds.some((kind) => episode.faults.includes(kind));

export const canPartition = (setup: Setup): boolean =>
  allowsAnyOf('partition')(setup) && setup.nodes.length > 1;
export const canCrash = allowsAnyOf('kill', 'power-loss');
const always = (): boolean => true;

/** Injects a partition after healing the current one, so that a majority is often connected. */
export function partition(
  queue: ActionQueue,
  shape: object,
  targets: readonly EpisodeNode[],
  beats = Infinity,
): void {
  queue.healAll('partition');
  queue.inject({ kind: 'partition', style: 'drop', ...shape }, targets, beats);
}

function isolate({ queue }: MoveContext, node: EpisodeNode): void {
  const direction = queue.rng.pick(['both', 'both', 'both', 'both', 'both', 'in', 'out']);
  partition(queue, { shape: 'isolate', direction }, [node]);
}

/**
 * Splits the cluster into a bare majority and the rest, or into halves. Alternatively, it separates
 * the nodes that `node` counts as voters from the others.
 */
function split({ queue }: MoveContext, node: EpisodeNode): void {
  const { rng, nodes } = queue;
  const voters = nodes.filter(({ name }) => node.members?.includes(name));
  if (voters.length > 0 && voters.length < nodes.length && rng.chance(0.5))
    return partition(queue, { shape: 'isolate' }, voters);
  const order = [node, ...rng.shuffled(nodes.filter((one) => one !== node))];
  const roundsUp = rng.chance(0.2);
  const side = order.slice(0, Math.floor((nodes.length + Number(roundsUp)) / 2));
  const isEven = 2 * side.length === nodes.length;
  partition(queue, { shape: isEven ? 'halves' : 'isolate' }, side);
}

/** Isolates a follower during a run of updates, so that it must catch up afterwards. */
function strand({ queue, requests }: MoveContext, node: EpisodeNode): void {
  const { rng, nodes, state } = queue;
  const followers = nodes.filter(({ role }) => role !== 'leader');
  if (followers.length === 0 || state.clients.updates === 0 || requests.backlog > 0) return;
  requests.backlog = Math.round(rng.between(5, 30));
  const beats = requests.backlog / backlogPerBeat + rng.between(2, beatsPerTimeout);
  const target = followers.includes(node) ? node : rng.pick(followers);
  partition(queue, { shape: 'isolate', direction: 'both' }, [target], beats);
}

/**
 * Splits the other nodes into two sides that both reach `node`. The quorums of the two sides then
 * intersect only in that node.
 */
export function bridge({ queue }: MoveContext, node: EpisodeNode): void {
  const others = queue.rng.shuffled(queue.nodes.filter((one) => one !== node));
  const side = others.splice(0, others.length >> 1);
  const cuts = side.flatMap((from) => others.map((to) => [from.name, to.name]));
  if (cuts.length > 0) partition(queue, { shape: 'graph', direction: 'both', cuts }, queue.nodes);
}

function cutLinks({ queue }: MoveContext): void {
  const { rng, nodes } = queue;
  const cuts = nodes.flatMap((from) =>
    nodes.filter((to) => to !== from && rng.chance(0.3)).map((to) => [from.name, to.name]),
  );
  if (cuts.length > 0) partition(queue, { shape: 'graph', direction: 'out', cuts }, nodes);
}

/**
 * Draws a kill or a power loss. With `losesWrites`, it is a power loss whenever the episode allows
 * one.
 */
export function crashOf(queue: ActionQueue, losesWrites = false): FaultSpec {
  const isKill =
    !queue.allows('power-loss') || (queue.allows('kill') && !losesWrites && queue.rng.chance(0.25));
  if (isKill) return { kind: 'kill' };
  return { kind: 'power-loss', unsynced: queue.rng.pick(['lost', 'lost', 'torn']) };
}

/**
 * Crashes the node, or sometimes all nodes. Most restart at once, while messages to their previous
 * process are still in flight.
 */
function crash({ queue }: MoveContext, node: EpisodeNode): void {
  const { rng, nodes } = queue;
  const targets = rng.chance(0.1) ? nodes : [node];
  const staysDown = targets.length === 1 && rng.chance(0.3) && nodes.every(({ isUp }) => isUp);
  queue.inject(
    crashOf(queue, node.held !== undefined),
    targets,
    staysDown ? rng.between(2, 4 * beatsPerTimeout) : 0,
  );
}

/** Heals all crashes and partitions, and crashes the node for one to four election timeouts. */
function outage({ queue }: MoveContext, node: EpisodeNode): void {
  queue.healAll('kill', 'power-loss', 'partition');
  queue.inject(crashOf(queue), [node], queue.rng.between(1, 4) * beatsPerTimeout);
}

/**
 * Takes the next node through a rolling upgrade or its rollback. The direction reverses once all
 * nodes have the same build, and sometimes earlier.
 */
function upgrade({ queue }: MoveContext, node: EpisodeNode): void {
  const { rng, nodes, state } = queue;
  const running = nodes.filter(({ isUp }) => isUp);
  const nodesToSwitch = () =>
    running.filter(({ options }) => (options === state.setup.options) !== queue.rollsBack);
  if (nodesToSwitch().length === 0 || rng.chance(0.15)) queue.rollsBack = !queue.rollsBack;
  const next = nodesToSwitch().includes(node) ? node : rng.pick(nodesToSwitch());
  if (next)
    queue.inject(
      { kind: 'upgrade' },
      [next],
      rng.chance(0.7) ? 0 : rng.between(2, beatsPerTimeout),
    );
}

function pause({ queue }: MoveContext, node: EpisodeNode): void {
  queue.healAll('pause');
  if (queue.rng.chance(0.5)) queue.healAll('partition');
  queue.inject({ kind: 'pause' }, [node], queue.rng.between(0.5, 5) * beatsPerTimeout);
}

/** Moves the clocks of the nodes ahead by `beats`, or back if that is negative. */
export const jump = (queue: ActionQueue, nodes: readonly EpisodeNode[], beats: number): void =>
  queue.inject(
    { kind: 'clock', mode: 'jump', offsetMs: Math.round(beats * queue.beatMs) },
    nodes,
    0,
  );

/** Expires the election timer of the node, and often of a second one, by a jump of the clock. */
function timeOut({ queue }: MoveContext, node: EpisodeNode): void {
  jump(
    queue,
    queue.rng.chance(0.5) ? [node] : [node, queue.rng.pick(queue.nodes)],
    2 * beatsPerTimeout,
  );
}

/**
 * Sets the node's clock back. The node is isolated first, because its peers would otherwise soon
 * tell it that its view is out of date.
 */
function setClockBack(context: MoveContext, node: EpisodeNode): void {
  const { queue } = context;
  if (queue.allows('partition') && queue.nodes.length > 1) isolate(context, node);
  jump(queue, [node], -queue.rng.between(0.25, 10) * beatsPerTimeout);
}

function redeliver({ queue, messages }: MoveContext, node: EpisodeNode): void {
  const old = messages.oldMessagesTo(node);
  for (let left = queue.rng.pick([1, 2, 4]); left > 0 && old.length > 0; left -= 1)
    queue.deliver(queue.rng.pick(old));
}

function update({ queue, requests }: MoveContext, node: EpisodeNode): void {
  const server = node.role === 'leader' ? node : queue.rng.pick(queue.servers);
  const count = queue.rng.pick([1, 1, 1, 2, 2, 5, 12]);
  const isBatch = queue.rng.chance(0.5);
  // Without a leader, the updates go to different nodes, so that their proposals compete.
  const areCompeting = server.role !== 'leader' && !isBatch;
  for (let left = count; left > 0; left -= 1)
    queue.invoke(
      areCompeting ? queue.rng.pick(queue.servers) : server,
      requests.update(),
      isBatch && left > 1,
    );
}

/**
 * Reads at every node that claims to lead, and sometimes at all, since a follower may serve stale
 * reads too.
 */
function read({ queue, requests }: MoveContext): void {
  const nodes = queue.rng.chance(0.2) ? queue.nodes : queue.servers;
  for (const node of nodes) for (const op of requests.reads(2)) queue.invoke(node, op);
}

/** Returns a move whose fault only makes a node's messages, clients or disk slow or unreliable. */
const impairment = (kind: string, parameters: (beatMs: number) => object = () => ({})): Move => ({
  weight: 0.3,
  share: 0.25,
  isFault: true,
  isPossible: (setup) => allowsAnyOf(kind)(setup),
  make: ({ queue }, node) =>
    queue.inject(
      { kind, ...parameters(queue.beatMs) },
      [node],
      queue.rng.between(2, 4 * beatsPerTimeout),
    ),
});

const isFault = true;

export const moves: Readonly<Record<string, Move>> = {
  isolate: { weight: 4, deposes: 1, isFault, isPossible: canPartition, make: isolate },
  split: { weight: 4, deposes: 3, isFault, isPossible: canPartition, make: split },
  strand: { weight: 4, share: 0.3, isFault, isPossible: canPartition, make: strand },
  bridge: { weight: 1, isFault, isPossible: canPartition, make: bridge },
  cutLinks: { weight: 1, isFault, isPossible: canPartition, make: cutLinks },
  heal: { weight: 1, isPossible: canPartition, make: ({ queue }) => queue.healAll('partition') },
  crash: { weight: 3, isFault, isPossible: canCrash, make: crash },
  tear: { weight: 1, isFault, interruptsWrite: true, isPossible: canCrash, make: crash },
  outage: { weight: 0.3, deposes: 1, isFault, isPossible: canCrash, make: outage },
  pause: { weight: 1, deposes: 1, isFault, isPossible: allowsAnyOf('pause'), make: pause },
  timeOut: { weight: 3, isFault, isPossible: allowsAnyOf('clock'), make: timeOut },
  clockBack: {
    weight: 0.5,
    deposes: 1,
    isFault,
    isPossible: allowsAnyOf('clock'),
    make: setClockBack,
  },
  redeliver: {
    weight: 2,
    isPossible: ({ episode }) => episode.links === 'datagram',
    make: redeliver,
  },
  update: { weight: 4, isWork: true, isPossible: always, make: update },
  read: { weight: 4, isPossible: always, make: read },
  operate: {
    weight: 3,
    share: 1,
    isWork: true,
    isPossible: (setup) => allowsAnyOf('transfer')(setup) || setup.spares.length > 0,
    make: ({ queue }, node) => operate(queue, node),
  },
  upgrade: {
    weight: 12,
    share: 1,
    deposes: 2,
    isFault,
    isPossible: (setup) => allowsAnyOf('upgrade')(setup) && setup.upgraded !== undefined,
    make: upgrade,
  },
  slowLink: impairment('slow-link', (beatMs) => ({
    latencyMs: Math.ceil((beatMs * beatsPerTimeout) / 2),
  })),
  loss: impairment('loss'),
  flapping: impairment('flapping'),
  reset: impairment('reset'),
  bandwidth: impairment('bandwidth'),
  slowCpu: impairment('slow-cpu'),
  clientCut: impairment('client-cut'),
  slowDisk: impairment('disk', (beatMs) => ({
    mode: 'slow',
    fsyncMs: Math.ceil(beatMs * beatsPerTimeout),
  })),
};
