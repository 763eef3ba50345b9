/** Virtual clocks behind `Date`, `Temporal`, `performance` and `Intl`. */

import { current, running, virtualize } from '../kernel/running.ts';

function installDate(): void {
  virtualize(Date, 'now', () => current().wallMs());
  const virtual = new Proxy(Date, {
    construct: (target, args, newTarget) =>
      Reflect.construct(target, args.length > 0 ? args : [target.now()], newTarget),
    apply: (target) => new target(target.now()).toString(),
  });
  Date.prototype.constructor = virtual;
  globalThis.Date = virtual;
}

function installTemporal(): void {
  // Node can be built without it.
  if (typeof Temporal === 'undefined') return;
  const { Now, Instant } = Temporal;
  virtualize(Now, 'instant', () => Instant.fromEpochMilliseconds(Date.now()));
  const zoned = (zone: Temporal.TimeZoneLike = Now.timeZoneId()): Temporal.ZonedDateTime =>
    Now.instant().toZonedDateTimeISO(zone);
  virtualize(Now, 'zonedDateTimeISO', zoned);
  virtualize(Now, 'plainDateTimeISO', (zone?: string) => zoned(zone).toPlainDateTime());
  virtualize(Now, 'plainDateISO', (zone?: string) => zoned(zone).toPlainDate());
  virtualize(Now, 'plainTimeISO', (zone?: string) => zoned(zone).toPlainTime());
}

/** Without an argument, a date format reads the real clock. */
function installIntl(): void {
  const { prototype } = Intl.DateTimeFormat;
  const format = Object.getOwnPropertyDescriptor(prototype, 'format');
  Object.defineProperty(prototype, 'format', {
    get(this: Intl.DateTimeFormat) {
      const real = format?.get?.call(this) as Intl.DateTimeFormat['format'];
      return (date: Date | number = Date.now()) => real(date);
    },
  });
  const toParts = Reflect.get(prototype, 'formatToParts');
  prototype.formatToParts = function formatToParts(date = Date.now()) {
    return toParts.call(this, date);
  };
}

export function installClocks(): void {
  installDate();
  installTemporal();
  installIntl();
  virtualize(performance, 'now', () => current().uptimeMs());
  const { timeOrigin } = performance;
  Object.defineProperty(performance, 'timeOrigin', {
    get: () => (running.process ? Date.now() - Math.floor(performance.now()) : timeOrigin),
  });
  // `fetch` calls it, and it sets a real immediate.
  virtualize(performance, 'markResourceTiming', () => undefined);
}
