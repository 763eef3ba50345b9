import assert from 'node:assert/strict';
import { codeOf, withCode } from '#packages/core/error-code';
import { BadInput, SeedFailure } from '#packages/core/errors';
import { fromSentError, toSentError } from '#src/run/execute/sent-error';

describe('an error from another process', () => {
  it('keeps its class, and the code of the error that it wraps', () => {
    const cause = withCode('no-leader', new BadInput('any words'));
    const sent = JSON.stringify(toSentError(new SeedFailure('other words', { cause }), ''));
    const error = fromSentError(JSON.parse(sent));
    assert.deepEqual([error instanceof SeedFailure, codeOf(error)], [true, 'no-leader']);
  });
});
