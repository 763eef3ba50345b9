/**
 * Proxied routes (`lines`) that several faults can affect at once. Each proxy has the combined
 * state of all its faults.
 */

import { setTimeout as delay } from 'node:timers/promises';
import { Claims } from '#nemesis/world/claims';
import { all, serial } from '#nemesis/world/serial';
import { HarnessFailure } from '#packages/core/errors';
import { type Random, stream } from '#packages/core/random/random';
import { limits } from '../limits.ts';
import type { Direction, ToxicState } from '../toxiproxy/toxic.ts';
import {
  desiredState,
  type LineState,
  type LinkFault,
  lossOf,
  sameState,
  sameToxic,
  stateText,
} from './line-state.ts';
import { alternateStalls } from './stalls.ts';

/** The proxy of one route. Every method rejects if the proxy server did not apply the change. */
export interface LineProxy {
  /** The state that the server reports. */
  read(): Promise<LineState>;
  setEnabled(enabled: boolean): Promise<void>;
  /** Adds the toxic, or updates the one of that name. */
  setToxic(toxic: ToxicState): Promise<void>;
  removeToxic(name: string): Promise<void>;
  /**
   * Replaces the proxy with a new one in this state, which breaks its connections. For a proxy on
   * which the server hangs.
   */
  renew(state: LineState): Promise<void>;
  /** Whether it is on upstream Toxiproxy, which some sequences of changes crash. Default: false. */
  readonly isFragile?: boolean;
}

/** By route: the state that was read back. */
export type ObservedStates = Readonly<Record<string, string>>;

export interface Lines {
  /** Partitions accumulate; a quality replaces the owner's previous one. */
  want(owner: string, names: readonly string[], want: LinkFault): Promise<ObservedStates>;
  heal(owner: string): Promise<void>;
  /** Breaks the connections once. */
  reset(names: readonly string[]): Promise<ObservedStates>;
  /** Stops the background loss simulation. The proxies stay as they are. */
  stop(): void;
}

/**
 * Applies a state to a proxy and reads it back. Upstream Toxiproxy can deadlock a proxy if a toxic
 * is removed while its held data is not being read (Shopify/toxiproxy#558); the proxy is then
 * replaced. Every change of a proxy goes through this function.
 */
export async function reconcile(
  proxy: LineProxy,
  name: string,
  want: LineState,
): Promise<LineState> {
  try {
    return await change(proxy, name, want);
  } catch (error) {
    if (!(error instanceof HarnessFailure)) throw error;
    await proxy.renew(want);
    return change(proxy, name, want);
  }
}

/** Such a toxic buffers nothing, so it ends with its connection. */
const isUnbuffered = ({ toxic }: ToxicState): boolean =>
  toxic.kind === 'timeout' || toxic.kind === 'reset_peer';

/**
 * Whether upstream Toxiproxy (2.12) needs a new proxy for this change:
 *
 *     closed connection:   noop gone -> a gone -> b still holds bytes
 *     a is removed, then b, and the next added toxic crashes the server: "index out of range" (link.go)
 *
 * A toxic before one that buffers bytes is therefore never removed. If connections break anyway, no
 * toxic is removed at all: waiting for held data that is not being read takes seconds, during which
 * the server blocks all requests.
 */
function needsReplacement(before: LineState, want: LineState): boolean {
  const stays = ({ name }: ToxicState): boolean => want.toxics.some((toxic) => toxic.name === name);
  const removed = before.toxics.filter((toxic) => !stays(toxic));
  if (removed.length === 0) return false;
  if (!want.enabled || removed.some(({ toxic }) => toxic.kind === 'timeout')) return true;
  return removed.some((toxic) => {
    const after = before.toxics.slice(before.toxics.indexOf(toxic) + 1).filter(stays);
    const added = want.toxics.filter(({ name }) => !before.toxics.some((one) => one.name === name));
    return [...after, ...added].some(
      (other) => other.direction === toxic.direction && !isUnbuffered(other),
    );
  });
}

async function change(proxy: LineProxy, name: string, want: LineState): Promise<LineState> {
  const before = await proxy.read();
  if (sameState(before, want)) return before;
  if (proxy.isFragile === true && needsReplacement(before, want)) {
    await proxy.renew(want);
    await adjust(proxy, await proxy.read(), want);
  } else {
    await adjust(proxy, before, want);
  }
  const after = await proxy.read();
  if (sameState(after, want)) return after;
  throw new Error(`link ${name} should be ${stateText(want)} and is ${stateText(after)}`);
}

/** Applies the changes in an order that lets no data slip through in between. */
async function adjust(proxy: LineProxy, before: LineState, want: LineState): Promise<void> {
  if (before.enabled && !want.enabled) await proxy.setEnabled(false);
  // A new toxic follows the old ones, so data that an old one releases on removal passes through
  // it.
  for (const toxic of want.toxics) {
    if (!before.toxics.some((other) => sameToxic(toxic, other))) await proxy.setToxic(toxic);
  }
  // The last one first: see `needsReplacement`.
  for (const toxic of before.toxics.toReversed()) {
    if (!want.toxics.some((other) => other.name === toxic.name)) {
      await proxy.removeToxic(toxic.name);
    }
  }
  if (!before.enabled && want.enabled) await proxy.setEnabled(true);
}

