/** Delivers inputs to the nodes of one cluster, which shares nothing with other clusters. */

import { emit, IO } from './io.ts';
import type { Client, Node, Start } from './node.ts';
import type { Request } from './store.ts';
import { decode } from './values.ts';

/** Only the async glue sets timers, and so gets the input `wake`. */
type WakingNode<Message> = Client<Message> & Partial<Node<Message>> & { wake?(): unknown };

export type Input<Message, Stored> = {
  readonly node: string;
  readonly now: number;
  readonly cluster?: number;
} & (
  | (Start<Stored> & { readonly type: 'start'; readonly version: number; readonly client?: true })
  | { readonly type: 'tick' | 'wake' | 'synced' | 'flush' }
  | { readonly type: 'message'; readonly from: string; readonly body: Message }
  | { readonly type: 'disconnected'; readonly from: string }
  | { readonly type: 'request'; readonly body: Request }
);

type Starter<Message, Stored> = (io: IO<Message, Stored>, start: Start<Stored>) => unknown;

interface Incarnation<Message, Stored> {
  readonly io: IO<Message, Stored>;
  /** Undefined until its start has finished. */
  node: WakingNode<Message> | undefined;
}

/** Appends a `flush` for each node, at the time of its last input. */
export function withFlushes<Message, Stored>(
  inputs: readonly Input<Message, Stored>[],
): readonly Input<Message, Stored>[] {
  const all = inputs.slice();
  for (const { node, now } of inputs) {
    let at = inputs.length;
    while (at < all.length && all[at]?.node !== node) at += 1;
    all[at] = { type: 'flush', node, now };
  }
  return all;
}

/** Whether a promise was created or settled during this line. */
let hasUsedPromise = false;
let isWatching = false;

/**
 * A handler may start work that it does not return. `run` lets that continue between two inputs, so
 * `runSync` must notice it to have the same effects.
 */
function watchPromises(): void {
  hasUsedPromise = false;
  if (isWatching) return;
  isWatching = true;
  const note = (): void => {
    hasUsedPromise = true;
  };
  const { promiseHooks } = process.getBuiltinModule('node:v8');
  const stop = promiseHooks.createHook({ init: note, settled: note });
  // The hook slows down every promise, so it serves only the lines of one batch.
  queueMicrotask(() => {
    stop();
    isWatching = false;
  });
}

const needsWait = (result: unknown): boolean =>
  hasUsedPromise || typeof (result as { then?: unknown } | undefined)?.then === 'function';

export class Cluster<Message, Stored> {
  readonly #start: Starter<Message, Stored>;
  readonly #startClient: Starter<Message, Stored> | undefined;
  readonly #running = new Map<string, Incarnation<Message, Stored>>();
  readonly #effects: object[] = [];

  constructor(start: Starter<Message, Stored>, startClient?: Starter<Message, Stored>) {
    this.#startClient = startClient;
    this.#start = start;
  }

  /** `begun` has the result of the first input's handler, if that was called already. */
  async run(
    inputs: readonly Input<Message, Stored>[],
    begun?: { readonly result: unknown },
  ): Promise<object[]> {
    for (const [i, input] of inputs.entries()) {
      try {
        await this.#step(input, i === 0 ? begun : undefined);
      } catch (error) {
        this.#panic(input, error);
      }
    }
    return this.#effects.splice(0);
  }

  /** Leaves the rest of the inputs to `run` once a handler has used a promise. */
  runSync(inputs: readonly Input<Message, Stored>[]): object[] | Promise<object[]> {
    watchPromises();
    let handled = 0;
    for (const input of inputs) {
      try {
        const result = this.#call(input);
        if (needsWait(result)) return this.run(inputs.slice(handled), { result });
        if (input.type === 'start') this.#setNode(input, result);
      } catch (error) {
        this.#panic(input, error);
      }
      handled += 1;
    }
    return this.#effects.splice(0);
  }

  /** Stored executions depend on the number of microtasks that this takes. */
  async #step(
    input: Input<Message, Stored>,
    begun: { readonly result: unknown } | undefined,
  ): Promise<unknown> {
    const result = begun ? begun.result : this.#call(input);
    return input.type === 'start' ? this.#setNode(input, await result) : result;
  }

  #call(input: Input<Message, Stored>): unknown {
    if (input.type === 'start') {
      const { cluster, ...given } = input;
      const io = new IO<Message, Stored>(input.node, this.#effects);
      io.now = input.now;
      this.#running.set(input.node, { io, node: undefined });
      if (cluster !== undefined) emit(io, { node: input.node, type: 'clusters' });
      if (input.version !== 1) throw new Error('this glue is for version 1 of the contract');
      if (input.client) {
        if (this.#startClient === undefined) throw new Error('`serve` has no second argument');
        emit(io, { node: input.node, type: 'client' });
        return this.#startClient(io, given);
      }
      return this.#start(io, { ...given, records: decode(input.records) });
    }
    const running = this.#running.get(input.node);
    if (running?.node === undefined) return undefined;
    running.io.now = input.now;
    if (input.type === 'message') return running.node.receive(input.from, decode(input.body));
    if (input.type === 'disconnected') return running.node.disconnected?.(input.from);
    if (input.type === 'request') return running.node.request(input.body);
    return running.node[input.type]?.();
  }

  #setNode({ node: name }: Input<Message, Stored>, node: unknown): void {
    const running = this.#running.get(name);
    if (running) running.node = node as WakingNode<Message>;
  }

  #panic({ node }: Input<Message, Stored>, error: unknown): void {
    const running = this.#running.get(node);
    this.#running.delete(node);
    const text = String(Object(error).stack ?? error);
    if (running) emit(running.io, { node, type: 'panic', text });
  }
}
