/** Gives the final phase the clients that an episode has left, with their calls and messages. */

import { commonStartMs } from '../clock.ts';
import type { OwnClients } from '../explorer/own-clients.ts';
import type { ClientPool } from './pool.ts';

/** Call it once the nodes run in the step loop. */
export function takeOverClients(own: OwnClients, pool: ClientPool): void {
  const { all, links } = own;
  pool.started = all.length;
  for (const client of all.filter(({ isUp }) => isUp)) {
    const { name, skewMs, nextTickMs, timerMs, lastNow, call } = client;
    const caller = Object.assign(pool.add(name), { skewMs, timerMs, lastNow });
    caller.nextTickMs = commonStartMs + nextTickMs;
    caller.call = call && { ...call, sinceNs: call.sinceMs * 1e6, onReturn: undefined };
    for (const { node, isReset } of links.connections.filter(
      (one) => one.client === client && one.isOpen,
    )) {
      const connection = caller.connections.get(node.name);
      if (connection === undefined) continue;
      connection.open = { process: isReset ? null : connection.server.process, activeNs: 0 };
      for (const { body } of links.inFlight(client, node)) connection.send('requests', body, 0);
      for (const { body } of links.inFlight(node, client)) connection.send('replies', body, 0);
    }
  }
}
