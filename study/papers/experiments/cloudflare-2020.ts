/**
 * The incident in which a partial partition made an etcd cluster read-only for the six minutes that
 * it lasted.
 */

import { meanOf } from '../../../packages/core/metrics/student.ts';
import { standardScenario } from '../../../src/batch/scorecard/scenarios.ts';
import type { Experiment, Finding } from '../experiment.ts';
import { holdLinks } from '../held-links.ts';

const seeds = [1, 2, 3, 4, 5];

export const cloudflare2020: Experiment = {
  name: 'cloudflare-2020',
  summary: 'Why did a faulty switch stop the writes of an etcd cluster for six minutes?',
  source:
    'Tom Lianza, Chris Snook, A Byzantine failure in the real world (Cloudflare, 27 November 2020)',
  setup:
    'Raft without PreVote and CheckQuorum on three nodes. The link between the leader and one follower is down until the cluster is stable, or for 100 election timeouts, while clients write; five seeds.',
  async run(onStep) {
    const what = 'the leader and one follower are partitioned, and the third node reaches both';
    onStep(what);
    const options = { preVote: false, checkQuorum: false };
    const runs = [];
    for (const seed of seeds)
      runs.push(await holdLinks(standardScenario('chained'), 'raft', options, seed));
    const changes = meanOf(runs.map(({ leaderChanges }) => leaderChanges));
    const kinds = [...new Set(runs.map(({ kind }) => kind))].join(' or ');
    const finding: Finding = {
      what,
      published:
        'repeated elections without a winner, which block writes until the switch recovers',
      measured: `${kinds}, after ${changes.toFixed(1)} elections with a winner on average`,
      holds: runs.every(({ kind }) => kind === 'deadlocked'),
      why: 'In Raft as published, the node in the middle votes for the candidate, which wins. The deposed leader then misses entries, so that soon only the node in the middle can win, and it stays leader.',
    };
    return { findings: [finding] };
  },
};
