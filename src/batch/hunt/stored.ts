/** Reads the partial result of a hunt that was interrupted or killed. */

import { BadInput } from '#packages/core/errors';
import {
  type HuntResult,
  huntCountsSchema,
  huntIdentitySchema,
  noCounts,
  resultOf,
  sumOf,
} from '../formats/hunt-result.ts';
import { readHead, storedResults } from '../results-file.ts';

/**
 * Sums up the results that an interrupted hunt has stored. Throws BadInput if the folder has no
 * results of a hunt.
 */
export async function unfinishedHunt(folder: string): Promise<HuntResult> {
  const { asked, programDigest } = await readHead(folder);
  const identity = huntIdentitySchema.safeParse(asked);
  if (!identity.success) {
    throw new BadInput(
      `${folder} has no results of a hunt.\nnext: \`dissent chaos merge\` takes the folders of campaigns`,
    );
  }
  let [counts, seconds] = [noCounts, 0];
  for await (const line of storedResults(folder, huntCountsSchema)) {
    counts = sumOf(counts, line.result);
    seconds = line.seconds;
  }
  return resultOf(identity.data, counts, { seconds, interrupted: true, programDigest });
}
