/**
 * Runs a test on a real cluster, returns its measured intervals (episodes), and deletes its folder.
 */

import { rmSync } from 'node:fs';
import { type Episode, episodesOf, faultFreeEpisode } from '#packages/core/metrics/episodes';
import { evidenceOf, readRecorded } from '#src/run/folder/recorded';
import { runTest } from '#src/run/run-test';
import type { TestSpec } from '#src/run/spec/spec';

export async function realEpisodes(spec: TestSpec, store: string): Promise<readonly Episode[]> {
  const { folder } = await runTest(spec, { store });
  const evidence = await evidenceOf(await readRecorded(folder));
  rmSync(folder, { recursive: true });
  return episodesOf(evidence).concat(faultFreeEpisode(evidence) ?? []);
}
