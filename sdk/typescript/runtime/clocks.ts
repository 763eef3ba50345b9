/** The clocks of a node: `Date`, `performance` and those of `process`. */

import { current } from './event-loop.ts';
import { builtin, define, overlay, patch } from './patch.ts';

function virtualDate(): DateConstructor {
  const date = overlay(Date, { now: (loop) => loop.readDate() }) as DateConstructor;
  const virtual: DateConstructor = new Proxy(date, {
    apply: () => String(new virtual()),
    construct(_, args, type) {
      const instance = Reflect.construct(date, args.length > 0 ? args : [date.now()], type);
      // The prototype must stay unchanged, because the simulated runtime shares it with Dissent.
      if (type === virtual) define(instance, { constructor: virtual });
      return instance;
    },
  });
  return virtual;
}

export function installClocks(): void {
  const real = performance;
  const origin = {
    get timeOrigin(): number {
      return current.getStore()?.originMs ?? real.timeOrigin;
    },
  };
  const clock = overlay(real, { now: (loop) => loop.readUptime('performance.now') }, origin);
  define(builtin('node:perf_hooks'), { performance: clock });
  define(globalThis, { performance: clock, Date: virtualDate() });
  patch(process, {
    uptime: (loop) => loop.readUptime('process.uptime') / 1000,
    hrtime(loop, [seconds, ns]: [number, number] = [0, 0]) {
      const ms = loop.readUptime('process.hrtime') - seconds * 1000 - ns / 1e6;
      return [Math.floor(ms / 1000), (ms % 1000) * 1e6];
    },
  });
  define(process, {
    hrtime: overlay(process.hrtime, {
      bigint: (loop) => BigInt(loop.readUptime('process.hrtime')) * 1_000_000n,
    }),
  });
}
