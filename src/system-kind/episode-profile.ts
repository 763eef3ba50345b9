/**
 * A profile holds the adversary's rates for one episode, with times in beats. A repro stores the
 * values and not only their seed, so that its variations stay the same when the drawing of profiles
 * changes. A new field therefore needs a default that disables it.
 */

import { z } from 'zod';

const fraction = z.number().min(0).max(1);
const names = z.array(z.string()).readonly();

export const profileSchema = z.strictObject({
  /** The seed that decides which step kinds have a reaction, and which message shapes are slow. */
  key: z.int().min(0),
  /** Whether the protocol rules check the episode. */
  hasRules: z.boolean(),
  /** The share of step kinds that have a reaction. */
  reactions: fraction,
  /** The expected numbers of random moves and of operator requests per beat. */
  moveRate: z.number().min(0),
  operatorRate: z.number().min(0),
  /** Whether the operator removes and decommissions one node at a time, before the outage. */
  scalesDown: z.boolean(),
  /** The chance that clients follow an election or an acknowledged update with another request. */
  eagerness: fraction,
  /**
   * The chance that a node restarts just after receiving a message. In a leaderless protocol each
   * key has its own ballots, so such steps matter although they are not rare.
   */
  restarts: fraction,
  /** The typical time for which a new leader is left alone. If it is 0, leaders are not deposed. */
  tenure: z.number().min(0),
  /** The length of a stride, which is the time that one `time` action advances. */
  stride: z.number().positive(),
  /** Whether messages that are due arrive in the order in which they were sent. */
  isOrdered: z.boolean(),
  /**
   * `slowness` is the chance that a message waits for the next stride, and `loss` that it is lost.
   */
  slowness: fraction,
  loss: fraction,
  /**
   * `slowShapes` is the share of message shapes that may get long delays. `slowShare` is the chance
   * that a message of such a shape gets one.
   */
  slowShapes: fraction,
  slowShare: fraction,
  /** The chance that a message arrives when the partition that blocked it ends. */
  flush: fraction,
  /**
   * The chance that a message is queued, so that its recipient handles it together with the next.
   */
  batching: fraction,
  /** The longest time that a write takes to become durable. */
  syncBeats: z.number().min(0),
  /** The enabled moves, with their weights. */
  moves: z.record(z.string(), z.number().positive()),
  /** The moves by which leaders are deposed. */
  depositions: names,
  /** The moves that may be aimed at a just deposed leader, to leave it with uncommitted work. */
  leftovers: names,
  /** The enabled probes, each with the chance that it is made at a rare step. */
  probes: z.record(z.string(), fraction),
  /** Whether a fault-free phase checks liveness at the end, even if no probe asks for one. */
  endsCalm: z.boolean(),
});
export type DrawnProfile = z.infer<typeof profileSchema>;
