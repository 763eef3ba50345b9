/** What the validation measures, so that the user need not know it. It only proposes changes. */

import { duration } from '#reports/kit/text';
import { adapterOf, programSimulatorOf, type SystemKind } from '../../systems/index.ts';
import type { SimulatedRun } from '../execute/simulated-run.ts';
import { isExcluded } from '../spec/possible-faults.ts';
import type { TestSpec } from '../spec/spec.ts';
import type { AdapterCheck } from './adapter-check.ts';

/** Returns a remark if no node has written anything, although tests will restart them. */
export function storageChecks(
  { system, nodes }: TestSpec,
  { neverStored = [], history }: SimulatedRun,
): AdapterCheck[] {
  const hasServed = history.some(({ type, process }) => type === 'ok' && process !== 'nemesis');
  if (!hasServed || neverStored.length < nodes || isExcluded('kill', [system])) return [];
  return [
    {
      name: 'no node stored anything, so a restart erases its state',
      next: 'store it; or, if the nodes need not survive restarts, add `excludeFaults: [kill]`',
      isOpen: true,
    },
  ];
}

const isStepped = (system: string): boolean => programSimulatorOf(system)?.loop !== undefined;

/** A stepped node always has a declaration, which may still be the guess of its draft. */
export function needsMeasurement({ name, file }: SystemKind, spec: TestSpec): boolean {
  const adapter = file === undefined ? undefined : adapterOf(name);
  // Each timeout of a request would restart a client program.
  if (adapter === undefined || adapter.clientProgram !== undefined) return false;
  if (spec.nodes < 3 || spec.workload === 'consensus' || isExcluded('partition', [name]))
    return false;
  return (
    isStepped(name) ||
    (spec.systemOptions['electionTimeoutMs'] ?? adapter.electionTimeoutMs) === undefined
  );
}

/** Timeouts are randomized, so the measurement is coarse. */
const toleratedFactor = 2;

/** Returns the measured election timeout as a check, which is open if Dissent uses another. */
export function timeoutCheck(system: string, usedMs: number, measuredMs: number): AdapterCheck {
  const name = `failovers suggest an election timeout of about ${duration(measuredMs)}`;
  if (Math.max(usedMs, measuredMs) <= toleratedFactor * Math.min(usedMs, measuredMs))
    return { name };
  const ticks = isStepped(system)
    ? '; if the node counts ticks, keep their length with `stepped.tickMs`, by default a tenth of the old value'
    : '';
  return {
    name: `${name}, but faults and limits assume ${duration(usedMs)}`,
    next: `set \`electionTimeoutMs: ${measuredMs}\`${ticks}`,
    isOpen: true,
  };
}
