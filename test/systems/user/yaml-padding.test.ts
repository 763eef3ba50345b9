import assert from 'node:assert/strict';
import { satisfies } from '#src/adapter/yaml/responses';
import { errorCondition, saysNotLeader } from '#src/adapter/yaml/suspicion';

describe('words that occur by chance in a padded value', () => {
  const value = `7:162:lrI4ERRtqfailAnotleader${'x'.repeat(16_000_000)}`;
  const response = (body: unknown) => ({ code: 200, isError: false, text: JSON.stringify(body) });
  const has = (body: unknown, text: string) =>
    satisfies(response(body), { has: text }, () => value);

  it('match no rule of an adapter', () => {
    assert.equal(has(value, 'ERR'), false);
    assert.equal(has({ value, status: 'ERR' }, 'ERR'), true);
    assert.equal(has(value, '{value}'), true);
  });

  it('do not look like an error', () => {
    assert.equal(errorCondition(response(value), true), undefined);
    assert.equal(errorCondition(response({ result: value }), false), undefined);
    assert.equal(saysNotLeader(response(value)), false);
    assert.match(String(errorCondition(response({ value, error: 'busy' }), true)), /busy/);
  });
});
