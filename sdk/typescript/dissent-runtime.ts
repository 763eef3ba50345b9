/**
 * Gives each async node its own timers and clocks, and detects I/O that would bypass Dissent. It
 * needs no edits. Code outside a node gets the original functions.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import { createRequire, syncBuiltinESMExports } from 'node:module';
import { promisify } from 'node:util';
import type { IO } from './dissent.ts';

const builtin = createRequire(import.meta.url);
const current = new AsyncLocalStorage<Runtime>();
const realImmediate = setImmediate;
const epochMs = 1_700_000_000_000;
/** Timers that are later than this fire only once, as after a pause of a real process. */
const catchUpMs = 200;
/** More immediates than this within a millisecond are a polling loop, which must let time pass. */
const immediatesMax = 1000;

type Callback = (...args: unknown[]) => unknown;

class Timer {
  dueMs = 0;
  readonly fire: () => void;
  readonly refresh: () => this;
  readonly close: () => this;
  readonly #id: number;

  constructor(runtime: Runtime, callback: () => unknown, delayMs: number, repeats = false) {
    const id = ++runtime.lastTimer;
    let isClosed = false;
    this.#id = id;
    this.fire = () => {
      runtime.timers.delete(id);
      if (repeats) this.refresh();
      callback();
    };
    this.refresh = () => {
      this.dueMs = runtime.uptimeMs + delayMs;
      if (!isClosed) runtime.timers.set(id, this);
      return this;
    };
    this.close = () => {
      isClosed = true;
      runtime.timers.delete(id);
      return this;
    };
    this.refresh();
  }

  [Symbol.toPrimitive](): number {
    return this.#id;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }

  hasRef(): boolean {
    return true;
  }
}

/** The event loop of one incarnation. After a crash, nothing refers to it or to its timers. */
export class Runtime {
  readonly timers = new Map<number, Timer>();
  lastTimer = 0;
  immediates = 0;
  /** The monotonic clock. */
  uptimeMs = 0;
  readonly #io: IO;
  #targetMs = 0;
  #lastNow: number;
  #failure: { readonly error: unknown } | undefined;
  #isUnsupported = false;

  constructor(io: IO) {
    this.#io = io;
    this.#lastNow = io.now;
  }

  get wallMs(): number {
    return epochMs + this.#lastNow - (this.#targetMs - this.uptimeMs);
  }

  /** Advances to the node's clock, starts the task, and waits until the node is idle. */
  async step(task?: () => unknown): Promise<void> {
    // The fault `clock` may set `now` back.
    this.#targetMs += Math.max(0, this.#io.now - this.#lastNow);
    this.#lastNow = this.#io.now;
    this.#advanceTo(this.#targetMs - catchUpMs);
    await this.#fireTimers();
    this.#advanceTo(this.#targetMs);
    if (task === undefined) return;
    await this.#run(task);
    await this.#fireTimers();
  }

  fail(error: unknown): void {
    this.#failure ??= { error };
  }

  refuse(what: 'socket' | 'file' | 'thread', call: string): never {
    const error = new Error(`an async node cannot call ${call}`);
    const place = error.stack?.split('\n').find((line) => /^ +at (?!.*dissent-runtime)/.test(line));
    if (!this.#isUnsupported) this.#io.unsupported(what, `${call} ${place?.trim() ?? ''}`);
    this.#isUnsupported = true;
    throw error;
  }

  #advanceTo(uptimeMs: number): void {
    if (uptimeMs > this.uptimeMs) [this.uptimeMs, this.immediates] = [uptimeMs, 0];
  }

