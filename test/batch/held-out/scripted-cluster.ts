/** Stepped nodes whose every input is chosen by a script. Writes are durable at once. */

import assert from 'node:assert/strict';

type Fields = Record<string, unknown>;
export type Step = (inputs: readonly Fields[]) => Promise<Fields[]>;
export type Sent = { node: string; to: string; body: Fields };

export class ScriptedCluster {
  /** The messages that are neither delivered nor lost. */
  network: Sent[] = [];
  readonly effects: Fields[] = [];
  readonly #step: Step;
  readonly #nodes: readonly string[];
  #now = 0;
  #lastId = 0;

  constructor(step: Step, size: number) {
    this.#step = step;
    this.#nodes = Array.from({ length: size }, (_, i) => `n${i + 1}`);
  }

  async #input(node: string, input: Fields): Promise<void> {
    const effects = structuredClone(await this.#step([{ ...input, node, now: this.#now }]));
    assert.deepEqual(
      effects.filter(({ type }) => type === 'panic'),
      [],
    );
    this.effects.push(...effects);
    this.network.push(...(effects.filter(({ type }) => type === 'send') as Sent[]));
    for (const effect of effects) if (effect.async) await this.#input(node, { type: 'synced' });
  }

  /** Starts or restarts nodes, by default all. */
  async start(names = this.#nodes): Promise<void> {
    const options = { batch: 64, snapshotEvery: 5, chunks: 1 };
    for (const node of names) {
      const writes = this.effects.filter((one) => one.node === node && one.type === 'write');
      const first = Math.max(
        0,
        writes.findLastIndex(({ replace }) => replace),
      );
      const records = structuredClone(writes.slice(first).map(({ record }) => record));
      await this.#input(node, { type: 'start', version: 1, nodes: this.#nodes, records, options });
    }
  }

  async tick(node: string, count = 1): Promise<void> {
    for (let i = 0; i < count; i++) await this.#input(node, { type: 'tick' });
  }

  /** Ticks a node until it sends something. */
  async timeOut(node: string): Promise<void> {
    const { length } = this.network;
    while (this.network.length === length) await this.tick(node);
  }

  /** Removes a link's messages from the network, and returns them. */
  take(from: string, to: string): Sent[] {
    const taken = this.network.filter((one) => one.node === from && one.to === to);
    this.network = this.network.filter((one) => !taken.includes(one));
    return taken;
  }

  async give(...messages: Sent[]): Promise<void> {
    for (const { node, to, body } of messages)
      await this.#input(to, { type: 'message', from: node, body: structuredClone(body) });
  }

  /** Delivers the messages on each link of a route in turn. */
  async pass(...route: string[]): Promise<void> {
    for (let i = 1; i < route.length; i++) await this.give(...this.take(route[i - 1], route[i]));
  }

  /** Delivers messages among these nodes until there are none. The others stay in the network. */
  async settle(names = this.#nodes): Promise<void> {
    for (;;) {
      const next = this.network.find(({ node, to }) => names.includes(node) && names.includes(to));
      if (next === undefined) return;
      await this.pass(next.node, next.to);
    }
  }

  /** Lets time pass for these nodes, which tick in this order and reach only each other. */
  async run(ticks: number, names = this.#nodes): Promise<void> {
    for (let i = 0; i < ticks; i++) {
      this.#now += 100;
      for (const node of names) {
        await this.tick(node);
        await this.settle(names);
      }
    }
    this.network = [];
  }

  async request(node: string, body: Fields): Promise<number> {
    const id = ++this.#lastId;
    await this.#input(node, { type: 'request', body: { id, client: id, ...body } });
    return id;
  }

  write = (node: string, value: string) => this.request(node, { f: 'write', key: 'k', value });
  read = (node: string) => this.request(node, { f: 'read', key: 'k' });

  /** Only the response of the node that took the request counts. */
  outcome(node: string, id: number): unknown {
    const found = this.effects.find(
      (one) => one.type === 'respond' && one.node === node && one.id === id,
    );
    if (found === undefined) return 'no response';
    return typeof found.value === 'string' ? found.value : 'ok';
  }

  leadersOf(term: number): string[] {
    const claims = this.effects.filter((one) => one.role === 'leader' && one.term === term);
    return [...new Set(claims.map(({ node }) => node as string))].toSorted();
  }

  /** Reads at each of these nodes, and returns the first response. */
  async value(names = this.#nodes): Promise<unknown> {
    for (const node of names) {
      const id = await this.read(node);
      await this.settle(names);
      if (this.outcome(node, id) !== 'no response') return this.outcome(node, id);
    }
    return 'no response';
  }
}
