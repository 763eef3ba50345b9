/** The generated parts of the manual match the code. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { entries } from '#src/cli/commands';
import { generators, pagesOfTypes, regenerated } from '../../tools/docs/pages.ts';

describe('the generated references', () => {
  // api-reference.test.ts checks the others, because loading the types takes seconds.
  for (const page of Object.keys(generators).filter((one) => !pagesOfTypes.includes(one))) {
    it(`are current in ${page}`, async () => {
      assert.ok((await regenerated(page)) === readFileSync(page, 'utf8'), 'run `npm run docs`');
    });
  }

  it('have a section for every command but the internal one', () => {
    const page = readFileSync('docs/commands.md', 'utf8');
    const missing = entries.filter(({ name }) => !page.includes(`\n## dissent ${name}\n`));
    assert.deepEqual(
      missing.map(({ name }) => name),
      ['host'],
    );
  });
});
