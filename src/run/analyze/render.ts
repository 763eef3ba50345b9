/** Renders the reports of a run folder. */

import { existsSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { faultLooks } from '#nemesis/index';
import { BadInput } from '#packages/core/errors';
import { shellWord } from '#packages/core/shell-word';
import { shortPath } from '#packages/core/short-path';
import { renderHtml } from '#reports/kit/html';
import { roundTripsText } from '#reports/kit/region-text';
import { plain, plural } from '#reports/kit/text';
import { reportData } from '#reports/run/data';
import { junitXml } from '#reports/run/junit';
import { markdownSummary } from '#reports/run/markdown';
import type { ReportData } from '#reports/run/types';
import { describeCorner, systems } from '../../systems/index.ts';
import { readResults, replayCommand, writeWhole } from '../folder/folder.ts';
import {
  isPaced,
  measureRun,
  type Recorded,
  readRecorded,
  workloadEndNs,
  workloadOf,
} from '../folder/recorded.ts';
import { runFiles } from '../folder/run-files.ts';
import { workloadsOf } from '../spec/known.ts';
import { loadPartsIfPresent } from '../spec/parts.ts';
import { nodesByRegion } from '../spec/placement.ts';
import { nodesIn } from '../spec/spares.ts';
import { type Explained, explainRun } from './evidence.ts';
import { narrowedTo } from './signature.ts';

/** The paths of a run's reports. */
export interface ReportFiles {
  readonly report: string;
  readonly junit: string;
  readonly summary: string;
}

/** Throws BadInput when there are no results yet. */
async function explainFolder(folder: string, signature?: string): Promise<[Recorded, Explained]> {
  const recorded = await readRecorded(folder);
  const results = readResults(folder);
  if (results === undefined) {
    throw new BadInput(
      `${folder} has no results yet.\nnext: run \`dissent analyze ${shellWord(folder)}\` first`,
    );
  }
  await loadPartsIfPresent({ systemFile: recorded.spec.systemFile });
  await loadPartsIfPresent({ workloadFile: recorded.spec.workloadFile });
  const shown = narrowedTo(signature, results);
  return [recorded, await explainRun(recorded, shown, await measureRun(recorded))];
}

/** The data of the report of an analyzed run. `signature` selects one of several failures. */
export const readReport = async (folder: string, signature?: string): Promise<ReportData> =>
  dataOf(...(await explainFolder(folder, signature)));

/**
 * Writes report.html, junit.xml and summary.md, and returns their paths.
 *
 * Throws BadInput when there are no results yet.
 */
export const renderReports = async (folder: string): Promise<ReportFiles> =>
  writeReports(...(await explainFolder(folder)));

/** Assembles the data from which a run's reports are rendered. */
export function dataOf(recorded: Recorded, explained: Explained): ReportData {
  const kind = systems.get(explained.results.system);
  const era = kind?.protocol?.era;
  return reportData({
    ...explained,
    test: { ...factsOf(recorded), ...claimOf(recorded) },
    history: recorded.history,
    workloadEndMs: workloadEndNs(recorded.history) / 1e6,
    faultLooks: faultLooks(),
    describeCorner,
    ...(era !== undefined && { era }),
    controls: kind?.controls(recorded.spec.systemOptions) ?? {},
  });
}

/** The same as `renderReports` for a run that has just been analyzed. */
export function writeReports(recorded: Recorded, explained: Explained): ReportFiles {
  const { folder, history } = recorded;
  const { results } = explained;
  const data = dataOf(recorded, explained);
  writeWhole(folder, runFiles.report, renderHtml(data));
  writeWhole(folder, runFiles.junit, junitXml(results, data.durationMs));
  writeWhole(folder, runFiles.summary, markdownSummary(data));
  const files = systems.get(results.system)?.files?.(results, history) ?? {};
  for (const [name, text] of Object.entries(files)) writeWhole(folder, name, text);
  return {
    report: shortPath(join(folder, runFiles.report)),
    junit: shortPath(join(folder, runFiles.junit)),
    summary: shortPath(join(folder, runFiles.summary)),
  };
}

/** The kinds from which the schedule was generated, or the size of a given one. */
function faultsInWords({ nemesis, schedule }: Recorded['spec']): string {
  if (nemesis.length > 0) return nemesis.join(', ');
  return schedule.length === 0 ? 'none' : `a schedule of ${plural(schedule.length, 'fault')}`;
}

/**
 * The guarantee under test. Omitted if the file of a custom workload is gone: the rest of the
 * report does not need it.
 */
function claimOf({ spec }: Recorded): { readonly claim?: string } {
  return workloadsOf(spec.system).has(spec.workload) ? { claim: workloadOf({ spec }).claim } : {};
}

/** The batches that keep their runs in `<part>/<name>/<time>`, with a file that marks each. */
const batches = [
  { title: 'comparison', part: 'runs', marker: runFiles.schedule },
  { title: 'campaign', part: 'real', marker: 'campaign.json' },
  { title: 'failover measurement', part: 'runs', marker: 'failover.json' },
  { title: 'sweep', part: 'runs', marker: 'sweep.json' },
];

function batchOf(folder: string): Pick<ReportData['test'], 'partOf'> {
  const [parent, up] = [basename(resolve(folder, '../..')), '../../..'];
  const batch = batches.find(
    ({ part, marker }) => part === parent && existsSync(join(folder, up, marker)),
  );
  return batch ? { partOf: { title: batch.title, report: `${up}/${runFiles.report}` } } : {};
}

function factsOf(recorded: Recorded) {
  const { spec, circumstances, folder } = recorded;
  const { isNative, messageNotes } = circumstances;
  return {
    name: spec.name,
    nodes: nodesIn(recorded),
    clients: spec.clients,
    ...(isPaced(spec) && { rate: spec.rate }),
    command: replayCommand(folder),
    ...batchOf(folder),
    ...(isNative !== undefined && { stopsWith: isNative ? ('gdb' as const) : ('dump' as const) }),
    ...(messageNotes && { messageNotes: messageNotes.map((note) => plain(note)) }),
    startedAt: circumstances.startedAt,
    more: {
      ...(circumstances.version === undefined
        ? {}
        : { [`${spec.system} version`]: circumstances.version }),
      ...Object.fromEntries(
        Object.entries(circumstances.groups ?? {}).map(([name, nodes]) => [
          `group ${name}`,
          nodes.join(', ') || 'empty',
        ]),
      ),
      ...(circumstances.proxy === undefined ? {} : { Toxiproxy: circumstances.proxy }),
      ...(spec.closedLoop === true && spec.operations === undefined && { load: 'closed loop' }),
      ...Object.fromEntries(
        Object.entries(nodesByRegion(spec, nodesIn(recorded))).map(([name, nodes]) => [
          `region ${name}`,
          nodes.join(', ') || 'empty',
        ]),
      ),
      ...(spec.regions && { 'round trips': roundTripsText(spec.regions) }),
      faults: faultsInWords(spec),
      ...(spec.nodeCpu && { 'cores per node': String(spec.nodeCpu) }),
      ...(spec.diskProfile && { 'disk profile': spec.diskProfile }),
      'operation timeout': `${spec.opTimeoutMs} ms${spec.longOpTimeoutMs ? `; ${spec.longOpTimeoutMs} ms for every second client` : ''}`,
    },
  };
}
