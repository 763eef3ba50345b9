/** What holds for the options of every command. */

import assert from 'node:assert/strict';
import { parseDuration } from '#packages/core/duration';
import { commandsFor, entries } from '#src/cli/commands';

describe('durations', () => {
  it('accept a unit in every command, and a bare number keeps its meaning', async () => {
    const expected = { ms: 129_600_000, seconds: 129_600, m: 2160, days: 1.5 };
    const options = (await commandsFor(entries.map(({ name }) => name)))
      .flatMap((command) => [command, ...command.commands])
      .flatMap((command) => command.options)
      // A system's flags are converted once the system is known.
      .filter(({ description }) => !description.startsWith('maelstrom:'));
    for (const [unit, value] of Object.entries(expected)) {
      const durations = options.filter(({ flags }) => flags.endsWith(`<${unit}>`));
      assert(durations.length > 0, unit);
      for (const { flags, parseArg } of durations) {
        assert.deepEqual([parseArg('36h', 0), parseArg('2.5', 0)], [value, 2.5], flags);
        assert.throws(() => parseArg('5x', 0), /such as 500ms/, flags);
      }
    }
  });

  it('are exact, and never guess a unit', () => {
    const valid = { '1.1s': 1100, '1m30s': 90_000, '2 min': 120_000, '5ms': 5, '-.5s': -500 };
    for (const [text, ms] of Object.entries(valid)) assert.equal(parseDuration(text), ms);
    for (const text of ['', 's', '5', '1m30', '1,5s', '1M', '1mo', '1s-1ms']) {
      assert.equal(parseDuration(text), undefined, text);
    }
  });
});
