/**
 * An episode is one execution of stepped nodes, as a list of actions. Any subsequence of that list
 * is a legal execution too, because an action that is not possible is skipped.
 */

import { crc32 } from 'node:zlib';
import { z } from 'zod';
import { faultSpecSchema } from '#nemesis/schedule/schedule';
import { profileSchema } from './episode-profile.ts';

const node = z.string().regex(/^n\d+$/);

/** One of the program's own clients. */
const client = z.string().regex(/^c\d+$/);
const participant = z.string().regex(/^[cn]\d+$/);

const common = {
  /** Later actions refer to it, so it does not change when others are removed. */
  id: z.int().min(1),
  /** A node, and which of its writes in this step (from 1) is not durable until a `sync`. */
  holds: z.tuple([node, z.int().min(1)]).optional(),
};

/** The input waits for the node's next step, so that the node handles a batch. */
const queued = z.literal(true).optional();

const actionSchema = z.discriminatedUnion('do', [
  /** Time passes, and every running node gets its ticks and timers. */
  z.strictObject({ ...common, do: z.literal('time'), ms: z.number().positive() }),
  /** The `nth` message on this link (from 0) that the action `by` caused. Others are lost. */
  z.strictObject({
    ...common,
    do: z.literal('deliver'),
    node: participant,
    from: participant,
    by: z.int().min(0),
    nth: z.int().min(0),
    /**
     * If that message was not sent, the latest one of this shape arrives instead, or of any if
     * omitted.
     */
    shape: z.int().optional(),
    /** It is a client's message that has arrived before, or whose connection has broken. */
    late: z.literal(true).optional(),
    queued,
  }),
  /** A client invokes an operation at a node, or the program's own client is given one. */
  z.strictObject({
    ...common,
    do: z.literal('invoke'),
    node: participant,
    op: z.strictObject({ f: z.string(), key: z.string(), value: z.unknown() }),
    queued,
  }),
  /** The client's connection to a node breaks, and the client is told. */
  z.strictObject({ ...common, do: z.literal('disconnect'), client, from: node }),
  /** The client crashes for good, is paused for `ms`, or has its clock moved ahead by `ms`. */
  z.strictObject({
    ...common,
    do: z.literal('disturb'),
    client,
    by: z.enum(['crash', 'pause', 'clock']),
    ms: z.number().positive().optional(),
  }),
  /** The operator sends a request about `subject`. One that is decommissioned returns empty. */
  z.strictObject({
    ...common,
    do: z.literal('operate'),
    node,
    f: z.enum(['transfer', 'add-member', 'remove-member', 'demote-member']),
    subject: node,
  }),
  /** The node handles its queued inputs. */
  z.strictObject({ ...common, do: z.literal('step'), node }),
  /** The node's oldest outstanding write becomes durable. */
  z.strictObject({ ...common, do: z.literal('sync'), node }),
  /** A removed node stops, if all members have confirmed its removal. */
  z.strictObject({ ...common, do: z.literal('decommission'), node }),
  z.strictObject({
    ...common,
    do: z.literal('inject'),
    fault: faultSpecSchema,
    nodes: z.array(node).readonly(),
  }),
  /** Ends the fault of the action `of`. */
  z.strictObject({ ...common, do: z.literal('heal'), of: z.int().min(1) }),
]);
export type Action = z.infer<typeof actionSchema>;

const actionsSchema = z.array(actionSchema).readonly();

/** The sender and the receiver. */
const linkSchema = z.tuple([node, node]).readonly();
export type Link = z.infer<typeof linkSchema>;

export const episodeSchema = z.strictObject({
  /** Of the nodes' random numbers and of the adversary's choices. */
  seed: z.int().min(0),
  /** The adversary's rates and reactions, or their seed. If omitted, each episode has its own. */
  profile: z.union([z.int().min(0), profileSchema]).optional(),
  /** The planned length. */
  ms: z.number().positive(),
  /** The kinds of fault that the adversary may inject. */
  faults: z.array(z.string()).readonly(),
  /** `fifo` links may lose messages, and `datagram` links may also reorder and duplicate them. */
  links: z.enum(['reliable', 'fifo', 'datagram']),
  /** How many further nodes may join. */
  spares: z.int().min(0).max(10),
  /** Whether the operator may add a decommissioned node again, with an empty disk. */
  replaces: z.literal(true).optional(),
  /** For the final check `survivors`: how many nodes stay down, and by which fault. */
  outage: z.strictObject({ nodes: z.int().min(1), kind: z.enum(['kill', 'pause']) }).optional(),
  /**
   * Before the test, this many episodes run with quick checks, and so do variants of `like`. If one
   * seems to fail, it becomes the test.
   */
  search: z
    .strictObject({
      episodes: z.int().min(0),
      like: actionsSchema.optional(),
      /** The most episodes and variants in all. */
      limit: z.int().min(1).optional(),
      /** Only an episode with this `suspicion` may become the test. */
      only: z.literal(true).optional(),
    })
    .optional(),
  /** What the quick checks call its failure. A search prefers that to any other. */
  suspicion: z.string().optional(),
  /** If omitted, the adversary chooses them while the test runs. */
  actions: actionsSchema.optional(),
  /** With `actions` and `outage`: the nodes that stay down. */
  absent: z.array(node).readonly().optional(),
  /**
   * The links whose lost messages the failure needs, as shrinking has established for the episode
   * with this `digest`. It only selects evidence.
   */
  neededLosses: z
    .strictObject({ digest: z.int(), links: z.array(linkSchema).readonly() })
    .optional(),
});
export type Episode = z.infer<typeof episodeSchema>;

/** Identifies an execution, because variations copy the other fields of their episode. */
export const digestOf = ({ seed, actions = [] }: Episode): number =>
  crc32([seed, ...actions.map(({ id }) => id)].join());

/** No key of a generated test lives longer. */
export const longestKeyLife = 150;

/**
 * Whether a workload with these options stays on one key for this many operations. By default that
 * is more than in any generated test, so the options are those of a node with a single register.
 */
export const keepsOneKey = (
  options: Readonly<Record<string, unknown>>,
  operations = longestKeyLife + 1,
): boolean =>
  options['activeKeys'] === 1 &&
  Number(options['operationsPerKey'] ?? options['proposalsPerKey']) >= operations;

/** How much a test's search and its own episode have executed. */
export interface Explored {
  readonly episodes: number;
  readonly inputs: number;
  /** The searches whose suspect became the test. A hunt counts those that then did not fail. */
  readonly suspects: number;
}
