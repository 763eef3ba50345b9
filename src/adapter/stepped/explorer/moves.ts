/**
 * The adversary's moves. Each is aimed at one node, and is made at a random time or as a reaction
 * to a step. A move knows the contract of stepped nodes, and no protocol.
 */

import type { FaultSpec } from '#nemesis/schedule/schedule';
import type { Mail } from './mail.ts';
import type { WorldNode } from './node.ts';
import { operate } from './operator.ts';
import type { Plan } from './plan.ts';
import { backlogPerBeat, type Requests } from './requests.ts';
import { type Setup, beatsPerTimeout as timeout } from './setup.ts';

/** What a move works with. */
export interface Means {
  readonly plan: Plan;
  readonly mail: Mail;
  readonly requests: Requests;
}

export interface Move {
  readonly weight: number;
  /** Of the episodes that have it; by default 0.6. */
  readonly share?: number;
  /** Its weight among the ways to depose a leader. */
  readonly deposes?: number;
  readonly isFault?: true;
  /** It gives a leader something to replicate. */
  readonly isWork?: true;
  /** As a reaction, it comes before one of the step's writes is durable. */
  readonly interruptsWrite?: true;
  isPossible(setup: Setup): boolean;
  make(means: Means, node: WorldNode): void;
}

const needs =
  (...kinds: readonly string[]) =>
  ({ episode }: Setup): boolean =>
    kinds.some((kind) => episode.faults.includes(kind));

export const canPartition = (setup: Setup): boolean =>
  needs('partition')(setup) && setup.nodes.length > 1;
export const canCrash = needs('kill', 'power-loss');
const always = (): boolean => true;

/** Replaces the partition, so that a majority is often connected. */
export function partition(
  plan: Plan,
  shape: object,
  targets: readonly WorldNode[],
  beats = Infinity,
): void {
  plan.healAll('partition');
  plan.inject({ kind: 'partition', style: 'drop', ...shape }, targets, beats);
}

function isolate({ plan }: Means, node: WorldNode): void {
  const direction = plan.dice.pick(['both', 'both', 'both', 'both', 'both', 'in', 'out']);
  partition(plan, { shape: 'isolate', direction }, [node]);
}

/**
 * Leaves a bare majority or half of the nodes, or separates those that the node counts as voters.
 */
function split({ plan }: Means, node: WorldNode): void {
  const { dice, nodes } = plan;
  const voters = nodes.filter(({ name }) => node.members?.includes(name));
  if (voters.length > 0 && voters.length < nodes.length && dice.chance(0.5))
    return partition(plan, { shape: 'isolate' }, voters);
  const order = [node, ...dice.shuffled(nodes.filter((one) => one !== node))];
  const side = order.slice(0, (nodes.length + Number(dice.chance(0.2))) >> 1);
  const isEven = 2 * side.length === nodes.length;
  partition(plan, { shape: isEven ? 'halves' : 'isolate' }, side);
}

/** A follower misses a run of updates, and must then catch up. */
function strand({ plan, requests }: Means, node: WorldNode): void {
  const { dice, nodes, world } = plan;
  const followers = nodes.filter(({ role }) => role !== 'leader');
  if (followers.length === 0 || world.clients.updates === 0 || requests.backlog > 0) return;
  requests.backlog = Math.round(dice.between(5, 30));
  const beats = requests.backlog / backlogPerBeat + dice.between(2, timeout);
  const target = followers.includes(node) ? node : dice.pick(followers);
  partition(plan, { shape: 'isolate', direction: 'both' }, [target], beats);
}

/** The quorums of two sides then intersect only in this node. */
export function bridge({ plan }: Means, node: WorldNode): void {
  const others = plan.dice.shuffled(plan.nodes.filter((one) => one !== node));
  const side = others.splice(0, others.length >> 1);
  const cuts = side.flatMap((from) => others.map((to) => [from.name, to.name]));
  if (cuts.length > 0) partition(plan, { shape: 'graph', direction: 'both', cuts }, plan.nodes);
}

function cutLinks({ plan }: Means): void {
  const { dice, nodes } = plan;
  const cuts = nodes.flatMap((from) =>
    nodes.filter((to) => to !== from && dice.chance(0.3)).map((to) => [from.name, to.name]),
  );
  if (cuts.length > 0) partition(plan, { shape: 'graph', direction: 'out', cuts }, nodes);
}

export function crashOf(plan: Plan, losesWrites = false): FaultSpec {
  const isKill =
    !plan.allows('power-loss') || (plan.allows('kill') && !losesWrites && plan.dice.chance(0.25));
  if (isKill) return { kind: 'kill' };
  return { kind: 'power-loss', unsynced: plan.dice.pick(['lost', 'lost', 'torn']) };
}

/** Most nodes restart at once, while the messages to their last process are still in flight. */
function crash({ plan }: Means, node: WorldNode): void {
  const { dice, nodes } = plan;
  const targets = dice.chance(0.1) ? nodes : [node];
  const isLong = targets.length === 1 && dice.chance(0.3) && nodes.every(({ isUp }) => isUp);
  plan.inject(
    crashOf(plan, node.held !== undefined),
    targets,
    isLong ? dice.between(2, 4 * timeout) : 0,
  );
}

function outage({ plan }: Means, node: WorldNode): void {
  plan.healAll('kill', 'power-loss', 'partition');
  plan.inject(crashOf(plan), [node], plan.dice.between(1, 4) * timeout);
}

