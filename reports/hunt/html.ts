/** The HTML report of a hunt. */

import { type Claim, gapsOfHunt } from '#packages/core/claim';
import { sheetHtml } from '../curves/render.ts';
import { type Card, code, type Section, type Sheet, tableSection } from '../curves/sheet.ts';
import {
  claimHeads,
  claimsCaption,
  claimTitle,
  evidenceText,
  statusText,
} from '../kit/claim-text.ts';
import { grouped } from '../kit/text.ts';
import { explanationSummary } from '../verdict/evidence.ts';
import { failureTitle } from '../verdict/failure-title.ts';
import { huntHeadline, huntNotes } from './console.ts';
import { coveredText, dimensionsOf } from './coverage.ts';
import { coverageSections, seedSections, sourceSections } from './coverage-sections.ts';
import { entriesOf, entryOf, seedsText, simplestFirst } from './entries.ts';
import { alsoSavedLines, replayLine, reproductionText, reproSize } from './failure-lines.ts';
import type { FailureRow, HuntReportData } from './types.ts';

type LinkTo = (page: string) => string;

const worlds = { sim: 'in simulation', real: 'on real clusters' };
const words = { true: 'Valid', false: 'Failure found', unknown: 'Inconclusive' };

function failureCard(failure: FailureRow, linkTo: LinkTo, isOnly: boolean): Card {
  const { seed, headline, explanation, liveness = [], logged = [], page, again, trouble } = failure;
  const [signature] = failure.signatures ?? [];
  const name = signature
    ? entryOf(signature, failure.faultKinds)
    : failureTitle({ ...failure, name: failure.invariant });
  const size = [reproSize(failure), ...(again ? [reproductionText(again)] : [])].join('; ');
  const evidence = [...explanation.split('\n'), ...liveness, ...logged];
  const [title = '', ...lines] = [
    headline,
    `Seed ${seed}: ${name}`,
    // A list should show several failures at a glance, and each has its own report.
    ...(isOnly || !page ? evidence : [explanationSummary(explanation)]),
    trouble,
    failure.repro && `Repro: ${size}`,
    ...alsoSavedLines(failure),
  ].flatMap((line) => line || []);
  return {
    title,
    look: 'bad',
    lines: [...lines, ...(page ? [{ text: 'Report of this failure', path: linkTo(page) }] : [])],
    command: failure.repro === '' ? undefined : replayLine(failure),
  };
}

export const signatureSections = ({
  signatures = [],
}: Pick<HuntReportData, 'signatures'>): Section[] =>
  tableSection(
    {
      id: 'signatures',
      title: 'Signatures',
      notes: ['To mute one, copy its line to the file of --known.'],
    },
    ['signature', 'status', 'tests', 'first seen'],
    signatures
      .toSorted((a, b) => Number(a.known !== undefined) - Number(b.known !== undefined))
      .map((row) => [
        entriesOf(row).map(code),
        row.known === undefined ? { text: 'new', look: 'bad' } : `known: ${row.known}`,
        grouped(row.tests),
        seedsText(row),
      ]),
  );

function failureSections({ failures }: HuntReportData, linkTo: LinkTo): Section[] {
  const cards = simplestFirst(failures).map((one) =>
    failureCard(one, linkTo, failures.length === 1),
  );
  return cards.length > 0 ? [{ id: 'failures', title: 'Failures', cards }] : [];
}

function leadSections({ leads = [] }: HuntReportData): Section[] {
  return tableSection(
    { id: 'leads', title: 'Leads', notes: ['A correct system could also take these steps.'] },
    ['step', 'first seed', 'tests', 'continuations without harm'],
    leads.map(({ explanation, seed, tests, continuations }) => [
      explanation.split('\n').map((line) => code(line)),
      String(seed),
      grouped(tests),
      grouped(continuations),
    ]),
  );
}

function claimSections({ claims = [] }: HuntReportData): Section[] {
  const gaps: readonly Claim[] = gapsOfHunt(claims);
  return tableSection(
    { id: 'claims', title: 'Claims', notes: [claimsCaption] },
    claimHeads,
    [...new Set([...gaps, ...claims])].map((claim) => [
      claimTitle(claim),
      { text: statusText(claim, gaps), look: gaps.includes(claim) ? 'unsure' : undefined },
      evidenceText(claim),
    ]),
  );
}

/** `linkTo` makes the path of a failure's page relative to this report. */
export const huntSheet = (data: HuntReportData, linkTo: LinkTo): Sheet => ({
  valid: data.valid,
  setup: `hunt of ${data.system}, ${worlds[data.world ?? 'sim']}`,
  word: words[`${data.valid}`],
  headline: huntHeadline(data),
  warnings: [],
  findings: huntNotes(data),
  figures: dimensionsOf(data).map((one) => [coveredText(one), one.title]),
  sections: [
    ...failureSections(data, linkTo),
    ...signatureSections(data),
    ...leadSections(data),
    ...coverageSections(data),
    ...sourceSections(data),
    ...claimSections(data),
    ...seedSections(data),
  ],
  notes: [],
  command: undefined,
});

export const renderHunt = (data: HuntReportData, linkTo: LinkTo): string =>
  sheetHtml({ elsewhere: 'results.json', sheet: huntSheet(data, linkTo) });
