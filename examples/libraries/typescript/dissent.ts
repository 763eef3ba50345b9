/**
 * The glue between Dissent and a stepped node, for version 1 of docs/stepped-nodes.md. It needs no
 * edits.
 */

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

export interface Request {
  readonly id: number;
  readonly client: number;
  readonly f: string;
  readonly key?: string;
  readonly value?: string;
  readonly from?: string;
  readonly node?: string;
}

const effects: object[] = [];

/**
 * The node may change an object after it has sent or written it. What JSON cannot encode stays, so
 * that Dissent can name it.
 */
function copy(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(copy);
  if (value instanceof Set || value instanceof Map) return value;
  if ('toJSON' in value) return JSON.parse(JSON.stringify(value));
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, copy(one)]));
}

/** A node's network, disk and clock. Messages and records are anything that JSON can encode. */
export class IO<Message = unknown, Stored = unknown> {
  readonly name: string;
  /** In milliseconds. */
  now = 0;

  constructor(name: string) {
    this.name = name;
  }

  send(to: string, body: Message): void {
    effects.push({ node: this.name, type: 'send', to, body: copy(body ?? null) });
  }

  /** Appends a record. Whatever the node does afterwards waits until that is durable. */
  write(record: Stored): void {
    effects.push({ node: this.name, type: 'write', record: copy(record ?? null) });
  }

  /** A write that also deletes all earlier records, atomically. */
  replace(record: Stored): void {
    effects.push({ node: this.name, type: 'write', record: copy(record ?? null), replace: true });
  }

  /** A write that delays nothing. */
  writeAsync(record: Stored): void {
    effects.push({ node: this.name, type: 'write', record: copy(record ?? null), async: true });
  }

  /** Does nothing unless this node has received the request. */
  respond(id: number, value?: unknown): void {
    effects.push({ node: this.name, type: 'respond', id, value });
  }

  /** Promises that the request will never take effect. */
  refuse(id: number, leader?: string): void {
    effects.push({ node: this.name, type: 'refuse', id, leader });
  }

  /** May be called whether or not the role has changed. */
  role(role: 'leader' | 'candidate' | 'follower', term: number): void {
    effects.push({ node: this.name, type: 'role', role, term });
  }

  /** All nodes must report the same value for an index. */
  applied(index: number, value: string): void {
    effects.push({ node: this.name, type: 'apply', index, value });
  }

  installedSnapshot(index: number): void {
    effects.push({ node: this.name, type: 'snapshot', index });
  }

  members(members: readonly string[]): void {
    effects.push({ node: this.name, type: 'members', members: [...members] });
  }

  log(text: string): void {
    effects.push({ node: this.name, type: 'log', text });
  }
}

/** A state machine for all key-value requests. */
export class Store {
  readonly #values: Map<string, string>;
  /** By client. */
  readonly #lastIds: Map<number, number>;

  constructor(snapshot = '[[], []]') {
    const [values, lastIds] = JSON.parse(snapshot);
    [this.#values, this.#lastIds] = [new Map(values), new Map(lastIds)];
  }

  snapshot(): string {
    return JSON.stringify([[...this.#values], [...this.#lastIds]]);
  }

  /** Executes a request and responds to it. Reads may also be applied outside the log. */
  apply(io: Pick<IO, 'respond'>, request: Request): void {
    if (request.f !== 'read') {
      // The network may duplicate a forwarded request.
      if (request.id <= (this.#lastIds.get(request.client) ?? 0)) return;
      this.#lastIds.set(request.client, request.id);
    }
    io.respond(request.id, this.#execute(request));
  }

  #execute({ f, key = '', value = '', from }: Request): unknown {
    const values = this.#values;
    const old = values.get(key);
    if (f === 'write' || (f === 'cas' && old === from)) values.set(key, value);
    if (f === 'delete') values.delete(key);
    if (f === 'add') values.set(key, String(BigInt(old ?? 0) + BigInt(value)));
    if (f === 'append')
      values.set(key, !old || old === '[]' ? `[${value}]` : `${old.slice(0, -1)},${value}]`);
    if (f === 'cas') return old === from;
    return f === 'write' ? null : values.get(key);
  }
}

type Input<Message, Stored> = { readonly node: string; readonly now: number } & (
  | (Start<Stored> & { readonly type: 'start'; readonly version: number })
  | { readonly type: 'tick' | 'synced' | 'flush' }
  | { readonly type: 'message'; readonly from: string; readonly body: Message }
  | { readonly type: 'request'; readonly body: Request }
);

/** Returns the module's default export. It calls `start` for each node, and after every crash. */
export function serve<Message, Stored>(
  start: (io: IO<Message, Stored>, start: Start<Stored>) => Node<Message> | Promise<Node<Message>>,
): (inputs: readonly Input<Message, Stored>[]) => Promise<object[]> {
  const running = new Map<string, { io: IO<Message, Stored>; node: Node<Message> }>();
  async function step(input: Input<Message, Stored>): Promise<unknown> {
    const { io = new IO<Message, Stored>(input.node), node } = running.get(input.node) ?? {};
    io.now = input.now;
    if (input.type === 'message') return node?.receive(input.from, input.body);
    if (input.type === 'request') return node?.request(input.body);
    if (input.type !== 'start') return node?.[input.type]?.();
    if (input.version !== 1) throw new Error('this glue is for version 1 of the contract');
    return running.set(input.node, { io, node: await start(io, input) });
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
        effects.push({
          node: input.node,
          type: 'panic',
          text: String(Object(error).stack ?? error),
        });
      }
    }
    return effects.splice(0);
  };
}
