/** The protocol events that a test of an external system can have. */

import { offerWith } from '../../system-kind/messages/inferred.ts';
import type { EventOffer } from '../../system-kind/protocol.ts';
import { systems } from '../../systems/index.ts';
import type { TestSpec } from '../spec/spec.ts';

type Fields = Pick<TestSpec, 'system' | 'world' | 'inferred'> & { readonly systemOptions: unknown };

/** Includes those of the test's inferred mapping. Undefined for a built-in algorithm. */
export function offerIn({
  system,
  systemOptions,
  world,
  inferred,
}: Fields): EventOffer | undefined {
  const offer = systems.get(system)?.events?.(systemOptions, world);
  return offer && offerWith(offer, inferred);
}