  async #fireTimers(): Promise<void> {
    for (;;) {
      let next: Timer | undefined;
      for (const timer of this.timers.values())
        if (timer.dueMs < (next?.dueMs ?? this.#targetMs + 1)) next = timer;
      if (next === undefined) return;
      this.#advanceTo(next.dueMs);
      await this.#run(next.fire);
    }
  }

  async #run(task: () => unknown): Promise<void> {
    current.run(this, async () => task()).catch((error: unknown) => this.fail(error));
    // By then, all promise callbacks have run, and unhandled rejections have been reported.
    await new Promise((resolve) => realImmediate(resolve));
    if (this.#failure && !this.#isUnsupported) throw this.#failure.error;
  }
}

type Virtuals = Record<string, (runtime: Runtime, ...args: never[]) => unknown>;

/** What a virtual function returns to have the original called. */
const original = Symbol('original');

/** Returns the owner's functions, each of which calls its virtual version within a node. */
function dispatchers(owner: object, virtuals: Virtuals): Record<string, unknown> {
  const entries = Object.entries(virtuals).map(([name, virtual]) => {
    const dispatch = (args: unknown[], real: () => unknown) => {
      const runtime = current.getStore();
      const result = runtime ? virtual(runtime, ...(args as never[])) : original;
      return (result === original ? real() : result) as object;
    };
    const proxy = new Proxy(Reflect.get(owner, name), {
      apply: (real, self, args) =>
        dispatch(args, () => Reflect.apply(real, /^[A-Z]/.test(name) ? self : owner, args)),
      construct: (real, args, type) => dispatch(args, () => Reflect.construct(real, args, type)),
    });
    return [name, proxy];
  });
  return Object.fromEntries(entries);
}

function define(owner: object, members: object): void {
  for (const [name, value] of Object.entries(members))
    Object.defineProperty(owner, name, { value, writable: true, configurable: true });
}

const patch = (owner: object, virtuals: Virtuals): void =>
  define(owner, dispatchers(owner, virtuals));

/** Leaves the object itself unchanged, because the simulated runtime shares it with Dissent. */
function overlay(object: object, virtuals: Virtuals): object {
  const members = dispatchers(object, virtuals);
  return new Proxy(object, {
    get(_, name: string) {
      const value = Object.hasOwn(members, name) ? members[name] : Reflect.get(object, name);
      return typeof value === 'function' && typeof object === 'object' ? value.bind(object) : value;
    },
  });
}

function sleep(start: (done: () => void) => unknown, value: unknown, signal?: AbortSignal) {
  return new Promise((resolve, reject) => {
    const abort = (): void => {
      const error = new Error('The operation was aborted', { cause: signal?.reason });
      reject(Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' }));
    };
    if (signal?.aborted) return abort();
    signal?.addEventListener('abort', abort);
    start(() => {
      signal?.removeEventListener('abort', abort);
      resolve(value);
    });
  });
}

function installTimers(): void {
  const [timers, promises] = [builtin('node:timers'), builtin('node:timers/promises')];
  const set =
    (repeats: boolean) =>
    (runtime: Runtime, callback: Callback, ms: number, ...args: unknown[]) =>
      new Timer(runtime, () => callback(...args), ms >= 1 ? Math.trunc(ms) : 1, repeats);
  const clear = (runtime: Runtime, timer: unknown): void =>
    void (timer instanceof Timer ? timer : runtime.timers.get(Number(timer)))?.close();
  type Options = { signal?: AbortSignal };
  patch(promises, {
    setTimeout: (_, ms: number, value: unknown, options?: Options) =>
      sleep((done) => setTimeout(done, ms), value, options?.signal),
    setImmediate: (_, value: unknown, options?: Options) =>
      sleep(setImmediate, value, options?.signal),
    async *setInterval(_, ...args: unknown[]) {
      for (;;) yield await promises.setTimeout(...args);
    },
  });
  const functions = dispatchers(timers, {
    setTimeout: set(false),
    setInterval: set(true),
    setImmediate: (runtime, callback: Callback, ...args: unknown[]) =>
      new Timer(
        runtime,
        () => callback(...args),
        ++runtime.immediates > immediatesMax ? catchUpMs : 0,
      ),
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
  });
  for (const name of ['setTimeout', 'setImmediate']) {
    const copy = (functions[name] as Callback).bind(undefined);
    functions[name] = Object.assign(copy, { [promisify.custom]: promises[name] });
  }
  function timeout(_: Runtime, ms: number): AbortSignal {
    const controller = new AbortController();
    setTimeout(() => controller.abort(new DOMException('Timed out', 'TimeoutError')), ms);
    return controller.signal;
  }
  const wait = (_: Runtime, ms: number, options?: Options) =>
    promises.setTimeout(ms, undefined, options);
  define(promises, {
    scheduler: overlay(promises.scheduler, { wait, yield: () => promises.setImmediate() }),
  });
  define(timers, { ...functions, promises });
  define(globalThis, { ...functions, AbortSignal: overlay(AbortSignal, { timeout }) });
}

function installClocks(): void {
  const date = overlay(Date, { now: ({ wallMs }) => wallMs }) as DateConstructor;
  const clock = overlay(performance, { now: ({ uptimeMs }) => uptimeMs });
  define(builtin('node:perf_hooks'), { performance: clock });
  define(globalThis, {
    performance: clock,
    Date: new Proxy(date, {
      construct: (_, args, type) =>
        Reflect.construct(date, args.length > 0 ? args : [date.now()], type),
    }),
  });
  patch(process, {
    uptime: ({ uptimeMs }) => uptimeMs / 1000,
    hrtime({ uptimeMs }, [seconds, ns]: [number, number] = [0, 0]) {
      const ms = uptimeMs - seconds * 1000 - ns / 1e6;
      return [Math.floor(ms / 1000), (ms % 1000) * 1e6];
    },
  });
  define(process, {
    hrtime: overlay(process.hrtime, { bigint: ({ uptimeMs }) => BigInt(uptimeMs) * 1_000_000n }),
  });
}

/** Dissent seeds `Math.random`. */
function installRandom(): void {
  const below = (limit: number): number => Math.floor(Math.random() * limit);
  const randomUUID = (): string =>
    'xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx'.replace(/x/g, () => below(16).toString(16));
  function getRandomValues(_: Runtime, view: ArrayBufferView): ArrayBufferView {
    const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
    bytes.set(bytes.map(() => below(256)));
    return view;
  }
  const deliver = (value: unknown, done: unknown): unknown =>
    typeof done === 'function' ? void setImmediate(done as Callback, null, value) : value;
  patch(builtin('node:crypto'), {
    randomUUID,
    randomBytes: (runtime, size: number, done?: Callback) =>
      deliver(getRandomValues(runtime, Buffer.alloc(size)), done),
    randomInt(_, ...args: unknown[]) {
      const [max = 0, min = 0] = args.filter((one) => typeof one === 'number').reverse();
      return deliver(min + below(max - min), args.at(-1));
    },
  });
  define(globalThis, { crypto: overlay(crypto, { randomUUID, getRandomValues }) });
}

/** Synchronous reads stay allowed, because they load modules and configuration. */
function installGuards(): void {
  const files = 'open readFile writeFile appendFile mkdir readdir rename stat access unlink rm';
  const guarded = [
    ['socket', 'net', 'connect createConnection createServer Server Socket'],
    ['socket', 'dgram', 'createSocket'],
    ['socket', 'http', 'createServer get request'],
    ['socket', 'https', 'createServer get request'],
    ['socket', 'http2', 'connect createServer createSecureServer'],
    ['socket', 'tls', 'connect createServer'],
    ['file', 'fs/promises', files],
    ['file', 'fs', `${files} createReadStream createWriteStream writeFileSync appendFileSync`],
    ['thread', 'worker_threads', 'Worker'],
    ['thread', 'child_process', 'exec execFile fork spawn'],
  ] as const;
  // Node creates these sockets at their first use.
  void [process.stdout, process.stderr];
  for (const [what, module, names] of guarded)
    for (const name of names.split(' '))
      patch(builtin(`node:${module}`), {
        [name]: (runtime) => runtime.refuse(what, `${module}.${name}`),
      });
  patch(globalThis, { fetch: (runtime) => runtime.refuse('socket', 'fetch') });
  patch(builtin('node:fs'), {
    openSync: (runtime, _: unknown, flags: unknown) =>
      !flags || flags === 'r' ? original : runtime.refuse('file', 'fs.openSync'),
  });
}

installTimers();
installClocks();
installRandom();
installGuards();
syncBuiltinESMExports();
process.on('unhandledRejection', (error) => {
  const runtime = current.getStore();
  if (runtime === undefined) throw error;
  runtime.fail(error);
});
