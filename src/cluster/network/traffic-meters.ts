/** The traffic on the routes of a real cluster, as evidence for network faults. */

import type { Meters } from '#nemesis/world/meters';
import type { Node } from '#nemesis/world/world';
import type { Proxies } from '../toxiproxy/proxies.ts';
import { linkName } from './links.ts';
import { bytesCarried, type Evidence } from './proven-links.ts';

export const linkMeter =
  (evidence: Evidence): NonNullable<Meters['links']> =>
  async (links) => {
    const bytes = await bytesCarried(evidence);
    return bytes && links.map((link) => ({ 'bytes sent': bytes.sent.get(linkName(link)) ?? 0 }));
  };

/** Only for the embedded server: upstream Toxiproxy has no live byte counts. */
export const clientMeter =
  (server: Proxies, proxyOf: (node: Node) => string | undefined): NonNullable<Meters['clients']> =>
  async (nodes) => {
    const bytes = await server.carried();
    return (
      bytes &&
      nodes.map((node) => ({ 'bytes sent': bytes.get(proxyOf(node) ?? '')?.upstream ?? 0 }))
    );
  };
