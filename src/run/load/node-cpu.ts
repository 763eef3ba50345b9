/** Where `--node-cpu` applies, and the allowance that this host can give every node. */

import { availableParallelism } from 'node:os';
import { BadInput } from '#packages/core/errors';
import { hasProc } from '#packages/process-clock/proc';
import { leastNodeCpu } from '../../system-kind/spec.ts';
import { adapterOf, systems } from '../../systems/index.ts';
import type { TestSpec } from '../spec/spec.ts';
import { worldKindOf } from '../spec/worlds.ts';

/** Why the nodes of this test cannot be throttled, if so. */
export function throttleObstacle(spec: TestSpec, hosts?: readonly string[]): string | undefined {
  const { system, systemOptions } = spec;
  if (!worldKindOf(spec).hasHosts) return 'a simulation does not model CPU time';
  if (hosts !== undefined) return 'the nodes run on other hosts';
  if (systems.get(system)?.running?.(systemOptions) !== undefined)
    return `the cluster of ${system} is already running`;
  if (adapterOf(system)?.engine !== undefined) return `the nodes of ${system} run in containers`;
  return hasProc ? undefined : 'this platform has no /proc';
}

/** Throws BadInput if the test has a CPU allowance, but its nodes cannot be throttled. */
export function refuseUnthrottleable(spec: TestSpec, hosts?: readonly string[]): void {
  const obstacle = spec.nodeCpu && spec.nodeCpu !== 'none' && throttleObstacle(spec, hosts);
  if (!obstacle) return;
  const remedy = worldKindOf(spec).hasHosts ? '' : 'add --world real, or ';
  throw new BadInput(
    `--node-cpu needs nodes that Dissent starts as local Linux processes, but ${obstacle}.\nnext: ${remedy}omit --node-cpu`,
  );
}

/** Rounds a CPU allowance to two significant digits, and raises it to the least one allowed. */
export const roundedAllowance = (cores: number): number =>
  Math.max(leastNodeCpu, Number(cores.toPrecision(2)));

/**
 * Returns each node's equal share of 90 % of the cores that the harness leaves. The harness gets
 * one, or half of the only one.
 */
export const hostShare = (nodes: number, cores = availableParallelism()): number =>
  roundedAllowance((0.9 * Math.max(0.5, cores - 1)) / nodes);

/**
 * Returns the test with `nodeCpu: auto` resolved, so that a replay has the same allowance. A
 * simulated test gets none. Throws BadInput if the nodes cannot be throttled.
 */
export function withAllowance(spec: TestSpec, hosts?: readonly string[]): TestSpec {
  const { nodeCpu, ...unthrottled } = spec;
  if (nodeCpu === 'none' || !worldKindOf(spec).hasHosts) return unthrottled;
  refuseUnthrottleable(spec, hosts);
  return nodeCpu === 'auto' ? { ...spec, nodeCpu: hostShare(spec.nodes) } : spec;
}
