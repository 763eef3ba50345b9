/** What a hunt has not tested and how to reach it, and then briefly what it has. */

import { type Claim, isExcused, isMissed } from '#packages/core/claim';
import { excusesOf, excuseTable, excuseText } from '#packages/core/excuse';
import { claimTitle, evidenceText } from '../kit/claim-text.ts';
import { plain, shorten } from '../kit/text.ts';
import { coveredText, dimensionsOf, omittedTexts, situationsTitle } from './coverage.ts';
import { electionTexts, invariantTexts } from './depth.ts';
import type { HuntSummary } from './types.ts';

/** The report has the whole lists. */
const listLengthMax = 130;
const untestedLinesMin = 4;

function listed(values: readonly string[]): string {
  let length = 0;
  const shown = values
    .map((value) => shorten(plain(value), listLengthMax))
    .filter((value) => {
      length += value.length;
      return length <= listLengthMax;
    });
  const separator = shown.some((value) => value.includes(',')) ? '; ' : ', ';
  const more = values.length > shown.length ? `, and ${values.length - shown.length} more` : '';
  return shown.join(separator) + more;
}

/** One line for each remedy. The cause of a missed situation is its title. */
function missedTexts(claims: readonly Claim[]): string[] {
  const rows = claims
    .filter(isMissed)
    .filter((one) => !isExcused(one))
    .map((one) =>
      one.kind === 'scenario'
        ? { what: one.observation.cause, how: one.observation.remedy }
        : { what: claimTitle(one), how: evidenceText(one) },
    );
  return [...Map.groupBy(rows, ({ how }) => how)].map(
    ([how, same]) => `${listed(same.map(({ what }) => what))}: ${how}`,
  );
}

/** Each may hide a bug, so none is cut for room. */
function excusedTexts(claims: readonly Claim[]): string[] {
  const rows = claims.flatMap(({ name, observation }) =>
    excusesOf(observation).map((one) => ({
      name,
      why: `${excuseText(one)}; ${excuseTable[one.name].remedy}`,
    })),
  );
  return [...Map.groupBy(rows, ({ why }) => why)].map(
    ([why, same]) => `${same.map(({ name }) => name).join(', ')}: ${why}`,
  );
}

const untestedTexts = (result: HuntSummary): string[] => [
  ...omittedTexts(result).map((text) => `faults ${text}`),
  ...invariantTexts(result),
  ...missedTexts(result.claims ?? []),
  ...dimensionsOf(result)
    .filter(({ title, untested }) => title !== situationsTitle && untested.length > 0)
    .map(({ title, untested }) => `${title} that need more tests: ${listed(untested)}`),
];

function testedTexts(result: HuntSummary): string[] {
  const properties = (result.claims ?? [])
    .filter((one) => ['checker', 'invariant'].includes(one.kind) && !isMissed(one))
    .toSorted((a, b) => b.tests - a.tests)
    .map(({ name }) => name);
  const shares = dimensionsOf(result).map((one) => `${coveredText(one)} ${one.title}`);
  return [
    shares.join(', '),
    properties.length > 0 ? `properties: ${listed(properties)}` : '',
    electionTexts(result).join('; '),
  ].filter(Boolean);
}

const section = (heading: string, texts: readonly string[]): string[] =>
  texts.length === 0 ? [] : [heading, ...texts.map((text) => `  ${plain(text)}`)];

export function coverageLines(result: HuntSummary, linesMax: number): string[] {
  const tested = section('tested:', testedTexts(result));
  const excused = section('excused, and so not tested:', excusedTexts(result.claims ?? []));
  // What more tests cannot reach comes first.
  const rank = (text: string): number => Number(text.includes(' more tests'));
  const untested = untestedTexts(result).sort((a, b) => rank(a) - rank(b));
  const room = Math.max(untestedLinesMin, linesMax - excused.length - tested.length - 1);
  if (untested.length > room)
    untested.splice(room - 1, Infinity, `and ${untested.length - room + 1} more in the report`);
  return [...excused, ...section('not tested:', untested), ...tested];
}
