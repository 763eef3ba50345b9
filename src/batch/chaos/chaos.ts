/**
 * A campaign runs simulated hunts, then real clusters until its time is up, and finally shrinks
 * real failures and replays earlier ones. One folder holds everything.
 */

import { existsSync, readdirSync, rmdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { exitCodes, HarnessFailure, Interrupted, SeedFailure } from '#packages/core/errors';
import { pickFields } from '#packages/core/fields';
import { documentText } from '#packages/core/format';
import { runLine } from '#reports/campaign/text';
import { entriesOf } from '#reports/hunt/entries';
import { plural } from '#reports/kit/text';
import { createRunFolder, writeWhole } from '../../run/folder/folder.ts';
import { programDigestOf } from '../../run/program-files/digest.ts';
import { fittedToAll } from '../../run/spec/abilities.ts';
import {
  type Campaign,
  type CampaignHunt,
  type CampaignReplay,
  type CampaignRun,
  campaignHuntSchema,
  campaignReplaySchema,
  campaignRunSchema,
} from '../formats/campaign.ts';
import { campaignsBeside } from '../formats/earlier-campaigns.ts';
import { knownFailuresOf } from '../hunt/known/file.ts';
import { loadCustomParts } from '../hunt/subject.ts';
import { ResultsFile } from '../results-file.ts';
import { type Batch, runBatch, Stopwatch } from '../run-batch.ts';
import { Workers } from '../worker/workers.ts';
import type { FaultGroup } from './fault-groups.ts';
import { failedHunt, huntCell, huntLine } from './hunt-cell.ts';
import type { FoundRepro } from './open-repros.ts';
import {
  type CampaignOptions,
  chosenGroups,
  refuseInvalid,
  simulatedSystems,
  testDigestOf,
  testOf,
} from './options.ts';
import { madeUpFor, outcomeOf } from './outcome.ts';
import {
  everything,
  firstOverheadSeconds,
  type HuntCell,
  huntTurns,
  type Plan,
  planCampaign,
  type RealCell,
  realTurns,
} from './plan.ts';
import { type RealOptions, runReal } from './real-run.ts';
import { replayFiles, replayOpen, replaySeconds, reprosToReplay } from './replay-earlier.ts';
import { shrinkingSaid, shrunkRun } from './repro.ts';

export interface Campaigned {
  readonly folder: string;
  readonly campaign: Campaign;
}

/** The most real failures that are shrunk. */
const shrunkMax = 3;

/** Each candidate takes about ten seconds, so shrinking is worthwhile only in a long campaign. */
export const shrinkBudgetSeconds = (minutes: number): number => (minutes < 20 ? 0 : 120);

/** After this many, the harness evidently cannot work on this host. */
const harnessFailuresInARowMax = 3;

/** A hunt that lacks evidence may continue for this multiple of its time. */
const overtimeFactor = 3;

/** The stored result of a job. A shrunk run replaces its original. */
const partSchema = z.union([
  z.strictObject({ hunt: campaignHuntSchema }),
  z.strictObject({ run: campaignRunSchema }),
  z.strictObject({ replayed: z.array(campaignReplaySchema) }),
]);
type Part = z.infer<typeof partSchema>;

interface Job {
  readonly name: string;
  run(): Promise<Part | undefined>;
}

/** Runs a campaign's hunts and replays. Tests replace it by a script. */
const campaignRunner = { hunt: huntCell, replay: replayFiles };

/**
 * Throws BadInput for an invalid request, and HarnessFailure if the simulation itself fails.
 * Aborting returns the results so far.
 */
export async function runCampaign(
  given: CampaignOptions,
  runner = campaignRunner,
): Promise<Campaigned> {
  refuseInvalid(given);
  const options = { ...given, ...(await loadCustomParts(given)).named };
  const { systems, worlds, groups, minutes, seed, shard, commandLine, signal } = options;
  const knownFailures = knownFailuresOf(options.systems, options.known);
  const hasRealRuns = worlds.includes('real');
  const simulated = simulatedSystems(options);
  const byWorld = {
    real: { systems, groups: hasRealRuns ? chosenGroups('real', groups, systems, options) : [] },
    sim: { systems: simulated, groups: chosenGroups('sim', groups, simulated, options) },
  };
  const plan = planCampaign(minutes, byWorld, groups !== undefined);
  if (plan.warning !== undefined) options.onLine?.(`warning: ${plan.warning}`);
  const test = testOf(options);
  const asked = hasRealRuns ? await fittedToAll(test, systems, options) : test;
  const folder = options.folder ?? createRunFolder(options.store, 'chaos', new Date());
  const results = await ResultsFile.open({
    folder,
    asked: { systems, worlds, groups, ...test, minutes, seed, shard },
    programDigest: programDigestOf({ systems, ...test }),
    command: commandLine,
    schema: partSchema,
    onTrouble: options.onLine,
  });
  await using chaos = new Chaos(
    { ...options, asked, knownFailures, runner },
    plan,
    folder,
    results,
  );
  // So that the folder is recognized even if the first run is killed.
  if (options.folder === undefined) chaos.save();
  const failure = await runBatch(chaos, { workers: 1, signal, results, watch: chaos.watch });
  if (failure !== undefined && !(failure instanceof Interrupted)) throw failure;
  return { folder, campaign: chaos.end() };
}

/** `asked`: the test of the real runs, with a workload that all systems support. */
type ChaosOptions = CampaignOptions &
  Required<Pick<RealOptions, 'asked' | 'knownFailures'>> & {
    readonly runner: typeof campaignRunner;
  };

type Start = Pick<ResultsFile<Part>, 'startedAt' | 'programDigest'>;

class Chaos implements Batch<Job, Part>, AsyncDisposable {
  readonly watch = new Stopwatch();
  readonly #options: ChaosOptions;
  readonly #folder: string;
  readonly #start: Start;
  readonly #plan: Plan;
  /** Shared by all hunts, because a new thread takes seconds to load and optimize its code. */
  readonly #workers: Workers;
  readonly #jobs = this.#allJobs();
  readonly #runs: CampaignRun[] = [];
  readonly #hunts: CampaignHunt[] = [];
  #replayed: CampaignReplay[] | undefined;
  /** The real runs since this process started, and their durations. */
  readonly #measured = { runs: 0, seconds: 0, workloadSeconds: 0 };

  constructor(options: ChaosOptions, plan: Plan, folder: string, start: Start) {
    this.#options = options;
    this.#plan = plan;
    this.#folder = folder;
    this.#start = start;
    this.#workers = new Workers(options.workers, options.signal);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#workers[Symbol.asyncDispose]();
  }

  next(): Job | undefined {
    return this.#isHopeless() ? undefined : this.#jobs.next().value;
  }

  nameOf({ name }: Job): string {
    return name;
  }

  run(job: Job): Promise<Part | undefined> {
    return job.run();
  }

  restore(part: Part): void {
    if ('hunt' in part) this.#hunts.push(part.hunt);
    else if ('replayed' in part) this.#replayed = part.replayed;
    else {
      const { system, group, seed } = part.run;
      const isSame = (one: CampaignRun): boolean =>
        one.system === system && one.group === group && one.seed === seed;
      const place = this.#runs.findIndex(isSame);
      this.#runs.splice(place < 0 ? this.#runs.length : place, 1, part.run);
    }
  }

  end(): Campaign {
    // Links for use during the campaign; archives would contain their targets twice.
    for (const store of ['real', 'shrunk', '.']) {
      rmSync(join(this.#folder, store, 'latest'), { force: true });
    }
    // Without its passed runs, this folder may be empty.
    const real = join(this.#folder, 'real');
    if (existsSync(real) && readdirSync(real).length === 0) rmdirSync(real);
    return this.save(this.#options.signal?.aborted === true);
  }

  *#allJobs(): Generator<Job, undefined> {
    yield* this.#huntJobs();
    yield* this.#realJobs();
    yield* this.#shrinkJobs();
    yield* this.#replayJobs();
  }

  /** Shrinking may use up the time. Only then are hunts skipped, since the verdict is settled. */
  *#huntJobs(): Generator<Job, undefined> {
    for (const cell of huntTurns(this.#plan.hunts, () => this.watch.seconds)) {
      const hasFailed = this.#hunts.some(({ result }) => result.valid === false);
      if (hasFailed && this.watch.seconds >= this.#plan.simSeconds) return;
      yield { name: nameOfCell(cell), run: () => this.#hunt(cell) };
    }
  }

  /** A hunt that cannot run is recorded with its cause, and does not end the campaign. */
  async #hunt(cell: HuntCell): Promise<Part | undefined> {
    const spareSeconds = this.#leftSeconds() - this.#plan.roundSeconds - cell.seconds;
    const overtimeSeconds = Math.max(0, Math.min(spareSeconds, overtimeFactor * cell.seconds));
    const context = { workers: this.#workers, overtimeSeconds };
    const keep = (hunt: CampaignHunt): Part => {
      this.#options.onLine?.(`${nameOfCell(cell)}: ${huntLine(hunt)}`);
      return this.#keep({ hunt });
    };
    try {
      return this.#unlessStopped(
        keep(await this.#options.runner.hunt(cell, this.#folder, this.#options, context)),
      );
    } catch (error) {
      const hasRun = this.#hunts.some(({ result }) => result.system === cell.system);
      if (!(error instanceof HarnessFailure || (error instanceof SeedFailure && hasRun)))
        throw error;
      keep(failedHunt(cell, this.#options, error));
      return undefined;
    }
  }

  *#realJobs(): Generator<Job, undefined> {
    const cells = realTurns(this.#options.systems, this.#plan.realGroups, this.#options, {
      leftSeconds: () => this.#leftSeconds(),
      overheadSeconds: () => this.#overheadSeconds(),
      lacksEvidence: (group) => this.#lacksEvidence(group),
    });
    for (const cell of cells) {
      for (const system of cell.systems) {
        const name = `real ${system} ${cell.group.name} ${cell.seed}`;
        yield { name, run: () => this.#runReal(cell, system) };
      }
    }
  }

  #lacksEvidence({ name }: FaultGroup): boolean {
    const missed = this.#runs.filter((run) => run.group === name && run.missed?.length);
    return (
      missed.length > 0 && !new Set(missed).isSubsetOf(new Set(madeUpFor({ runs: this.#runs })))
    );
  }

  async #runReal(cell: RealCell, system: string): Promise<Part | undefined> {
    // The hunts are over, and their threads must not compete with real nodes.
    await this.#workers[Symbol.asyncDispose]();
    const { keep, asked, knownFailures, onLine } = this.#options;
    const options = pickFields(this.#options, ['ports', 'toxiproxy', 'network', 'signal', 'words']);
    const startedSeconds = this.watch.seconds;
    const run = await runReal(cell, system, {
      folder: this.#folder,
      keep,
      asked,
      knownFailures,
      run: options,
    });
    if (run === undefined) return undefined;
    this.#measured.runs += 1;
    this.#measured.seconds += this.watch.seconds - startedSeconds;
    this.#measured.workloadSeconds += run.seconds;
    const seen = this.#runs.flatMap(newEntries);
    const hasResults = run.exitCode !== exitCodes.harnessFailure;
    const part = this.#keep({
      run: hasResults ? run : { ...run, command: this.#options.commands.realCell(cell) },
    });
    onLine?.(`${this.#place()} ${runLine({ ...run, outcome: outcomeOf(run) })}`);
    for (const one of newEntries(run)) if (!seen.includes(one)) onLine?.(`  signature: ${one}`);
    return hasResults ? part : undefined;
  }

  /** The first real failure of each system and signature. This comes last, so it delays nothing. */
  *#shrinkJobs(): Generator<Job, undefined> {
    const seconds = this.#options.shrinkBudgetSeconds ?? shrinkBudgetSeconds(this.#options.minutes);
    if (seconds === 0) return;
    const failed = this.#runs.filter(({ repro }) => repro !== undefined);
    const first = new Map(
      failed.toReversed().map((run) => [`${run.system} ${newEntries(run)[0] ?? run.group}`, run]),
    );
    const some = failed.filter((run) => [...first.values()].includes(run)).slice(0, shrunkMax);
    for (const run of some) {
      const name = `shrink ${run.system} ${run.group} ${run.seed}`;
      yield { name, run: () => this.#shrink(run, seconds) };
    }
  }

  async #shrink(run: CampaignRun, seconds: number): Promise<Part | undefined> {
    const { onLine, signal, ports, knownFailures, toxiproxy = 'auto' } = this.#options;
    const what = `${run.system}, ${run.group}, seed ${run.seed}`;
    onLine?.(`shrinking the failure of ${what}, for ${seconds} s`);
    const running = {
      toxiproxy,
      knownFailures,
      ...(ports && { ports }),
      ...(signal && { signal }),
    };
    const options = { folder: this.#folder, budgetMs: seconds * 1000, running };
    const shrunk = await shrunkRun(run, options);
    onLine?.(`${what}: ${shrinkingSaid(shrunk) ?? 'nothing smaller failed'}`);
    return this.#unlessStopped(this.#keep({ run: shrunk }));
  }

  /** Every shard replays them, since it may be the only one with this store. */
  *#replayJobs(): Generator<Job, undefined> {
    const open = reprosToReplay(campaignsBeside(this.#folder), this.#options);
    if (open.length > 0) yield { name: 'replay earlier repros', run: () => this.#replay(open) };
  }

  async #replay(open: readonly FoundRepro[]): Promise<Part | undefined> {
    const { onLine, minutes } = this.#options;
    await this.#workers[Symbol.asyncDispose]();
    const replayed = await replayOpen(open, this.#folder, this.#options, (files) => {
      const what = plural(files.length, 'open repro');
      onLine?.(`replaying ${what} of earlier campaigns, for at most ${replaySeconds(minutes)} s`);
      return this.#options.runner.replay(files, this.#folder, this.#options);
    });
    return this.#unlessStopped(this.#keep({ replayed }));
  }

  #keep(part: Part): Part {
    this.restore(part);
    this.save();
    return part;
  }

  /** An interrupted job is not stored, so that a resumed campaign repeats it. */
  #unlessStopped(part: Part): Part | undefined {
    return this.#options.signal?.aborted === true ? undefined : part;
  }

  #overheadSeconds(): number {
    const { runs, seconds, workloadSeconds } = this.#measured;
    return runs === 0 ? firstOverheadSeconds : Math.max(1, (seconds - workloadSeconds) / runs);
  }

  #leftSeconds(): number {
    return this.#options.minutes * 60 - this.watch.seconds;
  }

  #isHopeless(): boolean {
    const last = this.#runs.slice(-harnessFailuresInARowMax).map(({ exitCode }) => exitCode);
    return (
      last.length === harnessFailuresInARowMax &&
      last.every((code) => code === exitCodes.harnessFailure)
    );
  }

  #place(): string {
    const left = Math.max(0, Math.round(this.#leftSeconds()));
    return `[${this.#runs.length}, ${Math.floor(left / 60)} min ${left % 60} s left]`;
  }

  /** Writes the current campaign.json. Only `end` can say that it was not interrupted. */
  save(interrupted = true): Campaign {
    const { systems, minutes, seed, shard, groups, commands } = this.#options;
    const { startedAt, programDigest } = this.#start;
    const notRun = this.#notRun();
    const enoughMinutes = Math.max(this.#plan.neededMinutes, Math.ceil(1.5 * minutes));
    const campaign: Campaign = {
      kind: 'dissent-campaign',
      version: 1,
      systems: [...systems],
      startedAt,
      minutes,
      seconds: this.watch.seconds,
      seed,
      shards: [{ seed, ...shard, ...(groups === undefined ? {} : { groups: [...groups] }) }],
      merged: false,
      interrupted,
      command: commands.campaign(minutes),
      testDigest: testDigestOf(this.#options),
      ...(programDigest && { programDigest }),
      notRun,
      ...(notRun.length > 0 && { longerCommand: commands.campaign(enoughMinutes) }),
      runs: this.#runs,
      hunts: this.#hunts,
      ...(this.#replayed && { replayed: this.#replayed }),
    };
    try {
      writeWhole(this.#folder, 'campaign.json', documentText(campaign));
    } catch (error) {
      // It is written again after the next run, and with the report at the end.
      this.#options.onLine?.((error as Error).message);
    }
    return campaign;
  }

  #notRun(): string[] {
    const hunted = new Set(
      this.#hunts.map(({ group, result }) => `simulated ${result.system} ${group}`),
    );
    const ran = new Set(this.#runs.map(({ system, group }) => `real ${system} ${group}`));
    const real = this.#plan.realGroups.flatMap(({ name }) =>
      this.#options.systems.map((system) => `real ${system} ${name}`),
    );
    return [
      ...this.#plan.hunts.map(nameOfCell).filter((name) => !hunted.has(name)),
      ...real.filter((name) => !ran.has(name)),
    ];
  }
}

const newEntries = ({ signatures = [] }: CampaignRun): string[] =>
  signatures.filter(({ known }) => known === undefined).flatMap(entriesOf);

const nameOfCell = ({ system, group }: HuntCell): string =>
  `simulated ${system} ${group?.name ?? everything}`;
