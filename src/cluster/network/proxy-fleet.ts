/** The proxies of one cluster on a Toxiproxy server. */

import { all } from '#nemesis/world/serial';
import type { Address } from '#packages/core/address';
import { HarnessFailure } from '#packages/core/errors';
import type { Proxies } from '../toxiproxy/proxies.ts';
import { ToxiproxyRefusal } from '../toxiproxy/requests.ts';
import type { LineProxy } from './lines.ts';

export interface ProxyPlan {
  readonly name: string;
  readonly listen: Address;
  readonly upstream: Address;
}

export interface ProxyFleet extends AsyncDisposable {
  /** The proxy of this name. */
  line(name: string): LineProxy;
}

const lineOver = (
  proxies: Proxies,
  { name, upstream, listen }: ProxyPlan,
  isFragile: boolean,
): LineProxy => ({
  async read() {
    const { enabled, toxics } = await proxies.get(name);
    return { enabled, toxics };
  },
  setEnabled: async (enabled) => {
    await proxies.setEnabled(name, enabled);
  },
  setToxic: async (toxic) => {
    await proxies.setToxic(name, toxic);
  },
  removeToxic: (toxic) => proxies.removeToxic(name, toxic),
  // Created disabled, so that no traffic passes before all toxics are in place.
  async renew({ enabled, toxics }) {
    await proxies.create(name, upstream, listen, false);
    for (const toxic of toxics) await proxies.setToxic(name, toxic);
    if (enabled) await proxies.setEnabled(name, true);
  },
  isFragile,
});

/**
 * Attempts to create a proxy. A new proxy cannot deadlock the server, so a timeout only means that
 * the host is busy.
 */
const attemptsToCreate = 5;

async function createWithRetries(
  proxies: Proxies,
  { name, upstream, listen }: ProxyPlan,
): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      await proxies.create(name, upstream, listen);
      return;
    } catch (error) {
      // 409: an attempt that timed out was executed after all, following this attempt's removal.
      const isFinal = error instanceof ToxiproxyRefusal && error.status !== 409;
      if (isFinal || attempt === attemptsToCreate || !(error instanceof HarnessFailure))
        throw error;
    }
  }
}

/**
 * Creates the proxies; set `isFragile` for upstream Toxiproxy. Disposing of the fleet removes them,
 * even from an external server. Throws HarnessFailure if one cannot be created, and then leaves
 * none behind.
 */
export async function createProxies(
  proxies: Proxies,
  plans: readonly ProxyPlan[],
  isFragile = false,
): Promise<ProxyFleet> {
  // A server that is gone has no proxies either.
  const removeAll = async () => {
    await Promise.allSettled(plans.map(({ name }) => proxies.remove(name)));
  };
  try {
    await all(plans.map((plan) => createWithRetries(proxies, plan)));
  } catch (error) {
    await removeAll();
    throw error;
  }
  const byName = new Map(plans.map((plan) => [plan.name, plan]));
  return {
    line(name) {
      const plan = byName.get(name);
      if (plan === undefined) throw new RangeError(`no such proxy: ${name}`);
      return lineOver(proxies, plan, isFragile);
    },
    [Symbol.asyncDispose]: removeAll,
  };
}
