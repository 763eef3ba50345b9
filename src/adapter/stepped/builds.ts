/**
 * The builds of a stepped node. An adapter's `upgrade` may name a second one, which a node runs
 * while its option `upgraded` is set. So every driver upgrades a node by changing its options.
 */

import { dirname, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { show } from '#reports/kit/text';
import type { System } from '../system.ts';
import { commandWords } from '../yaml/placeholders.ts';
import type { Stepped, SteppedAdapter } from '../yaml/stepped.ts';

/** What runs the nodes: a JavaScript module, or the words of a command. */
export type Program = {
  readonly cwd: string;
  /** Set for the build that `upgrade` names. */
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

/** An upgrade that changes nothing would pass as tested. `adapter` may have any shape. */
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

/** Returns the builds of an adapter, and its `options` and `upgrade` as those of any system. */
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

/** The build of a node that starts with these options. */
export const programFor = ({ program, upgrade }: Builds, options: unknown): Program =>
  upgrade && Object(options).upgraded === true ? upgrade : program;
