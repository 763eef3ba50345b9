/** Downtime is comparable only if all systems are offered the rate during their outages too. */

import { isPaced } from '../../run/folder/recorded.ts';
import { workloadsOf } from '../../run/spec/known.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { systems } from '../../systems/index.ts';

/** Each client may hold a socket to each of two nodes. */
const sparesMax = 1000;

/** Requests are sent at random intervals, so more than the mean may be pending. */
const burstFactor = 1.25;

function allowsSpares(spec: TestSpec): boolean {
  const { traits, fixedMix = {} } = workloadsOf(spec.system).get(spec.workload) ?? {};
  const system = systems.get(spec.system);
  // Client programs are processes, and databases limit their connections.
  const hasCostlyClients =
    system?.hasClientProgram === true ||
    system?.nativeWorkloads?.includes(spec.workload) === true ||
    system?.running?.(spec.systemOptions) !== undefined;
  return (
    isPaced(spec) &&
    !hasCostlyClients &&
    traits?.allowsSpareClients === true &&
    Object.entries(fixedMix).every(([name, value]) => spec.workloadOptions[name] === value)
  );
}

/** Adds a spare client for each request of a timeout, if all tests of its round allow that. */
export function withSpareClients(spec: TestSpec, round: readonly TestSpec[] = [spec]): TestSpec {
  if (!round.every(allowsSpares)) return spec;
  const pendingMax = Math.ceil((burstFactor * spec.rate * spec.opTimeoutMs) / 1000);
  return { ...spec, spareClients: Math.min(sparesMax, pendingMax) };
}
