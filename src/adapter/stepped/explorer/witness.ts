/** Watches an episode, to check or to record it. A witness never changes the execution. */

import type { Unsynced } from '#nemesis/world/world';
import type { Completion } from '#packages/core/history/operation';
import type { Action } from '../../../system-kind/episode.ts';
import type { ClientEvent } from '../clients/trail.ts';
import type { Effect } from '../contract.ts';
import type { ClientOperation } from './clients.ts';
import type { Fault } from './faults.ts';
import type { Message, WorldNode } from './node.ts';

export type OperatorAction = Extract<Action, { do: 'operate' }>;

export interface Witness {
  /** The time of the world has changed. */
  timed?(nowNs: number): void;
  started?(node: WorldNode): void;
  /** Called before the node's state is discarded. */
  crashed?(node: WorldNode, unsynced: Unsynced): void;
  synced?(node: WorldNode, hasReplaced: boolean): void;
  /** Any effect but a message, a response or an unchanged role, when it takes place. */
  effect?(node: WorldNode, effect: Effect): void;
  /** Neither gets a message of a node to itself. */
  sent?(message: Message): void;
  delivered?(message: Message): void;
  invoked?(operation: ClientOperation): void;
  /** `server`: the node from which a program's own client has heard last. */
  completed?(operation: ClientOperation, completion: Completion, server?: WorldNode): void;
  /** Of a program's own clients, only `effect` gets anything else: their logs and panics. */
  client?(event: ClientEvent): void;
  /** The operator has sent a request, and a node has refused one. */
  requested?(action: OperatorAction): void;
  refused?(action: OperatorAction): void;
  decommissioned?(node: WorldNode): void;
  /** Called before the first start of the new machine. */
  replaced?(node: WorldNode): void;
  injected?(fault: Fault): void;
  healed?(fault: Fault): void;
}
