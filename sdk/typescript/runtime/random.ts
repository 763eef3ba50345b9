/** Derives the random functions of `crypto` from `Math.random`, which Dissent seeds. */

import type { EventLoop } from './event-loop.ts';
import { builtin, type Callback, define, overlay, patch } from './patch.ts';

export function installRandom(): void {
  const below = (limit: number): number => Math.floor(Math.random() * limit);
  const randomUUID = (): string =>
    'xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx'.replace(/x/g, () => below(16).toString(16));
  function getRandomValues(_: EventLoop, view: ArrayBufferView): ArrayBufferView {
    const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
    bytes.set(bytes.map(() => below(256)));
    return view;
  }
  const deliver = (value: unknown, done: unknown): unknown =>
    typeof done === 'function' ? void setImmediate(done as Callback, null, value) : value;
  patch(builtin('node:crypto'), {
    randomUUID,
    randomBytes: (loop, size: number, done?: Callback) =>
      deliver(getRandomValues(loop, Buffer.alloc(size)), done),
    randomInt(_, ...args: unknown[]) {
      const [max = 0, min = 0] = args.filter((one) => typeof one === 'number').reverse();
      return deliver(min + below(max - min), args.at(-1));
    },
  });
  function randomUUIDv7(loop: EventLoop): string {
    const time = Math.floor(loop.readDate()).toString(16).padStart(12, '0');
    return `${time.slice(0, 8)}-${time.slice(8)}-7${randomUUID().slice(15)}`;
  }
  if (builtin('node:crypto').randomUUIDv7) patch(builtin('node:crypto'), { randomUUIDv7 });
  define(globalThis, { crypto: overlay(crypto, { randomUUID, getRandomValues }) });
}
