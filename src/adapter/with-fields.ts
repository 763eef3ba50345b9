/** Derives one adapter from another, which stays unchanged. */

/**
 * Returns a copy of the adapter with these fields replaced. The copy inherits from the original,
 * because a user's adapter may be an instance of a class, whose methods a spread would lose.
 */
export const withFields = <Adapter extends object>(adapter: Adapter, fields: object): Adapter =>
  Object.setPrototypeOf({ ...adapter, ...fields }, adapter);
