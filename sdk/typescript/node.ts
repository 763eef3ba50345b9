/** `dissent/node`: the glue between Dissent and a stepped node. See docs/sdk-typescript.md. */

import { emit, IO, takeEffects } from './io.ts';
import type { Request } from './store.ts';
import { decode } from './values.ts';

export { IO } from './io.ts';
export { type Request, Store } from './store.ts';

/** One incarnation of a node. The next input waits for a promise that a handler returns. */
export interface Node<Message> {
  tick(): unknown;
  receive(from: string, body: Message): unknown;
  request(request: Request): unknown;
  /** Called once for each `writeAsync`, in order. */
  synced?(): unknown;
  /** Called after each batch of the node's inputs. */
  flush?(): unknown;
}

export interface Start<Stored> {
  /** The initial members; empty for a node that joins. */
  readonly nodes: readonly string[];
  /** What the node has written, except what a crash has lost. */
  readonly records: readonly Stored[];
  readonly options: Readonly<Record<string, string | number | boolean>>;
  readonly seed: number;
}

/** Only the async glue sets timers, and so gets the input `wake`. */
type WakingNode<Message> = Node<Message> & { wake?(): unknown };

type Input<Message, Stored> = { readonly node: string; readonly now: number } & (
  | (Start<Stored> & { readonly type: 'start'; readonly version: number })
  | { readonly type: 'tick' | 'wake' | 'synced' | 'flush' }
  | { readonly type: 'message'; readonly from: string; readonly body: Message }
  | { readonly type: 'request'; readonly body: Request }
);

/** Returns the module's default export. It calls `start` for each node, and after every crash. */
export function serve<Message, Stored>(
  start: (io: IO<Message, Stored>, start: Start<Stored>) => Node<Message> | Promise<Node<Message>>,
): (inputs: readonly Input<Message, Stored>[]) => Promise<object[]> {
  const running = new Map<string, { io: IO<Message, Stored>; node: WakingNode<Message> }>();
  async function step(input: Input<Message, Stored>): Promise<unknown> {
    const { io = new IO<Message, Stored>(input.node), node } = running.get(input.node) ?? {};
    io.now = input.now;
    if (input.type === 'message') return node?.receive(input.from, decode(input.body));
    if (input.type === 'request') return node?.request(input.body);
    if (input.type !== 'start') return node?.[input.type]?.();
    if (input.version !== 1) throw new Error('this glue is for version 1 of the contract');
    const given = { ...input, records: decode(input.records) };
    return running.set(input.node, { io, node: await start(io, given) });
  }
  return async (inputs) => {
    const flushes = new Map(
      inputs.map(({ node, now }) => [node, { type: 'flush', node, now } as const]),
    );
    for (const input of [...inputs, ...flushes.values()]) {
      try {
        await step(input);
      } catch (error) {
        running.delete(input.node);
        emit({
          node: input.node,
          type: 'panic',
          text: String(Object(error).stack ?? error),
        });
      }
    }
    return takeEffects();
  };
}
