/** Which events a test can observe, and therefore trigger faults on. */

import { disk } from '#nemesis/disk';
import { sourceOf, type Trigger, type TriggerSource } from '#nemesis/schedule/trigger';
import { BadInput } from '#packages/core/errors';
import { newCall } from '#packages/faulty-folder/model/calls';
import { systems } from '../../systems/index.ts';
import { known } from '../spec/known.ts';
import { lackHere, possibleKinds } from '../spec/possible-faults.ts';
import type { TestSpec } from '../spec/spec.ts';
import { worldKindOf } from '../spec/worlds.ts';
import { offerIn } from './offer.ts';

function whyUnobservableInSimulation(
  source: TriggerSource,
  system: string,
  allowed: readonly TriggerSource[],
): string | undefined {
  if (allowed.includes(source)) return undefined;
  const missing = source === 'event' ? 'protocol events' : 'assertions';
  const reason = allowed.includes('log')
    ? `${system} emits no ${missing}`
    : 'simulated nodes have no logs or assertions';
  return `${reason}; allowed: ${allowed.join(', ')}`;
}

function whyUnobservable(
  source: TriggerSource,
  spec: TestSpec,
  isOnHosts: boolean,
): string | undefined {
  const system = known(systems, 'system', spec.system);
  if (source === 'before') {
    if (system.protocol === undefined) return whyUnobservable('disk', spec, isOnHosts);
    return `"before" is for the files of external programs, and ${system.name} is built in`;
  }
  const simulator = worldKindOf(spec).simulatorOf(system);
  if (source === 'message' && !simulator?.triggers.includes(source))
    return '"message" is for simulated programs with their own sockets';
  const hasEvents = eventNamesOf(spec).length > 0;
  if (simulator && source === 'event' && hasEvents) return undefined;
  if (simulator) return whyUnobservableInSimulation(source, system.name, simulator.triggers);
  const isBuiltIn = system.protocol !== undefined;
  if (isOnHosts) return 'the files of nodes on other hosts cannot be followed during a run';
  if (system.running?.(spec.systemOptions) !== undefined) {
    return 'the cluster is already running, so Dissent does not see the output of its nodes';
  }
  const allowed = isBuiltIn ? 'allowed: event, log' : 'allowed: log, assertion, disk';
  if (source === 'disk') {
    if (isBuiltIn)
      return `the disk operations of ${system.name} are observable only in simulation; ${allowed}`;
    if (!possibleKinds(system, spec.systemOptions).includes(disk.kind))
      return `the disks of ${system.name} are out of reach`;
    return lackHere(disk.kind, system.name)?.reason;
  }
  if (source === 'assertion' && isBuiltIn) return `${system.name} has no assertions; ${allowed}`;
  if (source !== 'event') return undefined;
  if (!hasEvents) return `${system.name} emits no protocol events; ${allowed}`;
  return spec.trace ? undefined : 'protocol events are read from traces, which are turned off';
}

/** The protocol events of the test's system, built in or not. */
export const eventNamesOf = (spec: TestSpec): readonly string[] =>
  systems.get(spec.system)?.protocol?.eventNames() ?? offerIn(spec)?.names ?? [];

const whyNoNewCalls = ({ before }: Trigger, spec: TestSpec): string | undefined =>
  before === newCall && !worldKindOf(spec).simulatorOf(known(systems, 'system', spec.system))
    ? `"before": "${newCall}" is for simulated programs; name the call`
    : undefined;

function whyUnknown({ event }: Trigger, spec: TestSpec): string | undefined {
  if (event === undefined) return undefined;
  const names = eventNamesOf(spec);
  if (names.includes(event)) return undefined;
  return `${spec.system} has no protocol event ${JSON.stringify(event)}; allowed: ${names.join(', ')}`;
}

/** Whether the test's system and world can report the events of this kind of trigger. */
export const canObserve = (source: TriggerSource, spec: TestSpec): boolean =>
  whyUnobservable(source, spec, false) === undefined;

/** Throws BadInput for a trigger that could never fire. */
export function refuseUnobservable(spec: TestSpec, isOnHosts = false): void {
  for (const [index, entry] of spec.schedule.entries()) {
    for (const field of ['on', 'until'] as const) {
      const trigger = entry[field];
      const reason =
        trigger &&
        (whyNoNewCalls(trigger, spec) ??
          whyUnobservable(sourceOf(trigger), spec, isOnHosts) ??
          whyUnknown(trigger, spec));
      if (reason !== undefined)
        throw new BadInput(`[${index}].${field} of the schedule: ${reason}`);
    }
  }
}
