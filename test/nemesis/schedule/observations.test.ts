/** What the player records of a fault's observation, and when a miss is retried. */

import assert from 'node:assert/strict';
import { type Fault, type Observe, pause } from '#nemesis/index';
import { playWithRetries } from '#nemesis/schedule/retries';
import { validateSchedule } from '#nemesis/schedule/validate';
import { missed, type Observation } from '#packages/core/observation';
import { memoryWorld } from './support/memory-world.ts';
import { virtualClock } from './support/virtual-clock.ts';

/** The observation of each heal. Each injection takes the next of `observers`. */
async function recorded(...observers: Observe[]): Promise<(Observation | undefined)[]> {
  const [nodes, clock] = [['n1'], virtualClock()];
  const fault: Fault = {
    ...pause,
    async inject() {
      const observe = observers.shift();
      return { kind: 'installed', detail: {}, ...(observe && { observe }) };
    },
  };
  const entries = [{ at: 100, for: 100, fault: { kind: 'pause' }, target: 'n1' }];
  const seen: (Observation | undefined)[] = [];
  const { over } = playWithRetries({
    schedule: validateSchedule(entries, { nodes, faults: new Map([['pause', fault]]) }),
    world: memoryWorld(nodes, clock),
    clock,
    seed: 1,
    signal: new AbortController().signal,
    report({ type, f, value }) {
      if (type === 'info' && f === 'heal-pause') seen.push(value.observation);
    },
  });
  await clock.runUntil(over);
  return seen;
}

describe('the observation of a fault', () => {
  const miss = { cause: 'nothing was written', remedy: 'write' };

  it('is optional for a custom fault', async () => {
    assert.deepEqual(await recorded(), [undefined]);
  });

  it('is a miss if it throws, or counts nothing', async () => {
    const broken: Observe[] = [
      () => assert.fail('no meter'),
      () => ({ kind: 'observed', counts: { calls: 0 } }),
    ];
    for (const observe of broken) assert.equal((await recorded(observe))[0]?.kind, 'missed');
  });

  it('causes one retry if it missed by chance', async () => {
    const unlucky = () => missed({ ...miss, mayBeChance: true });
    assert.equal((await recorded(unlucky, unlucky, unlucky)).length, 2);
    assert.equal((await recorded(() => missed(miss))).length, 1);
  });
});
