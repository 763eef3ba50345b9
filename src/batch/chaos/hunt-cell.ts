/**
 * One hunt of a campaign. It has its own results folder, so that a resumed campaign continues in
 * the middle of it.
 */

import { join, relative } from 'node:path';
import { GlueFailure, Undecided } from '#packages/core/errors';
import { withoutUndefined } from '#packages/core/fields';
import { shortPath } from '#packages/core/short-path';
import { foundLines } from '#reports/hunt/failure-lines';
import { printableLines, shorten } from '#reports/kit/text';
import { algorithmOf } from '../../systems/index.ts';
import type { CampaignHunt } from '../formats/campaign.ts';
import { noCounts, resultOf } from '../formats/hunt-result.ts';
import { type HuntContext, type HuntOptions, hunt } from '../hunt/hunt.ts';
import { doubtsOf } from './inconclusive-hunts.ts';
import { type CampaignOptions, type CampaignTest, testOf } from './options.ts';
import { everything, type HuntCell } from './plan.ts';

/** Shrinking each takes time from the other hunts. */
const failuresMax = 3;

const shrinkSeconds = 20;

/** The parts of the campaign's test that apply to the hunts of a system. */
function huntedTest(system: string, options: CampaignOptions): CampaignTest {
  // The allowance is for the campaign's real runs.
  const { workload, workloadOptions, nodeCpu: _, ...test } = testOf(options);
  const runsAllWorkloads = algorithmOf(system) !== undefined && test.workloadFile === undefined;
  return runsAllWorkloads ? test : { ...test, ...withoutUndefined({ workload, workloadOptions }) };
}

/** `folder`: the campaign's. */
export async function huntCell(
  { system, group, seconds }: HuntCell,
  folder: string,
  options: CampaignOptions,
  context: HuntContext,
): Promise<CampaignHunt> {
  const { seed, shard, workers, corpus, signal, onHunt, onHuntEnd, onLine } = options;
  const test = huntedTest(system, options);
  const name = group?.name ?? everything;
  // Its report and its lines of progress show this path.
  const out = shortPath(join(folder, 'sim', name));
  const request: HuntOptions = {
    system,
    ...test,
    nemesis: group?.kinds,
    seed,
    timeBudgetSeconds: seconds,
    workers,
    corpus,
    shard,
    failuresMax,
    known: options.known,
    shrinkBudgetMs: 1000 * (options.shrinkBudgetSeconds ?? shrinkSeconds),
    out,
    folder: join(out, system),
    signal,
    onTrouble: onLine,
    onFailure(failure) {
      for (const line of foundLines(failure)) onLine?.(line);
    },
    onProgress: onHunt,
  };
  // The line of each seed stays in the hunt's own folder.
  const { seeds: _, ...result } = await hunt(request, context).finally(onHuntEnd);
  const failures = result.failures.map((one) => ({ ...one, repro: relative(folder, one.repro) }));
  const command = options.commands.hunt(system, test, group?.kinds);
  return { group: name, command, result: { ...result, failures } };
}

/** The record of a hunt that an error ended without a result. */
export function failedHunt(
  { system, group }: HuntCell,
  options: CampaignOptions,
  error: Error,
): CampaignHunt {
  const { seed, shard, commands } = options;
  const isOurs = !(error instanceof Undecided || error instanceof GlueFailure);
  const reason = `${isOurs ? 'the harness failed: ' : ''}${error.message}`;
  const command = commands.hunt(system, huntedTest(system, options), group?.kinds);
  // The error does not say which test raised it, so the replay is a whole hunt.
  const undecidedSeeds = [{ seed, reason, replay: `${command} --seed ${seed}` }];
  const counts = { ...noCounts, runs: 1, undecided: 1, undecidedSeeds };
  const result = resultOf({ system, seed, shard, asked: {} }, counts, {
    seconds: 0,
    interrupted: false,
  });
  const blame = isOurs && { harnessErrors: 1, harnessFailure: error.message };
  return { group: group?.name ?? everything, command, result: { ...result, ...blame } };
}

/** The outcome of a finished hunt, for its line of progress. */
export function huntLine(finished: CampaignHunt): string {
  const { runs, failures, signatures } = finished.result;
  if (failures.length > 0) return `${runs} seeds, ${failures.length} FAILED`;
  const [doubt] = doubtsOf(finished);
  if (doubt === undefined) return `${runs} seeds, no ${signatures ? 'new ' : ''}failure`;
  const [reason = ''] = printableLines(doubt.reasons[0] ?? '');
  return `${runs} seeds, inconclusive: ${shorten(reason, 200)}`;
}
