import assert from 'node:assert/strict';
import type { ClientRequest } from '#packages/core/kv/command';
import { requestProblem } from '#src/builtin/consensus/request';

const problemOf = (text: string): string | undefined =>
  requestProblem(JSON.parse(text) as ClientRequest);
const nested = (levels: number): string => `${'['.repeat(levels)}${']'.repeat(levels)}`;
const write = (value: string): string =>
  `{"kind":"command","session":1,"sequence":1,"command":{"f":"write","key":"x","value":${value}}}`;

describe('a client request', () => {
  it('is rejected unless its session is a positive integer', () => {
    for (const session of ['{"toString":null}', '"1"', '0', 'null', '[[1]]']) {
      const text = `{"kind":"command","session":${session},"sequence":1,"command":{}}`;
      assert.match(String(problemOf(text)), /^session must be an integer from 1/);
    }
  });

  it('is rejected if it is nested too deeply to serialize', () => {
    assert.equal(problemOf(write(nested(900))), undefined);
    for (const levels of [1000, 100_000]) {
      assert.match(String(problemOf(write(nested(levels)))), /1000 deep at most/);
      assert.match(String(problemOf(`{"kind":${nested(levels)}}`)), /1000 deep at most/);
    }
  });
});
