/**
 * Replays the repros of earlier campaigns, because other seeds may miss a bug that is still there.
 */

import { existsSync } from 'node:fs';
import { relative, resolve, sep } from 'node:path';
import { BadInput, HarnessFailure } from '#packages/core/errors';
import { pickFields, withoutUndefined } from '#packages/core/fields';
import type { ReplayedRepro } from '#reports/replay/types';
import type { Campaign, CampaignReplay } from '../formats/campaign.ts';
import type { StoredCampaign } from '../formats/earlier-campaigns.ts';
import { concludeFromError } from '../replay/repro-runs.ts';
import { replaySuite } from '../replay/suite.ts';
import { type CampaignOptions, type CampaignTest, testDigestOf } from './options.ts';

/** Its `repro` is an absolute path. */
export type OpenRepro = Omit<CampaignReplay, keyof Conclusion>;

type Conclusion = Pick<ReplayedRepro, 'status' | 'exitCode' | 'detail'>;

type Scope = CampaignTest & Pick<CampaignOptions, 'systems' | 'worlds' | 'groups'>;

/** A tenth of the campaign's time. The minimum allows for the start of a real cluster. */
export const replaySeconds = (minutes: number): number => Math.max(60, 6 * minutes);

function foundIn({ runs, hunts, startedAt: foundAt, testDigest }: Campaign): OpenRepro[] {
  const origin = { foundAt, ...(testDigest && { testDigest }) };
  const real = runs.flatMap(({ system, group, repro, known, signatures = [] }): OpenRepro[] => {
    const signature = signatures.find((one) => one.known === undefined)?.signature ?? '';
    return repro === undefined || known
      ? []
      : [{ system, world: 'real', group, repro, signature, ...origin }];
  });
  const simulated = hunts.flatMap(({ group, result: { system, failures } }) =>
    failures.map(({ repro, signatures, invariant }): OpenRepro => {
      const signature = signatures?.[0] ?? invariant;
      return { system, world: 'sim', group, repro, signature, ...origin };
    }),
  );
  return [...simulated, ...real];
}

/**
 * Whether this campaign could have found the failure. A repro keeps its own options and faults, so
 * any other says nothing about what this campaign tests.
 */
const isInScope = ({ group, testDigest }: OpenRepro, options: Scope): boolean =>
  testDigest === testDigestOf(options) && (options.groups?.includes(group) ?? true);

/**
 * The latest repro of each failure that no replay has closed, if its file still exists. `earlier`
 * has the latest campaign first.
 */
export function openRepros(earlier: readonly StoredCampaign[], options: Scope): OpenRepro[] {
  const { systems, worlds } = options;
  const seen = new Set<string>();
  const open = new Map<string, OpenRepro>();
  for (const { folder, campaign } of earlier) {
    const found = foundIn(campaign).map((one) => ({ ...one, status: 'failed' }));
    for (const { status, ...one } of [...found, ...(campaign.replayed ?? [])]) {
      const repro = resolve(folder, one.repro);
      const isClosed = seen.has(repro) || status === 'passed' || status === 'known';
      seen.add(repro);
      if (isClosed || !systems.includes(one.system) || !worlds.includes(one.world)) continue;
      const key = JSON.stringify([
        one.system,
        one.world,
        one.signature || repro,
        isInScope(one, options),
      ]);
      if (!open.has(key) && existsSync(repro)) open.set(key, { ...one, repro });
    }
  }
  return [...open.values()];
}

async function conclusionsOf(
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

/** `folder`: the campaign's, which gets the folder `replay`. */
export async function replayOpen(
  open: readonly OpenRepro[],
  folder: string,
  options: CampaignOptions,
): Promise<CampaignReplay[]> {
  const files = open.map(({ repro }) => repro);
  const conclusions = await conclusionsOf(files, folder, options);
  return open.map((one, at) => {
    const { status, exitCode, detail } = conclusions[at] as Conclusion;
    const repro = relative(folder, one.repro).split(sep).join('/');
    const counts = status === 'failed' && isInScope(one, options);
    return { ...one, repro, status, exitCode: counts ? exitCode : 0, detail };
  });
}
