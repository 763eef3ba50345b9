/**
 * The key-value labs of MIT 6.5840, where a put succeeds only at the version that it names and then
 * raises it by one. The version of each key is checked as a second key, `door (version)`: a put is
 * a compare-and-set on it, and a get reads it.
 */

import { isObject } from '../unknown-values.ts';
import { type Effect, plainNames } from './whole.ts';

/** A key that was never written has version 0, which is modelled as null. */
const asValue = (version: number): string | null => (version === 0 ? null : String(version));

/**
 * Undefined unless the request has a numbered function and a version, and the response has `Err`,
 * as the labs record them.
 */
export function versionEffectOf(
  effect: Effect,
  input: unknown,
  output: unknown,
): Effect | undefined {
  if (effect.isNumbered !== true || !isObject(input) || !isObject(output)) return undefined;
  const [{ version: named }, { version: found, err }] = [plainNames(input), plainNames(output)];
  if (typeof named !== 'number' || typeof found !== 'number' || err === undefined) return undefined;
  const common = { key: `${String(effect.key)} (version)`, end: effect.end };
  if (effect.f === 'get') return { ...common, f: 'get', argument: null, result: asValue(found) };
  if (effect.f !== 'put') return undefined;
  return { ...common, f: 'cas', argument: [asValue(named), asValue(named + 1)], result: undefined };
}
