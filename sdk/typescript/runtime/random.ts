/**
 * Takes the random functions of `crypto` from the node's entropy. They must not follow
 * `Math.random`, which a library may replace with a generator that all nodes seed alike.
 */

import { validate } from './arguments.ts';
import type { EventLoop } from './event-loop.ts';
import { builtin, type Callback, define, overlay, patch, type Virtuals } from './patch.ts';

/**
 * A draw has 32 bits. A wider range takes its lower bits from a hash of that draw, so that every
 * call advances the stream alike.
 */
function below(loop: EventLoop, limit: number): number {
  const draw = loop.entropy();
  const bits = Math.imul(draw * 2 ** 32, 0x9e3779b1);
  const lower = limit > 2 ** 32 ? ((bits ^ (bits >>> 15)) >>> 12) / 2 ** 52 : 0;
  return Math.floor((draw + lower) * limit);
}

/**
 * Returns the virtual functions, each of which first has the owner's original check its arguments.
 */
function validated(owner: object, virtuals: Virtuals): Virtuals {
  const entries = Object.entries(virtuals).map(([name, virtual]) => {
    const real = Reflect.get(owner, name);
    const checked = (loop: EventLoop, ...args: never[]): unknown => {
      validate(owner, real, args);
      return virtual(loop, ...args);
    };
    return [name, checked];
  });
  return Object.fromEntries(entries);
}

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

const getRandomValues = (loop: EventLoop, view: DataView): unknown => fill(loop, view);

const deliver = (value: unknown, done: unknown): unknown =>
  typeof done === 'function' ? void setImmediate(done as Callback, null, value) : value;

export function installRandom(): void {
  const module = builtin('node:crypto');
  const web = validated(crypto, { randomUUID, getRandomValues });
  const virtuals = validated(module, {
    randomUUID,
    ...(module.randomUUIDv7 && { randomUUIDv7 }),
    randomFillSync: fill,
    randomBytes: (loop: EventLoop, size: number, done?: Callback) =>
      deliver(fill(loop, Buffer.alloc(size)), done),
    randomInt(loop: EventLoop, ...args: unknown[]) {
      const [max = 0, min = 0] = args.filter((one) => typeof one === 'number').reverse();
      return deliver(min + below(loop, max - min), args.at(-1));
    },
  });
  patch(module, virtuals);
  define(globalThis, { crypto: overlay(crypto, web) });
  const { randomBytes } = module;
  define(module, { prng: randomBytes, pseudoRandomBytes: randomBytes, rng: randomBytes });
  // Node's own `getRandomValues` cannot be replaced, but calls that of `webcrypto`. The simulated
  // runtime shares that object with Dissent.
  if (!Object.getOwnPropertyDescriptor(module, 'getRandomValues')?.configurable)
    return patch(module.webcrypto, web);
  patch(module, validated(module, { getRandomValues }));
  define(module, { webcrypto: overlay(module.webcrypto, web) });
}
