/** `chaos` as the library and the command call it. */

import { availableParallelism } from 'node:os';
import { maskOptions, maskText } from '#packages/core/credentials';
import { BadInput } from '#packages/core/errors';
import { withoutUndefined } from '#packages/core/fields';
import type { CampaignReportData } from '#reports/campaign/types';
import type { RunOptions } from '../../run/run-test.ts';
import { refuseNetworkInSimulation } from '../../run/spec/network-of.ts';
import { adapterOf } from '../../systems/index.ts';
import type { BatchResult, WithDefaults } from '../batch-folder.ts';
import { commandFor } from '../command-for.ts';
import { renderCampaign, summaryIn } from '../formats/write-campaign.ts';
import { systemsGiven } from '../system-argument.ts';
import { type Campaigned, runCampaign } from './chaos.ts';
import type { CampaignWorld } from './fault-groups.ts';
import type { CampaignHooks, CampaignRequest } from './options.ts';

export type ChaosInput = WithDefaults<CampaignRequest, 'systems'> & {
  /** Default: `both`, which simulates only the built-in algorithms. */
  readonly world?: 'real' | 'sim' | 'both';
  /** A state machine for the built-in algorithms to replicate. */
  readonly machine?: string;
};

export const chaosDefaults = {
  world: 'both',
  minutes: 15,
  seed: 1,
  shard: { index: 1, of: 1 },
  keep: 'all',
} as const;

const worldsByName = new Map<string, readonly CampaignWorld[]>([
  ['both', ['sim', 'real']],
  ['real', ['real']],
  ['sim', ['sim']],
]);

/** Runs a campaign of simulated and real tests under every group of faults, for a fixed time. */
export async function chaos(
  input: ChaosInput,
  options: RunOptions,
): Promise<BatchResult<CampaignReportData>> {
  const { folder, campaign } = await campaignOf(input, options);
  const result = summaryIn(folder, campaign);
  renderCampaign(folder, campaign, result);
  return { folder, result, exitCode: result.exitCode };
}

/** Runs a campaign without writing its reports. */
export async function campaignOf(
  input: ChaosInput,
  options: RunOptions & CampaignHooks,
): Promise<Campaigned> {
  const defaults = { ...chaosDefaults, workers: availableParallelism() };
  const request = { ...defaults, ...withoutUndefined(input) };
  const worlds = worldsByName.get(request.world);
  if (worlds === undefined) {
    throw new BadInput(`--world ${request.world}: allowed are both, real, sim`);
  }
  if (!worlds.includes('real')) refuseNetworkInSimulation(options.network);
  const systems = await systemsGiven(input.systems, input.machine);
  const command = commandOf(input, options, systems);
  return runCampaign({ ...options, ...request, systems, worlds, command });
}

/** The command that repeats a campaign. `names` are those of its loaded systems. */
export function commandOf(
  input: ChaosInput,
  options: RunOptions,
  names: readonly string[],
): string {
  const request = { ...chaosDefaults, ...withoutUndefined(input) };
  const { network, toxiproxy = 'auto', ports } = options;
  // An adapter's `world` replaces the default of the flag.
  const hasDeclaredWorld = names.some((name) => adapterOf(name)?.world !== undefined);
  const { systems, minutes, seed, machine, world, workload, check, corpus, shard } = request;
  return commandFor('chaos', systems, {
    minutes,
    seed,
    machine,
    world: world === chaosDefaults.world && !hasDeclaredWorld ? undefined : world,
    network,
    toxiproxy: toxiproxy === 'auto' ? undefined : maskText(toxiproxy),
    ports: ports && `${ports.from}-${ports.to}`,
    workers: request.workers,
    keep: request.keep === chaosDefaults.keep ? undefined : request.keep,
    'shrink-budget': request.shrinkBudgetSeconds,
    groups: request.groups?.join(','),
    workload: request.workloadFile ?? workload,
    'workload-options': JSON.stringify(request.workloadOptions),
    'system-options': JSON.stringify(request.systemOptions && maskOptions(request.systemOptions)),
    'consistency-model': request.consistencyModels?.join(','),
    'outage-threshold': request.outageThresholdMs,
    regions: JSON.stringify(request.regions),
    'node-cpu': request.nodeCpu,
    'disk-profile': request.diskProfile,
    'recovery-timeout': request.recoveryTimeoutMs,
    check,
    'min-successes': request.minSuccesses,
    corpus,
    known: request.known,
    shard: shard.of > 1 ? `${shard.index}/${shard.of}` : undefined,
    guided: request.guided || undefined,
    fault: request.faultFiles,
  });
}
