/** The user of a correct system must find out what to do about each liveness failure. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { rules } from '#src/run/rules/all';

describe('the troubleshooting page', () => {
  it('has a remedy for each liveness rule that applies to programs', () => {
    const page = readFileSync('docs/troubleshooting.md', 'utf8');
    const [section] = /^## A liveness failure.*?^## /ms.exec(page);
    const listed = [...section.matchAll(/^\| (`.*?) \| \S/gm)].flatMap(([, cell]) =>
      cell.match(/[\w-]+/g),
    );
    const required = rules.filter(
      ({ otherwise, needs }) => otherwise === 'liveness failure' && !needs?.includes('node memory'),
    );
    assert.deepEqual(new Set(listed), new Set(required.map(({ name }) => name)));
  });
});
