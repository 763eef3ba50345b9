/** The declared options that make a system take snapshots early. */

import type { HuntSpace, Options } from './system.ts';

export const isSnapshotOption = (name: string): boolean => /snap/i.test(name);

/** The smallest positive number, since 0 often turns a feature off. */
export const lowestOf = (values: readonly Options[string][]): Options[string] | undefined =>
  values.filter((value) => Number(value) > 0).toSorted((a, b) => Number(a) - Number(b))[0];

/** Omits the limits that are server settings, and so not among `defaults`. */
export function earlySnapshots({ options, limits }: HuntSpace, defaults: object): Options {
  const lowered = Object.entries({ ...options, ...limits })
    .filter(([name]) => isSnapshotOption(name) && name in defaults)
    .map(([name, values]) => [name, lowestOf(values)]);
  return Object.fromEntries(lowered.filter(([, value]) => value !== undefined));
}
