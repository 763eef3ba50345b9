/** An observer watches an episode, to check or to record it. It never changes the execution. */

import type { Unsynced } from '#nemesis/world/world';
import type { Completion } from '#packages/core/history/operation';
import type { Action } from '../../../system-kind/episode.ts';
import type { ClientEvent } from '../clients/trail.ts';
import type { Effect } from '../contract.ts';
import type { ClientOperation } from './clients.ts';
import type { Fault } from './faults.ts';
import type { EpisodeNode, Message } from './node.ts';

export type OperatorAction = Extract<Action, { do: 'operate' }>;

export interface Observer {
  /** Called whenever the episode's time changes. */
  timed?(nowNs: number): void;
  started?(node: EpisodeNode): void;
  /** Called before the node's state is discarded. */
  crashed?(node: EpisodeNode, unsynced: Unsynced): void;
  synced?(node: EpisodeNode, hasReplaced: boolean): void;
  /** Called when an effect takes place, except for messages, responses and unchanged roles. */
  effect?(node: EpisodeNode, effect: Effect): void;
  /** Neither `sent` nor `delivered` is called for a message from a node to itself. */
  sent?(message: Message): void;
  delivered?(message: Message): void;
  invoked?(operation: ClientOperation): void;
  /** `server` is the node from which a program's own client last received a message. */
  completed?(operation: ClientOperation, completion: Completion, server?: EpisodeNode): void;
  /** Called for the events of a program's own clients. Their logs and panics go to `effect`. */
  client?(event: ClientEvent): void;
  /**
   * `requested` is called when the operator sends a request, and `refused` when a node refuses one.
   */
  requested?(action: OperatorAction): void;
  refused?(action: OperatorAction): void;
  decommissioned?(node: EpisodeNode): void;
  /** Called before the first start of the new machine. */
  replaced?(node: EpisodeNode): void;
  injected?(fault: Fault): void;
  healed?(fault: Fault): void;
}
