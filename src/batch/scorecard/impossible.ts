/** Tells beforehand which faults of a scenario a system cannot have. */

import { faults, isOffered, shippedKinds } from '#nemesis/index';
import { known } from '../../run/spec/known.ts';
import { lackHere, possibleKinds, whyForbidden } from '../../run/spec/possible-faults.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { worldKindOf } from '../../run/spec/worlds.ts';
import { systems } from '../../systems/index.ts';

/** Why a fault of this kind does not apply to the system; undefined if it is worth trying. */
export function whyImpossible(
  kind: string,
  spec: Pick<TestSpec, 'system' | 'world' | 'systemOptions'>,
): string | undefined {
  const { world, systemOptions } = spec;
  const system = known(systems, 'system', spec.system);
  const { name, offers = [] } = system;
  const fault = faults.get(kind);
  if (fault === undefined) return `there is no fault ${kind}`;
  if (shippedKinds.includes(kind) && !possibleKinds(system, systemOptions).includes(kind))
    return `${name} does not support the fault ${kind}`;
  if (fault.worlds?.includes(world) === false) return `not supported with --world ${world}`;
  if (!isOffered(fault, offers)) return `${name} offers no ${kind}`;
  const lack = worldKindOf(spec).hasHosts ? lackHere(kind, name) : undefined;
  if (lack !== undefined) return `this machine cannot inject ${kind}: ${lack.reason}`;
  return whyForbidden(kind, system, systemOptions);
}
