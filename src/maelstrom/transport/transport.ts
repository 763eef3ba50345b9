/**
 * The network of the test's world, below the router. Nodes with an adapter use it, so that they pay
 * the same latency as the systems that they are compared with.
 */

import type { World } from '#nemesis/world/world';
import type { Message } from '../protocol.ts';

export interface Transport {
  /**
   * Carries a message between two nodes, or between a client and a node. Messages on one link
   * arrive in order.
   */
  carry(message: Message, from: string, arrive: () => void): void;
  /** Present if it applies link faults itself, in place of the router. */
  readonly links?: World['links'];
}
