/**
 * Histories past a limit are refused with exit code 254, and advice that would hide a bug is not
 * given.
 */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkFile } from '#src/check/check-file';

describe('limits of history files', () => {
  let folder = '';
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'dissent-limits-'));
  });
  after(() => rmSync(folder, { recursive: true }));
  const saved = (name, text) => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };

  for (const brackets of ['[]', '()']) {
    it(`refuses a cell of ${brackets} nested 20 000 deep`, async () => {
      const cell = brackets[0].repeat(20_000) + brackets[1].repeat(20_000);
      const file = saved('deep.csv', `process,type,f,value\n0,invoke,write,${cell}\n`);
      await assert.rejects(checkFile({ file, model: 'register', timeLimitMs: 60_000 }), {
        name: 'BadInput',
        message: /deep.csv:2: a value that is nested deeper than 200/,
      });
    });
  }

  it('does not advise to record a failed precondition as indeterminate', async () => {
    const file = 'test/cases/error-answers/swap-refused-without-reason.edn';
    const { anomalies } = await checkFile({ file, model: 'refusals', timeLimitMs: 60_000 });
    assert.equal(anomalies[0].name, 'refused-swap');
    assert.doesNotMatch(anomalies[0].explanation, /record it as info/);
  });
});
