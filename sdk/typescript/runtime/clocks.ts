/** The clocks of a node: `Date`, `Temporal`, `Intl`, `performance` and those of `process`. */

import { current, type EventLoop } from './event-loop.ts';
import { builtin, define, original, overlay, patch, type Virtuals } from './patch.ts';
import { type UserTiming, userTiming, userTimingNames } from './user-timing.ts';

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

/** Node 26 has `Temporal`. The result is a view, because Dissent may share the original. */
function installTemporal(): void {
  const real = Reflect.get(globalThis, 'Temporal');
  if (real === undefined) return;
  const instant = (loop: EventLoop) =>
    real.Instant.fromEpochMilliseconds(Math.floor(loop.readDate()));
  const zoned = (loop: EventLoop, zone = real.Now.timeZoneId()) =>
    instant(loop).toZonedDateTimeISO(zone);
  const Now = overlay(real.Now, {
    instant,
    zonedDateTimeISO: zoned,
    plainDateTimeISO: (loop, zone?: string) => zoned(loop, zone).toPlainDateTime(),
    plainDateISO: (loop, zone?: string) => zoned(loop, zone).toPlainDate(),
    plainTimeISO: (loop, zone?: string) => zoned(loop, zone).toPlainTime(),
  });
  define(globalThis, { Temporal: Object.create(real, { Now: { value: Now } }) });
}

/** Without an argument, a format would show the real date. */
function installFormats(): void {
  function dated(instance: Intl.DateTimeFormat): Intl.DateTimeFormat {
    const [format, parts] = [instance.format.bind(instance), instance.formatToParts.bind(instance)];
    define(instance, {
      format: (date = Date.now()) => format(date),
      formatToParts: (date = Date.now()) => parts(date),
    });
    return instance;
  }
  const view = Object.create(Intl);
  define(view, {
    DateTimeFormat: new Proxy(Intl.DateTimeFormat, {
      apply: (real, self, args) => dated(Reflect.apply(real, self, args)),
      construct: (real, args, type) => dated(Reflect.construct(real, args, type)),
    }),
  });
  define(globalThis, { Intl: view });
}

/** Nodes share a process, but not their marks. */
function virtualTiming(): Virtuals {
  const timings = new WeakMap<EventLoop, UserTiming>();
  const virtual =
    (name: keyof UserTiming) =>
    (loop: EventLoop, ...args: unknown[]): unknown => {
      const timing = timings.get(loop) ?? userTiming();
      timings.set(loop, timing);
      return Reflect.apply(timing[name], undefined, args);
    };
  return Object.fromEntries(userTimingNames.map((name) => [name, virtual(name)]));
}

export function installClocks(): void {
  installTemporal();
  installFormats();
  const real = performance;
  const origin = {
    get timeOrigin(): number {
      return current.getStore()?.originMs ?? real.timeOrigin;
    },
  };
  const now = (loop: EventLoop): number => loop.readUptime('performance.now');
  const clock = overlay(real, { now, ...virtualTiming() }, origin);
  define(builtin('node:perf_hooks'), { performance: clock });
  define(globalThis, { performance: clock, Date: virtualDate() });
  patch(process, {
    uptime: (loop) => loop.readUptime('process.uptime') / 1000,
    hrtime(loop, since: [number, number] = [0, 0]) {
      if (!Array.isArray(since) || since.length !== 2) return original;
      const [seconds, ns] = since;
      const ms = loop.readUptime('process.hrtime') - seconds * 1000 - ns / 1e6;
      return [Math.floor(ms / 1000), (ms % 1000) * 1e6];
    },
  });
  patch(builtin('node:os'), { uptime: (loop) => loop.readUptime('os.uptime') / 1000 });
  define(process, {
    hrtime: overlay(process.hrtime, {
      bigint: (loop) => BigInt(loop.readUptime('process.hrtime')) * 1_000_000n,
    }),
  });
}
