/**
 * Replays the repros of earlier campaigns, because other seeds may miss a bug that is still there.
 */

import { existsSync } from 'node:fs';
import { relative, sep } from 'node:path';
import { BadInput, exitCodes, HarnessFailure } from '#packages/core/errors';
import { pickFields, withoutUndefined } from '#packages/core/fields';
import type { CampaignReplay } from '../formats/campaign.ts';
import type { CampaignFolder } from '../formats/earlier-campaigns.ts';
import { concludeFromError } from '../replay/repro-runs.ts';
import { replaySuite } from '../replay/suite.ts';
import {
  type Conclusion,
  closes,
  deleted,
  type FoundRepro,
  openRepros,
  unknownDigest,
} from './open-repros.ts';
import { type CampaignOptions, type CampaignTest, testDigestOf } from './options.ts';

type Scope = CampaignTest & Pick<CampaignOptions, 'systems' | 'worlds' | 'groups'>;

/** A tenth of the campaign's time. The minimum allows for the start of a real cluster. */
export const replaySeconds = (minutes: number): number => Math.max(60, 6 * minutes);

/** The open repros of this campaign's systems and worlds, the latest first. */
export function reprosToReplay(others: Iterable<CampaignFolder>, scope: Scope): FoundRepro[] {
  const { systems, worlds } = scope;
  return openRepros(others, testDigestOf(scope))
    .map(({ found }) => ({ ...found, system: found.system || (systems[0] ?? '') }))
    .filter(({ system, world }) => systems.includes(system) && worlds.includes(world));
}

/**
 * Whether this campaign could have found the failure. A repro keeps its own options and faults, so
 * any other says nothing about what this campaign tests.
 */
const isInScope = ({ group, testDigest }: FoundRepro, scope: Scope): boolean =>
  (testDigest === unknownDigest || testDigest === testDigestOf(scope)) &&
  (scope.groups?.includes(group) ?? true);

/** `store`: the campaign's folder, which gets the folder `replay`. */
export async function replayFiles(
  files: readonly string[],
  store: string,
  options: CampaignOptions,
): Promise<readonly Conclusion[]> {
  const { toxiproxy = 'auto', known, systemOptions, minutes } = options;
  try {
    const { result } = await replaySuite(files, {
      ...pickFields(options, ['workers', 'network', 'ports', 'signal']),
      ...withoutUndefined({ systemOptions, known: known === undefined ? known : [known].flat() }),
      store,
      toxiproxy,
      variations: undefined,
      // The campaign's own hunts are that search.
      searches: false,
      timeBudget: replaySeconds(minutes),
    });
    return result.repros;
  } catch (error) {
    // The campaign's own results must not be lost.
    if (!(error instanceof BadInput || error instanceof HarnessFailure)) throw error;
    return files.map(() => concludeFromError(error));
  }
}

/** A repro without a result may still fail, so the campaign cannot pass. */
function exitCodeOf(conclusion: Conclusion): number {
  if (closes(conclusion)) return exitCodes.valid;
  return conclusion.status === 'failed' ? conclusion.exitCode : exitCodes.unknown;
}

/**
 * Replays the latest repro of each signature, and if that passes the earlier ones, since they may
 * have another cause. `folder` is the campaign's.
 */
export async function replayOpen(
  open: readonly FoundRepro[],
  folder: string,
  scope: Scope,
  replay: (files: readonly string[]) => Promise<readonly Conclusion[]>,
): Promise<CampaignReplay[]> {
  const replayAll = async (repros: readonly FoundRepro[]): Promise<CampaignReplay[]> => {
    const conclusions = repros.length === 0 ? [] : await replay(repros.map(({ repro }) => repro));
    return repros.map((one, at) => {
      const conclusion = conclusions[at] as Conclusion;
      const exitCode = isInScope(one, scope) ? exitCodeOf(conclusion) : exitCodes.valid;
      return { ...one, ...pickFields(conclusion, ['status', 'detail']), exitCode };
    });
  };
  const { present = [], missing = [] } = Object.groupBy(open, ({ repro }) =>
    existsSync(repro) ? 'present' : 'missing',
  );
  const keyOf = (one: FoundRepro): string =>
    JSON.stringify([one.system, one.world, one.signature || one.repro, isInScope(one, scope)]);
  const alike = [...Map.groupBy(present, keyOf).values()];
  const latest = await replayAll(alike.flatMap((all) => all.slice(0, 1)));
  const earlier = await replayAll(
    latest.flatMap((one, at) => (closes(one) ? (alike[at]?.slice(1) ?? []) : [])),
  );
  return [...latest, ...earlier, ...missing.map((one) => ({ ...one, ...deleted }))].map((one) => ({
    ...one,
    repro: relative(folder, one.repro).split(sep).join('/'),
  }));
}
