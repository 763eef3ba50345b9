/** Lets a traced run start an instrumented build in place of the adapter's command. */

import type { Program } from '../builds.ts';

/**
 * The environment variable that replaces the nodes' command in a traced run. It holds the command's
 * words as a JSON array.
 */
export const commandVariable = 'DISSENT_TRACE_COMMAND';

/** Returns the command of the traced program, if the nodes' environment `env` names one. */
export function tracedWords(
  env: object | undefined,
  { isUpgrade }: Program,
): readonly string[] | undefined {
  const words: string | undefined = Object(env)[commandVariable];
  return words === undefined || isUpgrade ? undefined : JSON.parse(words);
}
