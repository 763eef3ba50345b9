/** A reading that is taken at the injection and awaited after the heal. */

/** The fault does not wait for it, and an error is reported when it is awaited. */
export function inBackground<T extends Promise<unknown> | undefined>(reading: T): T {
  reading?.catch(() => undefined);
  return reading;
}
