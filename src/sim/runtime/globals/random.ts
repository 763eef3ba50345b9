/** Seeded randomness behind `Math.random`, Web Crypto and `node:crypto`. */

import nodeCrypto from 'node:crypto';
import { validate } from '../../../../sdk/typescript/runtime/arguments.ts';
import { unit } from '../../mix.ts';
import { current, outside, virtualize } from '../kernel/running.ts';

export function fillRandom<View extends ArrayBufferView>(view: View): View {
  const process = current();
  const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
  let bits = 0;
  for (let i = 0; i < bytes.length; i += 1) {
    bits = i % 4 === 0 ? process.bits('crypto') : bits >>> 8;
    bytes[i] = bits;
  }
  return view;
}

const hostRandomValues: unknown = Reflect.get(crypto, 'getRandomValues');

export function getRandomValues<View extends ArrayBufferView>(view: View): View {
  outside(() => validate(crypto, hostRandomValues, [view]));
  return fillRandom(view);
}

/** 53 random bits in [0, 1). */
export function randomFraction(purpose: string): number {
  const process = current();
  return unit(process.bits(purpose)) + (process.bits(purpose) >>> 11) / 2 ** 53;
}

export function randomUUID(): string {
  const bytes = fillRandom(Buffer.alloc(16));
  bytes.writeUInt8((bytes.readUInt8(6) & 0x0f) | 0x40, 6);
  bytes.writeUInt8((bytes.readUInt8(8) & 0x3f) | 0x80, 8);
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

export function installRandom(): void {
  virtualize(Math, 'random', () => randomFraction('math'));
  virtualize(crypto, 'getRandomValues', getRandomValues);
  virtualize(crypto, 'randomUUID', randomUUID);
  // For the harness, which names tables and containers with it. Programs get a module of their own.
  virtualize(nodeCrypto, 'randomBytes', (size: number) => fillRandom(Buffer.alloc(size)));
}
