/**
 * `node:crypto` and `node:zlib` without the thread pool: each call runs its synchronous variant,
 * and the result arrives as an event.
 */

import { validate } from '../../../../sdk/typescript/runtime/arguments.ts';
import { fillRandom, getRandomValues, randomFraction, randomUUID } from '../globals/random.ts';
import { current, outside } from '../kernel/running.ts';
import { type Exports, hostModule, refusingModule } from './refusing-module.ts';

type Work = (...args: never[]) => unknown;

/** Synchronous without a callback, asynchronous with one. */
const optionalCallback =
  (work: Work) =>
  (...args: unknown[]): unknown => {
    if (typeof args.at(-1) !== 'function') return Reflect.apply(work, undefined, args);
    const done = args.pop() as (error: unknown, value?: unknown) => void;
    return current().request(0.1, () => {
      let value: unknown;
      try {
        value = Reflect.apply(work, undefined, args);
      } catch (error) {
        return done(error);
      }
      done(null, value);
    });
  };

/** Synchronous calls create request objects too, which must not count as real I/O. */
const onHost =
  (work: unknown): Work =>
  (...args) =>
    outside(() => Reflect.apply(work as Work, undefined, args));

function addTwins(module: Exports, host: Exports, names: readonly string[]): Exports {
  for (const name of names) {
    const work = onHost(host[`${name}Sync`]);
    Object.assign(module, { [`${name}Sync`]: work, [name]: optionalCallback(work) });
  }
  return module;
}

export function zlibModule(): Exports {
  const host = hostModule('zlib');
  const twins = Object.keys(host).filter((name) => `${name}Sync` in host);
  return addTwins(
    refusingModule('zlib', (name) => !name.startsWith('crc32')),
    host,
    twins,
  );
}

function randomFillSync(target: ArrayBufferView | ArrayBuffer, offset = 0, size?: number): unknown {
  const view = ArrayBuffer.isView(target) ? target : new Uint8Array(target);
  const width = Number(Reflect.get(view, 'BYTES_PER_ELEMENT') ?? 1);
  const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
  fillRandom(
    bytes.subarray(offset * width, size === undefined ? undefined : (offset + size) * width),
  );
  return target;
}

function randomInt(first: number, second?: number): number {
  const [min, max] = second === undefined ? [0, first] : [first, second];
  return min + Math.floor(randomFraction('crypto') * (max - min));
}

/** These draw from OpenSSL's generator, which cannot be seeded. */
const unseeded = /^generate|DiffieHellman|ECDH|^publicEncrypt$|^encapsulate$/;

export function cryptoModule(): Exports {
  const host = hostModule('crypto');
  const validated =
    (name: string, work: Work) =>
    (...args: unknown[]): unknown => {
      outside(() => validate(host, host[name], args));
      return optionalCallback(work)(...args);
    };
  const randomBytes = validated('randomBytes', (size: number) => fillRandom(Buffer.alloc(size)));
  const module = refusingModule('crypto', (name) => unseeded.test(name));
  return Object.assign(addTwins(module, host, ['pbkdf2', 'scrypt', 'hkdf']), {
    randomBytes,
    pseudoRandomBytes: randomBytes,
    prng: randomBytes,
    rng: randomBytes,
    randomFillSync: validated('randomFillSync', randomFillSync),
    randomFill: validated('randomFillSync', randomFillSync),
    randomInt: validated('randomInt', randomInt),
    randomUUID,
    getRandomValues,
    sign: optionalCallback(onHost(host['sign'])),
    verify: optionalCallback(onHost(host['verify'])),
  });
}
