/** The commands that the glue for own sockets was given twice. */

import assert from 'node:assert/strict';
import { scriptedCluster } from './support/scripted-cluster.ts';

const patterns = {
  apply: /event: applied (?<index>\d+) (?<value>\S+)/,
  snapshot: /event: installed snapshot (?<index>\d+)/,
};

/** A node's steps are words: `1a` applies a at index 1, `a` repeats it, and `1` is a snapshot. */
function outcomeOf(logs: readonly string[], declared = {}): string {
  const rules = { confirmedRules: [], ...declared };
  const { recorder, result } = scriptedCluster({ ...patterns, messages: 'none', ...rules });
  for (const [i, log] of logs.entries()) {
    for (const word of log.split(' ')) {
      const [node, [, index, command]] = [`n${i + 1}`, /^(\d*)(.*)$/.exec(word)];
      if (word === 'restart') recorder.started(node);
      else if (!command) recorder.line(node, `event: installed snapshot ${index}`);
      else if (index) recorder.line(node, `event: applied ${index} ${command}`);
      else recorder.line(node, `event: applied twice or out of order: ${command}`);
    }
  }
  const { valid, anomalies, leads } = Object(result());
  assert.ok(!(anomalies && leads));
  return valid === true
    ? 'passed'
    : `${anomalies ? 'failed' : 'lead'} ${(anomalies ?? leads)[0].name}`;
}

describe('a command that arrives twice', () => {
  const committedTwice = ['1a 2b a 3c', '1a 2b a 3c'];

  it('is only a lead if the log may have it twice', () => {
    for (const other of ['1a 2b a 3c', '1a 2b', '1a 3 4d', '1a 2b restart 2 3c'])
      assert.equal(outcomeOf(['1a 2b a 3c', other]), 'lead applied-once', other);
  });

  it('fails if another replica got it once', () => {
    for (const repeating of ['1a 2b a 3c', '1a 2b b', '2 b 3c', '1a 2b restart 2 a b 3c']) {
      assert.equal(outcomeOf([repeating, '1a 2b 3c']), 'failed applied-once', repeating);
      assert.equal(outcomeOf(['1a 2b 3c', repeating]), 'failed applied-once', repeating);
    }
  });

  it('is no replay of the log after a restart', () =>
    assert.equal(outcomeOf(['1a 2b restart 1a 2b 3c', '1a 2b 3c']), 'passed'));

  it('follows the declaration of the adapter', () => {
    const [confirmedRules, skipRules] = [['applied-once'], ['applied-once']];
    assert.equal(outcomeOf(committedTwice, { confirmedRules }), 'failed applied-once');
    assert.equal(outcomeOf(committedTwice, { skipRules }), 'passed');
    assert.equal(outcomeOf(['1a a 2b', '1a 2b'], { skipRules }), 'passed');
  });
});