/**
 * Takes the next node through a rolling upgrade, or through its rollback. The direction changes
 * once all have the same build, and sometimes earlier.
 */
function upgrade({ plan }: Means, node: WorldNode): void {
  const { dice, nodes, world } = plan;
  const running = nodes.filter(({ isUp }) => isUp);
  const due = () =>
    running.filter(({ options }) => (options === world.setup.options) !== plan.rollsBack);
  if (due().length === 0 || dice.chance(0.15)) plan.rollsBack = !plan.rollsBack;
  const next = due().includes(node) ? node : dice.pick(due());
  if (next)
    plan.inject({ kind: 'upgrade' }, [next], dice.chance(0.7) ? 0 : dice.between(2, timeout));
}

function pause({ plan }: Means, node: WorldNode): void {
  plan.healAll('pause');
  if (plan.dice.chance(0.5)) plan.healAll('partition');
  plan.inject({ kind: 'pause' }, [node], plan.dice.between(0.5, 5) * timeout);
}

export const jump = (plan: Plan, nodes: readonly WorldNode[], beats: number): void =>
  plan.inject({ kind: 'clock', mode: 'jump', offsetMs: Math.round(beats * plan.beatMs) }, nodes, 0);

function timeOut({ plan }: Means, node: WorldNode): void {
  jump(plan, plan.dice.chance(0.5) ? [node] : [node, plan.dice.pick(plan.nodes)], 2 * timeout);
}

/** A node whose peers reach it soon learns what its clock hides. */
function setClockBack(means: Means, node: WorldNode): void {
  const { plan } = means;
  if (plan.allows('partition') && plan.nodes.length > 1) isolate(means, node);
  jump(plan, [node], -plan.dice.between(0.25, 10) * timeout);
}

function redeliver({ plan, mail }: Means, node: WorldNode): void {
  const old = mail.oldMessagesTo(node);
  for (let left = plan.dice.pick([1, 2, 4]); left > 0 && old.length > 0; left -= 1)
    plan.deliver(plan.dice.pick(old));
}

function update({ plan, requests }: Means, node: WorldNode): void {
  const server = node.role === 'leader' ? node : plan.dice.pick(plan.servers);
  const count = plan.dice.pick([1, 1, 1, 2, 2, 5, 12]);
  const isBatch = plan.dice.chance(0.5);
  // Without a leader, proposers compete.
  const contends = server.role !== 'leader' && !isBatch;
  for (let left = count; left > 0; left -= 1)
    plan.invoke(
      contends ? plan.dice.pick(plan.servers) : server,
      requests.update(),
      isBatch && left > 1,
    );
}

/** A node that does not lead may serve stale reads too. */
function read({ plan, requests }: Means): void {
  const nodes = plan.dice.chance(0.2) ? plan.nodes : plan.servers;
  for (const node of nodes) for (const op of requests.reads(2)) plan.invoke(node, op);
}

/** A fault that only makes the node's messages, clients or disk slow or unreliable. */
const impairment = (kind: string, parameters: (beatMs: number) => object = () => ({})): Move => ({
  weight: 0.3,
  share: 0.25,
  isFault: true,
  isPossible: (setup) => needs(kind)(setup),
  make: ({ plan }, node) =>
    plan.inject({ kind, ...parameters(plan.beatMs) }, [node], plan.dice.between(2, 4 * timeout)),
});

const isFault = true;

export const moves: Readonly<Record<string, Move>> = {
  isolate: { weight: 4, deposes: 1, isFault, isPossible: canPartition, make: isolate },
  split: { weight: 4, deposes: 3, isFault, isPossible: canPartition, make: split },
  strand: { weight: 4, share: 0.3, isFault, isPossible: canPartition, make: strand },
  bridge: { weight: 1, isFault, isPossible: canPartition, make: bridge },
  cutLinks: { weight: 1, isFault, isPossible: canPartition, make: cutLinks },
  heal: { weight: 1, isPossible: canPartition, make: ({ plan }) => plan.healAll('partition') },
  crash: { weight: 3, isFault, isPossible: canCrash, make: crash },
  tear: { weight: 1, isFault, interruptsWrite: true, isPossible: canCrash, make: crash },
  outage: { weight: 0.3, deposes: 1, isFault, isPossible: canCrash, make: outage },
  pause: { weight: 1, deposes: 1, isFault, isPossible: needs('pause'), make: pause },
  timeOut: { weight: 3, isFault, isPossible: needs('clock'), make: timeOut },
  clockBack: {
    weight: 0.5,
    deposes: 1,
    isFault,
    isPossible: needs('clock'),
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
    isPossible: (setup) => needs('transfer')(setup) || setup.spares.length > 0,
    make: ({ plan }, node) => operate(plan, node),
  },
  upgrade: {
    weight: 12,
    share: 1,
    deposes: 2,
    isFault,
    isPossible: (setup) => needs('upgrade')(setup) && setup.upgraded !== undefined,
    make: upgrade,
  },
  slowLink: impairment('slow-link', (beatMs) => ({ latencyMs: Math.ceil((beatMs * timeout) / 2) })),
  loss: impairment('loss'),
  flapping: impairment('flapping'),
  reset: impairment('reset'),
  bandwidth: impairment('bandwidth'),
  slowCpu: impairment('slow-cpu'),
  clientCut: impairment('client-cut'),
  slowDisk: impairment('disk', (beatMs) => ({
    mode: 'slow',
    fsyncMs: Math.ceil(beatMs * timeout),
  })),
};
