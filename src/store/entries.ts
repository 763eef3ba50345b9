/**
 * Lists the results in a store, with their time, system, verdict and size. Only the beginnings of
 * files are read, so that thousands of runs take a second or two.
 */

import { lstatSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { upFrom } from '#packages/core/ancestors';
import { exitCodes } from '#packages/core/errors';
import { getOrCreate } from '#packages/core/maps';
import type { IsolationTable } from '#reports/isolation/types';
import type { StoredKind } from '#reports/store/types';
import { exitCodeOf } from '../batch/chaos/outcome.ts';
import { campaignFile, isolationFile, resultsFile, resumingFile } from '../batch/file-names.ts';
import { readCampaign } from '../batch/formats/merge-campaigns.ts';
import { pageOf } from '../batch/hunt/repro/repro-page.ts';
import { beginningOf } from '../run/folder/beginning.ts';
import { runFiles } from '../run/folder/run-files.ts';
import { resultKinds } from './kinds.ts';
import {
  type FolderKind,
  type FolderPlace,
  folderKind,
  itemsOf,
  placesIn,
  type ReproPlace,
} from './places.ts';
import { startOf } from './start-time.ts';

/** `unfinished`: it ended before it was analyzed. */
export const storedVerdicts = [
  'valid',
  'violation',
  'not-recovered',
  'unknown',
  'unfinished',
] as const;
export type StoredVerdict = (typeof storedVerdicts)[number];

export interface StoreEntry {
  readonly kind: StoredKind;
  /** Its folder, or the repro file. */
  readonly path: string;
  /** When it began, ms since 1970. */
  readonly startedMs: number;
  /** One or more names; empty if unknown. */
  readonly system: string;
  readonly verdict: StoredVerdict;
  readonly bytes: number;
  /** It or its batch has not ended, and something was written to it within the last hour. */
  readonly isBeingWritten: boolean;
}

/** A run writes all the time; only a checker may be silent for long. */
const silentMs = 3_600_000;

/** All entries, the newest first. Throws BadInput when there is no such folder. */
export function storeEntries(store: string, nowMs = Date.now()): readonly StoreEntry[] {
  const entries = placesIn(store).flatMap((place): StoreEntry[] => {
    if (place.kind === 'odd' || place.kind === 'known') return [];
    return [place.kind === 'repro' ? reproEntry(place) : folderEntry(place, nowMs)];
  });
  const isInBatch = partOfRunningBatch(store, entries, nowMs);
  return entries
    .map((entry) => (isInBatch(entry) ? { ...entry, isBeingWritten: true } : entry))
    .toSorted((a, b) => b.startedMs - a.startedMs || (a.path < b.path ? 1 : -1));
}

/**
 * Some parts of a batch in progress are listed by themselves: a hunt's repros and runs lie outside
 * its folder, and the folder of a replay is recognized only at its end.
 */
function partOfRunningBatch(store: string, entries: readonly StoreEntry[], nowMs: number) {
  const hunts = entries.filter((entry) => entry.kind === 'hunt' && entry.isBeingWritten);
  const isRecent = new Map<string, boolean>();
  return ({ kind, path, startedMs }: StoreEntry): boolean => {
    if (kind !== 'repro' && kind !== 'run') return false;
    const above = upFrom(dirname(path));
    const batch = above.find((one) => one.length > store.length && startOf(one) !== undefined);
    if (batch !== undefined)
      return getOrCreate(isRecent, batch, () => isBeingWritten(batch, nowMs));
    return hunts.some((hunt) => {
      const out = dirname(dirname(hunt.path));
      return (
        startedMs >= hunt.startedMs && (dirname(path) === out || above.includes(join(out, 'runs')))
      );
    });
  };
}

/**
 * Expands each folder that several machines have written to into its results of this kind. Other
 * paths are unchanged.
 */
export const foldersOf = (paths: readonly string[], kind: FolderKind): readonly string[] =>
  paths.flatMap((path) => {
    if (!lstatSync(path, { throwIfNoEntry: false })?.isDirectory()) return [path];
    if (folderKind(path) !== undefined) return [path];
    const found = storeEntries(path).filter((entry) => entry.kind === kind);
    return found.length === 0 ? [path] : found.map((entry) => entry.path);
  });

function folderEntry({ kind, path: folder, files }: FolderPlace, nowMs: number): StoreEntry {
  const { bytes, writtenMs } = sizeOf(folder);
  const isFinished = files.has(resultKinds[kind].document ? runFiles.report : runFiles.results);
  return {
    kind,
    path: folder,
    startedMs: startOf(folder) ?? writtenMs,
    system: systemOf(kind, folder),
    verdict: isFinished ? verdictOf(kind, folder) : 'unfinished',
    bytes,
    isBeingWritten: (!isFinished || files.has(resumingFile)) && nowMs - writtenMs < silentMs,
  };
}

function reproEntry({ path, files }: ReproPlace): StoreEntry {
  const page = pageOf(path);
  const own = lstatSync(path);
  const pageBytes = files.has(basename(page)) ? lstatSync(page).size : 0;
  // The failure comes after the operations, which may be many.
  const text = readFileSync(path, 'utf8');
  return {
    kind: 'repro',
    path,
    startedMs: own.mtimeMs,
    system: textField(text, 'system') ?? '',
    verdict: textField(text, 'by') === 'liveness' ? 'not-recovered' : 'violation',
    bytes: own.size + pageBytes,
    isBeingWritten: false,
  };
}

/** Of a folder without a verdict: whether something was written to it within the last hour. */
export const isBeingWritten = (folder: string, nowMs = Date.now()): boolean =>
  nowMs - sizeOf(folder).writtenMs < silentMs;

/** Its total size, and its latest modification time. */
function sizeOf(folder: string): { readonly bytes: number; readonly writtenMs: number } {
  let [bytes, writtenMs] = [0, 0];
  for (const item of itemsOf(folder)) {
    const path = join(folder, item.name);
    const one = item.isDirectory() ? sizeOf(path) : fileSize(path);
    bytes += one.bytes;
    writtenMs = Math.max(writtenMs, one.writtenMs);
  }
  return { bytes, writtenMs };
}

function fileSize(path: string): { readonly bytes: number; readonly writtenMs: number } {
  const found = lstatSync(path, { throwIfNoEntry: false });
  return { bytes: found?.size ?? 0, writtenMs: found?.mtimeMs ?? 0 };
}

function systemOf(kind: FolderKind, folder: string): string {
  if (kind === 'run') return textField(beginningOf(join(folder, runFiles.spec)), 'system') ?? '';
  if (kind === 'hunt') {
    return /"system":"([^"]*)"/.exec(beginningOf(join(folder, resultsFile)))?.[1] ?? '';
  }
  const file = join(folder, resultKinds[kind].document ?? runFiles.results);
  if (kind === 'sweep' || kind === 'isolation') return textField(beginningOf(file), 'system') ?? '';
  const systems = /"systems": \[([^\]]*)\]/.exec(beginningOf(file))?.[1] ?? '';
  return [...systems.matchAll(/"((?:[^"\\]|\\.)*)"/g)].map(([, name]) => name).join(', ');
}

