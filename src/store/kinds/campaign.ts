/** A campaign in the index of a store. */

import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { plainLines, plural } from '#reports/kit/text';
import { exitCodeOf } from '../../batch/chaos/outcome.ts';
import { concludeCampaign, renderCampaign } from '../../batch/chaos/summary/write.ts';
import { campaignFile } from '../../batch/file-names.ts';
import { type Campaign, campaignSchema } from '../../batch/formats/campaign.ts';
import { readCampaign as storedCampaign } from '../../batch/formats/merge-campaigns.ts';
import { verdictOfCode } from '../entries.ts';
import { failureOf } from '../failure-of.ts';
import type { EntryFields, Tested } from '../indexed.ts';
import type { KindActions } from '../kinds.ts';
import { startedOf } from '../start-time.ts';
import type { StoreReader } from '../store-reader.ts';
import { hunt, huntTested } from './hunt.ts';
import { readRun, reportOf, shortened, testInWords, unique } from './run.ts';

/** A run of a campaign. Its own folder has more detail about a failure. */
async function campaignRun(
  reader: StoreReader,
  folder: string,
  run: Campaign['runs'][number],
): Promise<Tested> {
  const own = run.folder === undefined ? undefined : join(folder, run.folder);
  const hasFailed = ['violation', 'not-recovered'].includes(verdictOfCode(run.exitCode));
  const stored = own !== undefined && hasFailed ? await readRun(reader, own) : undefined;
  const failure = stored?.tested[0]?.failures[0] ?? (await failureOf(run));
  const ofMs = run.seconds * 1000;
  return {
    system: run.system,
    test: testInWords(`${run.workload} in a campaign`, 'real', [run.group]),
    ended: run.exitCode === 0 || failure !== undefined ? 1 : 0,
    passed: run.exitCode === 0 ? 1 : 0,
    failures: failure === undefined ? [] : [shortened(failure)],
    service: { ofMs, lostMs: (1 - run.availability) * ofMs },
  };
}

async function readCampaign(reader: StoreReader, folder: string): Promise<EntryFields | undefined> {
  const campaign = reader.document(join(folder, campaignFile), campaignSchema);
  if (campaign === undefined) return undefined;
  const { runs, hunts, systems } = campaign;
  const tested: Tested[] = [];
  for (const run of runs) tested.push(await campaignRun(reader, folder, run));
  for (const { group, result } of hunts) {
    const reproOf = (repro: string): string => join(folder, repro);
    tested.push(await huntTested(reader, result, { faults: [group], reproOf }));
  }
  const seeds = hunts.reduce((sum, { result }) => sum + result.runs, 0);
  const failures = tested.flatMap((one) => one.failures);
  const stillFailing = campaign.replayed?.find(({ exitCode }) => exitCode !== 0);
  const report = reportOf(reader, folder);
  return {
    startedMs: startedOf(folder, campaign.startedAt),
    systems,
    faults: unique(runs.flatMap(({ faults }) => faults.map(({ kind }) => kind))),
    // The report comes last.
    verdict: report.report === undefined ? 'unfinished' : verdictOfCode(exitCodeOf(campaign)),
    figures: `${plural(runs.length, 'run')}, ${plural(seeds, 'simulated test')}`,
    reason:
      failures[0]?.explanation ??
      runs.flatMap(({ reasons }) => reasons)[0] ??
      stillFailing?.detail ??
      '',
    ...report,
    tested,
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
