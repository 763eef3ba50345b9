/** Refuses the parameters of a written schedule that cannot take effect on its system. */

import { damage } from '#nemesis/damage';
import { cannotFilterMessages, messageTypeIn } from '#nemesis/message-type';
import { cannotHoldConnections, partition } from '#nemesis/partition';
import type { FaultSpec, ScheduleEntry } from '#nemesis/schedule/schedule';
import { BadInput } from '#packages/core/errors';
import { programSimulatorOf, type SystemKind, systems } from '../../systems/index.ts';
import type { TestSpec } from './spec.ts';
import { worldKindOf } from './worlds.ts';

export function hasSimulatedSockets(spec: Pick<TestSpec, 'system' | 'world'>): boolean {
  const system = systems.get(spec.system);
  const simulator = system && worldKindOf(spec).simulatorOf(system);
  return simulator?.runs === 'in-worker' && simulator.hasSockets === true;
}

type Check = (fault: FaultSpec, spec: TestSpec, system: SystemKind) => string | undefined;

const connectionsProblem: Check = (fault, spec) =>
  fault.kind === partition.kind && fault['connections'] !== undefined && !hasSimulatedSockets(spec)
    ? `${cannotHoldConnections}.\nnext: run an adapter with --world sim, or remove "connections" to hold whole links`
    : undefined;

const typeProblem: Check = (fault, spec, system) => {
  if (messageTypeIn(fault.kind, fault) === undefined || system.routesMessages) return undefined;
  if (worldKindOf(spec).hasHosts || hasSimulatedSockets(spec)) {
    const isSimulable = system.simulation && !hasSimulatedSockets({ ...spec, world: 'sim' });
    return `${cannotFilterMessages}.\nnext: ${isSimulable ? 'use --world sim, or ' : ''}remove "type" to affect whole links`;
  }
  const isHeld = fault.kind === partition.kind && fault['style'] !== 'drop';
  return isHeld && programSimulatorOf(spec.system)?.loop?.needsFifo
    ? `other messages would overtake the held ones, but ${system.name} declares \`fifo\`.\nnext: add "style": "drop", or remove "type" to hold whole links`
    : undefined;
};

const wipeProblem: Check = (fault, { sim, schedule }, { name, hasOwnIo }) => {
  if (fault.kind !== damage.kind || fault['mode'] !== 'wiped' || hasOwnIo !== false)
    return undefined;
  if (sim?.disk.atlas === 'off' && sim.stepLoop === undefined) return undefined;
  const wasRemoved = ({ at, target }: ScheduleEntry): boolean =>
    schedule.some(
      (one) => one.fault['change'] === 'remove' && one.target === target && one.at < at,
    );
  if (sim && !sim.stepLoop && schedule.every((one) => one.fault !== fault || wasRemoved(one)))
    return undefined;
  return (
    'a node that returns with an empty disk has forgotten its promises, which plain Raft and Paxos do not tolerate.\n' +
    `next: to remove the node first, use the fault membership with "change": "erase"; if ${name} recovers its state from its peers, declare that with --world sim --sim-options '{"disk":{"atlas":"off"}}', without stepLoop; otherwise use the fault kill`
  );
};

const checks = { connections: connectionsProblem, type: typeProblem, mode: wipeProblem };

/**
 * Throws BadInput for a fault in the schedule whose parameters this system or world cannot apply.
 */
export function refuseUnusableParameters(spec: TestSpec, system: SystemKind): void {
  for (const [index, { fault }] of spec.schedule.entries()) {
    for (const [field, check] of Object.entries(checks)) {
      const problem = check(fault, spec, system);
      if (problem) throw new BadInput(`[${index}].fault.${field} of the schedule: ${problem}`);
    }
  }
}
