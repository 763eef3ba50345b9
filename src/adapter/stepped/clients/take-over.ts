/**
 * Transfers a program's own clients from an episode to the final phase, with their pending calls
 * and their messages in flight.
 *
 * An episode is the test's main phase, in which an adversary chose each action. The step loop,
 * which advances at fixed intervals, runs the final phase.
 */

import type { OwnClients } from '../explorer/own-clients.ts';
import type { ClientPool } from './pool.ts';

/** Adds the episode's running clients to the pool. The nodes must already run in the step loop. */
export function takeOverClients(own: OwnClients, pool: ClientPool): void {
  const { all, links } = own;
  pool.started = all.length;
  for (const client of all.filter(({ isUp }) => isUp)) {
    const { name, skewMs, lastNow, call } = client;
    const caller = Object.assign(pool.add(name), { skewMs, lastNow });
    Object.assign(caller.timer, client.deadlines);
    caller.call = call && { ...call, sinceNs: call.sinceMs * 1e6, onReturn: undefined };
    for (const { node, isReset } of links.connections.filter(
      (one) => one.client === client && one.isOpen,
    )) {
      const connection = caller.connections.get(node.name);
      if (connection === undefined) continue;
      // `null` matches no process, so a connection that was reset stays broken.
      connection.open = { process: isReset ? null : connection.server.process, activeNs: 0 };
      for (const { body } of links.inFlight(client, node)) connection.send('requests', body, 0);
      for (const { body } of links.inFlight(node, client)) connection.send('replies', body, 0);
    }
  }
}
