/** A campaign in the index of a store. */

import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { plainLines, plural } from '#reports/kit/text';
import { type Locator, resultOfCampaign } from '../../batch/bugs/sightings-of.ts';
import { exitCodeOf } from '../../batch/chaos/outcome.ts';
import { concludeCampaign, renderCampaign } from '../../batch/chaos/summary/write.ts';
import { campaignFile } from '../../batch/file-names.ts';
import { campaignSchema } from '../../batch/formats/campaign.ts';
import { readCampaign as storedCampaign } from '../../batch/formats/merge-campaigns.ts';
import { verdictOfCode } from '../entries.ts';
import type { EntryFields } from '../indexed.ts';
import type { KindActions } from '../kinds.ts';
import { startedOf } from '../start-time.ts';
import type { StoreReader } from '../store-reader.ts';
import { hunt } from './hunt.ts';
import { inShort, reportOf, unique } from './run.ts';

async function readCampaign(reader: StoreReader, folder: string): Promise<EntryFields | undefined> {
  const campaign = reader.document(join(folder, campaignFile), campaignSchema);
  if (campaign === undefined) return undefined;
  const { runs, hunts, systems } = campaign;
  const locate: Locator = {
    file: (path) => reader.nameOf(join(folder, path)),
    page: (path) => reader.page(folder, path),
  };
  const { at: _, night: __, ...result } = resultOfCampaign(campaign, locate);
  const seeds = hunts.reduce((sum, { result }) => sum + result.runs, 0);
  const failure = result.tested.flatMap((one) => one.failures).find(({ known }) => !known);
  const stillFailing = campaign.replayed?.find(({ exitCode }) => exitCode !== 0);
  const report = reportOf(reader, folder);
  return {
    startedMs: startedOf(folder, campaign.startedAt),
    systems,
    faults: unique(runs.flatMap(({ faults }) => faults.map(({ kind }) => kind))),
    // The report comes last.
    verdict: report.report === undefined ? 'unfinished' : verdictOfCode(exitCodeOf(campaign)),
    figures: `${plural(runs.length, 'run')}, ${plural(seeds, 'simulated test')}`,
    reason: inShort(
      failure?.explanation ??
        runs.flatMap(({ reasons }) => reasons)[0] ??
        stillFailing?.detail ??
        '',
    ),
    ...report,
    ...result,
  };
}

export const campaign: KindActions = {
  read: readCampaign,
  async render(folder) {
    for (const file of fs.globSync('sim/*/*/results.json', { cwd: folder })) {
      await hunt.render(join(folder, dirname(file)));
    }
    return renderCampaign(folder, storedCampaign(folder).campaign);
  },
  async analyze(folder, { stream, outageThresholdMs }) {
    if (outageThresholdMs !== undefined) {
      throw new BadInput(
        'a campaign cannot be measured again with another --outage-threshold.\nnext: analyze one of its runs, or pass the flag to `dissent chaos`',
      );
    }
    return concludeCampaign(folder, storedCampaign(folder).campaign, (line) =>
      stream.write(`${plainLines(line)}\n`),
    );
  },
};
