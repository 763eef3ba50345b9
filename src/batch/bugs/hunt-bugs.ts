/** Lets a hunt's terminal and report count bugs as campaigns and the store's index do. */

import type { HuntSummary } from '#reports/hunt/types';
import type { HuntFailure, HuntResult } from '../formats/hunt-result.ts';
import { groupedByBug } from './records.ts';
import { testedInHunt } from './sightings-of.ts';

/**
 * Returns the result with one failure per bug. A hunt may have saved a symptom before it found the
 * cause, and such a repro is listed in `alsoSaved` of the failure that is closest to the cause.
 */
export function byBug(result: HuntResult): Omit<HuntResult, 'failures'> & HuntSummary {
  const tested = testedInHunt(result, [], { file: (path) => path, page: () => undefined });
  const saved = new Map(result.failures.map((failure, at) => [tested.failures[at], failure]));
  const failures = groupedByBug({ ...tested, failures: tested.failures.slice(0, saved.size) })
    .map((group) => group.map((sighting) => saved.get(sighting) as HuntFailure))
    // An open bug of the project must not hide a new repro.
    .flatMap((group) => [...Map.groupBy(group, ({ open }) => open === true).values()])
    .flatMap(([main, ...alsoSaved]) => (main ? { ...main, alsoSaved } : []));
  return { ...result, failures };
}
