/** Commands to copy into a shell. */

import { maskText } from '#packages/core/credentials';
import { shellWord } from '#packages/core/shell-word';
import { systems } from '../systems/index.ts';

/**
 * The command that repeats a request. Custom systems are named by their files; a flag with a list
 * is repeated.
 */
export const commandFor = (
  command: string,
  names: readonly string[],
  flags: Readonly<Record<string, string | number | true | readonly string[] | undefined>>,
): string =>
  [
    `npx dissent ${command}`,
    ...names.map((name) => shellWord(systems.get(name)?.file ?? name)),
    ...Object.entries(flags).flatMap(([name, value = []]) =>
      value === true
        ? `--${name}`
        : [value].flat().map((one) => `--${name} ${shellWord(`${one}`)}`),
    ),
  ].join(' ');

interface ToxiproxyChoice {
  readonly toxiproxy?: string | undefined;
}

/** The flag `--toxiproxy` without credentials, unless it has its default. */
export const toxiproxyFlag = ({
  toxiproxy = 'auto',
}: ToxiproxyChoice): { readonly toxiproxy: string | undefined } => ({
  toxiproxy: toxiproxy === 'auto' ? undefined : maskText(toxiproxy),
});
