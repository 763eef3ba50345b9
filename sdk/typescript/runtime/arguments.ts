/**
 * A virtual function must reject the arguments that Node rejects, or it would hide a crash. So
 * Node's own function gets them, and throws its error.
 */

/** Node's own timer functions accept any delay, but `AbortSignal.timeout` needs a whole number. */
export const isSignalDelay = (ms: unknown): boolean => typeof ms === 'number' && ms >>> 0 === ms;

/** Whether the functions of `node:timers/promises` accept this delay and these options. */
export function isWait(ms: unknown, options: unknown = {}): boolean {
  if (typeof options !== 'object' || options === null) return false;
  const { signal, ref } = options as { signal?: unknown; ref?: unknown };
  return (
    (ms === undefined || typeof ms === 'number') &&
    (signal === undefined || 'aborted' in Object(signal)) &&
    (ref === undefined || typeof ref === 'boolean')
  );
}

/**
 * Calls one of Node's random functions without its callback, only for the errors that it throws.
 */
export function validate(owner: object, real: unknown, args: readonly unknown[]): void {
  const own = typeof args.at(-1) === 'function' ? args.slice(0, -1) : args;
  Reflect.apply(real as () => unknown, owner, own);
}
