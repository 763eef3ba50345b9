/** Which calls the disk faults affect, and their counts. */

import assert from 'node:assert/strict';
import { constants } from 'node:os';
import { Faults } from '#packages/faulty-folder/faults';
import type { Call } from '#packages/faulty-folder/model/errors';
import { ErrnoError } from '#packages/faulty-folder/protocol';

function outcome(faults: Faults, call: Call): 'ok' | number {
  try {
    faults.check(call);
    return 'ok';
  } catch (error) {
    assert.ok(error instanceof ErrnoError);
    return error.errno;
  }
}

const { EIO, ENOSPC } = constants.errno;

describe('faults of the FUSE disk', () => {
  it('EIO fails writes and syncs, and ENOSPC fails writes and allocations', () => {
    const faults = new Faults();
    const all = () => (['write', 'sync', 'space'] as const).map((call) => outcome(faults, call));
    assert.deepEqual(all(), ['ok', 'ok', 'ok']);
    faults.set([{ kind: 'error', id: '1', code: 'EIO', once: false }]);
    assert.deepEqual(all(), [EIO, EIO, 'ok']);
    faults.set([{ kind: 'error', id: '2', code: 'ENOSPC', once: false }]);
    assert.deepEqual(all(), [ENOSPC, 'ok', ENOSPC]);
    faults.set([]);
    assert.deepEqual(all(), ['ok', 'ok', 'ok']);
    assert.deepEqual(faults.effects, { failed: 4, delayed: 0, lied: 0 });
  });

  it('a one-time error fires once, even if it is set again', () => {
    const faults = new Faults();
    const once = { kind: 'error', id: '1', code: 'EIO', once: true } as const;
    faults.set([once]);
    assert.deepEqual([outcome(faults, 'write'), outcome(faults, 'write')], [EIO, 'ok']);
    assert.deepEqual(faults.active, []);
    faults.set([once]);
    assert.equal(outcome(faults, 'sync'), 'ok');
    faults.set([once, { ...once, id: '2' }]);
    assert.deepEqual([outcome(faults, 'sync'), outcome(faults, 'sync')], [EIO, 'ok']);
    assert.equal(faults.effects.failed, 2);
  });

  it('the delays of overlapping faults add up', () => {
    const faults = new Faults();
    assert.equal(faults.syncDelayMs(), 0);
    faults.set([
      { kind: 'slow', id: '1', fsyncMs: 30 },
      { kind: 'slow', id: '2', fsyncMs: 12 },
    ]);
    assert.equal(faults.syncDelayMs(), 42);
    assert.equal(faults.lies(), false);
    assert.deepEqual(faults.effects, { failed: 0, delayed: 1, lied: 0 });
  });
});
