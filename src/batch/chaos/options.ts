/** The options of a campaign, and their validation. */

import { createHash } from 'node:crypto';
import { textOf } from '#checkers/identity';
import { faults } from '#nemesis/index';
import { maskOption } from '#packages/core/credentials';
import { BadInput } from '#packages/core/errors';
import { pickFields } from '#packages/core/fields';
import type { HuntProgress } from '#reports/hunt/status';
import { findServer } from '../../adapter/server.ts';
import type { RunOptions } from '../../run/run-test.ts';
import type { TestRequest } from '../../run/spec/build-spec.ts';
import { known } from '../../run/spec/known.ts';
import { isKeptHere, needsPeers } from '../../run/spec/possible-faults.ts';
import { nativeProblem } from '../../sim/runtime/native/launcher.ts';
import {
  adapterOf,
  algorithmOf,
  systems as knownSystems,
  offeredByAll,
} from '../../systems/index.ts';
import type { ResumeOptions } from '../batch-folder.ts';
import { declaredSpace, isSingleNode, toleratedKinds } from '../hunt/generate/declared.ts';
import { testSeconds } from '../hunt/generate/swarm.ts';
import { strategyOf } from '../hunt/strategies.ts';
import { canHave } from '../hunt/subject.ts';
import type { Shard } from '../run-batch.ts';
import {
  type CampaignWorld,
  type FaultGroup,
  groupNames,
  groupsOf,
  isSimulated,
  randomTestsName,
} from './fault-groups.ts';
import type { RealCell } from './plan.ts';
import type { Keep } from './real-run.ts';

const testFields = [
  'systemOptions',
  'workload',
  'workloadFile',
  'workloadOptions',
  'rate',
  'consistencyModels',
  'faultFiles',
  'check',
  'minSuccesses',
  'recoveryTimeoutMs',
  'diskProfile',
  'regions',
  'nodeCpu',
  'outageThresholdMs',
] as const;

/**
 * The parts of a test request that apply to all tests of a campaign. Simulated built-in algorithms
 * ignore a shipped `workload`, and run all.
 */
export type CampaignTest = Pick<TestRequest, (typeof testFields)[number]>;

export const testOf = (options: CampaignTest): CampaignTest => pickFields(options, testFields);

/** Equal for campaigns whose tests have the same options. */
export function testDigestOf(options: CampaignTest): string {
  const masked: unknown = JSON.parse(JSON.stringify(testOf(options), maskOption));
  return createHash('sha256').update(textOf(masked)).digest('hex').slice(0, 16);
}

export interface CampaignRequest extends CampaignTest {
  /** System names or adapter files. */
  readonly systems: readonly string[];
  /** The fault groups to run. Default: all. */
  readonly groups?: readonly string[];
  /** The total time budget. Default: 15. */
  readonly minutes: number;
  /** The first seed. Default: 1. */
  readonly seed: number;
  readonly shard: Shard;
  /** Worker threads for simulation. Default: one per core. */
  readonly workers: number;
  /** As for a hunt. */
  readonly corpus?: string | undefined;
  readonly known?: string | readonly string[] | undefined;
  /** Which run folders to keep. Default: `all`. */
  readonly keep: Keep;
  /**
   * The time to shrink each failure. Default: 20 in simulation; for the first real failures 120
   * from 20 minutes on, otherwise 0.
   */
  readonly shrinkBudgetSeconds?: number;
}

/** What the command adds: resuming, and progress. */
export interface CampaignHooks extends ResumeOptions {
  /** Called with one line for each finished job. */
  readonly onLine?: (line: string) => void;
  readonly onHunt?: (progress: HuntProgress) => void;
  readonly onHuntEnd?: () => void;
}

/** The commands that repeat a campaign or a part of it, for its report. */
export interface CampaignCommands {
  campaign(minutes: number): string;
  /** Without its seeds. */
  hunt(system: string, test: CampaignTest, kinds: readonly string[] | undefined): string;
  realCell(cell: RealCell): string;
}

export interface CampaignOptions
  extends CampaignRequest,
    CampaignHooks,
    Omit<RunOptions, 'summary'> {
  readonly worlds: readonly CampaignWorld[];
  readonly commands: CampaignCommands;
}

