/** Which faults a report names for a lost write. */

import assert from 'node:assert/strict';
import { faultsAroundLoss } from '#reports/verdict/circumstances';

const fault = (kind, startMs, endMs, outcome = 'installed') => ({
  kind,
  target: 'one',
  resolved: ['n2'],
  startMs,
  endMs,
  outcome: { kind: outcome },
});

describe('the faults around a lost write', () => {
  const faults = [
    fault('pause', 100, 900),
    fault('kill', 2000, 3000),
    fault('clock', 2500, 2500, 'skipped'),
    fault('power-loss', 6000, 7000),
  ];

  it('are those between the acknowledgement and the first read that missed it', () => {
    const text = faultsAroundLoss(faults, [1000, 4000]);
    assert.match(text, /\(kill, at 2/);
    assert.doesNotMatch(text, /pause|clock|power/);
  });

  it('are the later ones if that read may only have been stale', () => {
    assert.match(
      faultsAroundLoss(faults, [4000, 4100]),
      /^No fault was in effect .*afterwards: .*power-loss/,
    );
  });
});
