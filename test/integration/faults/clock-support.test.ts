/** How the mechanism for clock faults is chosen, and what is reported if none works. */

import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { DamagedNodes } from '#nemesis/world/damaged-nodes';
import { MembersInForce } from '#nemesis/world/members-in-force';
import { choose } from '#src/cluster/clock-support';
import { createNodes } from '#src/cluster/cluster-nodes';
import { skip } from '#test/support/skip';
import { planHere } from '../../cluster/support.ts';

const here = fileURLToPath(import.meta.url);
const refused = { kind: 'none', reason: 'memory is out of reach' } as const;

describe('the mechanism for clock faults', () => {
  it('is the vDSO patch if process memory is writable', () => {
    for (const kind of ['process', 'libc'] as const) {
      assert.deepEqual(choose(kind, { kind: 'vdso' }, [here]), { kind: 'vdso' });
    }
  });

  it('falls back to libfaketime for a program that uses libc', function () {
    if (process.platform !== 'linux') {
      return skip(this, 'libfaketime needs Linux');
    }
    const paths = ['/nowhere/libfaketime.so', here];
    assert.deepEqual(choose('libc', refused, paths), { kind: 'faketime', library: here });
  });

  it('is none if neither works, with both reasons', () => {
    const without = choose('libc', refused, ['/nowhere/libfaketime.so']);
    assert.equal(without.kind, 'none');
    assert.match(
      'reason' in without ? without.reason : '',
      /memory is out of reach; libfaketime.*apt-get/,
    );
    const unfit = choose('process', refused, [here]);
    assert.equal(unfit.kind, 'none');
    assert.match(
      'reason' in unfit ? unfit.reason : '',
      /memory is out of reach; libfaketime is not used by default.*clock: 'libc'/,
    );
  });
});

describe('unsupported clock faults', () => {
  it('are skipped with the reason, and healing them does nothing', async () => {
    const names = ['n1', 'n2'];
    const never = () => Promise.reject(new Error('nothing is started here'));
    const { clocks } = createNodes({
      damaged: new DamagedNodes(new MembersInForce([])),
      plan: planHere(names, 'nowhere'),
      seed: 1,
      devices: undefined,
      folders: undefined,
      clock: refused,
      command: never,
      probe: never,
      nowNs: () => 0,
      readyTimeoutMs: () => undefined,
      onExit: () => undefined,
    });
    await assert.rejects(clocks.adjust('a', 'n1', { offsetMs: 5 }), {
      name: 'Unavailable',
      message: refused.reason,
    });
    await clocks.release('a');
  });
});
