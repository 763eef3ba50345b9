/**
 * Membership changes. A change counts once the cluster has confirmed it, and healing does not undo
 * it. Unless they are decommissioned, removed nodes keep running, as they do in production when no
 * one shuts them down.
 */

import { z } from 'zod';
import { withCode } from '#packages/core/error-code';
import type { During, Firing, Observed, Plan, ShippedFault } from './fault.ts';
import { linkText } from './links-around.ts';
import { confirmed } from './observe/requests.ts';
import { partitionLinks } from './partition-links.ts';
import type { Harm } from './schedule/harm.ts';
import { isOrAre } from './words.ts';
import {
  type Change,
  type Node,
  type Operator,
  type Said,
  Unavailable,
  Unconfirmed,
  type World,
} from './world/world.ts';

const schema = z
  .strictObject({
    kind: z.literal('membership'),
    change: z
      .enum(['add', 'remove', 'replace', 'demote', 'restore', 'erase'])
      .default('replace')
      .describe(
        '`replace`: replaces each target with a new node, one at a time. `add`: adds a new node. `remove`: removes the targets. `demote`: makes them learners. `restore`: makes the last node that was demoted or removed a voter again. `erase`: removes the targets unless they have left, stops them and deletes their data, so that `restore` adds them as new machines. The last three need an adapter, and `erase` does not work in the step loop.',
      ),
    cutOff: z
      .boolean()
      .optional()
      .describe(
        'Isolates the targets first, until the heal, so that the change happens without them.',
      ),
    crash: z
      .boolean()
      .optional()
      .describe(
        'The leader is killed as soon as it has appended the change, if possible before it is committed.',
      ),
    transfer: z
      .boolean()
      .optional()
      .describe(
        'During the change, the leader is asked to transfer leadership to the node that joins, or else to one that leaves.',
      ),
    overlap: z
      .boolean()
      .optional()
      .describe(
        'Does not wait for earlier membership changes and transfers. Only with an adapter.',
      ),
    once: z
      .boolean()
      .optional()
      .describe('`remove` and `demote` do not repeat a request that failed. Only with an adapter.'),
    ifAgreed: z
      .boolean()
      .optional()
      .describe(
        'Waits until the members report the same voters, and otherwise skips the change. Only with an adapter.',
      ),
    decommission: z
      .boolean()
      .optional()
      .describe(
        '`remove` stops its targets for good, once the cluster has confirmed their removal; with an adapter, once every remaining member has.',
      ),
    minMembers: z
      .int()
      .min(1)
      .optional()
      .describe('`remove`, `demote` and `erase` are skipped if they would leave fewer members.'),
  })
  .refine(({ change, decommission }) => !decommission || change === 'remove', {
    path: ['decommission'],
    message: 'only with "change": "remove"',
  })
  .refine(({ change, cutOff, transfer }) => change !== 'erase' || !(cutOff || transfer), {
    path: ['change'],
    message: '"erase" has neither "cutOff" nor "transfer"',
  });
type Membership = z.infer<typeof schema>;

/** The owner of the kills of decommissioned nodes. No heal releases them. */
const decommissioner = 'decommission';

/** A confirmed membership change. */
interface Changed {
  readonly left?: readonly Node[];
  readonly joined?: Node;
  readonly members: readonly Node[];
  /** The outcome of the overlapping leadership transfer. */
  readonly transfer?: string;
}

/** The world to change, and whether a leadership transfer overlaps each change. */
interface Changer {
  readonly world: World;
  readonly transfers: boolean;
  readonly request: (change: Change) => Promise<Said>;
}

export const operatorOf = ({ operator }: World): Operator => {
  if (operator !== undefined) return operator;
  throw new Unavailable(
    'this system does not support membership changes, leadership transfer or upgrades',
  );
};

/**
 * Requests a leadership transfer while the change is pending. Resolves once both have ended, with
 * any outcome.
 */
async function transferDuring(
  operator: Operator,
  to: Node,
  changing: Promise<Said>,
): Promise<Pick<Changed, 'transfer'> | undefined> {
  const over = new AbortController();
  const end = (): void => over.abort('the change is over');
  const [response] = await Promise.all([
    operator.handOverConcurrently?.(to, over.signal),
    changing.then(end, end),
  ]);
  return response && { transfer: response.kind === 'confirmed' ? response.kind : response.why };
}

/** Requests a change. Throws Unconfirmed if the cluster does not confirm it. */
async function changed(
  { world, transfers, request }: Changer,
  change: Change,
  about: Omit<Changed, 'members'>,
): Promise<Changed> {
  const operator = operatorOf(world);
  const to = transfers ? (about.joined ?? about.left?.[0]) : undefined;
  const changing = request(change);
  const transfer = to === undefined ? undefined : await transferDuring(operator, to, changing);
  const response = await changing;
  if (response.kind === 'confirmed') return { ...about, members: world.nodes, ...transfer };
  const who = [...(about.left ?? []).map((node) => `without ${node}`), about.joined ?? []].flat();
  const message = `the cluster did not confirm members ${who.join(', ')}: ${response.why}`;
  throw withCode(response.code, new Unconfirmed(message));
}

