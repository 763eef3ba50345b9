/** The timer functions of a node: the globals, `node:timers` and `AbortSignal.timeout`. */

import { promisify } from 'node:util';
import { isSignalDelay, isWait } from './arguments.ts';
import type { EventLoop } from './event-loop.ts';
import { builtin, type Callback, define, dispatchers, original, overlay, patch } from './patch.ts';
import { Timer } from './timer.ts';

/** As in Node, a delay out of range is 1 ms. */
const delayOf = (ms: number): number => (ms >= 1 && ms < 2 ** 31 ? Math.trunc(ms) : 1);

/** The original function throws Node's error for a callback that is no function. */
const set =
  (repeats: boolean) =>
  (loop: EventLoop, callback: Callback, ms: number, ...args: unknown[]) =>
    typeof callback === 'function'
      ? new Timer(loop, callback, args, { delayMs: delayOf(ms), repeats })
      : original;

function clear(loop: EventLoop, timer: unknown): unknown {
  if (timer instanceof Timer) return void timer.close();
  return typeof timer === 'object' ? original : void loop.timers.get(Number(timer))?.close();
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

type Options = { signal?: AbortSignal };

/** As in Node, the ticks keep their pace, and those that a slow consumer has missed are queued. */
async function* ticks(_: EventLoop, ms: number, value: unknown, options?: Options) {
  let due = 0;
  let wake: (() => void) | undefined;
  const timer = setInterval(() => {
    due += 1;
    wake?.();
  }, ms);
  try {
    for (; ; due -= 1) {
      if (due === 0 || options?.signal?.aborted)
        await sleep((done) => (wake = done), value, options?.signal);
      yield value;
    }
  } finally {
    clearInterval(timer);
  }
}

export function installTimers(): void {
  const [timers, promises] = [builtin('node:timers'), builtin('node:timers/promises')];
  patch(promises, {
    setTimeout: (_, ms: number, value: unknown, options?: Options) =>
      isWait(ms, options)
        ? sleep((done) => setTimeout(done, ms), value, options?.signal)
        : original,
    setImmediate: (_, value: unknown, options?: Options) =>
      isWait(0, options) ? sleep(setImmediate, value, options?.signal) : original,
    setInterval: (loop, ms: number, value: unknown, options?: Options) =>
      isWait(ms, options) ? ticks(loop, ms, value, options) : original,
  });
  const functions = dispatchers(timers, {
    setTimeout: set(false),
    setInterval: set(true),
    setImmediate: (loop, callback: Callback, ...args: unknown[]) =>
      typeof callback === 'function'
        ? new Timer(loop, callback, args, loop.nextImmediate())
        : original,
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
  });
  for (const name of ['setTimeout', 'setImmediate']) {
    const copy = (functions[name] as Callback).bind(undefined);
    functions[name] = Object.assign(copy, { [promisify.custom]: promises[name] });
  }
  function timeout(_: EventLoop, ms: number): AbortSignal | typeof original {
    if (!isSignalDelay(ms)) return original;
    const controller = new AbortController();
    const message = 'The operation was aborted due to timeout';
    setTimeout(() => controller.abort(new DOMException(message, 'TimeoutError')), ms);
    return controller.signal;
  }
  const wait = (_: EventLoop, ms: number, options?: Options) =>
    promises.setTimeout(ms, undefined, options);
  define(promises, {
    scheduler: overlay(promises.scheduler, { wait, yield: () => promises.setImmediate() }),
  });
  define(timers, { ...functions, promises });
  define(globalThis, { ...functions, AbortSignal: overlay(AbortSignal, { timeout }) });
}
