/** Loads a repro file with its custom parts, and writes its page. */

import { existsSync } from 'node:fs';
import { renderHtml } from '#reports/kit/html';
import { replaceFile } from '../../../run/folder/whole-files.ts';
import { withDefaults } from '../../../run/spec/build-spec.ts';
import { loadParts } from '../../../run/spec/parts.ts';
import { explain } from './explain.ts';
import { type Repro, readRepro, replayCommand } from './repro.ts';
import { pageOf } from './repro-page.ts';

/**
 * Loads the user's files that a repro names, and returns it with the option defaults that they
 * define.
 */
export async function withCustomParts(repro: Repro, path: string): Promise<Repro> {
  await loadParts(repro.spec);
  return { ...repro, spec: withDefaults(repro.spec, path) };
}

/**
 * Writes the page of a simulated repro for `dissent report`, and returns its path. An existing page
 * is kept if the replay differs. Returns undefined for a real repro, whose page only its hunt can
 * write.
 */
export async function renderRepro(path: string): Promise<string | undefined> {
  const repro = readRepro(path);
  if (repro.traceHash === undefined) return undefined;
  const data = await explain(await withCustomParts(repro, path), replayCommand(path));
  // Once the code has changed, the existing page is the only record of the failure.
  const isKept = data.test.warning !== undefined && existsSync(pageOf(path));
  if (!isKept) replaceFile(pageOf(path), renderHtml(data));
  return pageOf(path);
}
