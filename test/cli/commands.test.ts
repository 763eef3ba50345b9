/** The top-level help is built from stubs, which must match the lazily loaded commands. */

import assert from 'node:assert/strict';
import { Help } from 'commander';
import { commandsFor, entries } from '#src/cli/commands';

describe('the commands', () => {
  it('have the same usage as their stubs in the top-level help', async () => {
    const help = new Help();
    const names = entries.map(({ name }) => name);
    const [outlines, loaded] = [await commandsFor([]), await commandsFor(names)];
    assert.deepEqual(
      outlines.map((command) => help.subcommandTerm(command)),
      loaded.map((command) => help.subcommandTerm(command)),
    );
    assert.ok(
      loaded.every((command) => command.options.length > 0 && command.description() !== ''),
    );
  });
});
