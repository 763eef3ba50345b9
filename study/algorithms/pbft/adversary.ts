/** Wraps a PBFT replica so that it can be made Byzantine. */

import { broken } from '../../../packages/core/invariant.ts';
import type { Adversary, ByzantineKind } from '../../../src/builtin/consensus/adversary.ts';
import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import type {
  Replica,
  ReplicaEffect,
  ReplicaInput,
  ReplicaSetup,
} from '../../../src/builtin/consensus/replica.ts';
import { Liar } from './liar.ts';
import { lies } from './lies.ts';
import type { PbftMessage } from './messages.ts';
import { pbftOptions } from './options.ts';
import { faultyOf } from './quorums.ts';

class PbftAdversary implements Adversary {
  readonly #replica: Replica;
  readonly #liar: Liar;
  readonly #isTraced: boolean;

  constructor(replica: Replica, { config, signatures: keys, random }: ReplicaSetup) {
    const { self, members, trace } = config;
    this.#replica = replica;
    this.#liar = new Liar({ self, members, random, keys: keys ?? broken(`${self} has no keys`) });
    this.#isTraced = trace !== false;
  }

  get told(): ReadonlyMap<string, number> {
    return this.#liar.told;
  }

  status(): ReturnType<Replica['status']> {
    return this.#replica.status();
  }

  quietUntilMs(): number {
    return this.#replica.quietUntilMs();
  }

  waitingFor(nowMs: number): readonly string[] {
    return this.#replica.waitingFor?.(nowMs) ?? [];
  }

  lie(names: readonly string[]): void {
    this.#liar.lie(names);
  }

  step(input: ReplicaInput): readonly ReplicaEffect[] {
    const effects = this.#replica.step(input);
    if (this.#liar.isHonest) return effects;
    const output = effects.flatMap((effect) => this.#tamper(effect));
    if (input.kind !== 'peer' || input.message.kind !== 'algorithm') return output;
    const { what, lies: names } = this.#liar.besides(input.message.message);
    const { from } = input;
    return [...output, ...this.#traced(names, from), ...what.map((one) => sending(from, one, 0))];
  }

  #tamper(effect: ReplicaEffect): readonly ReplicaEffect[] {
    if (effect.kind === 'reply') {
      const { what: response, lies: names } = this.#liar.answer(effect.response);
      return [...this.#traced(names), { ...effect, response }];
    }
    if (effect.kind !== 'send' || effect.message.kind !== 'algorithm') return [effect];
    const { to, afterDurable } = effect;
    const output = this.#liar.inPlaceOf(effect.message.message as PbftMessage, to);
    return [
      ...this.#traced(output.lies, to),
      ...output.what.map((one) => sending(to, one, afterDurable)),
    ];
  }

  #traced(names: readonly string[], to?: NodeId): readonly ReplicaEffect[] {
    if (!this.#isTraced) return [];
    const recipient = to === undefined ? {} : { to };
    return names.map((lie) => ({ kind: 'trace', event: { ev: 'lied', lie, ...recipient } }));
  }
}

const sending = (to: NodeId, message: PbftMessage, afterDurable: number): ReplicaEffect => ({
  kind: 'send',
  to,
  message: { kind: 'algorithm', message },
  afterDurable,
});

export const pbftLies: ByzantineKind = {
  lies: Object.fromEntries(Object.entries(lies).map(([name, { about }]) => [name, about])),
  most: (nodes, options) =>
    faultyOf(nodes.length) + (pbftOptions(options).liars === 'one-more' ? 1 : 0),
  wrap: (replica, setup) => new PbftAdversary(replica, setup),
};
