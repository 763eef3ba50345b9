/** `chaos` as the library and the command call it. */

import { availableParallelism } from 'node:os';
import { maskOptions } from '#packages/core/credentials';
import { BadInput } from '#packages/core/errors';
import { withoutUndefined } from '#packages/core/fields';
import type { CampaignReportData } from '#reports/campaign/types';
import type { RunOptions } from '../../run/run-test.ts';
import { refuseNetworkInSimulation } from '../../run/spec/network-of.ts';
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
  const command = commandOf(request, options);
  return runCampaign({ ...options, ...request, systems, worlds, command });
}

/** The command that repeats a campaign. */
function commandOf(request: ChaosInput, { network }: RunOptions): string {
  const { systems, minutes, seed, machine, world, workload, check, corpus, shard } = request;
  return commandFor('chaos', systems, {
    minutes,
    seed,
    machine,
    world: world === chaosDefaults.world ? undefined : world,
    network,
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
    shard: shard !== undefined && shard.of > 1 ? `${shard.index}/${shard.of}` : undefined,
    guided: request.guided || undefined,
    fault: request.faultFiles,
  });
}
