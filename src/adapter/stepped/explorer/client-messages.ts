/**
 * Plans the deliveries of messages between the nodes of an episode and the clients that the program
 * implements itself. It also plans the action that tells a client that one of its connections has
 * broken. Deliveries take no time, so their number is limited in each stride, which is the period
 * between two actions that advance the time.
 */

import type { ActionQueue } from './action-queue.ts';
import type { Connection } from './client-links.ts';
import { EpisodeClient, type EpisodeNode, type Message } from './node.ts';
import type { OwnClients } from './own-clients.ts';

/**
 * The round trips that a client may make in one stride, per node of the cluster, with and without a
 * leader. Without this limit, a client that searches for the leader without pausing would keep the
 * time from advancing.
 */
const roundTripsPerNode = { led: 1.5, leaderless: 0.3 };

export class ClientMessages {
  /** The clients whose requests are held back until the policy removes them from this set. */
  readonly stopped = new Set<EpisodeNode>();
  readonly #queue: ActionQueue;
  readonly #own: OwnClients;
  #waiting: Message[] = [];
  readonly #roundTripsInStride = new Map<EpisodeNode, number>();
  #strideStartMs = 0;

  constructor(queue: ActionQueue, own: OwnClients) {
    this.#queue = queue;
    this.#own = own;
  }

  post(message: Message): void {
    this.#waiting.push(message);
  }

  /** Takes over the messages that a previous policy has left in flight. */
  postInFlight(): void {
    const { links, outbox } = this.#own;
    outbox.length = 0;
    this.#waiting = links.connections.flatMap(({ client, node }) => [
      ...links.inFlight(client, node),
      ...links.inFlight(node, client),
    ]);
  }

  /** Plans the next delivery or disconnection that is due now. Returns false if none is due. */
  planNext(): boolean {
    const { links } = this.#own;
    const { elapsedMs } = this.#queue.state;
    if (elapsedMs > this.#strideStartMs) this.#roundTripsInStride.clear();
    this.#strideStartMs = elapsedMs;
    for (const connection of links.connections) {
      const { client, node, isOpen } = connection;
      if (!isOpen || !client.isRunning || !this.#isLost(connection)) continue;
      if (!this.#countRoundTrip(client)) continue;
      this.#queue.disconnect(client, node);
      return true;
    }
    this.#waiting = this.#waiting.filter((one) => this.#isInFlight(one));
    const at = this.#waiting.findIndex((one) => this.#isDue(one));
    if (at >= 0) this.#queue.deliver(this.#waiting.splice(at, 1)[0] as Message);
    return at >= 0;
  }

  /**
   * Returns whether the client must be told that its connection is lost. An `rpc` network also
   * reports a paused node, because the call gets no response.
   */
  #isLost(connection: Connection): boolean {
    const isSilent = this.#own.network === 'rpc' && connection.node.isPaused;
    return isSilent || this.#own.isBroken(connection);
  }

  #isInFlight(message: Message): boolean {
    const { links, network } = this.#own;
    const { from, to } = message;
    if (to instanceof EpisodeClient && to.hasCrashed) return false;
    if (network === 'datagram') return !this.#own.isBroken(links.between(from, to));
    return links.positionInQueue(message) >= 0;
  }

  #isDue(message: Message): boolean {
    const { links } = this.#own;
    const { from, to } = message;
    if (!to.isRunning || this.stopped.has(from)) return false;
    if (links.positionInQueue(message) > 0 || this.#own.isBroken(links.between(from, to)))
      return false;
    return to instanceof EpisodeClient || this.#countRoundTrip(from);
  }

  /** Counts a round trip of the client, and returns whether it is within the stride's limit. */
  #countRoundTrip(client: EpisodeNode): boolean {
    const { nodes, setup } = this.#queue.state;
    const canServe = setup.isLeaderless || nodes.some(({ role }) => role === 'leader');
    const trips = this.#roundTripsInStride.get(client) ?? 0;
    this.#roundTripsInStride.set(client, trips + 1);
    return trips < nodes.length * roundTripsPerNode[canServe ? 'led' : 'leaderless'];
  }
}