const resetPeer: ToxicState = {
  name: 'reset',
  direction: 'upstream',
  toxicity: 1,
  toxic: { kind: 'reset_peer', timeoutMs: 0 },
};

/** One route and its ongoing loss simulation. All methods but `stop` are called one at a time. */
class Line {
  readonly #name: string;
  readonly #proxy: LineProxy;
  readonly #directions: readonly Direction[];
  readonly #random: Random;
  readonly #channel: string | undefined;
  #isStalled = false;
  #activeLoss: { readonly loss: number; readonly over: AbortController } | undefined;
  #lossError: unknown;

  constructor(parts: {
    readonly name: string;
    readonly proxy: LineProxy;
    readonly directions: readonly Direction[];
    readonly random: Random;
    readonly channel: string | undefined;
  }) {
    this.#channel = parts.channel;
    this.#name = parts.name;
    this.#proxy = parts.proxy;
    this.#directions = parts.directions;
    this.#random = parts.random;
  }

  /** `exclusively` serialises actions on this route. */
  async settle(faults: () => readonly LinkFault[], exclusively: Exclusively): Promise<string> {
    const loss = lossOf(faults());
    if (loss !== (this.#activeLoss?.loss ?? 0)) {
      this.stop();
      this.#isStalled = loss > 0;
    }
    const seen = await this.#apply(faults());
    if (loss > 0 && this.#activeLoss === undefined) this.#startLoss(loss, faults, exclusively);
    const lossError = this.#lossError;
    this.#lossError = undefined;
    if (lossError !== undefined) throw lossError;
    return seen;
  }

  /** A toxic resets the connections that carry data; disabling the proxy closes the idle ones. */
  async reset(faults: readonly LinkFault[]): Promise<string> {
    const want = desiredState(faults, this.#isStalled, this.#directions, this.#channel);
    if (!want.enabled) return 'disabled: there is no connection';
    await reconcile(this.#proxy, this.#name, {
      enabled: true,
      toxics: [...want.toxics, resetPeer],
    });
    await delay(limits.resetGrace);
    await reconcile(this.#proxy, this.#name, { enabled: false, toxics: [] });
    return `connections broken, now ${stateText(await reconcile(this.#proxy, this.#name, want))}`;
  }

  stop(): void {
    this.#activeLoss?.over.abort();
    this.#activeLoss = undefined;
  }

  async #apply(faults: readonly LinkFault[]): Promise<string> {
    const want = desiredState(faults, this.#isStalled, this.#directions, this.#channel);
    return stateText(await reconcile(this.#proxy, this.#name, want));
  }

  #startLoss(loss: number, faults: () => readonly LinkFault[], exclusively: Exclusively): void {
    const over = new AbortController();
    this.#activeLoss = { loss, over };
    const setStalled = (stalled: boolean) =>
      exclusively(async () => {
        // The change that ended the loss has already set the route's state.
        if (over.signal.aborted) return;
        this.#isStalled = stalled;
        await this.#apply(faults());
      });
    alternateStalls(loss, this.#random, setStalled, over.signal).catch((error: unknown) => {
      this.#lossError = error;
    });
  }
}

type Exclusively = (action: () => Promise<void>) => Promise<void>;

/**
 * `seed` determines the losses. Routes with the same name and `scope` share their bandwidth;
 * without a scope, each connection has its own.
 */
export function proxiedLines(
  proxies: ReadonlyMap<string, LineProxy>,
  directions: readonly Direction[],
  seed: number,
  scope?: string,
): Lines {
  const claims = new Claims<LinkFault>();
  const serialize = serial();
  const lines = new Map(
    [...proxies].map(([name, proxy]) => {
      const random = stream(seed, `loss/${name}`);
      const channel = scope && `${scope}-${name.replace('->', '-')}`;
      return [name, new Line({ name, proxy, directions, random, channel })];
    }),
  );
  const lineOf = (name: string): Line => {
    const line = lines.get(name);
    if (line === undefined) throw new RangeError(`no such link: ${name}`);
    return line;
  };
  const settle = (name: string) =>
    serialize(name, () =>
      lineOf(name).settle(
        () => claims.on(name),
        (action) => serialize(name, action),
      ),
    );
  const statesOf = async (names: readonly string[], act: (name: string) => Promise<string>) => {
    const seen: Record<string, string> = {};
    await all(
      names.map(async (name) => {
        seen[name] = await act(name);
      }),
    );
    return seen;
  };
  return {
    want(owner, names, want) {
      for (const name of names) {
        if (want.kind === 'quality') claims.drop(owner, name, (other) => other.kind === want.kind);
        claims.add(owner, name, want);
      }
      return statesOf(names, settle);
    },
    async heal(owner) {
      await all(
        claims.withdraw(owner).map(async (name) => {
          await settle(name);
          claims.finish(owner, name);
        }),
      );
    },
    reset: (names) =>
      statesOf(names, (name) => serialize(name, () => lineOf(name).reset(claims.on(name)))),
    stop() {
      for (const line of lines.values()) line.stop();
    },
  };
}
