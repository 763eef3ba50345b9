/**
 * Published bugs of released servers: the headline and the evidence must show what happened. The
 * runs stay in `store/evidence`.
 */

import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';
import { installed, natsServer, zookeeperJar } from '../../../bench/known-bugs/install.ts';
import { needsNamespaces } from '../network/support.ts';

/** Real runs are not deterministic, so a run that misses the bug is repeated. */
const attempts = 4;

async function evidenceOf(release, request) {
  const systemOptions = { binary: installed(release, resolve('.cache/known-bugs')) };
  for (let seed = 1; seed <= attempts; seed += 1) {
    const spec = buildSpec({ system: release.name, systemOptions, ...request }, seed);
    const { evidence } = (await runTest(spec, { store: 'store/evidence' })).results;
    if (evidence) return { ...evidence, told: evidence.steps.map(({ text }) => text).join('\n') };
  }
  return assert.fail(`the bug did not show in ${attempts} runs`);
}

const kill = (target, at, duration) => ({ at, for: duration, fault: { kind: 'kill' }, target });

describe('the evidence of a known bug @nightly', () => {
  before(function () {
    needsNamespaces(this);
  });

  it('shows that NATS 2.10.22 deleted its stream', async () => {
    const { headline, told } = await evidenceOf(natsServer('2.10.22'), {
      workload: 'set-full',
      rate: 20,
      time: 18,
      schedule: [4000, 9000, 14_000].map((at) => kill('all', at, 1000)),
    });
    assert.match(
      headline,
      /^Unavailable: .*after a process kill \((\d+) of \1 writes acknowledged but unreadable\)$/,
    );
    assert.match(
      told,
      /^Disk of n\d.*: the directory jetstream\/\$G\/streams\/dissent, .* has been removed/m,
    );
  });

  it('shows that a follower of ZooKeeper 3.9.3 lacks writes after it caught up', async () => {
    const { headline, told } = await evidenceOf(zookeeperJar('3.9.3'), {
      nodes: 5,
      rate: 8,
      time: 26,
      workloadOptions: { operationsPerKey: 4 },
      // n4 misses some transactions, becomes the leader, and then brings n1 up to date.
      schedule: [kill('n1', 1000, 17_000), kill('n4', 3000, 2000), kill('leader', 14_000, 8000)],
    });
    assert.match(
      headline,
      /^Divergent replicas: n1 lacks a write that n2, n3, n4 and n5 have, after a process kill/,
    );
    assert.match(told, /^n4 becomes leader/m);
    assert.match(told, /^n1 logged: .*Getting a diff from the leader/m);
  });
});
