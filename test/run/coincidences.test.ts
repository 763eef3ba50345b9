/** What must not be taken for evidence: a transfer by chance, and the end of split votes. */

import assert from 'node:assert/strict';
import { isMissed } from '#packages/core/claim';
import { faultClaims } from '#src/run/analyze/claims';
import { splitsVotes } from '#src/run/loop/split-votes';
import { withoutCoincidences } from '#src/run/rules/coincidences';

describe('a scheduled transfer', () => {
  const faultAt = (kind, node, fromMs, untilMs) => ({
    kind,
    resolved: [node],
    outcome: { kind: 'installed' },
    startNs: fromMs * 1e6,
    endNs: untilMs * 1e6,
  });

  /** n1 is asked for it at 1 s. */
  function isConfirmed(doneMs, other): boolean {
    const transfer = { ...faultAt('transfer', 'n2', doneMs, doneMs), leader: 'n1', begunNs: 1e9 };
    const windows = withoutCoincidences(Object([transfer, other]), 1000);
    return !faultClaims(Object({ schedule: [{ fault: transfer }] }), windows).some(isMissed);
  }

  it('is not confirmed by the election after another fault of its leader', () => {
    for (const kind of ['kill', 'pause', 'partition'])
      assert.equal(isConfirmed(4000, faultAt(kind, 'n1', 2500, 6000)), false);
  });

  it('is confirmed if it is faster than a timer, or that fault is elsewhere or at another time', () => {
    assert.ok(isConfirmed(1050, faultAt('slow-link', 'n1', 500, 6000)));
    assert.ok(isConfirmed(4000, faultAt('kill', 'n3', 2500, 6000)));
    assert.ok(isConfirmed(4000, faultAt('kill', 'n1', 4500, 6000)));
    assert.ok(isConfirmed(4000, faultAt('kill', 'n1', 100, 500)));
  });
});

describe('a livelock of split votes', () => {
  const every = (node, ms, firstMs = 0) =>
    Array.from({ length: 60_000 / ms }, (_, i) => ({ node, timeNs: (firstMs + i * ms) * 1e6 }));
  const splits = (...all) => splitsVotes(all.flat(), [0, 60e9], 1000);

  it('has two nodes that always campaign together', () => {
    assert.ok(splits(every('n1', 1500), every('n3', 1500, 40)));
    assert.ok(splits(every('n2', 1100), every('n1', 1500), every('n3', 1500)));
  });

  it('is not that of short timeouts, of lone candidates or of a few collisions', () => {
    assert.ok(!splits(every('n1', 200), every('n2', 200)));
    assert.ok(!splits(every('n1', 1500), every('n2', 1200)));
    assert.ok(!splits(every('n1', 1500)));
    assert.ok(!splits(every('n1', 10_000), every('n2', 10_000)));
  });
});
