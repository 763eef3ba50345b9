/** The systems available in scenarios: all built-in algorithms. */

import type { Roles } from '../../packages/core/roles.ts';
import { algorithms, rolesIn } from '../../src/builtin/consensus/algorithms.ts';
import type { ScenarioTerms, Trait } from '../../src/builtin/consensus/scenario/terms.ts';

export interface ScenarioSystem extends ScenarioTerms {
  readonly name: string;
  /** Its message kinds, as steps name them. */
  readonly kinds: readonly string[];
  /** Throws RangeError if the members and options are incompatible. */
  rolesOf(members: readonly string[], options: Readonly<Record<string, unknown>>): Roles;
}

export const scenarioSystems: readonly ScenarioSystem[] = [...algorithms.values()].map(
  ({ name, messages, scenario }) => ({
    ...scenario,
    name,
    kinds: Object.keys(messages),
    rolesOf: (members, options) => rolesIn({ algorithm: name, options }, members),
  }),
);

/** Whether the system has all the traits that a step or expectation needs. */
export const hasTraits = (system: ScenarioTerms, needs: readonly Trait[] | undefined): boolean =>
  needs === undefined || needs.every((trait) => system.traits.includes(trait));

/** Names of the systems that have these traits. */
export const systemsWith = (needs: readonly Trait[]): readonly string[] =>
  scenarioSystems.filter((system) => hasTraits(system, needs)).map(({ name }) => name);
