/** A fork of a worker has none of its other threads. */

import assert from 'node:assert/strict';
import { execa } from 'execa';
import { longLivedFlags } from '#src/run/programs/worker';
import { skip } from '#test/support/skip';

/** Each collection wakes a thread of V8's pool, so `before` selects the state of its waiters. */
const program = (before) => `
  import { setTimeout as delay } from 'node:timers/promises';
  import { call, exit, fork } from '${import.meta.resolve('#src/sim/runtime/checkpoint/linux')}';
  const collect = () => {
    globalThis.kept = Array.from({ length: 10_000 }, () => new WeakRef({}));
    gc({ type: 'minor' });
  };
  for (let i = 0; i < ${before}; i += 1) await delay(20, collect());
  await delay(100);
  const pid = fork();
  if (pid === 0) {
    call('prctl', 1 /* PR_SET_PDEATHSIG */, 9);
    for (let i = 0; i < 12; i += 1) collect();
    exit(0);
  }
  call('wait4', pid);`;

describe('a fork of a simulation worker', () => {
  for (const before of [0, 1])
    it(`survives garbage collections, after ${before} of its parent`, async function () {
      if (process.platform !== 'linux') skip(this, 'needs Linux');
      const args = [...longLivedFlags, '--expose-gc', '--input-type=module', '-e', program(before)];
      const options = { timeout: 20_000, killSignal: 'SIGKILL' };
      await assert.doesNotReject(execa(process.execPath, args, options));
    });
});
