import assert from 'node:assert/strict';
import { differingEffectIn } from '#src/run/loop/differing-effect';

const sent = (body, to = 'n2') => ({
  timeNs: 1e6,
  node: 'n1',
  kind: 'message',
  to,
  text: JSON.stringify(body),
});
const logged = (text) => ({ timeNs: 0, node: 'n1', kind: 'stderr', text });
const ping = { type: 'Ping' };

describe('the first effect that differs between two runs', () => {
  it('is named by its field, whatever the nodes have logged', () => {
    const run = (trace) => [logged(trace), sent(ping), sent({ type: 'Nack', ballot: 1, trace })];
    assert.equal(
      differingEffectIn(run('a'), run('b')),
      "the field `trace` of n1's Nack to n2 (a against b)",
    );
  });

  it('is shown whole if its receiver differs, or if one run lacks it', () => {
    assert.match(
      differingEffectIn([sent(ping)], [sent(ping, 'n3')]),
      /^n1 sent to n2 .*other run, n1 sent to n3/,
    );
    assert.match(differingEffectIn([], [sent(ping)]), /^nothing; in the other run, n1 sent to n2/);
  });
});
