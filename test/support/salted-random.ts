/** The random streams of a salted hunt generator; see `salt.ts`. */

import { type Random, independentStream as unsalted } from '#packages/core/random/random';

export * from '#packages/core/random/random';

const salt = process.env['DISSENT_HUNT_SALT'];

export const independentStream = (seed: number, name: string): Random =>
  unsalted(seed, `${salt}/${name}`);
