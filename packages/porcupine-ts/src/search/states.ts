/** Interns states under the model's equality. */

import { canonical } from '../canonical.ts';
import { HashingInterner, type Interner, PlainInterner } from '../intern.ts';
import type { Model } from '../model.ts';

export function stateInterner<State, Input, Output>(
  model: Model<State, Input, Output>,
): Interner<State> {
  if (model.equal === undefined && model.hash === undefined) return new PlainInterner();
  const equal = model.equal?.bind(model) ?? ((a, b) => canonical(a) === canonical(b));
  // A custom `equal` without `hash` forces a single bucket.
  const hash = model.hash?.bind(model) ?? (() => 0);
  return new HashingInterner(equal, hash);
}
