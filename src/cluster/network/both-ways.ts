/**
 * Links between nodes that also respond on accepted connections, as HTTP servers do. Each ordered
 * pair has one proxy, so traffic from n1 to n2 passes through two:
 *
 *     n1 --dials--> [proxy n1->n2] --> n2      the link n1->n2 is this proxy upstream ...
 *     n2 --dials--> [proxy n2->n1] --> n1      ... and this one downstream
 *
 * Partitioning n1->n2 blocks n1's traffic on both connections, and leaves n2's alone. Disabling a
 * proxy blocks both directions, so `refuse` disables only the proxy that n1 dials, and drops n1's
 * responses in the other.
 */

import type { Link } from '#nemesis/world/world';
import type { ToxicState } from '../toxiproxy/toxic.ts';
import type { LineState } from './line-state.ts';
import { type LineProxy, type Lines, proxiedLines } from './lines.ts';
import { linkName } from './links.ts';

/** Emulates a disabled proxy in the response direction only. */
const refusal: ToxicState = {
  name: 'refuse-back',
  direction: 'downstream',
  toxicity: 1,
  toxic: { kind: 'timeout', timeoutMs: 0 },
};

type Half = 'requests' | 'responses';

/**
 * The desired state of both halves of a proxy. Either half may find the proxy deadlocked, so they
 * share one replacement.
 */
class SharedProxy {
  readonly wanted = {
    requests: new Map<string, ToxicState>(),
    responses: new Map<string, ToxicState>(),
  };
  enabled = true;
  readonly #proxy: LineProxy;
  readonly #triedAtMs = { requests: 0, responses: 0 };
  #renewedAtMs = 0;
  #renewing: Promise<void> | undefined;

  constructor(proxy: LineProxy) {
    this.#proxy = proxy;
  }

  /**
   * Runs the action and records when. Waits for a replacement first, during which the proxy is only
   * partly configured.
   */
  async try<T>(which: Half, action: () => Promise<T>): Promise<T> {
    while (this.#renewing !== undefined) await this.#renewing.catch(() => undefined);
    this.#triedAtMs[which] = performance.now();
    return action();
  }

  async renew(which: Half, toxics: readonly ToxicState[]): Promise<void> {
    this.wanted[which] = new Map(toxics.map((toxic) => [toxic.name, toxic]));
    // The failed call went to a proxy that has since been replaced.
    if (this.#renewing === undefined && this.#renewedAtMs > this.#triedAtMs[which]) return;
    this.#renewing ??= this.#replace().finally(() => {
      this.#renewing = undefined;
    });
    await this.#renewing;
  }

  async #replace(): Promise<void> {
    const { requests, responses } = this.wanted;
    const toxics = [...requests.values(), ...responses.values()];
    await this.#proxy.renew({ enabled: this.enabled, toxics });
    this.#renewedAtMs = performance.now();
  }
}

const inDirection = ({ toxics }: LineState, direction: ToxicState['direction']) =>
  toxics.filter((toxic) => toxic.direction === direction);

/** Splits a proxy into two independent routes, one per direction. */
function halves(proxy: LineProxy): Readonly<Record<Half, LineProxy>> {
  const shared = new SharedProxy(proxy);
  const half = (which: Half): Pick<LineProxy, 'setToxic' | 'removeToxic'> => ({
    async setToxic(toxic) {
      shared.wanted[which].set(toxic.name, toxic);
      await shared.try(which, () => proxy.setToxic(toxic));
    },
    async removeToxic(name) {
      shared.wanted[which].delete(name);
      await shared.try(which, () => proxy.removeToxic(name));
    },
  });
  const isFragile = proxy.isFragile === true;
  const requests = half('requests');
  const responses = half('responses');
  return {
    requests: {
      ...requests,
      isFragile,
      renew({ enabled, toxics }) {
        shared.enabled = enabled;
        return shared.renew('requests', toxics);
      },
      async read() {
        const state = await shared.try('requests', () => proxy.read());
        return { enabled: state.enabled, toxics: inDirection(state, 'upstream') };
      },
      async setEnabled(on) {
        shared.enabled = on;
        await shared.try('requests', () => proxy.setEnabled(on));
      },
    },
    responses: {
      ...responses,
      isFragile,
      renew: ({ enabled, toxics }) =>
        shared.renew('responses', enabled ? toxics : [...toxics, refusal]),
      async read() {
        const state = await shared.try('responses', () => proxy.read());
        const toxics = inDirection(state, 'downstream');
        const isRefused = toxics.some(({ name }) => name === refusal.name);
        return { enabled: !isRefused, toxics: toxics.filter(({ name }) => name !== refusal.name) };
      },
      setEnabled: (on) => (on ? responses.removeToxic(refusal.name) : responses.setToxic(refusal)),
    },
  };
}

/**
 * `proxies` maps each link to the proxy that its source node dials. Routes are named after their
 * links. For `seed` and `scope`, see `proxiedLines`.
 */
export function linesBothWays(
  links: readonly Link[],
  proxies: ReadonlyMap<string, LineProxy>,
  seed: number,
  scope?: string,
): Lines {
  const split = new Map([...proxies].map(([name, proxy]) => [name, halves(proxy)]));
  const half = (link: Link, which: Half): LineProxy => {
    const found = split.get(linkName(link))?.[which];
    if (found === undefined) throw new RangeError(`no proxy for the link ${linkName(link)}`);
    return found;
  };
  const back = ({ from, to }: Link): Link => ({ from: to, to: from });
  const lines = (which: Half) =>
    new Map(
      links.map((link) => [linkName(link), half(which === 'requests' ? link : back(link), which)]),
    );
  const requests = proxiedLines(lines('requests'), ['upstream'], seed, scope);
  const responses = proxiedLines(lines('responses'), ['downstream'], seed, scope);
  const reverse = new Map(links.map((link) => [linkName(link), linkName(back(link))]));
  return {
    async want(owner, names, want) {
      const [sent, back] = await settled([
        requests.want(owner, names, want),
        responses.want(owner, names, want),
      ]);
      return Object.fromEntries(
        names.map((name) => [name, `${sent?.[name]}; responses ${back?.[name]}`]),
      );
    },
    async heal(owner) {
      await settled([requests.heal(owner), responses.heal(owner)]);
    },
    /** Reset the connections that either node dialled. */
    reset: (names) =>
      requests.reset([...new Set(names.flatMap((name) => [name, reverse.get(name) ?? name]))]),
    stop() {
      requests.stop();
      responses.stop();
    },
  };
}

/** Waits until all promises settle, then throws the first rejection. */
async function settled<T>(work: readonly Promise<T>[]): Promise<readonly T[]> {
  const results = await Promise.allSettled(work);
  return results.map((result) => {
    if (result.status === 'rejected') throw result.reason;
    return result.value;
  });
}
