import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { pagesOfTypes, regenerated } from '../../tools/docs/pages.ts';
import { closeProject } from '../../tools/docs/project.ts';

describe('the references that are generated from types', () => {
  after(closeProject);

  for (const page of pagesOfTypes) {
    it(`are current in ${page}`, async function () {
      this.timeout(120_000);
      assert.ok((await regenerated(page)) === readFileSync(page, 'utf8'), 'run `npm run docs`');
    });
  }
});
