import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { distributionOf } from '#packages/core/metrics/distribution';
import { outcomeOf, parseExpectation, readBudget } from '#src/batch/failover/expectation';

const parse = (text: string) => parseExpectation(text, '--expect');

const isMet = (text: string, times: readonly (number | null)[]): boolean | null =>
  outcomeOf(
    parse(text),
    { system: 'raft', way: 'kill' },
    distributionOf(times.map((ms) => ({ ms, heldMs: 10_000 }))),
  ).isKept;

const many = (count: number, ms: number | null) => Array.from({ length: count }, () => ms);

describe('failover: an objective (SLO)', () => {
  it('is parsed with flexible spacing and units', () => {
    const plain = { figure: 'outage', quantile: 0.99, limitMs: 2000, way: 'kill' };
    for (const text of ['kill p99 < 2s', ' kill  p99<2000 ms', 'kill outage p99 < 2 s']) {
      assert.deepEqual(parse(text), { ...plain, text: text.trim() });
    }
    const { text: _, ...more } = parse('raft:preVote=false: all rate p99.9 < 1min');
    const system = 'raft:preVote=false';
    assert.deepEqual(more, { system, figure: 'rate', quantile: 0.999, limitMs: 60_000 });
  });

  it('is rejected with an example if malformed', () => {
    for (const text of [
      '',
      'kill',
      'kill p99 > 2s',
      'kill p100 < 2s',
      'kill p0 < 2s',
      'kill p99 < 0s',
    ]) {
      assert.throws(() => parse(text), /--expect .* cannot be read; allowed: .*kill p99 < 2s/s);
    }
    assert.throws(
      () => parse('killed p99 < 2s'),
      /"killed" is not a leader failure mode.*there are: kill, pause/s,
    );
  });

  it('is met only if the upper confidence bound is below the limit', () => {
    assert.equal(isMet('kill p99 < 2s', many(299, 1999)), true);
    assert.equal(isMet('kill p99 < 2s', many(298, 1999)), null);
    assert.equal(isMet('kill p99 < 2s', many(299, 2000)), false);
    assert.equal(isMet('kill p50 < 2s', []), null);
  });

  it('is missed with a few samples that all exceed it, including censored ones', () => {
    assert.equal(isMet('kill p99 < 2s', many(5, 3000)), false);
    assert.equal(isMet('kill p50 < 2s', many(5, null)), false);
    assert.equal(isMet('kill p50 < 20s', many(50, null)), null);
  });

  it('can be read from a file, with line numbers in errors', () => {
    const folder = mkdtempSync(join(tmpdir(), 'budget-'));
    const file = join(folder, 'failover.budget');
    try {
      writeFileSync(file, '\uFEFF# our promise\r\n\r\nkill p99 < 2s # killed\r\npause p50 < 1s');
      assert.deepEqual(
        readBudget(file).map(({ text }) => text),
        ['kill p99 < 2s', 'pause p50 < 1s'],
      );
      writeFileSync(file, 'kill p99 < 2s\nkill < 2s\n');
      assert.throws(() => readBudget(file), /failover\.budget:2: "kill < 2s"/);
      writeFileSync(file, '# nothing yet\n');
      assert.throws(() => readBudget(file), /contains no objective/);
      assert.throws(() => readBudget(folder), /cannot read .*: it is a directory/);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});
