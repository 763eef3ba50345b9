/**
 * Relays for programs in which each node has one cluster-wide address, such as Redis and its
 * Sentinels. Every node reaches n2 at 127.0.1.2 but dials from its own source address, which
 * identifies the link:
 *
 *     n1, from 127.0.2.1 --dials 127.0.1.2:7000--> departure --"7000"--> [proxy n1->n2] --> arrival of n2 --> 127.0.0.1:7000
 *
 * All ports of a node share its links, so a partition affects them all.
 */

import type { Server } from 'node:net';
import type { Address } from '#packages/core/address';
import * as relay from '../cluster/network/relay.ts';

export const sharedHost = (number: number): string => `127.0.1.${number}`;
export const sourceHost = (number: number): string => `127.0.2.${number}`;

/** Starts the line in `links.log` for a connection from an unknown source address. */
export const unknownSourcePrefix = 'closed a connection from ';

/** Routes connections for `port` to the link proxy that `links` has for their source address. */
export const departure = (
  port: number,
  links: ReadonlyMap<string, Address>,
  onUnknownSource: (source: string) => void = () => undefined,
): Server =>
  relay.departure(({ remoteAddress = '' }) => {
    const link = links.get(remoteAddress);
    if (link === undefined) onUnknownSource(remoteAddress);
    return link && { link, port };
  });

/** Forwards each connection from a link to the port on `host` that its first line names. */
export const arrival = (ports: ReadonlySet<number>, host = '127.0.0.1'): Server =>
  relay.arrival((port) => (ports.has(port) ? { host, port } : undefined));
