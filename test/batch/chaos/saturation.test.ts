/** A campaign ranks no figure that an overloaded host may account for. */

import assert from 'node:assert/strict';
import { campaignMarkdown } from '#reports/campaign/markdown';
import { campaignConsole } from '#reports/campaign/text';
import { commandOf } from '#src/batch/chaos/api';
import { groupsOf } from '#src/batch/chaos/fault-groups';
import { specOf } from '#src/batch/chaos/real-run';
import { summaryOf } from '#src/batch/chaos/summary/summary';
import { hostSaturation, isHarnessLimited } from '#src/batch/saturation';
import { campaign, fault, run } from './support.ts';

/** Eight rounds in which paxos is down for 700 ms, or for 4.55 s if its run is saturated. */
const rounds = (isSaturated: (seed: number) => boolean) =>
  campaign({
    runs: Array.from({ length: 8 }, (_, seed) => [
      run({ seed, system: 'raft', faults: [fault({ lostMs: 300 + seed })] }),
      run({
        seed,
        system: 'paxos',
        faults: [fault({ lostMs: isSaturated(seed) ? 4550 : 700 })],
        ...(isSaturated(seed) && { isSaturated: true }),
      }),
    ]).flat(),
  });

describe('a campaign on a saturated host', () => {
  it('leaves such a round out for all systems, and says so', () => {
    const data = summaryOf(
      rounds((seed) => seed === 7),
      '',
    );
    const [{ systems }] = data.downtime;
    assert.deepEqual([systems.raft.injections, systems.paxos.mean], [7, 700]);
    assert.equal(data.downtime[0].verdict.better, 'raft');
    assert.match(campaignConsole(data).join('\n'), /saturated in 1 of 16 real runs.*lower --rate/);
  });

  it('shows the downtime but ranks nothing if every round was saturated', () => {
    const data = summaryOf(
      rounds(() => true),
      '',
    );
    assert.deepEqual(
      [data.downtime[0].systems.paxos.mean, data.downtime[0].isSaturated],
      [4550, true],
    );
    assert.equal(data.downtime[0].verdict.kind, 'not-ranked');
    assert.deepEqual(data.differences, []);
    assert.match(campaignMarkdown(data), /saturated/);
  });

  it('reports no regression since an idle night', () => {
    const changes = (night) => summaryOf(night, '', [rounds(() => false)]).trend.changes.length;
    const saturated = rounds(() => true);
    const slow = {
      ...saturated,
      runs: saturated.runs.map((one) => ({ ...one, isSaturated: undefined })),
    };
    assert.deepEqual([changes(saturated), changes(slow) > 0], [0, true]);
  });

  it('recognizes the overload as a comparison does', () => {
    const load = (harness, spec = {}) => ({
      spec,
      results: {
        harness: { hostUtilization: 0.5, cpuSeconds: 0, cores: 2, seconds: 3, ...harness },
      },
    });
    assert.equal(hostSaturation(load({ hostUtilization: 1 })), 1);
    assert.equal(hostSaturation(load({ hostUtilization: 1 }, { closedLoop: true })), undefined);
    assert.deepEqual(
      [{}, { eventLoopUtilization: 0.99 }].map((one) => isHarnessLimited(load(one))),
      [false, true],
    );
  });

  it('can be given a lower rate, which its command repeats', () => {
    for (const group of groupsOf('real'))
      assert.equal(specOf({ group, seed: 1 }, 'raft', { rate: 20 }).rate, 20, group.name);
    assert.match(commandOf({ systems: ['raft'], rate: 20 }, {}, ['raft']), /--rate 20/);
  });
});