async function add(changer: Changer): Promise<Changed> {
  const joined = await operatorOf(changer.world).startSpare();
  const change: Change = (members) => (members.includes(joined) ? undefined : [...members, joined]);
  return changed(changer, change, { joined });
}

async function restore(changer: Changer): Promise<Changed> {
  // The node is chosen in its turn, since an earlier request may be about to remove it.
  const about: { joined?: Node } = {};
  const change: Change = (members) => {
    const [joined] = operatorOf(changer.world).restorable?.() ?? [];
    if (joined === undefined) throw new Unavailable('no demoted or removed node can return');
    about.joined = joined;
    return [...members, joined];
  };
  return changed(changer, change, about);
}

/** Throws Unavailable from the change if fewer than `minMembers` would certainly be left. */
function without(world: World, targets: readonly Node[], minMembers = 1): Change {
  return (members) => {
    const left = members.filter((node) => !targets.includes(node));
    const uncertain = left.filter((node) => operatorOf(world).mayHaveLeft?.(node));
    const certain = left.length - uncertain.length;
    if (certain < minMembers) {
      const count = certain === 0 ? 'no member' : `fewer than ${minMembers} members`;
      const why = ` without ${uncertain.join(', ')}, whose membership is indeterminate`;
      throw new Unavailable(`${count} would be left${uncertain.length > 0 ? why : ''}`);
    }
    return left.length === members.length ? undefined : left;
  };
}

async function replace(changer: Changer, target: Node): Promise<Changed> {
  const joined = await operatorOf(changer.world).startSpare();
  const change: Change = (members) =>
    members.includes(target) ? members.map((node) => (node === target ? joined : node)) : undefined;
  return changed(changer, change, { left: [target], joined });
}

/** Erases the targets one at a time. Throws Unconfirmed if a member does not confirm a removal. */
export async function erase(
  { world, targets }: Firing,
  options: Partial<Membership> = {},
): Promise<Observed> {
  const operator = operatorOf(world);
  const send = operator.erase?.bind(operator);
  if (send === undefined) throw new Unavailable('this system cannot erase a removed node');
  const before = world.nodes;
  for (const node of targets) {
    const owner = `erasure of ${node}`;
    const stop = () => world.processes.kill(owner, node);
    const start = () => world.processes.release(owner);
    const request = (removal: Change) => send(node, removal, { stop, start }, options);
    const removal = without(world, [node], options.minMembers);
    await changed({ world, transfers: false, request }, removal, { left: [node] });
  }
  const observe = confirmed('changes confirmed', () => targets.length);
  return { kind: 'installed', observe, detail: { before, left: targets, members: world.nodes } };
}

/** Replaces the remaining targets one at a time, and stops at the first unconfirmed change. */
async function replaceRest(
  changer: Changer,
  targets: readonly Node[],
  changes: Changed[],
  signal: Parameters<During>[1],
): Promise<unknown> {
  for (const target of targets) {
    if (signal.aborted) break;
    // Removed by another fault.
    if (!changer.world.nodes.includes(target)) continue;
    try {
      changes.push(await replace(changer, target));
    } catch (error) {
      if (!(error instanceof Unavailable)) throw error;
      return { changes, ended: error.message };
    }
  }
  return { changes };
}

const cutOf = (
  targets: readonly Node[],
  { nodes, random }: Pick<Firing, 'random'> & { readonly nodes: readonly Node[] },
) => partitionLinks('isolate', { direction: 'both', targets, nodes, random });

async function cutOff({ owner, targets, world, random }: Firing): Promise<readonly string[]> {
  const cut = cutOf(targets, { nodes: world.nodes, random });
  if (cut.kind === 'impossible') throw new Unavailable(cut.reason);
  await world.links.cut(owner, cut.links, 'hold');
  return cut.links.map(linkText);
}

/** Makes the change, and kills the leader once it has appended it. */
async function withCrash(
  { owner, world }: Firing,
  change: () => Promise<Observed>,
): Promise<Observed> {
  const over = new AbortController();
  const crash = async (): Promise<Node | undefined> => {
    const leader = await operatorOf(world).changing(over.signal);
    if (leader !== undefined) await world.processes.kill(owner, leader);
    return leader;
  };
  const [made, killed] = await Promise.allSettled([
    change().finally(() => over.abort('the change is over')),
    crash(),
  ]);
  if (made.status === 'rejected') throw made.reason;
  if (killed.status === 'rejected') throw killed.reason;
  const injected = made.value;
  if (injected.kind === 'skipped') return injected;
  const detail = { ...Object(injected.detail), killed: killed.value ?? 'nobody in time' };
  return { ...injected, detail };
}

