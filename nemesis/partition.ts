/** Network partitions, one-way or symmetric. */

import { z } from 'zod';
import { observed } from '#packages/core/observation';
import { pick, type Random } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import { untilAborted } from './act.ts';
import type { Aim, Firing, Observed, Plan, ShippedFault, Subject } from './fault.ts';
import { linkText } from './links-around.ts';
import { filterMessages, messageType } from './message-type.ts';
import { watchLinks } from './observe/network.ts';
import { type Cut, type Direction, directions, partitionLinks, shapes } from './partition-links.ts';
import { inStyle, isOrAre } from './words.ts';
import type { Link, Node } from './world/world.ts';

const nodeName = z.string().regex(/^n(0|[1-9]\d*)$/, 'a name of a node, such as n2');

const schema = z
  .strictObject({
    kind: z.literal('partition'),
    shape: z
      .enum(shapes)
      .default('isolate')
      .describe('How the nodes are divided; see docs/faults.md#partitions.'),
    direction: z
      .enum(directions)
      .default('both')
      .describe(
        'Relative to the targets: `in` cuts what they receive, `out` what they send. For a pair in `cuts`, relative to its first node.',
      ),
    style: z
      .enum(['hold', 'drop', 'refuse'])
      .default('hold')
      .describe('What happens to the traffic; see docs/faults.md#partitions.'),
    connections: z
      .enum(['one', 'established'])
      .optional()
      .describe(
        'Holds only the connections that are `established` when the fault starts, or a random `one` of them; see docs/faults.md#held-connections.',
      ),
    type: messageType.describe(
      'Holds or drops only the messages of this type; see docs/faults.md#one-type-of-message.',
    ),
    withFormerVoters: z
      .boolean()
      .optional()
      .describe('Demoted nodes, and removed ones that can return, are on the side of the targets.'),
    cuts: z
      .array(z.tuple([nodeName, nodeName]))
      .min(1)
      .max(600)
      .optional()
      .describe('For `graph`: the pairs of nodes whose links are cut, such as `[["n1", "n2"]]`.'),
  })
  .refine(({ shape, cuts }) => (shape === 'graph') === (cuts !== undefined), {
    path: ['cuts'],
    message: '"shape": "graph" needs "cuts", such as [["n1", "n2"]], and no other shape takes them',
  })
  .refine(({ withFormerVoters, shape }) => !withFormerVoters || shape === 'isolate', {
    path: ['withFormerVoters'],
    message: '"withFormerVoters" needs "shape": "isolate"',
  })
  .refine(
    ({ type, style, connections }) => type === undefined || (style !== 'refuse' && !connections),
    {
      path: ['type'],
      message: '"type" needs "style": "hold" or "drop", and no "connections"',
    },
  )
  .refine(({ connections, style }) => connections === undefined || style === 'hold', {
    path: ['connections'],
    message: '"connections" needs "style": "hold"',
  });
type Partition = z.infer<typeof schema>;

type Shaped = readonly [
  shape: Exclude<Partition['shape'], 'graph'>,
  direction: Direction,
  target: string,
  weight: number,
];

/** Algorithms differ most when the leader is isolated, so that has the most weight. */
const ofTwo: readonly Shaped[] = [
  ['isolate', 'both', 'leader', 16],
  ['isolate', 'in', 'leader', 6],
  ['isolate', 'out', 'leader', 6],
  ['halves', 'both', 'leader', 5],
  ['isolate', 'both', 'follower', 1],
  ['isolate', 'out', 'follower', 1],
  ['random-halves', 'both', 'all', 1],
];

/** These need a third node. */
const ofThree: readonly Shaped[] = [
  ['bridge', 'both', 'leader', 4],
  ['majorities-ring', 'both', 'all', 2],
  ['bridge', 'both', 'one', 1],
  ['isolate', 'both', 'minority', 1],
  ['isolate', 'both', 'majority', 1],
  ['each', 'both', 'minority', 1],
];

/** A random third of all pairs, and at least one. */
function randomCuts(nodes: readonly Node[], random: Random): [Node, Node][] {
  const pairs = nodes.flatMap((a, i) => nodes.slice(i + 1).map((b): [Node, Node] => [a, b]));
  const cuts = pairs.filter(() => random.below(3) === 0);
  return cuts.length > 0 ? cuts : [pick(random, pairs)];
}

function plans(nodes: readonly Node[], random: Random): readonly Plan<Partition>[] {
  const style = () =>
    weighted(random, [
      ['hold', 3],
      ['drop', 1],
      ['refuse', 1],
    ] as const);
  const shaped = (nodes.length < 3 ? ofTwo : [...ofTwo, ...ofThree]).map(
    ([shape, direction, target, weight]) => ({
      parameters: { kind: 'partition' as const, shape, direction, style: style() },
      target,
      weight,
    }),
  );
  if (nodes.length < 3) return shaped;
  const cuts = randomCuts(nodes, random);
  const graph = { kind: 'partition', shape: 'graph', direction: 'both', style: style() } as const;
  return [...shaped, { parameters: { ...graph, cuts }, target: 'all', weight: 1 }];
}

const cutOf = ({ shape, direction, cuts }: Partition, { targets, nodes, random }: Aim): Cut =>
  partitionLinks(shape, { direction, targets, nodes, random, cuts });

