/**
 * The report of a campaign. Its first screen says what failed, what changed, and which system
 * suffers from which fault. The rest is collapsed.
 */

import { bugEvidence, bugFacts, bugHeading, isFailing, replayCommand } from '../bugs/text.ts';
import type { Bug } from '../bugs/types.ts';
import { type Card, type Section, type Sheet, tableSection } from '../curves/sheet.ts';
import { counterSections } from '../hunt/coverage-sections.ts';
import { signatureSections } from '../hunt/html.ts';
import { worldInWords } from '../kit/setup-text.ts';
import { duration, grouped, plural, printableLines } from '../kit/text.ts';
import {
  differenceSections,
  downtimeSections,
  groupSections,
  impactSections,
  lookOf,
  runSections,
  targetSections,
} from './real-sections.ts';
import {
  campaignNotes,
  campaignSentence,
  campaignTotals,
  campaignWord,
  doubtsIn,
  outcomeWords,
} from './text.ts';
import { changeSentence, isRegression, trendSections, trendSentences } from './trend.ts';
import type { CampaignFailure, CampaignReportData } from './types.ts';

/** More cards would only make the report large. */
const cardsMax = 100;

const looks = { open: 'bad', known: 'unsure', fixed: undefined, gone: undefined } as const;

const bugCard = (bug: Bug): Card => ({
  title: bugHeading(bug),
  look: looks[bug.state],
  evidence: bugEvidence(bug),
  lines: [...bugFacts(bug), ...(bug.report ? [{ text: 'Report', path: bug.report }] : [])],
  command: replayCommand(bug),
});

const doubtCard = (doubt: CampaignFailure): Card => {
  const { outcome, world, system, group, seed, reasons, report, replay } = doubt;
  return {
    title: `${outcomeWords[outcome]}: ${system}, ${group}, seed ${seed} (${worldInWords(world)})`,
    look: lookOf(outcome),
    lines: [
      ...reasons.flatMap(printableLines),
      ...(report ? [{ text: 'Report', path: report }] : []),
    ],
    command: replay,
  };
};

/** The first `open` cards, and a collapsed section with the others. */
function cardSections(
  section: Section,
  noun: string,
  cards: readonly Card[],
  open: number,
): Section[] {
  const rest = cards.slice(open, cardsMax);
  const findings =
    cards.length > open
      ? [`${plural(cards.length - open, `more ${noun} is`, `more ${noun}s are`)} not shown here.`]
      : [];
  return [
    { ...section, findings, cards: cards.slice(0, open) },
    { title: plural(rest.length, `more ${noun}`), cards: rest, isDetail: true },
  ].filter(({ cards: own }) => own.length > 0);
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

/** `openFailures`: how many bugs, and how many inconclusive results, are not collapsed. */
export function campaignSheet(data: CampaignReportData, openFailures = 2): Sheet {
  const regression = data.trend.changes.find(isRegression);
  const headline =
    regression && data.valid !== false && !data.bugs.some(isFailing)
      ? changeSentence(regression)
      : campaignSentence(data);
  const details = [
    signatureSections,
    trendSections,
    differenceSections,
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
      ...trendSentences(data.trend, data.totals.runs > 0),
      ...campaignNotes(data),
    ].filter((sentence) => sentence !== headline),
    sections: [
      ...cardSections(
        { id: 'failures', title: 'Bugs' },
        'bug',
        data.bugs.map(bugCard),
        openFailures,
      ),
      ...cardSections(
        { id: 'inconclusive', title: 'Inconclusive results' },
        'inconclusive result',
        doubtsIn(data).map(doubtCard),
        openFailures,
      ),
      ...downtimeSections(data),
      totalsSection(data),
      ...details,
    ],
    notes: [],
    command: data.command,
  };
}
