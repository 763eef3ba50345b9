/** Finds the list in which an envelope holds its messages, whatever its name. */

import { partsOf, wholeContent } from '../../../system-kind/messages/batch.ts';
import { fieldsIn } from '../../../system-kind/messages/values.ts';
import { spreadOf } from './columns.ts';
import type { Recorded } from './recording.ts';
import { sampleOf, typesOf } from './samples.ts';

/** Returns the recorded messages, with each batch at this path replaced by its parts. */
export const withoutBatches = (
  messages: readonly Recorded[],
  path: string | undefined,
): Recorded[] =>
  messages.flatMap(
    (one) => partsOf(one.message, path)?.map((message) => ({ ...one, message })) ?? one,
  );

/**
 * Returns the paths of the lists whose items have several types. The entries of a log may have
 * types too, so only a mapping of the items shows that a list is a batch.
 */
export function typedListsIn(messages: readonly Recorded[]): string[] {
  const paths = new Set([wholeContent]);
  const examples = spreadOf(messages);
  for (const { message } of examples)
    for (const [path, value] of fieldsIn(message.fields))
      if (Array.isArray(value) && !/(^|\.)\d+\./.test(path)) paths.add(path);
  return [...paths].filter((path) => {
    const parts = examples.flatMap(({ message }) => partsOf(message, path) ?? []);
    return typesOf(parts.map(sampleOf)).length > 1;
  });
}
