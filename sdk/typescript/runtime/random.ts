/**
 * Takes the random functions of `crypto` from the node's entropy. They must not follow
 * `Math.random`, which a library may replace with a generator that all nodes seed alike.
 */

import type { EventLoop } from './event-loop.ts';
import { builtin, type Callback, define, overlay, patch } from './patch.ts';
import { isOldTest } from './revision.ts';

const below = (loop: EventLoop, limit: number): number =>
  Math.floor((isOldTest ? Math.random() : loop.entropy()) * limit);

const randomUUID = (loop: EventLoop): string =>
  'xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx'.replace(/x/g, () => below(loop, 16).toString(16));

function randomUUIDv7(loop: EventLoop): string {
  const time = Math.floor(loop.readDate()).toString(16).padStart(12, '0');
  return `${time.slice(0, 8)}-${time.slice(8)}-7${randomUUID(loop).slice(15)}`;
}

/** `offset` and `size` count elements. */
function fill(loop: EventLoop, target: ArrayBufferView | ArrayBuffer, offset = 0, size = Infinity) {
  const view = ArrayBuffer.isView(target) ? target : new Uint8Array(target);
  const width = Number(Reflect.get(view, 'BYTES_PER_ELEMENT') ?? 1);
  const all = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
  const bytes = all.subarray(offset * width, (offset + size) * width);
  bytes.set(bytes.map(() => below(loop, 256)));
  return target;
}

const deliver = (value: unknown, done: unknown): unknown =>
  typeof done === 'function' ? void setImmediate(done as Callback, null, value) : value;

export function installRandom(): void {
  const module = builtin('node:crypto');
  const web = {
    randomUUID,
    getRandomValues: (loop: EventLoop, view: DataView) => fill(loop, view),
  };
  patch(module, {
    randomUUID,
    ...(module.randomUUIDv7 && { randomUUIDv7 }),
    randomBytes: (loop, size: number, done?: Callback) =>
      deliver(fill(loop, Buffer.alloc(size)), done),
    randomInt(loop, ...args: unknown[]) {
      const [max = 0, min = 0] = args.filter((one) => typeof one === 'number').reverse();
      return deliver(min + below(loop, max - min), args.at(-1));
    },
  });
  define(globalThis, { crypto: overlay(crypto, web) });
  if (isOldTest) return;
  patch(module, { randomFillSync: fill });
  const { randomBytes } = module;
  define(module, { prng: randomBytes, pseudoRandomBytes: randomBytes, rng: randomBytes });
  // Node's own `getRandomValues` cannot be replaced, but calls that of `webcrypto`. The simulated
  // runtime shares that object with Dissent.
  if (!Object.getOwnPropertyDescriptor(module, 'getRandomValues')?.configurable)
    return patch(module.webcrypto, web);
  patch(module, { getRandomValues: web.getRandomValues });
  define(module, { webcrypto: overlay(module.webcrypto, web) });
}
