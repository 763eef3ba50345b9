/**
 * Selects the build of the program that a stepped node runs. An adapter's `upgrade` may name a
 * second build, which a node runs while its option `upgraded` is set. So every scheduler upgrades a
 * node by changing its options.
 */

import { dirname, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { show } from '#reports/kit/text';
import type { System } from '../system.ts';
import { commandWords } from '../yaml/placeholders.ts';
import type { Stepped, SteppedAdapter } from '../yaml/stepped.ts';

/** The program that runs the nodes: a JavaScript module, or a command line split into words. */
export type Program = {
  readonly cwd: string;
  /** Whether this is the second build, which the adapter's `upgrade` names. */
  readonly isUpgrade?: true;
} & ({ readonly module: string } | { readonly words: readonly string[] });

export interface Builds {
  readonly program: Program;
  readonly upgrade?: Program | undefined;
}

function programOf({ module, command = '' }: Stepped, file: string): Program {
  const cwd = dirname(resolve(file));
  return module ? { cwd, module: resolve(cwd, module) } : { cwd, words: commandWords(command) };
}

/**
 * Returns the problems of an unvalidated adapter's `upgrade`. An upgrade must change something,
 * because it would otherwise pass as tested without testing anything.
 */
export function upgradeProblems(adapter: unknown): string[] {
  const { upgrade, options, stepped } = Object(adapter);
  if (upgrade === undefined) return [];
  const known = ['command', 'module', ...Object.keys(Object(options))];
  const changes = Object.entries(Object(upgrade));
  const before = { ...options, command: stepped?.command, module: stepped?.module };
  const isValid =
    changes.every(([name]) => known.includes(name)) &&
    changes.some(([name, value]) => !isDeepStrictEqual(value, before[name]));
  return isValid
    ? []
    : [`upgrade is ${show(upgrade)}; allowed: other values for ${known.join(', ')}`];
}

/**
 * Returns the builds of an adapter, and its `options` and `upgrade` in the form that every system
 * uses.
 */
export function buildsIn(
  { stepped, options, upgrade }: SteppedAdapter,
  file: string,
): { readonly builds: Builds; readonly fields: Pick<System, 'options' | 'upgrade'> } {
  const program = programOf(stepped, file);
  if (upgrade === undefined) return { builds: { program }, fields: {} };
  const { command, module, ...changed } = upgrade;
  if ((command ?? module) === undefined)
    return { builds: { program }, fields: { upgrade: changed } };
  const second = programOf({ command, module } as Stepped, file);
  return {
    builds: { program, upgrade: { ...second, isUpgrade: true } },
    fields: { options: { ...options, upgraded: false }, upgrade: { ...changed, upgraded: true } },
  };
}

/** Returns the build for a node that starts with these options. */
export const programFor = ({ program, upgrade }: Builds, options: unknown): Program =>
  upgrade && Object(options).upgraded === true ? upgrade : program;
