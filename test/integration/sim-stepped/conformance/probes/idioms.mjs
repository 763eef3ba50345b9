/** Idioms that must give the same results in Node and in the glue, whatever the machine's load. */

import { AsyncLocalStorage } from 'node:async_hooks';
import { pbkdf2, randomBytes, randomFillSync, randomInt, subtle } from 'node:crypto';
import { once } from 'node:events';
import { Readable } from 'node:stream';
import {
  setInterval as every,
  setImmediate as immediate,
  setTimeout as sleep,
} from 'node:timers/promises';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';

const idioms = {
  async 'clearInterval(this)'() {
    let count = 0;
    await new Promise((resolve) => {
      setInterval(function () {
        clearInterval(this);
        resolve(++count);
      }, 1);
    });
    await sleep(5);
    return count;
  },
  AsyncLocalStorage() {
    const storage = new AsyncLocalStorage();
    const read = (set) => new Promise((resolve) => set(() => resolve(storage.getStore())));
    return storage.run('kept', () => Promise.all([read(setTimeout), read(setImmediate)]));
  },
  'delays out of range': () => Promise.all([2 ** 31, Infinity, -1].map((ms) => sleep(ms, 'fired'))),
  async 'dispose, clear by number, and unref'() {
    const fired = [];
    const timers = [0, 1, 2].map((i) => setTimeout((value) => fired.push(value), 1, i));
    timers[0][Symbol.dispose]();
    clearTimeout(Number(timers[1]));
    const refs = [timers[2].unref().hasRef(), timers[2].ref().hasRef()];
    await sleep(1);
    return [fired, refs];
  },
  'order within a timer': () =>
    new Promise((resolve) => {
      const order = [];
      setTimeout(() => {
        setImmediate(() => resolve([...order, 'immediate']));
        void Promise.resolve().then(() => order.push('promise'));
        process.nextTick(() => order.push('tick'));
      });
    }),
  'no callback': () => setTimeout(undefined, 1),
  Date() {
    class Day extends Date {}
    const isToday = Math.abs(Date.parse(Date()) - Date.now()) < 3_600_000;
    return [new Date().constructor === Date, new Day().constructor === Day, isToday, new Date(0)];
  },
  timeOrigin: () => Math.abs(performance.timeOrigin + performance.now() - Date.now()) < 3_600_000,
  async polling() {
    for (const end = Date.now() + 3; Date.now() < end;) await immediate();
    return 'ended';
  },
  async 'AbortSignal.timeout'() {
    const signal = AbortSignal.timeout(1);
    const aborted = sleep(600_000, '', { signal }).catch(({ code }) => code);
    await once(signal, 'abort');
    return [String(signal.reason), await aborted];
  },
  streams: () =>
    Readable.from([1, 2])
      .map((one) => sleep(1, one))
      .toArray(),
  zlib: async () => String(await promisify(gunzip)(await promisify(gzip)('text'))),
  'zlib error': () => promisify(gunzip)('text'),
  pbkdf2: () => promisify(pbkdf2)('a', 'b', 1, 4, 'sha256'),
  'pbkdf2 with a bad argument': () => pbkdf2('a', 'b', -1, 4, 'sha256', () => {}),
  async 'an aborted interval'() {
    const controller = new AbortController();
    for await (const _ of every(1, 0, controller)) controller.abort();
  },
  async measure() {
    performance.mark('a', { startTime: performance.now() + 1e6 });
    const { duration } = performance.measure('m', { start: performance.now() });
    const names = performance.getEntries().map(({ name }) => name);
    performance.clearMarks();
    const error = await Promise.try(() => performance.measure('m', 'a')).catch(({ name }) => name);
    return [duration >= 0 && duration < 60_000, names, error];
  },
  'low bits of a wide range': () =>
    Array.from({ length: 20 }, () => randomInt(2 ** 47) % 1024).some((one) => one > 0),
  'a fraction for randomInt': () => randomInt(150.5),
  'an empty range': () => randomInt(5, 5),
  'an empty range with a callback': () => randomInt(5, 5, () => {}),
  'a negative size': () => randomBytes(-1, () => {}),
  'a fill beyond the end': () => randomFillSync(Buffer.alloc(2), 1, 2).length,
  'random floats': () => crypto.getRandomValues(new Float64Array(1)).length,
  'a fraction for AbortSignal.timeout': () => AbortSignal.timeout(150.5).aborted,
  'a string for a sleep': () => sleep('1'),
  'a string for an interval': () => every('1').next(),
  'a controller for a signal': () => sleep(1, 0, { signal: new AbortController() }),
  async WebAssembly() {
    const empty = Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0);
    const instance = await WebAssembly.instantiate(await WebAssembly.compile(empty));
    const both = await WebAssembly.instantiate(empty);
    return [instance instanceof WebAssembly.Instance, Object.keys(both).sort()];
  },
  async digest() {
    const first = await crypto.subtle.digest('SHA-256', Uint8Array.of(1));
    return Buffer.from(await subtle.digest({ name: 'SHA-1' }, first)).toString('hex');
  },
};

export async function runIdioms(print) {
  for (const [name, idiom] of Object.entries(idioms)) {
    const result = await Promise.try(idiom).catch((error) => error.code ?? String(error));
    print(`${name}: ${JSON.stringify(result)}`);
  }
  print('done');
}

if (import.meta.main) void runIdioms(console.log);
