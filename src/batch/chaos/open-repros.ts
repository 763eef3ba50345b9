/**
 * The bugs that campaigns have found and no replay has closed. Each campaign's folder records its
 * own, so that no other folder, and no number of them, is needed to remember one.
 */

import fs from 'node:fs';
import { dirname, resolve, sep } from 'node:path';
import { BadInput, exitCodes } from '#packages/core/errors';
import type { ReplayedRepro } from '#reports/replay/types';
import type { Campaign, CampaignReplay } from '../formats/campaign.ts';
import type { CampaignFolder } from '../formats/earlier-campaigns.ts';
import { readRepro } from '../hunt/repro/repro.ts';
import { OptionSets, type OptionUse } from './option-sets.ts';
import { reproFile } from './repro.ts';

export type Conclusion = Pick<ReplayedRepro, 'status' | 'exitCode' | 'detail'>;

/** Its `repro` is an absolute path. Its `system` is empty if no readable file names it. */
export type FoundRepro = Omit<CampaignReplay, keyof Conclusion>;

export interface OpenRepro {
  readonly found: FoundRepro;
  /** The folders of the campaigns that found it, and of the latest that replayed it. */
  readonly recordedIn: readonly string[];
}

/** The `testDigest` of a repro whose campaign.json is damaged. It fits every campaign. */
export const unknownDigest = 'unknown';

/** A campaign's finding or replay of a repro. */
interface Mention {
  readonly found: FoundRepro;
  readonly status: Conclusion['status'] | 'found';
  readonly folder: string;
  /** The campaign's start and its `testDigest`. */
  readonly at: string;
  readonly testDigest: string | undefined;
}

function listedIn({ runs, hunts, startedAt: foundAt, testDigest }: Campaign): FoundRepro[] {
  const origin = { foundAt, ...(testDigest && { testDigest }) };
  const real = runs.flatMap(({ system, group, repro, known, signatures = [] }): FoundRepro[] => {
    const signature = signatures.find((one) => one.known === undefined)?.signature ?? '';
    return repro === undefined || known
      ? []
      : [{ system, world: 'real', group, repro, signature, ...origin }];
  });
  const simulated = hunts.flatMap(({ group, result: { system, failures } }) =>
    failures.map(({ repro, signatures, invariant }): FoundRepro => {
      const signature = signatures?.[0] ?? invariant;
      return { system, world: 'sim', group, repro, signature, ...origin };
    }),
  );
  return [...simulated, ...real];
}

function identityIn(file: string): Pick<FoundRepro, 'system' | 'signature'> {
  try {
    const { spec, failure } = readRepro(file);
    return { system: spec.system, signature: failure.signature ?? '' };
  } catch (error) {
    // Its replay reports the damage.
    if (error instanceof BadInput) return { system: '', signature: '' };
    throw error;
  }
}

/** The repro files that campaign.json lacks, because it is damaged or its campaign was killed. */
function unlistedIn({ folder, campaign }: CampaignFolder): FoundRepro[] {
  if (campaign?.interrupted === false) return [];
  const listed = new Set(
    [
      ...(campaign ? listedIn(campaign).map(({ repro }) => repro) : []),
      ...(campaign?.runs.flatMap((run) => run.folder ?? []) ?? []),
    ].map((path) => resolve(folder, path)),
  );
  const testDigest = campaign ? campaign.testDigest : unknownDigest;
  const files = fs.globSync(['sim/*/*.repro.json', `real/*/*/${reproFile}`], { cwd: folder });
  return files.sort().flatMap((repro): FoundRepro[] => {
    const file = resolve(folder, repro);
    if (listed.has(file) || listed.has(dirname(file))) return [];
    const [world, part = ''] = repro.split(sep);
    return [
      {
        ...identityIn(file),
        world: world === 'sim' ? world : 'real',
        group: part.replace(/-seed-.*/, ''),
        repro,
        foundAt: campaign?.startedAt ?? fs.statSync(file).mtime.toISOString(),
        ...(testDigest && { testDigest }),
      },
    ];
  });
}

function mentionsIn(stored: CampaignFolder): Mention[] {
  const { folder, campaign } = stored;
  const found = [...(campaign ? listedIn(campaign) : []), ...unlistedIn(stored)];
  const mention = (one: FoundRepro, status: Mention['status']): Mention => ({
    found: { ...one, repro: resolve(folder, one.repro) },
    status,
    folder,
    at: campaign?.startedAt ?? one.foundAt,
    testDigest: campaign?.testDigest,
  });
  return [
    ...found.map((one) => mention(one, 'found')),
    ...(campaign?.replayed ?? []).map((one) => mention(one, one.status)),
  ];
}

/** What a campaign records for an open repro whose file is gone. */
export const deleted: Conclusion = {
  status: 'error',
  exitCode: exitCodes.valid,
  detail: 'its file has been deleted, so later campaigns will not check this bug',
};

export const wasDeleted = ({ detail }: Conclusion): boolean => detail === deleted.detail;

/** Whether a replay with this result closes its repro. */
export const closes = ({ status }: Pick<Mention, 'status'>): boolean =>
  status === 'passed' || status === 'known';

/**
 * The open repros, the latest first. A pass closes a repro for the options under which it was
 * replayed, and for all if those had found it. Without `testDigest`, the result has the repros that
 * some options still in use would replay. A deleted repro is open until a campaign has reported
 * that.
 */
export function openRepros(campaigns: Iterable<CampaignFolder>, testDigest?: string): OpenRepro[] {
  const uses: OptionUse[] = [];
  const all = Iterator.from(campaigns)
    .flatMap((stored) => {
      const { campaign: one } = stored;
      if (one) uses.push({ at: one.startedAt, systems: one.systems, testDigest: one.testDigest });
      return mentionsIn(stored);
    })
    .toArray();
  const sets = new OptionSets(uses);
  const applies = (one: Mention): boolean => {
    if (!closes(one) || one.testDigest === one.found.testDigest) return true;
    const isPartial = sets.isAlternative(one.testDigest, one.found);
    if (testDigest === undefined) return !isPartial;
    // The options that found it may never run again to notice that it was deleted.
    return one.testDigest === testDigest && (!isPartial || fs.existsSync(one.found.repro));
  };
  const mentions = all.filter(applies);
  return [...Map.groupBy(mentions, ({ found }) => found.repro).values()]
    .flatMap((own): OpenRepro[] => {
      const { finds = [], replays = [] } = Object.groupBy(own, ({ status }) =>
        status === 'found' ? 'finds' : 'replays',
      );
      const replay = replays.toSorted((a, b) => a.at.localeCompare(b.at)).at(-1);
      const { found } = replay ?? (own[0] as Mention);
      const isDeleted = replay?.status === 'error' && !fs.existsSync(found.repro);
      if (isDeleted || (replay !== undefined && closes(replay))) return [];
      return [{ found, recordedIn: [finds, replay ?? []].flat().map(({ folder }) => folder) }];
    })
    .toSorted((a, b) => b.found.foundAt.localeCompare(a.found.foundAt));
}
