/** What a hunt has excused, not tested and tested, in a few lines for a terminal. */

import { isMissed } from '#packages/core/claim';
import {
  excusesOf,
  excuseTable,
  excuseText,
  needsDeclaration,
  sumOfExcuses,
} from '#packages/core/excuse';
import { plain, plural } from '../kit/text.ts';
import { coveredText, dimensionsOf } from './coverage.ts';
import { listed } from './listed.ts';
import type { HuntSummary } from './types.ts';
import { untestedTexts } from './untested.ts';

const shownMax = 3;
const excusesMax = 3;

/** Each may hide a bug, so all are named. */
export function excusedLines({ claims = [] }: HuntSummary): string[] {
  // The verdict states those that prevent a pass.
  const excuses = sumOfExcuses(claims.flatMap(({ observation }) => excusesOf(observation))).filter(
    (one) => !needsDeclaration(one),
  );
  const rest = excuses.splice(excuses.length > excusesMax ? excusesMax - 1 : excusesMax);
  const lines = excuses.map((one) => {
    const names = claims
      .filter(({ observation }) => excusesOf(observation).some(({ name }) => name === one.name))
      .map(({ name }) => name);
    return `excused ${listed(names)}: ${excuseText(one)}; ${excuseTable[one.name].remedy}`;
  });
  if (rest.length > 0) lines.push(`more excuses: ${rest.map(({ name }) => name).join(', ')}`);
  return lines.map(plain);
}

function testedText(result: HuntSummary): string {
  const properties = (result.claims ?? []).filter(
    (one) => ['checker', 'invariant'].includes(one.kind) && !isMissed(one),
  );
  return [
    ...(properties.length > 0 ? [plural(properties.length, 'property', 'properties')] : []),
    ...dimensionsOf(result)
      .slice(0, shownMax)
      .map((one) => `${coveredText(one)} ${one.title}`),
  ].join(', ');
}

export function coverageLines(result: HuntSummary): string[] {
  const untested = untestedTexts(result, listed);
  const more = untested.length - shownMax;
  const tested = testedText(result);
  return [
    ...(untested.length > 0
      ? [`not tested${more > 0 ? ` (${more} more in the report)` : ''}:`]
      : []),
    ...untested.slice(0, shownMax).map((text) => `  ${plain(text)}`),
    ...(tested === '' ? [] : [`tested: ${tested}`]),
  ];
}
