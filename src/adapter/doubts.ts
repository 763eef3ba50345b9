/** Which checks for faults without effect apply to the local nodes of a user's adapter. */

import type { Doubts } from '../cluster/doubts.ts';
import { exclusionsOf } from './hunt-space.ts';
import type { System } from './system.ts';

export function doubtsAbout(system: System): Doubts {
  const { engine, network, addresses, clientProgram } = system;
  // The processes of a container belong to its engine.
  if (engine !== undefined) return {};
  // `network: proxies` vouches for the proxies.
  const mayBypass = network === undefined;
  // Relays dial nodes directly, and a client program may follow a redirect.
  const hasRelays = addresses !== undefined && addresses !== 'per-link';
  const ports = clientProgram === undefined ? 'all-ports' : 'peer-port';
  return {
    foreignServer: true,
    strayFiles: !exclusionsOf(system).some((kind) => kind === 'kill' || kind === 'power-loss'),
    udp: mayBypass,
    shortConnections: mayBypass && !hasRelays ? ports : undefined,
  };
}
