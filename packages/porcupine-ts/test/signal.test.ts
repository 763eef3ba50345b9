import assert from 'node:assert/strict';
import { check } from '../src/index.ts';
import { endless, log, orderly } from './support/endless.ts';

describe('the abort signal of a check', () => {
  it('gives unknown without searching if it is already aborted', () => {
    const result = check(log, orderly('a'), { signal: AbortSignal.abort() });
    assert.deepEqual([result.verdict, result.steps], ['unknown', 0]);
    const [part] = result.partitions;
    assert.equal(part?.verdict === 'unknown' && part.reason, 'aborted');
  });

  it('can be aborted from onProgress, which keeps the partial results', () => {
    const controller = new AbortController();
    const history = [...orderly('a'), ...endless('b')];
    const result = check(log, history, {
      signal: controller.signal,
      onProgress: () => controller.abort(),
    });
    assert.equal(result.verdict, 'unknown');
    const [easy, hard] = result.partitions;
    assert.equal(easy?.verdict, 'ok');
    assert.equal(hard?.verdict, 'unknown');
    assert.equal(hard.reason, 'aborted');
    assert.equal(hard.partialLinearizations[0]?.length, 40);
  });

  it('has no effect unless it is aborted', () => {
    const { signal } = new AbortController();
    assert.equal(check(log, orderly('a'), { signal }).verdict, 'ok');
  });
});
