/**
 * The report of a campaign. Its first screen says what failed, what changed, and which system
 * suffers from which fault. The rest is collapsed.
 */

import { type Card, type Section, type Sheet, tableSection } from '../curves/sheet.ts';
import { counterSections, featureSections } from '../hunt/coverage-sections.ts';
import { worldInWords } from '../kit/setup-text.ts';
import { duration, grouped, plural } from '../kit/text.ts';
import {
  contestSections,
  downtimeSections,
  groupSections,
  impactSections,
  lookOf,
  runSections,
  targetSections,
} from './real-sections.ts';
import { replaySentences, stillFailing } from './replays.ts';
import {
  campaignNotes,
  campaignSentence,
  campaignTotals,
  campaignWord,
  isFailure,
  outcomeWords,
} from './text.ts';
import { changeSentence, isRegression, trendSections, trendSentences } from './trend.ts';
import type { CampaignReportData } from './types.ts';

function failureSections({ failures, failuresLeft }: CampaignReportData, open: number): Section[] {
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
  const rest = cards.slice(open);
  const title = failures.some(isFailure) ? 'Failures' : 'Inconclusive results';
  const more = failures.slice(open).some(isFailure) ? 'more failure' : 'more inconclusive result';
  return [
    { id: 'failures', title, findings, cards: cards.slice(0, open) },
    { title: plural(rest.length, more), cards: rest, isDetail: true },
  ].filter((section) => section.cards.length > 0);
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

function totalsSection(data: CampaignReportData): Section {
  const { totals, shards, seconds, minutes, startedAt } = data;
  const shardCount = shards.had.length + shards.missing.length;
  return {
    id: 'totals',
    title: 'What ran',
    isDetail: true,
    findings: [
      `Started ${startedAt.replace(/T(.*)\.\d+Z$/, ' $1 UTC')} with seed ${data.seed}.`,
      `Took ${duration(seconds * 1000)}, requested ${duration(minutes * 60_000)}.`,
      ...(shardCount > 1 ? [`Has ${shards.had.length} of ${shardCount} shards.`] : []),
      ...(totals.runs > 0
        ? [`Valid real runs: ${grouped(totals.outcomes.valid)} of ${grouped(totals.runs)}.`]
        : []),
      ...campaignTotals(data),
    ],
  };
}

/** `openFailures`: how many failures are not collapsed. */
export function campaignSheet(data: CampaignReportData, openFailures = 2): Sheet {
  const regression = data.trend.changes.find(isRegression);
  const headline =
    regression && data.valid !== false && stillFailing(data) === 0
      ? changeSentence(regression)
      : campaignSentence(data);
  const details = [
    trendSections,
    contestSections,
    groupSections,
    impactSections,
    huntSections,
    targetSections,
    runSections,
  ]
    .flatMap((sectionsOf) => sectionsOf(data))
    .map((section) => ({ ...section, isDetail: true }));
  return {
    valid: data.valid,
    setup: `campaign on ${data.systems.join(', ')}`,
    word: campaignWord(data),
    headline,
    warnings: [],
    findings: [
      campaignSentence(data),
      ...replaySentences(data),
      ...trendSentences(data.trend, data.totals.runs > 0),
      ...campaignNotes(data),
    ].filter((sentence) => sentence !== headline),
    sections: [
      ...failureSections(data, openFailures),
      ...downtimeSections(data),
      totalsSection(data),
      ...details,
    ],
    notes: [],
    command: data.command,
  };
}
