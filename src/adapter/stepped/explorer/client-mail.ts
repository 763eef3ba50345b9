/**
 * Carries the messages of a program's own clients for a policy, and tells a client when one of its
 * connections has broken.
 */

import type { Connection } from './client-links.ts';
import { type Message, WorldClient, type WorldNode } from './node.ts';
import type { OwnClients } from './own-clients.ts';
import type { Plan } from './plan.ts';

/**
 * The round trips of a client between two strides, for each node. A client that searches for the
 * leader without a pause would otherwise stop the time.
 */
const tripsPerNode = { led: 1.5, leaderless: 0.3 };

export class ClientMail {
  /** Clients whose requests wait, as long as the policy leaves them here. */
  readonly stopped = new Set<WorldNode>();
  readonly #plan: Plan;
  readonly #own: OwnClients;
  #waiting: Message[] = [];
  readonly #trips = new Map<WorldNode, number>();
  #strideMs = 0;

  constructor(plan: Plan, own: OwnClients) {
    this.#plan = plan;
    this.#own = own;
  }

  post(message: Message): void {
    this.#waiting.push(message);
  }

  /** Takes over what another policy has left on the connections. */
  postInFlight(): void {
    const { links, outbox } = this.#own;
    outbox.length = 0;
    this.#waiting = links.connections.flatMap(({ client, node }) => [
      ...links.inFlight(client, node),
      ...links.inFlight(node, client),
    ]);
  }

  /** Plans the next delivery or disconnection at the present time. Returns whether there is one. */
  planNext(): boolean {
    const { links } = this.#own;
    const { elapsedMs } = this.#plan.world;
    if (elapsedMs > this.#strideMs) this.#trips.clear();
    this.#strideMs = elapsedMs;
    for (const connection of links.connections) {
      const { client, node, isOpen } = connection;
      if (!isOpen || !client.isRunning || !this.#isLost(connection)) continue;
      if (!this.#takeTrip(client)) continue;
      this.#plan.disconnect(client, node);
      return true;
    }
    this.#waiting = this.#waiting.filter((one) => this.#isInFlight(one));
    const at = this.#waiting.findIndex((one) => this.#isDue(one));
    if (at >= 0) this.#plan.deliver(this.#waiting.splice(at, 1)[0] as Message);
    return at >= 0;
  }

  /** A network of calls reports a node that does not respond, too. */
  #isLost(connection: Connection): boolean {
    const isSilent = this.#own.network === 'rpc' && connection.node.isPaused;
    return isSilent || this.#own.isBroken(connection);
  }

  #isInFlight(message: Message): boolean {
    const { links, network } = this.#own;
    const { from, to } = message;
    if (to instanceof WorldClient && to.hasCrashed) return false;
    if (network === 'datagram') return !this.#own.isBroken(links.between(from, to));
    return links.placeOf(message) >= 0;
  }

  #isDue(message: Message): boolean {
    const { links } = this.#own;
    const { from, to } = message;
    if (!to.isRunning || this.stopped.has(from)) return false;
    if (links.placeOf(message) > 0 || this.#own.isBroken(links.between(from, to))) return false;
    return to instanceof WorldClient || this.#takeTrip(from);
  }

  #takeTrip(client: WorldNode): boolean {
    const { nodes, setup } = this.#plan.world;
    const isLed = setup.isLeaderless || nodes.some(({ role }) => role === 'leader');
    const trips = this.#trips.get(client) ?? 0;
    this.#trips.set(client, trips + 1);
    return trips < nodes.length * tripsPerNode[isLed ? 'led' : 'leaderless'];
  }
}
