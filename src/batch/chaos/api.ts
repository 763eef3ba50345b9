/** `chaos` as the library and the command call it. */

import { availableParallelism } from 'node:os';
import { maskOptions, maskText } from '#packages/core/credentials';
import { BadInput } from '#packages/core/errors';
import { withoutUndefined } from '#packages/core/fields';
import type { CampaignReportData } from '#reports/campaign/types';
import { writeVerdict } from '../../run/folder/whole-files.ts';
import type { RunOptions } from '../../run/run-test.ts';
import { refuseNetworkInSimulation } from '../../run/spec/network-of.ts';
import { adapterOf } from '../../systems/index.ts';
import type { BatchResult, WithDefaults } from '../batch-folder.ts';
import { commandFor } from '../command-for.ts';
import { systemsGiven } from '../system-argument.ts';
import { type Campaigned, runCampaign } from './chaos.ts';
import type { CampaignWorld } from './fault-groups.ts';
import type { CampaignCommands, CampaignHooks, CampaignRequest, CampaignTest } from './options.ts';
import { renderCampaign, summaryIn } from './summary/write.ts';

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
  writeVerdict(result.valid, () => renderCampaign(folder, campaign, result));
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
  const commands = commandsOf(input, options, systems);
  return runCampaign({ ...options, ...request, systems, worlds, commands });
}

const testFlags = (test: CampaignTest) => ({
  workload: test.workloadFile ?? test.workload,
  'workload-options': JSON.stringify(test.workloadOptions),
  'system-options': JSON.stringify(test.systemOptions && maskOptions(test.systemOptions)),
  rate: test.rate,
  'consistency-model': test.consistencyModels?.join(','),
  regions: JSON.stringify(test.regions),
  'node-cpu': test.nodeCpu,
  'disk-profile': test.diskProfile,
  'recovery-timeout': test.recoveryTimeoutMs,
  check: test.check,
  'min-successes': test.minSuccesses,
  fault: test.faultFiles,
});

/** `names` are those of the campaign's loaded systems. */
export function commandsOf(
  input: ChaosInput,
  options: RunOptions,
  names: readonly string[],
): CampaignCommands {
  const { systems, machine, known } = input;
  const { corpus: _, shard: __, ...real } = input;
  return {
    campaign: (minutes) => commandOf({ ...input, minutes }, options, names),
    hunt: (system, test, kinds) =>
      commandFor('hunt', [systems[names.indexOf(system)] ?? system], {
        machine,
        world: 'sim',
        nemesis: kinds?.join(','),
        ...testFlags(test),
        known,
      }),
    // The first cell runs in any budget, and no second one fits into this.
    realCell: ({ group, seed }) =>
      commandOf(
        { ...real, world: 'real', groups: [group.name], seed, minutes: 0.1 },
        options,
        names,
      ),
  };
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
  const { systems, minutes, seed, machine, world, corpus, shard } = request;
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
    ...testFlags(request),
    'outage-threshold': request.outageThresholdMs,
    corpus,
    known: request.known,
    shard: shard.of > 1 ? `${shard.index}/${shard.of}` : undefined,
  });
}
