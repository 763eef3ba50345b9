/** Lets a traced run start an instrumented build in place of the adapter's command. */

/** Holds the words of the command as JSON. */
export const commandVariable = 'DISSENT_TRACE_COMMAND';

/** Undefined unless the nodes' environment `env` names such a command. */
export function tracedWords(env: object | undefined): readonly string[] | undefined {
  const words: string | undefined = Object(env)[commandVariable];
  return words === undefined ? undefined : JSON.parse(words);
}
