/** From the index of a store to what its page shows. */

import { basename } from 'node:path';
import type { Bug } from '#reports/bugs/types';
import type { StorePageData, SystemTrend, TimedRow, TrendPoint } from '#reports/store/types';
import { signaturesIn } from '../batch/bugs/cause.ts';
import { bugsOf } from '../batch/bugs/records.ts';
import { failedTests, type Tested } from '../batch/bugs/sighting.ts';
import { type Indexed, typedPath } from './indexed.ts';
import { localTime, nightOf } from './nights.ts';
import type { StoreContents } from './store-index.ts';

function pointOf(night: string, tests: readonly Tested[]): TrendPoint {
  const sum = (of: (one: Tested) => number): number =>
    tests.reduce((total, one) => total + of(one), 0);
  const ofMs = sum(({ service }) => service?.ofMs ?? 0);
  const lostMs = sum(({ service }) => service?.lostMs ?? 0);
  return {
    night,
    runs: sum(({ ended, ran = ended }) => ran),
    failed: sum(({ failures }) => failedTests(failures)),
    lostPerMinute: ofMs === 0 ? null : (60 * lostMs) / ofMs,
  };
}

/** Counts the tests of each conclusive run or hunt. Repro files belong to hunts. */
function trendsOf(entries: readonly Indexed[]): readonly SystemTrend[] {
  const systems = new Map<string, Map<string, Tested[]>>();
  for (const { kind, startedMs, tested } of entries) {
    if (kind === 'repro') continue;
    const night = nightOf(startedMs);
    for (const one of tested.filter(({ ended }) => ended > 0)) {
      const nights = systems.get(one.system) ?? new Map<string, Tested[]>();
      const tests = nights.get(night) ?? [];
      tests.push(one);
      systems.set(one.system, nights.set(night, tests));
    }
  }
  return [...systems]
    .map(([system, nights]) => ({
      system,
      points: [...nights]
        .map(([night, tests]) => pointOf(night, tests))
        .toSorted((a, b) => (a.night < b.night ? -1 : 1)),
    }))
    .toSorted((a, b) => (a.system < b.system ? -1 : 1));
}

/** `entries` has the newest first. A hunt's repro, which is also an entry, counts once. */
function bugsIn(entries: readonly Indexed[], latest: string, store: string): Bug[] {
  const hunted = new Set(
    entries
      .filter(({ kind }) => kind === 'hunt')
      .flatMap(({ tested }) =>
        tested.flatMap(({ failures }) => failures.map(({ repro = '' }) => basename(repro))),
      ),
  );
  const results = entries
    .filter(({ kind, path }) => kind !== 'repro' || !hunted.has(basename(path)))
    .map((one) => ({
      ...one,
      at: new Date(one.startedMs).toISOString(),
      night: nightOf(one.startedMs),
    }));
  return bugsOf(results.reverse(), latest).map((bug) =>
    bug.repro === undefined ? bug : { ...bug, repro: typedPath(store, bug.repro) },
  );
}

export interface Placement {
  /** The store, as it was named. */
  readonly store: string;
  /** The prefix of links into the store. */
  readonly base: string;
  readonly isServed: boolean;
}

export function storePageOf(
  { entries, odd }: StoreContents,
  { store, base, isServed }: Placement,
  nowMs = Date.now(),
): StorePageData {
  // A campaign shows its first results while it runs.
  const told = entries.filter(({ verdict, tested }) => verdict !== 'running' || tested.length > 0);
  const nights = [...new Set(told.map(({ startedMs }) => nightOf(startedMs)))].toSorted();
  const latest = nights.at(-1) ?? '';
  return {
    version: 1,
    store,
    readAt: localTime(nowMs),
    base,
    isServed,
    nights,
    rows: entries.map((entry): TimedRow => {
      const { replayed: _, version: __, isMerged: ___, testDigest: ____, ...shown } = entry;
      const { tested, startedMs, ...row } = shown;
      const signatures = [
        ...new Set(tested.flatMap(({ failures }) => failures.flatMap(signaturesIn))),
      ];
      return { ...row, signatures, time: localTime(startedMs), night: nightOf(startedMs) };
    }),
    bugs: bugsIn(entries, latest, store),
    trends: trendsOf(entries),
    odd,
  };
}