const verdictsByCode: Readonly<Record<number, StoredVerdict>> = {
  [exitCodes.valid]: 'valid',
  [exitCodes.violation]: 'violation',
  [exitCodes.notRecovered]: 'not-recovered',
};

export const verdictOfCode = (exitCode: number): StoredVerdict =>
  verdictsByCode[exitCode] ?? 'unknown';

function verdictOf(kind: FolderKind, folder: string): StoredVerdict {
  if (kind === 'campaign') return campaignVerdict(join(folder, campaignFile));
  if (kind === 'isolation') return isolationVerdict(join(folder, isolationFile));
  const text = beginningOf(join(folder, resultKinds[kind].document ?? runFiles.results));
  const code = /^ {2}"exitCode": (\d+)/m.exec(text)?.[1];
  if (code !== undefined) return verdictOfCode(Number(code));
  const valid = /^ {2}"valid": (\w+)/m.exec(text)?.[1];
  if (valid === 'true') return 'valid';
  return valid === 'false' ? 'violation' : 'unknown';
}

/** The verdict with which the campaign has ended. It depends on the whole file. */
function campaignVerdict(file: string): StoredVerdict {
  try {
    return verdictOfCode(exitCodeOf(readCampaign(file).campaign));
  } catch {
    return 'unknown';
  }
}

/** The worst verdict of its levels. Witnesses lie between them, so the whole file is read. */
function isolationVerdict(file: string): StoredVerdict {
  try {
    const { levels }: IsolationTable = JSON.parse(readFileSync(file, 'utf8'));
    if (levels.some(({ valid }) => valid === false)) return 'violation';
    return levels.every(({ valid }) => valid === true) ? 'valid' : 'unknown';
  } catch {
    return 'unknown';
  }
}

/** The first field of this name in a document that Dissent wrote. */
function textField(text: string, name: string): string | undefined {
  const value = new RegExp(`^ +"${name}": ("(?:[^"\\\\]|\\\\.)*")`, 'm').exec(text)?.[1];
  return value === undefined ? undefined : String(JSON.parse(value));
}

/** Paths that belong to an entry: a repro file has a page beside it. */
export const pathsOf = ({ kind, path }: StoreEntry): readonly string[] =>
  kind === 'repro' ? [path, pageOf(path)] : [path];
