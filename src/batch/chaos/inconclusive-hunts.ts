/** Why the hunts of a campaign are inconclusive: each cause with a seed and a command. */

import type { CampaignFailure } from '#reports/campaign/types';
import { activeTestsNeeded, missingEvidence } from '#reports/hunt/coverage';
import { plural } from '#reports/kit/text';
import { withoutNumbers } from '../../run/analyze/verdict.ts';
import type { CampaignHunt } from '../formats/campaign.ts';
import type { HuntResult } from '../formats/hunt-result.ts';
import { huntOutcome } from './outcome.ts';

/** What the tests of a hunt lack together, one sentence each. */
function gapsOf(result: HuntResult): string[] {
  const { runs, idle, undecided, valid, interrupted } = result;
  if (valid !== 'unknown' || interrupted || (runs > 0 && undecided === runs)) return [];
  const needed = activeTestsNeeded(runs);
  const tooIdle = `only ${runs - idle} of ${plural(runs, 'test')} could have revealed an anomaly, and a pass needs ${needed}`;
  return [...(runs - idle < needed ? [tooIdle] : []), ...missingEvidence(result)];
}

/** One entry for each inconclusive test of a hunt, and for each gap in its evidence. */
export function doubtsOf(hunt: CampaignHunt): CampaignFailure[] {
  const { group, command, result } = hunt;
  const { system, runs, shard, undecidedSeeds = [] } = result;
  const outcome = huntOutcome(hunt) === 'harness' ? 'harness' : 'unknown';
  const about = { world: 'sim', system, group } as const;
  const hunting = (seeds: string) => command !== undefined && { replay: `${command} ${seeds}` };
  const ofShard = shard.of > 1 ? ` --shard ${shard.index}/${shard.of}` : '';
  const ofTests = undecidedSeeds.map(
    ({ seed, reason, replay }): CampaignFailure => ({
      ...about,
      outcome,
      seed,
      reasons: [reason],
      ...(replay === undefined ? hunting(`--seed ${seed} --runs 1`) : { replay }),
    }),
  );
  const ofHunt = gapsOf(result).map(
    (reason): CampaignFailure => ({
      ...about,
      outcome: 'unknown',
      seed: result.seed,
      reasons: [reason],
      ...hunting(`--seed ${result.seed} --runs ${Math.max(1, runs) * shard.of}${ofShard}`),
    }),
  );
  return [...ofTests, ...ofHunt];
}

const othersListedMax = 3;

/** Lists each cause once per system, so that a frequent one does not crowd out the others. */
export function distinctDoubts(hunts: readonly CampaignHunt[]): CampaignFailure[] {
  const byCause = Map.groupBy(
    hunts.flatMap(doubtsOf),
    ({ system, reasons }) => `${system} ${withoutNumbers(reasons.join())}`,
  );
  return [...byCause.values()].flatMap(([first, ...others]) => {
    if (first === undefined || others.length === 0) return first ?? [];
    const some = others
      .slice(0, othersListedMax)
      .map(({ group, seed }) => `${group}, seed ${seed}`);
    const also = `also in ${some.join('; ')}${others.length > some.length ? '; and others' : ''}`;
    return { ...first, reasons: [...first.reasons, also] };
  });
}
