/** Replaces functions for the code of a node. Code outside a node gets the original ones. */

import { createRequire } from 'node:module';
import { current, type EventLoop } from './event-loop.ts';

/** Returns the exports of a built-in module as an object that can be changed. */
export const builtin = createRequire(process.execPath);

export type Callback = (...args: unknown[]) => unknown;

export type Virtuals = Record<string, (loop: EventLoop, ...args: never[]) => unknown>;

/** What a virtual function returns to have the original called. */
export const original = Symbol('original');

/** Returns the owner's functions, each of which calls its virtual version within a node. */
export function dispatchers(owner: object, virtuals: Virtuals): Record<string, unknown> {
  const entries = Object.entries(virtuals).map(([name, virtual]) => {
    const dispatch = (args: unknown[], real: () => unknown) => {
      const loop = current.getStore();
      const result = loop ? virtual(loop, ...(args as never[])) : original;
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

export function define(owner: object, members: object): void {
  for (const [name, value] of Object.entries(members))
    Object.defineProperty(owner, name, { value, writable: true, configurable: true });
}

export const patch = (owner: object, virtuals: Virtuals): void =>
  define(owner, dispatchers(owner, virtuals));

/**
 * Like `patch`, but returns a view, for an object that the simulated runtime shares with Dissent.
 * The view also has the `properties`.
 */
export function overlay(object: object, virtuals: Virtuals, properties = {}): object {
  const members: Record<string, unknown> = Object.assign(properties, dispatchers(object, virtuals));
  return new Proxy(object, {
    get(_, name: string) {
      const value = Object.hasOwn(members, name) ? members[name] : Reflect.get(object, name);
      return typeof value === 'function' && typeof object === 'object' ? value.bind(object) : value;
    },
  });
}
