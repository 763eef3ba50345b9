/**
 * Calls one feature through the library, and exits with the code that its command would have.
 * Without arguments, it only loads the library and the commands, which fills the compile cache.
 */

import { type Case, features } from './all.ts';

const [name, json = '{}'] = process.argv.slice(2);
if (name === undefined) {
  const { commandsFor, entries } = await import('#src/cli/commands');
  await commandsFor(entries.map((entry) => entry.name));
  await Promise.all([import('#src/index'), import('#src/sim-api')]);
} else {
  const call = features.find((feature) => feature.name === name)?.library;
  process.exitCode = await call?.(JSON.parse(json) as Case);
}
