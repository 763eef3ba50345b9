/** Writes that a node acknowledged while it was killed or paused. */

import assert from 'node:assert/strict';
import type { Operation } from '#packages/core/history/operation';
import { servedWhileDown } from '#src/run/analyze/served-while-down';

/** Injected at `from`, healed from `until` on; the node is back 50 later. */
function fault(
  index: number,
  f: string,
  kind: string,
  from: number,
  until: number,
  endNs = until + 50,
) {
  const line = (type: string, name: string, time: number, more = {}) => ({
    type,
    process: 'nemesis',
    f: name,
    time,
    value: { index, ...more },
  });
  return [
    line('invoke', f, from - 5),
    line('info', f, from, { outcome: { kind: 'installed' } }),
    line('invoke', `heal-${f}`, until),
    line('info', `heal-${f}`, until + 50, {
      strikes: [{ kind, node: 'n1', startNs: from, endNs }],
    }),
  ];
}

const op = (from: number, until: number, { f = 'write', node = 'n1', type = 'ok' } = {}) => [
  { type: 'invoke', process: from, f, time: from, node: 'n1' },
  { type, process: from, f, time: until, node },
];

const found = (...parts: { time: number }[][]) =>
  servedWhileDown(parts.flat().toSorted((a, b) => a.time - b.time) as Operation[]).map(
    ({ error }) => error,
  );

describe('a node that serves while it is down', () => {
  const pause = fault(0, 'pause', 'paused', 100, 200);

  it('is detected from writes entirely within the fault', () => {
    const errors = found(
      pause,
      fault(1, 'kill', 'killed', 300, 400),
      op(110, 120),
      op(130, 190),
      op(310, 320),
    );
    assert.equal(errors.length, 2);
    assert.match(errors[0] ?? '', /n1 acknowledged 2 writes while it was paused/);
    assert.match(errors[1] ?? '', /n1 acknowledged 1 write while it was killed/);
  });

  it('is not inferred from operations at the edges, reads, failures or other nodes', () => {
    const edges = [op(90, 110), op(190, 210), op(210, 220)];
    const others = [
      op(120, 130, { f: 'poll' }),
      op(140, 150, { type: 'fail' }),
      op(160, 170, { node: 'n2' }),
    ];
    assert.deepEqual(found(pause, ...edges, ...others), []);
  });

  it('is not inferred where the node was restarted in between', () => {
    assert.deepEqual(found(fault(0, 'kill', 'killed', 100, 200, 150), op(130, 140)), []);
    assert.deepEqual(found(fault(0, 'kill', 'killed', 100, 200, 200), op(180, 190)), []);
    assert.deepEqual(found(pause, fault(1, 'kill', 'killed', 110, 120), op(140, 150)), []);
  });
});
