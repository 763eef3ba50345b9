/** Names for the nodes that may join a cluster during a run. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { faults } from '#nemesis/index';
import { mostTargets } from '#nemesis/schedule/targets';
import { sum } from '#packages/core/sum';
import { finalChecksOf } from '../../system-kind/tolerance.ts';
import { systems } from '../../systems/index.ts';
import type { Recorded } from '../folder/recorded.ts';
import { nodeNames, nodesOf } from './build-spec.ts';
import type { TestSpec } from './spec.ts';

/** With more, the number of links would dominate the test. */
const sparesMax = 10;

/**
 * Returns the names of the nodes that may join: as many as the schedule can need, up to a limit.
 * Undefined for a system that takes no administrative requests.
 */
export function spareNames(spec: TestSpec): readonly string[] | undefined {
  const { system, nodes, schedule } = spec;
  const { offers, algorithm } = systems.get(system) ?? {};
  if (offers === undefined) return undefined;
  // A node outside an algorithm's fixed membership cannot even start.
  if (algorithm !== undefined && !offers.includes('membership')) return [];
  const needed = schedule.map(
    ({ fault, target }) => faults.get(fault.kind)?.spares?.(fault, mostTargets(target, nodes)) ?? 0,
  );
  // An unconfirmed change uses up its spare, and a generated schedule retries it once per target.
  const retried = spec.nemesis.length === 0 ? [] : schedule.filter((_, i) => needed[i] !== 0);
  const joining =
    spec.episode?.spares ?? sum(needed) + new Set(retried.map(({ target }) => target)).size;
  const count = joining + Number(finalChecksOf(spec).includes('reconfiguration'));
  return nodeNames(nodes + Math.min(sparesMax, count), spec.firstNode).slice(nodes);
}

/** The initial members and the spares. */
export const allNodes = (spec: TestSpec): readonly string[] => [
  ...nodesOf(spec),
  ...(spareNames(spec) ?? []),
];

/** The nodes that took part in a recorded run, the initial members first. */
export const nodesIn = ({ folder, spec }: Pick<Recorded, 'folder' | 'spec'>): readonly string[] => {
  const first = nodesOf(spec);
  const joined = (spareNames(spec) ?? []).filter((node) => existsSync(join(folder, 'nodes', node)));
  return [...first, ...joined];
};
