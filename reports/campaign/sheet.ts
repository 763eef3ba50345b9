/** The report of a campaign, with its failures first. */

import { type Card, type Section, type Sheet, tableSection } from '../curves/sheet.ts';
import { counterSections, featureSections } from '../hunt/coverage-sections.ts';
import { worldInWords } from '../kit/setup-text.ts';
import { duration, grouped } from '../kit/text.ts';
import {
  contestSections,
  groupSections,
  impactSections,
  lookOf,
  runSections,
  targetSections,
} from './real-sections.ts';
import { campaignNotes, campaignSentence, campaignWord, outcomeWords } from './text.ts';
import type { CampaignReportData } from './types.ts';

function failureSections({ failures, failuresLeft }: CampaignReportData): Section[] {
  const cards = failures.map(
    ({ outcome, world, system, group, seed, reasons, report, replay }): Card => ({
      title: `${outcomeWords[outcome]}: ${system}, ${group}, seed ${seed} (${worldInWords(world)})`,
      look: lookOf(outcome),
      lines: [...reasons, ...(report ? [{ text: 'Report', path: report }] : [])],
      command: replay,
    }),
  );
  const findings =
    failuresLeft === 0 ? [] : [`${grouped(failuresLeft)} more are in campaign.json.`];
  return cards.length === 0 ? [] : [{ id: 'failures', title: 'Failures', findings, cards }];
}

const huntSections = ({ hunts, counters, systems }: CampaignReportData): Section[] => [
  ...tableSection(
    { id: 'hunts', title: 'Deterministic simulation: one test per seed' },
    ['faults', 'system', 'seeds', 'virtual time', 'took', 'inconclusive', 'failures'],
    hunts.map(({ group, system, seeds, virtualSeconds, seconds, undecided, failures }) => [
      group,
      system,
      grouped(seeds),
      duration(virtualSeconds * 1000),
      duration(seconds * 1000),
      String(undecided),
      { text: String(failures), look: failures > 0 ? 'bad' : undefined },
    ]),
  ),
  ...featureSections(
    hunts.flatMap(({ system, curves = [] }) =>
      curves.map((points) => ({ system: systems.indexOf(system), points })),
    ),
    systems,
  ),
  ...counterSections(counters, systems),
];

export function campaignSheet(data: CampaignReportData): Sheet {
  const { totals, shards, seconds, minutes, startedAt } = data;
  const shardCount = shards.had.length + shards.missing.length;
  return {
    valid: data.valid,
    setup: `campaign on ${data.systems.join(', ')}`,
    word: campaignWord(data),
    headline: campaignSentence(data),
    warnings: [],
    findings: campaignNotes(data),
    figures: [
      [`${grouped(totals.outcomes.valid)} of ${grouped(totals.runs)}`, 'real runs valid'],
      [grouped(totals.seeds), 'simulated seeds'],
      [grouped(totals.faults), 'faults on real clusters'],
      [grouped(totals.kinds), 'kinds of fault'],
      [grouped(totals.operations), 'operations by clients'],
    ],
    sections: [
      failureSections,
      contestSections,
      groupSections,
      impactSections,
      huntSections,
      targetSections,
      runSections,
    ].flatMap((sectionsOf) => sectionsOf(data)),
    notes: [
      `Started ${startedAt.replace(/T(.*)\.\d+Z$/, ' $1 UTC')} with seed ${data.seed}.`,
      `Took ${duration(seconds * 1000)}, requested ${duration(minutes * 60_000)}.`,
      ...(shardCount > 1 ? [`Has ${shards.had.length} of ${shardCount} shards.`] : []),
    ],
    command: data.command,
  };
}
