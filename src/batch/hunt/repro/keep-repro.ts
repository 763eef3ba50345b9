/**
 * Writes repro files. Concurrent hunts never overwrite each other, and an unwritable folder falls
 * back to a temporary one.
 */

import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { HarnessFailure, messageOf } from '#packages/core/errors';
import { createFile, replaceFile } from '../../../run/folder/whole-files.ts';
import { type Repro, serializeRepro } from './repro.ts';

/** Where a repro was saved. */
export interface Kept {
  /** Path of the repro file. */
  readonly path: string;
  /** Why the file is elsewhere, unshrunk or missing. */
  readonly trouble?: string;
}

const nameOf = (stem: string, number: number): string =>
  `${stem}${number === 1 ? '' : `-${number}`}.repro.json`;

/**
 * Writes a new file; `stem` is its name without `.repro.json`. Never throws: `trouble` says if
 * nothing could be written.
 */
export function keepRepro(folder: string, stem: string, repro: Repro): Kept {
  const text = serializeRepro(repro);
  try {
    mkdirSync(folder, { recursive: true });
    return { path: writeNew(folder, stem, text) };
  } catch (error) {
    const trouble = `${folder} cannot be written (${messageOf(error)})`;
    try {
      const other = mkdtempSync(join(tmpdir(), 'dissent-found-'));
      return {
        path: writeNew(other, stem, text),
        trouble: `${trouble}: it is in ${other} instead`,
      };
    } catch (second) {
      return {
        path: join(folder, nameOf(stem, 1)),
        trouble: `${trouble}, nor can a folder in ${tmpdir()} (${messageOf(second)}): there is no repro file`,
      };
    }
  }
}

function writeNew(folder: string, stem: string, text: string): string {
  for (let number = 1; ; number += 1) {
    const path = join(folder, nameOf(stem, number));
    if (createFile(path, text)) return path;
  }
}

/**
 * Replaces a file atomically, so that it is a complete repro at every moment. Throws
 * HarnessFailure.
 */
export function overwrite(path: string, text: string): void {
  try {
    replaceFile(path, text);
  } catch (error) {
    throw new HarnessFailure(`cannot write ${path}: ${messageOf(error)}`, { cause: error });
  }
}

/**
 * Replaces the file with a smaller test. If an earlier hunt has saved an identical repro, it
 * deletes this file and returns that one. It never throws: on an error, the original stays.
 */
export function replaceRepro(kept: Kept, stem: string, repro: Repro): Kept {
  const text = serializeRepro(repro);
  const folder = dirname(kept.path);
  try {
    overwrite(kept.path, text);
    for (let number = 1; nameOf(stem, number) !== basename(kept.path); number += 1) {
      const earlier = join(folder, nameOf(stem, number));
      if (readIfThere(earlier) !== text) continue;
      rmSync(kept.path);
      return { ...kept, path: earlier };
    }
    return kept;
  } catch (error) {
    const trouble = `the smaller test could not be written (${messageOf(error)}): this one is as it was found`;
    return { trouble, ...kept };
  }
}

function readIfThere(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
}
