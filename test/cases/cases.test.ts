/** Every history in `expected.tsv` gets its expected verdict. */

import assert from 'node:assert/strict';
import { useCpuClock } from '#test/support/clock';
import { isCommand, mistakeIn, readCases, titleOf } from './case.ts';

const folder = import.meta.dirname;
const cases = readCases(folder);

/**
 * Command-line cases run sequentially in the background, since process startup dominates their
 * time.
 */
const commands = new Map<string, Promise<string | undefined>>();

function startCommands(): void {
  let last: Promise<unknown> = Promise.resolve();
  for (const one of cases.filter(isCommand)) {
    const mistake = last.then(() => mistakeIn(folder, one));
    last = mistake.catch(() => undefined);
    commands.set(titleOf(one), mistake);
  }
}

describe('histories with known verdicts', () => {
  useCpuClock();
  before(startCommands);

  for (const one of cases) {
    const title = titleOf(one);
    it(title, async function () {
      // Includes waiting for earlier commands, each of which has its own timeout.
      if (isCommand(one)) this.timeout(600_000);
      const mistake = await (commands.get(title) ?? mistakeIn(folder, one));
      assert.equal(mistake, undefined, `\n${mistake}`);
    });
  }
});
