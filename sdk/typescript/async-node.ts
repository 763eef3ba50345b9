/**
 * `dissent/async-node`: the glue for a library with promises and timers. See
 * docs/sdk-typescript.md. Import it before the library, which may keep the timer functions that it
 * finds.
 */

import { syncBuiltinESMExports } from 'node:module';
import { outbox } from './io.ts';
import { type Request, type Start, IO as SteppedIO, serve as serveStepped } from './node.ts';
import { installClocks } from './runtime/clocks.ts';
import { EventLoop, onUnhandledRejection } from './runtime/event-loop.ts';
import { installGuards } from './runtime/guards.ts';
import { installRandom } from './runtime/random.ts';
import { installThreadPool } from './runtime/thread-pool.ts';
import { installTimers } from './runtime/timers.ts';

export { type Request, type Start, Store } from './node.ts';

installTimers();
installClocks();
installRandom();
installGuards();
installThreadPool();
syncBuiltinESMExports();
process.on('unhandledRejection', onUnhandledRejection);

/** One incarnation of a node. Its handlers run concurrently, and one that throws crashes it. */
export interface Node<Message> {
  /** Gets what another node gave to `send` or `call`. The result is the response to a call. */
  receive(from: string, body: Message): unknown;
  request(request: Request): unknown;
  /** Called after each batch of the node's inputs, for example to report its role. */
  flush?(): unknown;
}

/** The failure of a call that got no response in time. */
export class TimeoutError extends Error {
  override readonly name = 'TimeoutError';
}

/** What the node's tasks wait for. */
interface Pending {
  readonly calls: Map<number, (response: unknown) => void>;
  readonly writes: (() => void)[];
  lastCall: number;
}

// oxlint-disable typescript/no-misused-promises -- the stepped glue never calls these writes
/** A node's network and disk, with calls and with writes that can be awaited. */
export class IO<Message = unknown, Stored = unknown> extends SteppedIO<Message, Stored> {
  readonly #pending: Pending;

  constructor(name: string, pending: Pending, effects?: object[]) {
    super(name, effects);
    this.#pending = pending;
  }

  /** Rejects with a TimeoutError. The other node may get the request once, twice or never. */
  call<Response = unknown>(to: string, request: Message, timeoutMs = 1000): Promise<Response> {
    const { calls } = this.#pending;
    const id = ++this.#pending.lastCall;
    this.send(to, { msg_id: id, request: request ?? null } as Message);
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        calls.delete(id);
        reject(new TimeoutError(`${to} did not respond to a call within ${timeoutMs} ms`));
      }, timeoutMs);
      calls.set(id, (response) => {
        calls.delete(id);
        clearTimeout(timer);
        resolve(response as Response);
      });
    });
  }

  /** Appends a record, and resolves once it is durable. The node's other tasks continue. */
  override write(record: Stored): Promise<void> {
    return this.writeAsync(record);
  }

  override replace(record: Stored): Promise<void> {
    return this.writeAsync(record, true);
  }

  override writeAsync(record: Stored, replace = false): Promise<void> {
    super.writeAsync(record, replace);
    return new Promise((resolve) => this.#pending.writes.push(resolve));
  }

  /** For storage that cannot await: all that the node does afterwards waits for the record. */
  writeSync(record: Stored, replace = false): void {
    if (replace) super.replace(record);
    else super.write(record);
  }
}

/** Returns the module's default export. It calls `start` for each node, and after every crash. */
export function serve<Message, Stored>(
  start: (io: IO<Message, Stored>, start: Start<Stored>) => Node<Message> | Promise<Node<Message>>,
) {
  const step = serveStepped<unknown, Stored>(async (stepped, given) => {
    // A response to an earlier incarnation must match no call.
    const pending: Pending = { calls: new Map(), writes: [], lastCall: given.seed * 100_000 };
    const io = new IO<Message, Stored>(stepped.name, pending, stepped[outbox]);
    Object.defineProperty(io, 'now', { get: () => stepped.now });
    const loop = new EventLoop(stepped, 'timers' in given && given.timers === true, given.seed);
    let starting: ReturnType<typeof start>;
    let node: Node<Message> | undefined;
    async function receive(from: string, body: unknown): Promise<unknown> {
      const envelope = Object(body);
      const fields = Object.keys(envelope).join();
      if (fields === 'in_reply_to,response')
        return pending.calls.get(envelope.in_reply_to)?.(envelope.response);
      if (fields !== 'msg_id,request') return (await starting).receive(from, body as Message);
      const response = (await (await starting).receive(from, envelope.request)) ?? null;
      return stepped.send(from, { in_reply_to: envelope.msg_id, response });
    }
    await loop.step(async () => {
      starting = start(io, given);
      node = await starting;
    });
    return {
      tick: () => loop.step(),
      wake: () => loop.wake(),
      receive: (from, body) => loop.step(() => receive(from, body)),
      request: (request) => loop.step(async () => (await starting).request(request)),
      synced: () => loop.step(pending.writes.shift()),
      flush: () => loop.flush(node?.flush?.bind(node)),
    };
  });
  // Every input needs promises, so watching for them would only slow them down.
  step.sync = step;
  return step;
}
