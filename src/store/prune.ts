/**
 * Removes results by age, count, size or verdict. The newest failure of each kind, results in
 * progress and campaigns with open bugs always stay.
 */

import { existsSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { upFrom } from '#packages/core/ancestors';
import { openRepros } from '../batch/chaos/open-repros.ts';
import { campaignsIn } from '../batch/formats/earlier-campaigns.ts';
import { pointLatest } from '../run/folder/folder.ts';
import { pathsOf, type StoredVerdict, type StoreEntry, storeEntries } from './entries.ts';

export interface PruneRules {
  /** The number of newest entries to keep. */
  readonly keep?: number;
  /** Younger entries stay. */
  readonly keepDays?: number;
  /** The oldest entries are removed until the store fits. */
  readonly maxBytes?: number;
  /** Only these may be removed. Default: all. */
  readonly verdicts?: readonly StoredVerdict[];
}

const dayMs = 86_400_000;

const isFailure = ({ verdict }: StoreEntry): boolean =>
  verdict === 'violation' || verdict === 'not-recovered';

/**
 * The entries that the rules remove, oldest first. `entries` are newest first, as `storeEntries`
 * returns them.
 */
function removable(
  entries: readonly StoreEntry[],
  { keep, keepDays, maxBytes, verdicts }: PruneRules,
  needed: ReadonlySet<StoreEntry>,
  nowMs = Date.now(),
): readonly StoreEntry[] {
  const failures = new Map(
    entries
      .filter(isFailure)
      .toReversed()
      .map((one) => [one.kind, one]),
  );
  const asked = entries.filter(({ verdict }) => verdicts?.includes(verdict) ?? true);
  const newest = new Set(asked.slice(0, keep ?? 0));
  const mayGo = asked.filter(
    (entry) => failures.get(entry.kind) !== entry && !entry.isBeingWritten && !needed.has(entry),
  );
  const isKept = (entry: StoreEntry): boolean =>
    newest.has(entry) || (keepDays !== undefined && nowMs - entry.startedMs < keepDays * dayMs);
  const hasNoOther = keep === undefined && keepDays === undefined && maxBytes !== undefined;
  const goes = new Set(hasNoOther ? [] : mayGo.filter((entry) => !isKept(entry)));
  let bytes = entries.reduce((sum, entry) => sum + (goes.has(entry) ? 0 : entry.bytes), 0);
  for (const entry of mayGo.toReversed()) {
    if (maxBytes === undefined || bytes <= maxBytes) break;
    if (goes.has(entry)) continue;
    goes.add(entry);
    bytes -= entry.bytes;
  }
  return [...goes].toSorted((a, b) => a.startedMs - b.startedMs);
}

/** The entries that hold or record a repro which later campaigns must replay. */
function withOpenBugs(entries: readonly StoreEntry[]): ReadonlySet<StoreEntry> {
  const open = openRepros(campaignsIn(entries.map(({ path }) => resolve(path))));
  const folders = new Set(
    open.flatMap(({ found, recordedIn }) => [...upFrom(found.repro), ...recordedIn]),
  );
  return new Set(entries.filter(({ path }) => folders.has(resolve(path))));
}

export interface Pruned {
  readonly removed: readonly StoreEntry[];
  readonly stayed: readonly StoreEntry[];
  /** The entries that stayed only for their open bugs. */
  readonly open: readonly StoreEntry[];
  /** The entries that could not be removed. */
  readonly failed: readonly { readonly path: string; readonly reason: string }[];
}

/** Throws BadInput when there is no such store. With `dryRun` nothing is removed. */
export function prune(store: string, rules: PruneRules, dryRun = false): Pruned {
  const entries = storeEntries(store);
  const failed: { path: string; reason: string }[] = [];
  const gone = new Set<StoreEntry>();
  const needed = withOpenBugs(entries);
  const open = removable(entries, rules, new Set()).filter((entry) => needed.has(entry));
  for (const entry of removable(entries, rules, needed)) {
    try {
      if (!dryRun) {
        for (const path of pathsOf(entry)) rmSync(path, { recursive: true, force: true });
      }
      gone.add(entry);
    } catch (error) {
      // `rmSync` prefixes the name of the error, and does not know all names.
      failed.push({
        path: entry.path,
        reason: (error as Error).message.replace(/^, Unknown error: /, ''),
      });
    }
  }
  const stayed = entries.filter((entry) => !gone.has(entry));
  if (!dryRun && !existsSync(join(store, 'latest'))) {
    const newest = stayed.find(({ kind }) => kind !== 'repro');
    pointLatest(store, newest?.path);
  }
  return { removed: [...gone], stayed, open, failed };
}
