/** The command that repeats a comparison. */

import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { shortPath } from '#packages/core/short-path';
import { runFiles } from '../../run/folder/run-files.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { folderPart, subjectOf } from '../../run/spec/subjects.ts';
import { worldKindOf } from '../../run/spec/worlds.ts';
import { systems as known } from '../../systems/index.ts';
import { commandFor, toxiproxyFlag } from '../command-for.ts';
import type { CompareRequest } from './comparison.ts';

const json = (value: unknown): string | undefined =>
  typeof value === 'object' && value !== null && Object.keys(value).length > 0
    ? JSON.stringify(value)
    : undefined;

/** Where the links to the run of this name are, in the folder of a comparison of stored runs. */
export const linksTo = (folder: string, system: string): string =>
  join(folder, 'runs', `round-1-${folderPart(system)}`);

/**
 * Names the stored runs by their real paths, since `latest` moves on. A run that is gone keeps the
 * name that was given.
 */
export function storedCommand(
  {
    systems,
    runs = [],
    outageThresholdMs,
  }: Pick<CompareRequest, 'systems' | 'runs' | 'outageThresholdMs'>,
  folder: string,
): string {
  const paths = runs.map((name, i) => {
    const parent = linksTo(folder, systems[i] ?? '');
    const links = existsSync(parent) ? readdirSync(parent).map((link) => join(parent, link)) : [];
    const link = links.find((path) => existsSync(path));
    return link === undefined ? name : shortPath(realpathSync(link));
  });
  return commandFor('compare', paths, { 'outage-threshold': outageThresholdMs });
}

/** A schedule that was given is taken from the folder of this comparison. */
export function compareCommand(
  request: CompareRequest,
  spec: TestSpec,
  folder: string,
  toxiproxy?: string,
): string {
  const { systems, runs } = request;
  if (runs !== undefined) return storedCommand(request, folder);
  const { names, machine } = subjectsGiven(systems);
  // `--vary` also takes a single system, whose comparison is a repeated test.
  const isAlone = names.length === 1;
  return commandFor(isAlone ? 'test' : 'compare', names, {
    machine,
    workload: request.workloadFile ?? spec.workload,
    'workload-options': json(request.workloadOptions),
    'consistency-model': request.consistencyModels?.join(','),
    nemesis: spec.nemesis.join(',') || undefined,
    schedule: request.schedule && join(shortPath(folder), runFiles.schedule),
    intensity: request.intensity,
    interval: request.interval,
    require: request.require?.join(','),
    'odd-values': request.oddValues || undefined,
    nodes: spec.nodes,
    clients: spec.clients,
    rate: spec.rate,
    'closed-loop': spec.closedLoop || undefined,
    time: spec.time,
    'op-timeout': request.opTimeoutMs,
    'recovery-timeout': request.recoveryTimeoutMs,
    'outage-threshold': request.outageThresholdMs,
    check: request.check,
    fault: request.faultFiles,
    'no-trace': request.trace === false || undefined,
    'min-successes': request.minSuccesses,
    'check-timeout': request.checkTimeoutMs,
    world: worldKindOf(spec).hasHosts ? undefined : spec.world,
    network: spec.network,
    ...toxiproxyFlag({ toxiproxy }),
    regions: json(spec.regions),
    'node-cpu': spec.nodeCpu,
    'disk-profile': spec.diskProfile,
    'sim-options': json(request.sim),
    rounds: isAlone ? undefined : request.rounds,
    seed: request.seed,
  });
}

/** Names a user's systems by their files, since another process does not know them. */
function subjectsGiven(names: readonly string[]): { names: readonly string[]; machine?: string } {
  const kinds = names.map((name) => known.get(subjectOf(name).system));
  const [machine, ...others] = new Set(
    kinds.map((kind) => (kind?.algorithm === undefined ? undefined : kind.file)),
  );
  if (machine === undefined || others.length > 0) {
    return {
      names: names.map((name, i) => name.replace(/^[^:]*/, (own) => kinds[i]?.file ?? own)),
    };
  }
  const algorithms = names.map(
    (name, i) => (kinds[i]?.algorithm ?? '') + name.slice(kinds[i]?.name.length),
  );
  return { names: algorithms, machine };
}
