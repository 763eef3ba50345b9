/**
 * One hunt of a campaign. It has its own results folder, so that a resumed campaign continues in
 * the middle of it.
 */

import { join, relative } from 'node:path';
import { withoutUndefined } from '#packages/core/fields';
import { foundLine } from '#reports/hunt/failure-lines';
import { algorithmOf } from '../../systems/index.ts';
import type { CampaignHunt } from '../formats/campaign.ts';
import { noCounts, resultOf } from '../formats/hunt-result.ts';
import { hunt } from '../hunt/hunt.ts';
import { type CampaignOptions, testOf } from './options.ts';
import { everything, type HuntCell } from './plan.ts';

/** Shrinking each takes time from the other hunts. */
const failuresMax = 3;

const shrinkSeconds = 20;

/** `folder`: the campaign's. */
export async function huntCell(
  { system, group, seconds }: HuntCell,
  folder: string,
  options: CampaignOptions,
): Promise<CampaignHunt> {
  const { seed, shard, workers, guided, corpus, signal, onHunt, onHuntEnd, onLine } = options;
  // The allowance is for the campaign's real runs.
  const { workload, workloadOptions, nodeCpu: __, ...test } = testOf(options);
  const runsAllWorkloads = algorithmOf(system) !== undefined && test.workloadFile === undefined;
  const name = group?.name ?? everything;
  const out = join(folder, 'sim', name);
  // The line of each seed stays in the hunt's own folder.
  const { seeds: _, ...result } = await hunt({
    system,
    ...test,
    ...(runsAllWorkloads ? {} : withoutUndefined({ workload, workloadOptions })),
    nemesis: group?.kinds,
    seed,
    timeBudgetSeconds: seconds,
    workers,
    guided,
    corpus,
    shard,
    failuresMax,
    known: options.known,
    shrinkBudgetMs: 1000 * (options.shrinkBudgetSeconds ?? shrinkSeconds),
    out,
    folder: join(out, system),
    signal,
    onTrouble: onLine,
    onFailure: (failure) => onLine?.(foundLine(failure)),
    onProgress: onHunt,
  });
  onHuntEnd?.();
  const failures = result.failures.map((one) => ({ ...one, repro: relative(folder, one.repro) }));
  return { group: name, result: { ...result, failures } };
}

/** The record of a hunt in which the harness finished no test. */
export function failedHunt(
  { system, group }: HuntCell,
  { seed, shard }: CampaignOptions,
  message: string,
): CampaignHunt {
  const undecidedSeeds = [
    { seed: seed + shard.index - 1, reason: `the harness failed: ${message}` },
  ];
  const counts = { ...noCounts, runs: 1, undecided: 1, harnessErrors: 1, undecidedSeeds };
  const result = resultOf({ system, seed, shard, asked: {} }, counts, {
    seconds: 0,
    interrupted: false,
  });
  return { group: group?.name ?? everything, result: { ...result, harnessFailure: message } };
}
