/** Reads what a hunt or a campaign says about bugs. */

import { exitCodes } from '#packages/core/errors';
import { needsFaults, parseSignature } from '#packages/core/failure-identity';
import { evidenceOf, reproSize } from '#reports/hunt/failure-lines';
import type { SignatureRow } from '#reports/hunt/types';
import { worldInWords } from '#reports/kit/setup-text';
import { withoutNumbers } from '../../run/analyze/verdict.ts';
import { wasDeleted } from '../chaos/open-repros.ts';
import { shrinkingSaid } from '../chaos/repro.ts';
import type { Campaign, CampaignRun } from '../formats/campaign.ts';
import type { HuntResult } from '../formats/hunt-result.ts';
import { pageOf } from '../hunt/repro/repro-page.ts';
import type { Sighting, Tested, TestResult } from './sighting.ts';

/**
 * Turns the paths that a result has stored into those that identify its files among all results.
 */
export interface Locator {
  file(path: string): string;
  /** Returns undefined if the page does not exist. */
  page(path: string): string | undefined;
}

/** Identifies a test across nights. */
export const testInWords = (
  workload: string,
  world: string | undefined,
  faults: readonly string[],
): string =>
  [
    workload,
    worldInWords(world),
    ...(faults.length === 0 ? ['no faults'] : faults.toSorted()),
  ].join(', ');

/**
 * The other signatures of the first tests that showed this one. A crash or an assertion in the same
 * test is more likely a second bug.
 */
function companionsOf(row: SignatureRow | undefined, rows: readonly SignatureRow[]): string[] {
  return rows
    .filter((other) => other !== row && (other.known === undefined) === (row?.known === undefined))
    .filter(({ seeds }) => seeds.some((seed) => row?.seeds.includes(seed)))
    .flatMap(({ signature }) => (needsFaults(parseSignature(signature)) ? signature : []));
}

/** Known failures are only counted: they have no repro, and no evidence. */
const knownIn = (rows: readonly SignatureRow[]): Sighting[] =>
  rows
    .filter(({ known }) => known !== undefined)
    .map((row) => ({
      by: 'checker',
      name: row.signature,
      headline: row.signature,
      explanation: '',
      signature: row.signature,
      symptoms: companionsOf(row, rows),
      tests: row.tests,
      known: row.known,
    }));

/** `faults` names the fault kinds or the group that the hunt was given. */
export function testedInHunt(
  result: HuntResult,
  faults: readonly string[],
  locate: Locator,
): Tested {
  const { system, asked, runs, undecided, idle, failures, world, signatures: rows = [] } = result;
  const ended = Math.max(failures.length, runs - undecided - idle);
  const saved = failures.map((failure): Sighting => {
    const { by, invariant, explanation, headline, repro, faultKinds, unshrunk } = failure;
    const [signature, ...symptoms] = failure.signatures ?? [];
    const row = rows.find((one) => one.signature === signature && one.known === undefined);
    // Its own symptoms decide its cause, so another test's invariant must not come before them.
    const others = by === 'invariant' ? companionsOf(row, rows) : [];
    return {
      by,
      name: invariant,
      explanation,
      headline,
      evidence: [...evidenceOf(failure), `Seed ${failure.seed}: ${reproSize(failure)}.`],
      signature,
      symptoms: [...symptoms, ...others],
      needs: unshrunk ? undefined : faultKinds,
      tests: Math.max(1, row?.tests ?? 0),
      ...(repro !== '' && { repro: locate.file(repro), page: locate.page(pageOf(repro)) }),
    };
  });
  return {
    system,
    test: testInWords(`hunt of ${asked.workload ?? 'any workload'}`, world ?? 'sim', faults),
    ran: runs,
    ended,
    // A muted failure has not gone away, so such a hunt is no evidence of a fix.
    passed: rows.length === 0 ? ended - failures.length : 0,
    failures: [...saved, ...knownIn(rows)],
  };
}

function sightingOfRun(run: CampaignRun, locate: Locator): Sighting {
  const { exitCode, reasons, headline, signatures = [], repro = run.folder, folder } = run;
  const fresh = signatures.filter(({ known }) => known === undefined);
  const [explanation = 'no reason is recorded'] = reasons;
  return {
    by: exitCode === exitCodes.notRecovered ? 'liveness' : 'checker',
    name: withoutNumbers(explanation),
    explanation,
    headline: headline ?? explanation,
    evidence: [...reasons, `Seed ${[run.seed, shrinkingSaid(run) ?? []].flat().join(': ')}.`],
    signature: fresh[0]?.signature,
    symptoms: fresh.slice(1).map(({ signature }) => signature),
    needs: run.shrunk && fresh[0]?.faultSets?.[0],
    repro: repro && locate.file(repro),
    page: folder && locate.page(`${folder}/report.html`),
  };
}

function testedInRun(run: CampaignRun, locate: Locator): Tested {
  const { system, exitCode, signatures = [] } = run;
  const hasFailed = exitCode === exitCodes.violation || exitCode === exitCodes.notRecovered;
  const ofMs = run.seconds * 1000;
  return {
    system,
    test: testInWords(`${run.workload} in a campaign`, 'real', [run.group]),
    ran: 1,
    ended: Number(hasFailed || exitCode === exitCodes.valid),
    passed: Number(exitCode === exitCodes.valid),
    failures: [
      ...(hasFailed && !run.known ? [sightingOfRun(run, locate)] : []),
      ...knownIn(signatures),
    ],
    service: { ofMs, lostMs: (1 - run.availability) * ofMs },
  };
}

/** A campaign is a night of its own, unless the caller renames it. */
export function resultOfCampaign(campaign: Campaign, locate: Locator): TestResult {
  const { startedAt, programDigest, runs, hunts, replayed = [] } = campaign;
  return {
    at: startedAt,
    night: startedAt,
    isMerged: campaign.merged,
    testDigest: campaign.testDigest,
    ...(programDigest && { version: programDigest }),
    tested: [
      ...hunts.map(({ group, result }) => testedInHunt(result, [group], locate)),
      ...runs.map((run) => testedInRun(run, locate)),
    ],
    replayed: replayed.map((one) => ({
      ...one,
      repro: locate.file(one.repro),
      isDeleted: wasDeleted(one),
    })),
  };
}
