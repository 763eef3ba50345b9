/**
 * The index of a store, cached in a file there. An entry is read again when one of its source files
 * has changed.
 */

import { readFileSync, realpathSync, statSync } from 'node:fs';
import { join, sep } from 'node:path';
import { dissentVersion } from '#packages/core/format';
import { isBeingWritten } from './entries.ts';
import type { Indexed } from './indexed.ts';
import { placesIn, refuseOther } from './places.ts';
import { type Stamp, StoreReader, stampOf } from './store-reader.ts';

/** Incremented when the reading of entries changes. */
const indexVersion = 3;

/** Hidden, so that nothing takes it for a run. */
export const indexFile = '.index.json';

/** An entry, and the files that it was read from. */
interface Kept {
  readonly stamps: Readonly<Record<string, Stamp>>;
  readonly entry: Indexed;
}

/** Entries between yields to the event loop. */
const readAtOnce = 50;

export interface StoreContents {
  /** The newest first. */
  readonly entries: readonly Indexed[];
  /** The paths that are not results, relative to the store, with the reason. */
  readonly odd: readonly { readonly path: string; readonly why: string }[];
}

export class StoreIndex {
  /** The store's real path. */
  readonly root: string;
  readonly #onProgress: ((read: number) => void) | undefined;
  #kept: ReadonlyMap<string, Kept>;
  #pages: ReadonlySet<string | undefined> = new Set();
  #reading: Promise<StoreContents> | undefined;

  /**
   * Throws BadInput when there is no such folder. `onProgress` gets how many entries had to be read
   * so far.
   */
  constructor(store: string, onProgress?: (read: number) => void) {
    refuseOther(store);
    this.root = realpathSync(store);
    this.#onProgress = onProgress;
    this.#kept = new Map(readIndex(this.root).map((kept) => [kept.entry.path, kept]));
  }

  /** Whether nothing is indexed yet. */
  get isNew(): boolean {
    return this.#kept.size === 0;
  }

  /** What is in the store now. */
  read(): Promise<StoreContents> {
    this.#reading ??= this.#read().finally(() => {
      this.#reading = undefined;
    });
    return this.#reading;
  }

  /** Whether a page belongs to an entry, as of the last `read`. */
  hasPage(path: string): boolean {
    const parts = path.split('/');
    return (
      this.#pages.has(path) || parts.some((_, i) => this.#kept.has(parts.slice(0, i + 1).join('/')))
    );
  }

  async #read(): Promise<StoreContents> {
    const kept = new Map<string, Kept>();
    const odd: { path: string; why: string }[] = [];
    let count = 0;
    const keep = (folder: string): boolean => {
      const path = folder.slice(this.root.length + 1).replaceAll(sep, '/');
      const before = this.#kept.get(path);
      const isKept = before !== undefined && isCurrent(this.root, before);
      if (isKept) kept.set(path, before);
      return isKept;
    };
    for (const place of placesIn(this.root, keep)) {
      if (place.kind === 'known' || (place.kind === 'repro' && keep(place.path))) continue;
      const reader = new StoreReader(this.root);
      const path = reader.nameOf(place.path);
      if (place.kind === 'odd') {
        odd.push({ path, why: place.why });
      } else {
        // Loaded lazily, because that takes longer than the rest of the start.
        const { readEntry } = await import('./read-entry.ts');
        kept.set(path, { entry: await readEntry(reader, place), stamps: reader.stamps });
        count += 1;
        if (count % readAtOnce === 0) {
          this.#onProgress?.(count);
          await new Promise((done) => setImmediate(done));
        }
      }
    }
    const hasChanged = count > 0 || kept.size !== this.#kept.size;
    this.#kept = kept;
    this.#pages = new Set([...kept.values()].map(({ entry }) => entry.report));
    if (hasChanged) await writeIndex(this.root, [...kept.values()]);
    const entries = [...kept.values()].map(({ entry }) => withState(this.root, entry));
    return {
      entries: entries.toSorted((a, b) => b.startedMs - a.startedMs || (a.path < b.path ? 1 : -1)),
      odd,
    };
  }
}

/** An unfinished batch may have new runs. */
function isCurrent(root: string, { stamps, entry }: Kept): boolean {
  if (entry.verdict === 'unfinished' && entry.kind !== 'run') return false;
  for (const path in stamps) {
    if (stampOf(`${root}/${path}`) !== stamps[path]) return false;
  }
  return true;
}

const withState = (root: string, entry: Indexed): Indexed =>
  entry.verdict === 'unfinished' && isBeingWritten(join(root, entry.path))
    ? { ...entry, verdict: 'running' }
    : entry;

/** Ties an index to one folder on one machine, so that a copied store cannot bring a forged one. */
const ownerOf = (root: string): string => `${dissentVersion} ${indexVersion} ${statSync(root).ino}`;

/** Empty if there is no usable index. */
function readIndex(root: string): readonly Kept[] {
  try {
    const { owner, entries } = JSON.parse(readFileSync(join(root, indexFile), 'utf8'));
    return owner === ownerOf(root) ? entries : [];
  } catch {
    return [];
  }
}

/** A read-only store is indexed again at each start. */
async function writeIndex(root: string, entries: readonly Kept[]): Promise<void> {
  const { writeWhole } = await import('../run/folder/folder.ts');
  try {
    writeWhole(root, indexFile, JSON.stringify({ owner: ownerOf(root), entries }));
  } catch {}
}
