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

/** One of the program's own clients; see docs/own-clients.md. */
export interface Client<Message> extends Partial<Node<Message>> {
  /** Gets one operation at a time, which `respond`, `refuse` or `indeterminate` must end. */
  request(request: Request): unknown;
  /** The connection to this node has broken, or could not be made. Its calls have failed. */
  disconnected?(node: string): unknown;
}

/** The failure of a client's call whose connection has broken. The node may have executed it. */
export class ConnectionError extends Error {
  override readonly name = 'ConnectionError';
}

/** The failure of a call that got no response in time. */
export class TimeoutError extends Error {
  override readonly name = 'TimeoutError';
}

interface Call {
  readonly to: string;
  resolve(response: unknown): void;
  reject(error: Error): void;
}

/** What the node's tasks wait for. */
interface Pending {
  readonly calls: Map<number, Call>;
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

  /**
   * Rejects with a TimeoutError, unless `timeoutMs` is Infinity, or in a client with a
   * ConnectionError. The other node may get the request once, twice or never.
   */
  call<Response = unknown>(to: string, request: Message, timeoutMs = 1000): Promise<Response> {
    const { calls } = this.#pending;
    const id = ++this.#pending.lastCall;
    this.send(to, { msg_id: id, request: request ?? null } as Message);
    return new Promise((resolve, reject) => {
      const ending = (settle: (result: never) => void) => (result: unknown) => {
        calls.delete(id);
        clearTimeout(timer);
        settle(result as never);
      };
      const call = { to, resolve: ending(resolve), reject: ending(reject) };
      const expire = (): void =>
        call.reject(new TimeoutError(`${to} did not respond to a call within ${timeoutMs} ms`));
      const timer = timeoutMs === Infinity ? undefined : setTimeout(expire, timeoutMs);
      calls.set(id, call);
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

type Starter<Message, Stored, Result> = (
  io: IO<Message, Stored>,
  start: Start<Stored>,
) => Result | Promise<Result>;

/** Runs an async node or client as a stepped one. */
const stepping =
  <Message, Stored>(start: Starter<Message, Stored, Client<Message>>) =>
  async (stepped: SteppedIO<unknown, Stored>, given: Start<Stored>) => {
    // A response to an earlier incarnation must match no call.
    const pending: Pending = { calls: new Map(), writes: [], lastCall: given.seed * 100_000 };
    const io = new IO<Message, Stored>(stepped.name, pending, stepped[outbox]);
    Object.defineProperty(io, 'now', { get: () => stepped.now });
    const loop = new EventLoop(stepped, given.seed);
    let starting: ReturnType<typeof start>;
    let node: Client<Message> | undefined;
    async function receive(from: string, body: unknown): Promise<unknown> {
      const envelope = Object(body);
      const fields = Object.keys(envelope).join();
      if (fields === 'in_reply_to,response')
        return pending.calls.get(envelope.in_reply_to)?.resolve(envelope.response);
      if (fields !== 'msg_id,request') return (await starting).receive?.(from, body as Message);
      const response = (await (await starting).receive?.(from, envelope.request)) ?? null;
      return stepped.send(from, { in_reply_to: envelope.msg_id, response });
    }
    function disconnected(from: string): unknown {
      for (const call of pending.calls.values())
        if (call.to === from) call.reject(new ConnectionError(`the connection to ${from} broke`));
      return node?.disconnected?.(from);
    }
    await loop.step(async () => {
      starting = start(io, given);
      node = await starting;
    });
    return {
      tick: () => loop.step(),
      wake: () => loop.wake(),
      receive: (from: string, body: unknown) => loop.step(() => receive(from, body)),
      request: (request: Request) => loop.step(async () => (await starting).request(request)),
      disconnected: (from: string) => loop.step(() => disconnected(from)),
      synced: () => loop.step(pending.writes.shift()),
      flush: () => loop.flush(node?.flush?.bind(node)),
    };
  };

/**
 * Returns the module's default export. It calls `start` for each node and after every crash, and
 * `client` for each of the program's own clients.
 */
export function serve<Message, Stored>(
  start: Starter<Message, Stored, Node<Message>>,
  client?: Starter<Message, Stored, Client<Message>>,
) {
  const step = serveStepped<unknown, Stored>(stepping(start), client && stepping(client));
  // Every input needs promises, so watching for them would only slow them down.
  step.sync = step;
  return step;
}
