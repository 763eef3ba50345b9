/** Groups the failures of all nights by system and signature. */

import { hash } from 'node:crypto';
import { coarseSignature, withoutCaller } from '#packages/core/stable-text';
import type { FindingState, StoredFinding } from '#reports/store/types';
import { failureTitle } from '#reports/verdict/failure-title';
import type { Failure, Indexed, Tested } from './indexed.ts';
import { nightOf } from './nights.ts';

/** Eight hex digits, the same for the same failure in every store. */
export const fingerprintOf = (
  system: string,
  { by, name, signature = name }: Pick<Failure, 'by' | 'name' | 'signature'>,
): string => hash('sha256', JSON.stringify([system, by, signature]), 'hex').slice(0, 8);

/**
 * Assigns fingerprints to failures in order of time. A finding of an earlier release, with a
 * coarser signature or none, keeps its fingerprint and history: the first signature that fits
 * continues it.
 */
function fingerprinter(): (system: string, failure: Failure) => string {
  const assigned = new Map<string, string>();
  const continued = new Set<string>();
  return (system, { by, name, signature }) => {
    const own = fingerprintOf(system, { by, name, signature });
    const forms = signature ? [withoutCaller(signature), coarseSignature(signature)] : [];
    const older = [...forms, undefined]
      .map((one) => fingerprintOf(system, { by, name, signature: one }))
      .find((one) => !assigned.has(own) && assigned.has(one) && !continued.has(one));
    if (older !== undefined) continued.add(older);
    const fingerprint = assigned.get(older ?? own) ?? own;
    assigned.set(own, fingerprint);
    return fingerprint;
  };
}

/** The runs of one test of one system in one night. */
interface Sitting {
  ended: number;
  passed: number;
}

/** The tests in which a failure was seen in one night. */
interface Sighting {
  readonly night: string;
  readonly tests: Set<string>;
}

interface Seen {
  readonly system: string;
  /** In order of time, one for each night. */
  readonly sightings: Sighting[];
  newest: Failure;
  times: number;
}

/** By system and test, then by night. */
type Sittings = ReadonlyMap<string, ReadonlyMap<string, Sitting>>;

const keyOf = (system: string, test: string): string => JSON.stringify([system, test]);

function sittingsOf(all: readonly (readonly [string, Tested])[]): Sittings {
  const sittings = new Map<string, Map<string, Sitting>>();
  for (const [night, { system, test, ended, passed }] of all) {
    const key = keyOf(system, test);
    const nights = sittings.get(key) ?? new Map<string, Sitting>();
    const sitting = nights.get(night) ?? { ended: 0, passed: 0 };
    sitting.ended += ended;
    sitting.passed += passed;
    sittings.set(key, nights.set(night, sitting));
  }
  return sittings;
}

/**
 * Whether a failure was gone before a night: every test that last showed it has since passed at
 * least as often as it ran that night. A test that no longer runs is no evidence.
 */
function isGone(
  system: string,
  { night: last, tests }: Sighting,
  before: string,
  sittings: Sittings,
): boolean {
  return [...tests].every((test) => {
    const nights = sittings.get(keyOf(system, test)) ?? new Map<string, Sitting>();
    const later = [...nights].filter(([night]) => night > last && night < before);
    const passed = later.reduce((sum, [, sitting]) => sum + sitting.passed, 0);
    return passed >= (nights.get(last)?.ended ?? 1);
  });
}

const afterAll = '~';

function stateOf({ system, sightings }: Seen, latest: string, sittings: Sittings): FindingState {
  const [last, before] = sightings.toReversed();
  if (last === undefined) return 'open';
  if (last.night !== latest) return isGone(system, last, afterAll, sittings) ? 'gone' : 'open';
  if (before === undefined) return 'new';
  return isGone(system, before, latest, sittings) ? 'back' : 'known';
}

const order: readonly FindingState[] = ['new', 'back', 'known', 'open', 'gone'];

/**
 * `entries`: the newest first. A failure of a hunt that is also an entry of its own counts once.
 */
export function findingsOf(entries: readonly Indexed[], latest: string): readonly StoredFinding[] {
  const hunted = new Set(
    entries
      .filter(({ kind }) => kind === 'hunt')
      .flatMap(({ tested }) =>
        tested.flatMap(({ failures }) => failures.map(({ repro }) => repro)),
      ),
  );
  const all = entries
    .toReversed()
    .filter(({ kind, path }) => kind !== 'repro' || !hunted.has(path))
    .flatMap((entry) => entry.tested.map((one) => [nightOf(entry.startedMs), one] as const));
  const found = new Map<string, Seen>();
  const identify = fingerprinter();
  for (const [night, { system, test, failures }] of all) {
    for (const newest of failures) {
      const fingerprint = identify(system, newest);
      const seen = found.get(fingerprint) ?? { system, sightings: [], newest, times: 0 };
      if (seen.sightings.at(-1)?.night !== night) seen.sightings.push({ night, tests: new Set() });
      seen.sightings.at(-1)?.tests.add(test);
      found.set(fingerprint, Object.assign(seen, { newest, times: seen.times + 1 }));
    }
  }
  const sittings = sittingsOf(all);
  return [...found]
    .map(([fingerprint, seen]): StoredFinding => {
      const { newest, system, times, sightings } = seen;
      const last = sightings.at(-1);
      return {
        fingerprint,
        state: stateOf(seen, latest, sittings),
        system,
        title: failureTitle(newest),
        explanation: newest.explanation,
        ...(newest.signature !== undefined && { signature: newest.signature }),
        times,
        first: sightings[0]?.night ?? '',
        last: last?.night ?? '',
        tests: [...(last?.tests ?? [])],
        ...(newest.page === undefined ? {} : { report: newest.page }),
      };
    })
    .toSorted(
      (a, b) => order.indexOf(a.state) - order.indexOf(b.state) || (a.last < b.last ? 1 : -1),
    );
}
