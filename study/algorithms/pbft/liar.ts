/**
 * Applies Byzantine behaviours (`lies`) to a replica's output, by replacing and adding messages.
 */

import type { ClientResponse } from '../../../packages/core/kv/command.ts';
import type { NodeId, RandomSource } from '../../../src/builtin/consensus/algorithm.ts';
import type { Signatures } from '../../../src/builtin/consensus/signatures.ts';
import { type ByzantineContext, type Lie, lies } from './lies.ts';
import type { PbftMessage } from './messages.ts';
import { readMessage } from './shapes.ts';

export interface LiarSetup {
  readonly self: NodeId;
  readonly members: readonly NodeId[];
  readonly keys: Signatures;
  readonly random: RandomSource;
}

interface ActiveBehaviour {
  readonly name: string;
  readonly lie: Lie;
}

/** An output, with the names of the behaviours that altered it, if any. */
export interface AlteredOutput<What> {
  readonly what: What;
  readonly lies: readonly string[];
}

export class Liar {
  readonly told = new Map<string, number>();
  readonly #setup: LiarSetup;
  #active: readonly ActiveBehaviour[] = [];
  #context: ByzantineContext | undefined;

  constructor(setup: LiarSetup) {
    this.#setup = setup;
  }

  /** Replaces the set of active behaviours. */
  lie(names: readonly string[]): void {
    const { self, members, random } = this.#setup;
    // Keep the table's order, because the last behaviour produces malformed messages.
    this.#active = Object.entries(lies).flatMap(([name, lie]) =>
      names.includes(name) ? [{ name, lie }] : [],
    );
    if (this.#active.length === 0) return;
    const peers = members.filter((node) => node !== self);
    const first = random.below(peers.length);
    const others = new Set(peers.filter((_, i) => i === first || random.below(2) === 0));
    this.#context = { ...this.#setup, others, heard: [], agreed: new Set() };
  }

  get isHonest(): boolean {
    return this.#active.length === 0;
  }

  /** The messages to send instead of a correct replica's `message`. */
  inPlaceOf(message: PbftMessage, to: NodeId): AlteredOutput<readonly PbftMessage[]> {
    return this.#apply([message], (lie, context, messages) => {
      const all = messages.flatMap((one) => lie.send?.(context, one, to) ?? [one]);
      const isSame = all.length === messages.length && all.every((one, i) => one === messages[i]);
      return isSame ? messages : all;
    });
  }

  /** The extra messages to return to the sender of `raw`. */
  besides(raw: unknown): AlteredOutput<readonly PbftMessage[]> {
    const message = readMessage(raw);
    return this.#apply<readonly PbftMessage[]>([], (lie, context, messages) => {
      const more = message === undefined ? [] : (lie.hear?.(context, message) ?? []);
      return more.length === 0 ? messages : [...messages, ...more];
    });
  }

  answer(response: ClientResponse): AlteredOutput<ClientResponse> {
    return this.#apply(response, (lie, _, before) => lie.answer?.(before) ?? before);
  }

  /** Chains the active behaviours, and counts those that alter the output. */
  #apply<What>(
    original: What,
    change: (lie: Lie, context: ByzantineContext, before: What) => What,
  ): AlteredOutput<What> {
    const context = this.#context;
    if (context === undefined) return { what: original, lies: [] };
    let what = original;
    const names: string[] = [];
    for (const { name, lie } of this.#active) {
      const changed = change(lie, context, what);
      if (changed === what) continue;
      what = changed;
      names.push(name);
      this.told.set(name, (this.told.get(name) ?? 0) + 1);
    }
    return { what, lies: names };
  }
}