/** As far as that is known without a run. */
function simulationProblem(name: string): string | undefined {
  const { go, server } = adapterOf(name) ?? {};
  if (go !== undefined || server === undefined || knownSystems.get(name)?.file !== undefined)
    return undefined;
  return nativeProblem() ?? (findServer(server) ? undefined : `${name} is not installed`);
}

/**
 * Not every external program can be simulated, so they are only in a campaign without real runs.
 * Throws BadInput if that would run nothing.
 */
export function simulatedSystems({ systems, worlds }: CampaignOptions): readonly string[] {
  if (!worlds.includes('sim')) return [];
  if (worlds.includes('real')) return systems.filter((name) => algorithmOf(name) !== undefined);
  const simulated = systems.filter((name) => simulationProblem(name) === undefined);
  if (simulated.length > 0) return simulated;
  const reason = simulationProblem(systems[0] ?? '');
  throw new BadInput(`${systems.join(', ')} cannot be simulated: ${reason}`);
}

/** Throws BadInput for what cannot be run. */
export function refuseInvalid(options: CampaignOptions): void {
  const { systems, minutes, shard, shrinkBudgetSeconds: shrinkSeconds } = options;
  if (systems.length === 0) throw new BadInput('a campaign needs a system; next: name raft, paxos');
  for (const name of systems) known(knownSystems, 'system', name);
  if (new Set(systems).size !== systems.length) {
    throw new BadInput(`each system once, got: ${systems.join(' ')}`);
  }
  if ((options.nodeCpu ?? 'none') !== 'none' && !options.worlds.includes('real')) {
    throw new BadInput('--node-cpu needs real runs: a simulation does not model CPU time');
  }
  if (!['all', 'failures'].includes(options.keep)) {
    throw new BadInput(`--keep ${options.keep}: allowed are all, failures`);
  }
  if (!(minutes > 0 && minutes <= 24 * 60)) {
    throw new BadInput(`--minutes ${minutes} is not allowed; allowed: above 0, at most 1440`);
  }
  if (shrinkSeconds !== undefined && !(shrinkSeconds >= 0 && shrinkSeconds <= 24 * 3600)) {
    throw new BadInput(
      `--shrink-budget ${shrinkSeconds} is not allowed; allowed: 0 to 86400 seconds`,
    );
  }
  if (!(shard.index >= 1 && shard.index <= shard.of)) {
    throw new BadInput(`--shard ${shard.index}/${shard.of}: allowed are 1/n to n/n, such as 2/8`);
  }
}

/** Swarm tests depend on the adapter, so several systems could not share their schedules. */
function randomTestGroups(
  systems: readonly string[],
  { systemOptions }: CampaignTest,
): FaultGroup[] {
  const [system = '', ...others] = systems;
  const space = others.length === 0 ? declaredSpace({ system, systemOptions }) : undefined;
  if (space === undefined) return [];
  const kinds = toleratedKinds({ system, systemOptions });
  return [{ name: randomTestsName, kinds, intensity: 'hell', seconds: testSeconds(space) }];
}

/**
 * The requested groups, with the faults that all these systems can have in this world. Throws
 * BadInput for an unknown name.
 */
export function chosenGroups(
  world: CampaignWorld,
  names: readonly string[] | undefined,
  systems: readonly string[],
  test: CampaignTest = {},
): readonly FaultGroup[] {
  const { systemOptions } = test;
  const hasPeers = !systems.some((system) => isSingleNode({ system, systemOptions }));
  const usable = [...faults].filter(
    ([kind]) =>
      (hasPeers || !needsPeers(kind)) &&
      systems.every((system) => canHave(system, kind, systemOptions)) &&
      (isSimulated[world] || isKeptHere(kind, systems)),
  );
  const faultWorlds = systems.map((system) => strategyOf(system, world).faultWorld);
  const faultWorld = faultWorlds.includes('real') ? 'real' : world;
  const all = [
    ...(isSimulated[world] ? [] : randomTestGroups(systems, test)),
    ...groupsOf(faultWorld, new Map(usable), offeredByAll(systems)),
  ];
  if (names === undefined) return all;
  const allowed = [...groupNames(), randomTestsName];
  const unknown = names.find((name) => !allowed.includes(name));
  if (unknown !== undefined) {
    throw new BadInput(`unknown group of faults "${unknown}"; allowed: ${allowed.join(', ')}`);
  }
  return all.filter(({ name }) => names.includes(name));
}