const inject = (parameters: Membership, firing: Firing): Promise<Observed> =>
  parameters.crash === true
    ? withCrash(firing, () => change(parameters, firing))
    : change(parameters, firing);

async function change(parameters: Membership, firing: Firing): Promise<Observed> {
  const { targets, world } = firing;
  const [first, ...rest] = targets;
  const operator = operatorOf(world);
  if (parameters.change === 'erase') return erase(firing, parameters);
  const method = parameters.change === 'demote' ? 'demote' : 'changeMembers';
  const send = operator[method]?.bind(operator);
  if (send === undefined) throw new Unavailable('this system cannot demote a voter');
  const request = (wanted: Change) => send(wanted, parameters);
  const changer = { world, transfers: parameters.transfer === true, request };
  if (operator.handOverConcurrently === undefined && changer.transfers) {
    throw new Unavailable(
      'this system cannot be asked for a leadership transfer during a membership change',
    );
  }
  const cut = parameters.cutOff === true ? { cut: await cutOff(firing) } : {};
  const before = world.nodes;
  const { change: kind } = parameters;
  const later: Changed[] = [];
  const installed = {
    kind: 'installed',
    observe: confirmed('changes confirmed', () => 1 + later.length),
    ...(cut.cut && { affected: { links: cut.cut, isCut: false } }),
  } as const;
  if (kind === 'replace' && first !== undefined) {
    const detail = { before, ...(await replace(changer, first)), ...cut };
    if (rest.length === 0) return { ...installed, detail };
    const during: During = (_, signal) => replaceRest(changer, rest, later, signal);
    return { ...installed, detail, during };
  }
  if (kind === 'remove' || kind === 'demote') {
    const removal = await changed(changer, without(world, targets, parameters.minMembers), {
      left: targets,
    });
    if (parameters.decommission)
      for (const node of targets) await world.processes.kill(decommissioner, node);
    return { ...installed, detail: { before, ...removal, ...cut } };
  }
  // An added member changes every node's quorum.
  return {
    ...installed,
    detail: { before, ...(await (kind === 'restore' ? restore : add)(changer)), ...cut },
    hit: before,
  };
}

function plans(nodes: readonly Node[]): readonly Plan<Membership>[] {
  const plan = (
    change: Membership['change'],
    target: string,
    weight: number,
    isCutOff = false,
  ) => ({
    parameters: {
      kind: 'membership' as const,
      change,
      ...(isCutOff ? { cutOff: true } : {}),
    },
    target,
    weight,
  });
  return [
    plan('replace', 'leader', 4),
    {
      ...plan('replace', 'leader', 2),
      parameters: { kind: 'membership', change: 'replace', crash: true },
    },
    plan('add', 'leader', 3),
    ...(nodes.length > 1
      ? [plan('remove', 'leader', 3), plan('remove', 'follower', 1), plan('replace', 'all', 1)]
      : []),
    ...(nodes.length > 2
      ? [plan('replace', 'leader', 2, true), plan('remove', 'follower', 1, true)]
      : []),
  ];
}

export const membership: ShippedFault<Membership> = {
  kind: 'membership',
  summary: 'adds, removes or replaces cluster members under load',
  schema,
  group: 'operations',
  storageEffect: ({ change }) => (change === 'erase' ? 'erases' : 'delays-all'),
  onRequest: true,
  state: 'changing',
  sentence(subject, { change, cutOff: isCutOff, decommission }) {
    const { who } = subject;
    const how = isCutOff === true ? ' while isolated' : '';
    if (change === 'add')
      return `a node joins the cluster${isCutOff === true ? ` while ${who} ${isOrAre(subject)} isolated` : ''}`;
    if (change === 'remove')
      return `${who} ${isOrAre(subject)} removed from the cluster${how}${decommission ? ', and stopped for good' : ''}`;
    if (change === 'demote') return `${who} ${isOrAre(subject)} demoted to learner${how}`;
    if (change === 'restore') return 'a former voter returns';
    if (change === 'erase')
      return `${who} ${isOrAre(subject)} replaced by a machine with an empty disk`;
    if (change === undefined) return `the membership changes (target: ${who})`;
    return `${who} ${isOrAre(subject)} replaced by ${subject.isOne ? 'a new node' : 'new nodes, one by one'}${how}`;
  },
  plans,
  spares: ({ change }, targets) =>
    ['remove', 'demote', 'restore', 'erase'].includes(change) ? 0 : change === 'add' ? 1 : targets,
  harms({ cutOff: isCutOff, crash }, { targets, nodes, random }): readonly Harm[] {
    if (crash === true) return targets.map((node) => ({ kind: 'down', node }));
    const cut = isCutOff === true ? cutOf(targets, { nodes, random }) : undefined;
    return cut?.kind === 'links' ? cut.links.map((link) => ({ kind: 'cut', ...link })) : [];
  },
  inject,
  async heal(_, { owner, world }) {
    await world.links.heal(owner);
    await world.processes.release(owner);
  },
};