/** A one-way partition does not isolate a node, so it is described differently. */
function isolationInWords({ who, isOne }: Subject, direction: Direction): string {
  switch (direction) {
    case 'both':
      // Several targets may be the majority, in which case the others are the isolated ones.
      return isOne
        ? `${who} is isolated from the other nodes`
        : `the network is partitioned between ${who} and the others`;
    case 'in':
      return `messages to ${who} are blocked`;
    case 'out':
      return `messages from ${who} are blocked`;
  }
}

function cutInWords(subject: Subject, parameters: Partial<Partition>): string {
  const { who, isOne } = subject;
  const { shape, direction = 'both', cuts = [] } = parameters;
  if (shape === undefined) return `the network is partitioned around ${who}`;
  const way = direction === 'both' ? '' : ', in one direction';
  switch (shape) {
    case 'isolate':
      return isolationInWords(subject, direction);
    case 'each':
      return isOne ? isolationInWords(subject, direction) : `${who} are each isolated${way}`;
    case 'halves':
      return `the network is split, with ${who} in the minority${way}`;
    case 'random-halves':
      return `the network is split into random halves${way}`;
    case 'bridge':
      return `the network is split, and only ${isOne ? who : `one of ${who}`} reaches both sides${way}`;
    case 'majorities-ring':
      return `the network is partitioned so that each node sees a different majority${way}`;
    case 'graph':
      return `the network is partitioned between ${cuts.map((pair) => pair.join(' and ')).join(', ')}${way}`;
  }
}

function linksInWords(
  { who }: Subject,
  { shape = 'isolate', direction = 'both' }: Partial<Partition>,
): string {
  const way = { both: 'from and to', in: 'to', out: 'from' }[direction];
  return shape === 'isolate' || shape === 'each' ? `${way} ${who}` : 'between some nodes';
}

function holdInWords(subject: Subject, parameters: Partial<Partition>): string {
  const { connections } = parameters;
  const where = linksInWords(subject, parameters);
  const which = connections === 'one' ? 'one connection' : 'established connections';
  return `messages ${where} are held on ${which}, while new connections work`;
}

export const cannotHoldConnections =
  'single connections can be held only between simulated programs that use TCP';

function holdConnections(
  { connections }: Partition,
  links: readonly Link[],
  { owner, world, random }: Firing,
): Observed {
  const choose = connections === 'one' ? (count: number) => random.below(count) : undefined;
  const held = world.links.hold?.(owner, links, choose);
  if (held === undefined) return { kind: 'skipped', reason: cannotHoldConnections };
  if (held.links.length === 0) {
    return { kind: 'skipped', reason: 'no connection is established on these links' };
  }
  const names = [...new Set(held.links.map(linkText))];
  const cause = 'no held connection carried data';
  let heldBytes = 0;
  return {
    kind: 'installed',
    detail: { style: 'hold', connections, held: names },
    affected: { links: names, isCut: false },
    observe: () =>
      observed({ 'bytes held': heldBytes }, { cause, remedy: 'let the fault last longer' }),
    async during(_clock, signal) {
      await untilAborted(signal);
      heldBytes = held.heldBytes();
      return heldBytes > 0 ? { heldBytes } : { noEffect: cause };
    },
  };
}

export const partition: ShippedFault<Partition> = {
  kind: 'partition',
  summary:
    'partitions the network: isolate, each, halves, random-halves, bridge, majorities-ring, graph; one-way or symmetric',
  schema,
  group: 'cuts',
  storageEffect: () => 'none',
  isGrave: true,
  texture: 'diagonal',
  sentence(subject, parameters) {
    const { type, style, shape } = parameters;
    if (type !== undefined)
      return `${type} messages ${linksInWords(subject, parameters)} are ${style === 'drop' ? 'dropped' : 'held'}`;
    if (parameters.connections !== undefined) return holdInWords(subject, parameters);
    if (subject.isCutOff !== true) return `${cutInWords(subject, parameters)}${inStyle(style)}`;
    // After an even split, these are all nodes.
    return !subject.isOne && (shape === 'halves' || shape === 'random-halves')
      ? `the network is split, and ${subject.who} reach no majority`
      : `${subject.who} ${isOrAre(subject)} isolated`;
  },
  plans,
  names: ({ cuts = [] }) => cuts.flat(),
  harms(parameters, aim) {
    const cut = cutOf(parameters, aim);
    return cut.kind === 'impossible' ? [] : cut.links.map((link) => ({ kind: 'cut', ...link }));
  },
  async inject(parameters, firing) {
    const { owner, targets, world, random } = firing;
    const former = (parameters.withFormerVoters && world.operator?.restorable?.()) || [];
    const cut = cutOf(parameters, {
      targets: [...targets, ...former],
      nodes: [...world.nodes, ...former],
      random,
    });
    if (cut.kind === 'impossible') return { kind: 'skipped', reason: cut.reason };
    if (parameters.connections !== undefined) return holdConnections(parameters, cut.links, firing);
    const { style, type } = parameters;
    if (type !== undefined && style !== 'refuse')
      return filterMessages({ type, links: cut.links, action: style }, firing);
    const observe = watchLinks(world, cut.links);
    const seen = await world.links.cut(owner, cut.links, style);
    const detail = { style, cut: cut.links.map(linkText), ...(seen ? { seen } : {}) };
    return { kind: 'installed', detail, affected: { links: detail.cut, isCut: true }, observe };
  },
  heal: (_, { owner, world }) => world.links.heal(owner),
};
