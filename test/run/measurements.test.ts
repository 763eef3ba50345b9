/** What Dissent measures instead of asking for it. */

import assert from 'node:assert/strict';
import { harnessSentences } from '#reports/compare/harness-effects';
import { cutShortFailovers, harnessEffects } from '#src/batch/compare/harness-effects';
import { storageChecks } from '#src/run/validate/measured-check';
import { File } from '#src/sim/runtime/fs/inodes';
import { rewrittenFile } from '#src/sim/runtime/fs/rewritten-file';
import { Volume } from '#src/sim/runtime/fs/volume';

describe('the file behind a slow test', () => {
  /** `offsetsAt`: the records that are written at each of 30 decisions. */
  function named(offsetsAt: (decision: number) => number[]) {
    const [volume, file] = [new Volume(1), new File()];
    volume.bind('open', ['/raft.log', file]);
    for (let decision = 1; decision <= 30; decision += 1)
      for (const at of offsetsAt(decision)) volume.write(file, 8 * at, new Uint8Array(8));
    return rewrittenFile([{ name: 'n1', volume }]);
  }

  it('is named if each decision rewrites it', () => {
    const all = (length: number) => Array.from({ length }, (_, at) => at);
    assert.equal(named(all), 'n1 has rewritten /raft.log 30 times, in 465 writes');
  });

  it('is not one that grows, even with a header that is updated', () => {
    assert.deepEqual([named((n) => [n]), named((n) => [n, 0])], [undefined, undefined]);
  });
});

describe('a fault that is too short for a failover', () => {
  const nemesis = (time: number, f: string, target: string) =>
    ['invoke', 'info'].map((type) => ({
      process: 'nemesis',
      type,
      f,
      time,
      value: { index: 0, target, resolved: ['n1'], outcome: { kind: 'installed' } },
    }));

  /** The fault lasts from 1 s to 3 s. */
  function sentence(resumedMs: number, { target = 'leader', leaderships = [], f = 'write' } = {}) {
    const history = [
      ...nemesis(1e9, 'partition', target),
      ...nemesis(3e9, 'heal-partition', target),
      ...[500, resumedMs].flatMap((ms) =>
        ['invoke', 'ok'].map((type) => ({ process: 0, type, f, value: 1, time: ms * 1e6 })),
      ),
    ].sort((a, b) => a.time - b.time);
    const cutShort = cutShortFailovers(Object({ history, leaderships }), 100);
    const harness = { blocked: 0, timedOut: 0, tickMs: undefined, cutShort };
    return harnessSentences(harnessEffects([{ system: 'a', harness }])).join();
  }

  it('is named in a comparison', () => {
    assert.match(sentence(3100), /length of the faults.*100 % in a.*--interval/);
  });

  it('is none that writes outlast, that elects a leader, or that leaves no quorum', () => {
    assert.deepEqual(
      [
        sentence(2000),
        sentence(3100, { leaderships: [{ node: 'n2', startMs: 2900 }] }),
        sentence(3100, { target: 'majority' }),
        sentence(3100, { f: 'read' }),
      ],
      ['', '', '', ''],
    );
  });
});

describe('nodes that store nothing', () => {
  it('get the proposal to exclude restarts only if they all served without a write', () => {
    const next = (neverStored: string[], history = [{ type: 'ok', process: 0 }]) =>
      storageChecks(Object({ system: 'a', nodes: 2 }), Object({ neverStored, history }))[0]?.next;
    assert.match(next(['n1', 'n2']), /excludeFaults: \[kill\]/);
    assert.deepEqual([next(['n1']), next(['n1', 'n2'], [])], [undefined, undefined]);
  });
});
