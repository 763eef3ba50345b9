/**
 * A command without `--seed` draws a random one, so its test would depend on luck. In the suites,
 * these seeds follow from DISSENT_SEED and from a name. They still differ from each other, so a
 * command that forgets the seed of an earlier one is noticed.
 */

import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';

export const suiteSeed = Number(process.env['DISSENT_SEED'] ?? 1);

/** Only seeds are drawn from this range. Ports and addresses must stay random. */
const seedRange = 2 ** 31;

const { randomInt } = crypto;

/** Starts the sequence of seeds that has this name. */
export function pinDefaultSeeds(name: string): void {
  let drawn = 0;
  crypto.randomInt = (...args) => {
    if (args.length > 1 || args[0] !== seedRange) return randomInt(...args);
    drawn += 1;
    return crypto.hash('sha256', `${suiteSeed} ${drawn} ${name}`, 'buffer').readUInt32BE() >>> 1;
  };
  syncBuiltinESMExports();
}
