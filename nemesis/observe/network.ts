/** The evidence of network faults: their routes are in use, and nothing bypasses them. */

import { type Counts, type Miss, missed, observed } from '#packages/core/observation';
import type { Observe } from '../fault.ts';
import { linkText } from '../links-around.ts';
import type { Link, Node, World } from '../world/world.ts';
import { inBackground } from './reading.ts';

/**
 * Earlier traffic shows that a route is in use, since a partition may keep a node from sending at
 * all. The other counts cover only the fault.
 */
function watchRoutes(
  { noun, count }: { readonly noun: string; readonly count: number },
  read: () => Promise<readonly Counts[] | undefined> | undefined,
  ifUnused: Miss,
): Observe {
  const first = inBackground(read());
  return async () => {
    const [before, after] = [await first, await read()];
    if (after === undefined) return observed({ [`${noun} changed`]: count }, ifUnused);
    const used = after.filter((totals) => Object.values(totals).some((total) => total > 0));
    const counts = { [`${noun} in use`]: used.length };
    for (const [i, totals] of after.entries()) {
      for (const [label, total] of Object.entries(totals)) {
        const increase = total - (before?.[i]?.[label] ?? 0);
        if (increase > 0) counts[label] = (counts[label] ?? 0) + increase;
      }
    }
    return observed(counts, ifUnused);
  };
}

/** Call it before the links are changed. */
export function watchLinks({ meters }: World, links: readonly Link[], only?: 'tcp'): Observe {
  const names = `${links.slice(0, 4).map(linkText).join(', ')}${links.length > 4 ? ', ...' : ''}`;
  const traffic = watchRoutes(
    { noun: 'links', count: links.length },
    () => meters?.links?.(links, only),
    {
      cause: `no ${only ? 'TCP ' : ''}traffic has passed ${names}`,
      remedy: 'target nodes that use these links, or omit this fault',
      ...(meters?.areLinksOptional ? { isOptional: true } : { mayBeChance: true }),
    },
  );
  const endWatch = meters?.watchBypass?.(links);
  return async () => {
    const bypass = await endWatch?.();
    return bypass === undefined ? traffic() : missed(bypass);
  };
}

export const watchClients = ({ meters }: World, nodes: readonly Node[]): Observe =>
  watchRoutes({ noun: 'client routes', count: nodes.length }, () => meters?.clients?.(nodes), {
    cause: `no request has passed the client route of ${nodes.join(', ')}`,
    remedy: 'target a node that has clients, and let them use only the address that they are given',
    mayBeChance: true,
  });
