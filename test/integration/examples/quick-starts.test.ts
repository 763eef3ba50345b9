/** Follows each quick start. The gate has time only for the steps that lead to the failure. */

import assert from 'node:assert/strict';
import { Reader } from './reader.ts';
import { unpacked } from './unpacked.ts';

const toolsByLanguage = { Go: ['go'], Java: ['javac', 'mvn'], Python: ['python3'], JavaScript: [] };

/** Removes the tabs whose heading does not name the language. */
const withTabsOf = (language: string, markdown: string): string =>
  markdown.replace(/^### (.*)\n[\s\S]*?(?=^### |^<!-- end of tabs)/gm, (tab, heading: string) =>
    heading.split(/\W+/).includes(language) ? tab : '',
  );

/** A few operations on one key show a stale read soonest. */
const smallTests = `--workers 1 --time 4s --rate 40 --clients 6 --workload register --workload-options '{"activeKeys":1,"operationsPerKey":200}'`;

for (const [language, tools] of Object.entries(toolsByLanguage)) {
  describe(`the quick start for ${language}`, () => {
    // Python's stale read follows two overlapping writes, so the checker cannot give it that name.
    const bug = ['Go', 'Java'].includes(language) ? 'stale read' : 'checker linearizable';
    let reader: Reader | undefined;
    afterEach(() => {
      reader?.stop();
      reader = undefined;
    });

    async function follow(test: Mocha.Context, omitted: readonly string[]): Promise<string> {
      const { folder, home } = unpacked(test, tools);
      reader = new Reader(folder, {
        MAVEN_OPTS: `${process.env['MAVEN_OPTS'] ?? ''} -XX:TieredStopAtLevel=1`,
      });
      await reader.follow('docs/quick-start.md', (markdown) =>
        withTabsOf(language, markdown)
          .split(/^## /m)
          .filter((section) => !omitted.includes(section.split('\n')[0]))
          .join('')
          .replaceAll('$HOME/dissent', home)
          // Installing pip itself would cost as much as the hunt.
          .replace('.venv && .venv/bin/pip', '--without-pip .venv && python3 -m pip --python .venv')
          .replace(/^dissent hunt.*/m, `$& ${smallTests}`),
      );
      return reader.printed;
    }

    it('finds the bug', async function () {
      assert.match(await follow(this, ['Validate', 'Fix', 'Test failover']), new RegExp(bug));
    });

    it('validates the adapter, finds the bug and fixes it @nightly', async function () {
      assert.match(await follow(this, []), new RegExp(`${bug}.*1 passed`, 's'));
    });
  });
}
