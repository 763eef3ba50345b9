/** The recording of a failing run for the playground. */

import assert from 'node:assert/strict';
import { recordRepro } from '#src/batch/hunt/builtin/record-repro';
import { staleReadRepro } from './support/stale-read.ts';

describe('recordRepro', () => {
  it('names the failure, and says so once the run no longer fails', async () => {
    const repro = await staleReadRepro();
    const { explanation } = repro.failure;
    assert.equal((await recordRepro(repro)).title, explanation);
    const systemOptions = { ...repro.spec.systemOptions, reads: 'read-index' };
    const fixed = { ...repro, spec: { ...repro.spec, systemOptions } };
    const { title } = await recordRepro(fixed);
    assert.equal(title, `This run no longer fails. It was kept for: ${explanation}`);
  });
});
