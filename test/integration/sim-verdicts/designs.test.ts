/** Correct designs pass, and a bug with the same symptom fails (test/fixtures/designs). */

import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { huntSummary } from '#reports/hunt/console';
import { drawTest } from '#src/batch/hunt/strategies';
import { hasHigherPromise } from '#src/run/recovery/replicas/replication';
import { runInMemory } from '#src/run/run-in-memory';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { useWarmWorker } from '#test/support/warm-worker';
import { loadDesigns } from '../../fixtures/designs/adapter.ts';
import { designOf, huntFamily } from '../../fixtures/designs/matrix.ts';
import { temporaryStore } from './support.ts';

const plain = (name: string): string => join(import.meta.dirname, '../../fixtures/verdicts', name);
const scheduleIn = (name: string) => JSON.parse(readFileSync(plain(name), 'utf8'));
const kill = (target, at, length) => ({ at, for: length, target, fault: { kind: 'kill' } });

const textOf = ({ verdict }) =>
  verdict.kind === 'failed'
    ? `${verdict.signature}: ${verdict.explanation}`
    : (verdict.reason ?? verdict.kind);

describe('designs of Raft and Paxos', () => {
  useWarmWorker();
  const store = temporaryStore();

  const design = async (switches) => ({
    system: await loadDesigns([switches], mkdtempSync(join(store(), 'design-'))),
  });
  const figure2 = async (edits) => ({
    system: await loadSystemFile(plain('raft.yaml')),
    systemOptions: { edits },
  });
  const sim = { statusMs: 1000, shortFinalPhase: true };
  const run = async (subject, request, seed = 1) =>
    runInMemory(buildSpec({ ...(await subject), world: 'sim', time: 1, sim, ...request }, seed));
  const verdictOf = async (subject, request, seed = 1) => textOf(await run(subject, request, seed));

  describe('old data', () => {
    const lost = /^checker old-data-survives: lost-write: n\d returned null for k9999999 /;
    const failover = { finalChecks: ['failover'] };
    const forgetful = 'no-op+only-leader-applies';

    it('is read during an outage', async () => {
      const tested = await run(figure2(forgetful), failover);
      assert.match(textOf(tested), lost);
      // Known failures match this too.
      assert.equal(tested.verdict.symptoms[0].broaderSignature, 'checker lost-writes: lost-write');
    });

    it('is read after the heal, when the workload has overwritten its own keys', async () => {
      const workloadOptions = { activeKeys: 2, readShare: 0, dedicatedReaders: false };
      const request = { schedule: scheduleIn('kill.json'), time: 3, workloadOptions };
      assert.match(await verdictOf(figure2(forgetful), request), lost);
    });

    it('includes the writes after the sentinel', async () => {
      const request = { ...failover, schedule: [kill('follower', 1200, 1700)], time: 3, sim: {} };
      assert.match(
        await verdictOf(figure2('no-op+skips-restore+snapshot=10'), request),
        /^checker old-data-survives: lost-write: .* for k\d .*the final reads had returned/,
      );
      assert.equal(await verdictOf(figure2('no-op+snapshot=10'), request), 'passed');
    });

    it('is read after a transfer', async () => {
      const request = { finalChecks: ['transfers'] };
      const verdict = await verdictOf(design('raft+transfers+bug:only-leader-applies'), request);
      assert.match(verdict, /k9999999 after the leadership transfer to n\d/);
    });

    it('is lost by a node that stores nothing, unless its adapter excludes kills', async () => {
      const request = { schedule: [kill('all', 0, 100)], time: 2 };
      await assert.rejects(verdictOf(design('raft+in-memory'), request), /excludes the fault kill/);
      assert.match(await verdictOf(design('raft+bug:stores-nothing'), request), lost);
    });
  });

  describe('a leader without a no-op entry', () => {
    const pauses = { finalChecks: ['pauses'], rate: 5 };

    it('gets a write if its predecessor had not announced a commit', async () => {
      for (let seed = 1; seed <= 60; seed += 1) {
        const tested = await run(figure2(''), pauses, seed);
        assert.equal(textOf(tested), 'passed');
        if (tested.probes.some(({ step }) => step === 'new-leader')) return;
      }
      assert.fail('no leader was deposed in time');
    });

    it('must still pass its own commit index on', async () => {
      const verdict = await verdictOf(design('raft+bug:heartbeats-do-not-commit'), pauses);
      assert.match(verdict, /^liveness: nodes-end-alike/);
    });
  });

  it('a replica that logs what it applies must catch up in every test', async () => {
    const raft = 'raft+logs+no-index+no-op+pre-vote';
    const outage = (ms) => ({ schedule: [kill('n3', 100, ms)], time: ms / 1000 + 0.5, rate: 2 });
    assert.match(
      await verdictOf(design(`${raft}+bug:stops-reconnecting`), outage(2500)),
      /^liveness: nodes-end-alike: n3 .*the other voters applied index/,
    );
    assert.equal(await verdictOf(design(`${raft}+backoff`), outage(28_000)), 'passed');
  });

  describe('the recovery limit', () => {
    const outage = { schedule: scheduleIn('outage.json'), time: 29, rate: 2 };

    it('allows for backoff, but not for a peer that stops reconnecting', async () => {
      assert.equal(await verdictOf(figure2('no-op+pre-vote+backoff'), outage), 'passed');
      assert.match(
        await verdictOf(design('raft+pre-vote+bug:stops-reconnecting'), outage),
        /^liveness: nodes-end-alike: .*\(recovery limit: 43(\.\d)? s, with --recovery-timeout 15s\)$/,
      );
    });

    it('allows for backoff while another fault lasts', async () => {
      const outlasting = (length) => ({
        schedule: [kill('n3', 4000, 31_000), kill('n2', 4000, 31_000 + length)],
        time: 35 + length / 1000,
        rate: 2,
      });
      assert.equal(await verdictOf(design('raft+one-way+backoff'), outlasting(12_000)), 'passed');
      const { verdict } = await run(
        design('raft+one-way+bug:stops-reconnecting'),
        outlasting(33_000),
      );
      const stall = verdict.symptoms.find(({ name }) => name === 'calm-majority-serves');
      assert.match(stall.explanation, /\(limit: 9 s, from `electionTimeoutMs`\)/);
    });

    it('can be set for a slow snapshot, but not for one that never loads', async () => {
      const slow = 'raft+pre-vote+snapshots+slow-snapshots';
      const within = (recoveryTimeoutMs) => ({
        schedule: [kill('follower', 100, 800)],
        rate: 40,
        recoveryTimeoutMs,
      });
      assert.match(await verdictOf(design(slow), within(5000)), /--recovery-timeout 5s/);
      assert.equal(await verdictOf(design(slow), within(20_000)), 'passed');
      assert.match(
        await verdictOf(design(`${slow}+bug:load-hangs`), within(20_000)),
        /^liveness: nodes-end-alike/,
      );
    });
  });

  describe('the final check replication', () => {
    const outage = { schedule: [kill('n3', 100, 2500)], time: 3 };
    const checked = { ...outage, finalChecks: ['replication'] };
    const observed = async (switches, request = checked, seed = 1) => {
      const tested = await run(design(switches), request, seed);
      assert.equal(textOf(tested), 'passed');
      return tested.claims.find(({ name }) => name === 'replication').observation;
    };

    it('causes no outage if every replica stores a write', async () => {
      assert.deepEqual(Object.keys((await observed('paxos')).counts), ['writes watched']);
    });

    it('finds a replica that is never written to again', async () => {
      const stuck = 'paxos+bug:stops-reconnecting';
      assert.equal(await verdictOf(design(stuck), outage), 'passed');
      assert.match(await verdictOf(design(stuck), checked), /majority-serves.* had paused only/);
    });

    it('accepts a replica that is left out until it is needed', async () => {
      assert.equal((await observed('paxos+thrifty+volatile-decisions')).counts.outages, 3);
    });

    it('finds a replica that has stopped applying, without a commit index', async () => {
      const raft = 'raft+logs+commit-lines+no-index+no-op+pre-vote+eager-commit';
      assert.match(
        await verdictOf(design(`${raft}+bug:stops-reconnecting`), checked),
        /^liveness: nodes-end-alike: .*n3 neither stored nor applied any of \d+ /,
      );
      const long = { ...checked, schedule: [kill('n3', 100, 28_000)], time: 28.5, rate: 1 };
      const { counts } = await observed(`${raft}+backoff`, { ...long, recoveryTimeoutMs: 5000 });
      assert.ok(counts['writes watched'] > 10, JSON.stringify(counts));
    });

    it('accepts a replica that learns without storing, or only on demand', async () => {
      for (const more of ['multi+leader+no-index', 'short-decisions']) {
        const switches = `paxos+logs+thrifty+volatile-decisions+${more}`;
        // In some runs every replica happens to store the write, and no outage is needed.
        let outages: number | undefined;
        for (let seed = 1; seed <= 4 && outages === undefined; seed += 1)
          ({ outages } = (await observed(switches, checked, seed)).counts);
        assert.equal(outages, 3, more);
      }
    });

    it('excuses only an acceptor whose promise is higher, by its log or else its term', async () => {
      const promises = Object.entries({ n1: '(9,n1)', n2: '(9,n1)', n3: '(10,n3)', n4: '(8,n4)' });
      const excused = async (switches, logged = [], terms = [4, 5, 4, 3]) => {
        const system = {
          loggedProgress: () => new Map(logged.map(([node, promised]) => [node, { promised }])),
          statuses: async () =>
            terms.map((term, i) => ({
              node: `n${i + 1}`,
              term,
              role: i === 1 ? 'leader' : 'follower',
            })),
        };
        const running = { spec: await design(switches), stage: { system } };
        const nodes = [];
        for (const node of ['n2', 'n3', 'n4', 'n5'])
          if (await hasHigherPromise(running, node, ['n1'])) nodes.push(node);
        return nodes;
      };
      assert.deepEqual(await excused('paxos+logs+messages', promises), ['n3']);
      assert.deepEqual(await excused('paxos+messages'), ['n2']);
      assert.deepEqual(await excused('raft+messages'), []);
      assert.deepEqual(await excused('paxos+messages', [], [0, 1, 0, 0]), [], 'a counted term');
    });

    it('claims nothing for a store without a disk', async () => {
      const { cause } = await observed('raft+in-memory', { ...checked, schedule: [] });
      assert.match(cause, /no node was seen to store/);
    });
  });

  it('only a decided slot may grant any ballot', async () => {
    const lenient = 'paxos+messages+decided-responds+decided-is-ok';
    assert.equal(await verdictOf(design(lenient), { rate: 100 }), 'passed');
    assert.match(await verdictOf(design(`${lenient}+bug:any-ballot`), { rate: 100 }), /^invariant/);
  });

  // A hunt for each would spend most of its time on starting workers.
  for (let family = 1; family <= 6; family += 1) {
    it(`${designOf(family, 0)} passes a generated test`, async () => {
      const subject = { ...(await design(designOf(family, 0))), workload: 'register' };
      assert.equal(textOf(await runInMemory(drawTest(subject, family))), 'passed');
    });
  }

  for (let family = 1; family <= 12; family += 1) {
    it(`family ${family} passes a default hunt @nightly`, async () => {
      const result = await huntFamily(family, 40, store());
      assert.equal(result.valid, true, huntSummary(result).join('\n'));
    });
  }
});
