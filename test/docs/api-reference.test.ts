import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { regenerated } from '../../tools/docs/pages.ts';

describe('the API reference', () => {
  it('is current', async function () {
    this.timeout(120_000);
    const page = await regenerated('docs/api.md');
    assert.ok(page === readFileSync('docs/api.md', 'utf8'), 'run `npm run docs`');
  });
});
