/** The final checks of a program, on a quorum store with liveness defects. */

import assert from 'node:assert/strict';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { huntExitCode } from '#src/batch/formats/hunt-result';
import { hunt } from '#src/batch/hunt/hunt';
import { drawTest } from '#src/batch/hunt/strategies';
import { membersAt } from '#src/run/execute/member-marks';
import { phaseStartNs } from '#src/run/execute/phase-marks';
import { runInMemory } from '#src/run/run-in-memory';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { readThreads } from '#src/run/threads/file';
import { huntReportText } from '#test/support/hunt-report';
import { useWarmWorker } from '#test/support/warm-worker';
import { fixture, temporaryStore, workload } from './support.ts';

describe('fault tolerance', () => {
  useWarmWorker();
  const store = temporaryStore();
  let adapters = 0;
  beforeEach(() => copyFileSync(fixture('quorum.mjs'), join(store(), 'quorum.mjs')));

  /** The store with one more line in its adapter. */
  function systemWith(line = 'tolerates: minority') {
    const name = `quorum-${adapters++}`;
    const text = readFileSync(fixture('quorum.yaml'), 'utf8').replace('quorum', name);
    writeFileSync(join(store(), `${name}.yaml`), `${text}${line}\n`);
    return loadSystemFile(join(store(), `${name}.yaml`));
  }

  const specOf = (system, defect, request) =>
    buildSpec(
      {
        system,
        systemOptions: { defect },
        ...workload,
        clients: 3,
        time: 1,
        schedule: [],
        world: 'sim',
        // As in a hunt.
        sim: { statusMs: 1000, shortFinalPhase: true },
        ...request,
      },
      1,
    );

  async function verdictOf(system, defect, request) {
    const { verdict } = await runInMemory(specOf(system, defect, request));
    return verdict.kind === 'failed' ? `${verdict.name}: ${verdict.explanation}` : verdict.kind;
  }

  const failover = { finalChecks: ['failover'] };

  it('passes a correct store, with evidence for each check', async () => {
    const finalChecks = ['idle', 'pauses', 'isolation', 'transfers', 'failover', 'long-outage'];
    const { results } = await runTest(specOf(await systemWith(), 'none', { finalChecks }), {
      store: store(),
    });
    assert.deepEqual([results.exitCode, results.reasons], [0, []]);
    const countsOf = (check) =>
      results.claims.find(({ name }) => name === check).observation.counts;
    assert.equal(countsOf('failover').outages, 3);
    assert.deepEqual(['transfers', 'idle', 'catch-up'].map(countsOf), [
      { operations: 3 },
      { 'idle periods': 1, 'periods with requests': 1 },
      { 'returning nodes watched': 9 },
    ]);
    assert.deepEqual(results.traits[0], { name: 'tolerates', value: 'minority', isDeclared: true });
  });

  for (const [defect, [check, expected]] of Object.entries({
    'needs-n1': [
      'failover',
      /^majority-serves: write at n2, n3 .*no quorum.* while a final check had stopped only n1 \(recovery limit/,
    ],
    'needs-n3': [
      'failover',
      /^majority-serves: .* while a final check had stopped only n3 \(recovery limit/,
    ],
    'gives-up': ['long-outage', /^majority-serves: /],
    'no-idle-catch-up': [
      'failover',
      /^returning-node-recovers: n1 stayed at .* idle cluster \(recovery limit/,
    ],
    'no-retry': [
      'isolation',
      /^returning-node-recovers: n1 stayed at .* idle cluster \(recovery limit/,
    ],
    'deaf-after-catch-up': ['isolation', /^returning-node-recovers: n1 stayed at /],
    'broken-restart': ['failover', /^returning-node-recovers: write at n1 .*still recovering/],
    'n3-cannot-lead': ['transfers', /^transfer-completes: .* to n3 .*a transfer is in progress/],
    restless: ['idle', /^calm-leader-stays: /],
  })) {
    it(`finds ${defect} only with its final check`, async () => {
      const system = await systemWith();
      assert.equal(await verdictOf(system, defect, {}), 'passed');
      assert.match(await verdictOf(system, defect, { finalChecks: [check] }), expected);
    });
  }

  it('finds a deadlock that the whole cluster ends, by keeping a node down at the heal', async () => {
    const system = await systemWith();
    const fault = { kind: 'partition', style: 'refuse' };
    const schedule = ['n1', 'n2'].map((target) => ({ at: 500, for: 5000, fault, target }));
    const verdictWith = (defect, check) =>
      verdictOf(system, defect, { time: 2, schedule, finalChecks: [check] });
    assert.equal(await verdictWith('rejoins-with-all', 'failover'), 'passed');
    assert.match(
      await verdictWith('rejoins-with-all', 'survivors'),
      /^majority-serves: write at .*no quorum.* while a final check had stopped only n\d/,
    );
    assert.equal(await verdictWith('none', 'survivors'), 'passed');
  });

  it('waits for one recovery limit only, and as long for a cluster that is only slow', async () => {
    const fault = { kind: 'partition', style: 'refuse' };
    const schedule = ['n1', 'n2'].map((target) => ({ at: 500, for: 5000, fault, target }));
    const request = { time: 2, schedule, finalChecks: ['survivors'], recoveryTimeoutMs: 10_000 };
    const system = await systemWith();
    const { verdict, history } = await runInMemory(specOf(system, 'never-rejoins', request));
    const [finalNs, endNs] = ['final', 'end'].map((phase) => phaseStartNs(history, phase));
    assert.equal(verdict.name, 'majority-serves');
    assert.ok(endNs - finalNs < 5e9, `${endNs - finalNs} ns of virtual time`);
    assert.equal(await verdictOf(system, 'slow-to-rejoin', request), 'passed');
  });

  it('finds a node that waits for a silent peer, which a refused connection hides', async () => {
    const system = await systemWith();
    assert.equal(await verdictOf(system, 'waits-for-all', failover), 'passed');
    const verdict = await verdictOf(system, 'waits-for-all', { finalChecks: ['pauses'] });
    assert.match(
      verdict,
      /^majority-serves: .* while a final check had paused only n[23] \(recovery limit/,
    );
  });

  it('keeps a node silent that is paused when the survivors are checked', async () => {
    const system = await systemWith();
    const schedule = [{ at: 500, for: 60_000, fault: { kind: 'pause' }, target: 'n3' }];
    const request = { schedule, finalChecks: ['survivors'] };
    assert.match(await verdictOf(system, 'waits-for-all', request), /had paused only n3/);
    assert.equal(await verdictOf(system, 'none', request), 'passed');
    schedule.push({ ...schedule[0], at: 600, fault: { kind: 'kill' } });
    assert.equal(await verdictOf(system, 'none', request), 'passed');
  });

  for (const check of ['survivors', 'pauses'])
    it(`dumps the threads before the outage of ${check} ends, which may end the stall`, async () => {
      const schedule = [{ at: 500, for: 60_000, fault: { kind: 'pause' }, target: 'n3' }];
      const request = { schedule, finalChecks: [check], recoveryTimeoutMs: 5000 };
      const spec = specOf(await systemWith(), 'waits-for-all', request);
      const { folder } = await runTest(spec, { store: store() });
      const lines = readFileSync(join(folder, 'history.jsonl'), 'utf8').trim().split('\n');
      const resumed = lines.map((line) => JSON.parse(line)).findLast(({ f }) => f === 'outage');
      assert.equal(readThreads(folder, 'recovery').timeMs, resumed.time / 1e6);
    });

  it('does not blame a follower whose clients look for the leader at a paused node', async () => {
    const system = await systemWith('tolerates: backups');
    assert.equal(
      await verdictOf(system, 'refusing-followers', { finalChecks: ['pauses'] }),
      'passed',
    );
  });

  it('finds a leader that waits for the absent target of a transfer', async () => {
    const verdictWith = async (...finalChecks) =>
      verdictOf(await systemWith(), 'endless-transfer', { finalChecks });
    assert.deepEqual(
      [await verdictWith('pauses'), await verdictWith('transfers')],
      ['passed', 'passed'],
    );
    assert.match(
      await verdictWith('pauses', 'transfers'),
      /paused only n\d, after a leadership transfer to n[23] \(recovery limit/,
    );
  });

  it('accepts a leader that steps down for another successor', async () => {
    assert.equal(
      await verdictOf(await systemWith(), 'steps-down', { finalChecks: ['transfers'] }),
      'passed',
    );
  });

  it('pauses the nodes of a system that does not survive restarts', async () => {
    const system = await systemWith('excludeFaults: [kill]');
    assert.equal(await verdictOf(system, 'broken-restart', failover), 'passed');
    assert.match(await verdictOf(system, 'needs-n3', failover), /paused only n3; .*`tolerates`/);
  });

  const withRemoval = () =>
    systemWith(
      "members: { GET: /members }\nadd: { GET: /members }\nremove: { PUT: /remove, body: '{node}' }",
    );
  const removal = {
    at: 500,
    for: 1,
    target: 'n3',
    fault: { kind: 'membership', change: 'remove' },
  };

  it('lets a node exit after a removal that commits late, but not as a member', async () => {
    const [system, request] = [await withRemoval(), { time: 15, rate: 2, schedule: [removal] }];
    assert.equal(await verdictOf(system, 'late-removal', request), 'passed');
    assert.match(await verdictOf(system, 'exits-as-member', request), /n3/);
  });

  it('finds a member that forgets a change when it restarts', async () => {
    const restart = { at: 1500, for: 1, target: 'n2', fault: { kind: 'kill' } };
    const [system, request] = [await withRemoval(), { time: 2, schedule: [removal, restart] }];
    assert.equal(await verdictOf(system, 'none', request), 'passed');
    assert.match(
      await verdictOf(system, 'forgets-removal', request),
      /^nodes-end-alike: .*{n1, n2} at n1; {n1, n2, n3} at n2/,
    );
  });

  it('finds a member that keeps an abandoned change, which a retry makes true', async () => {
    const system = await withRemoval();
    const cut = { at: 400, for: 1000, target: 'n1', fault: { kind: 'partition', style: 'refuse' } };
    const verdictWith = (defect, once) => {
      const schedule = [cut, { ...removal, fault: { ...removal.fault, once } }];
      return verdictOf(system, defect, { time: 2, rate: 10, schedule });
    };
    assert.equal(await verdictWith('keeps-proposal', false), 'passed');
    assert.match(await verdictWith('keeps-proposal', true), /^nodes-end-alike: .*{n1, n2} at n1; /);
    assert.equal(await verdictWith('none', true), 'passed');
  });

  it('compares the voters before a later change repairs them', async () => {
    const system = await withRemoval();
    const cut = { at: 400, for: 1000, target: 'n1', fault: { kind: 'partition', style: 'refuse' } };
    const runWith = (defect, ifAgreed) => {
      const changes = [{ once: true }, { ifAgreed }].map((more, i) => ({
        ...removal,
        at: 500 + 1000 * i,
        fault: { ...removal.fault, ...more },
      }));
      return runInMemory(
        specOf(system, defect, { time: 2, rate: 10, schedule: [cut, ...changes] }),
      );
    };
    assert.equal((await runWith('keeps-proposal', false)).verdict.kind, 'passed');
    assert.equal((await runWith('keeps-proposal', true)).verdict.name, 'nodes-end-alike');
    const { verdict, history } = await runWith('none', true);
    assert.deepEqual([verdict.kind, membersAt(history, [])], ['passed', ['n1', 'n2']]);
  });

  it('is inconclusive if too few members report their voters for a comparison', async () => {
    const restart = { at: 1500, for: 1, target: 'n2', fault: { kind: 'kill' } };
    const spec = specOf(await withRemoval(), 'hides-members', {
      time: 2,
      schedule: [removal, restart],
    });
    const { exitCode, reasons } = (await runTest(spec, { store: store() })).results;
    assert.equal(exitCode, 2);
    assert.match(reasons.join(), /fewer than two members reported their voters/);
  });

  const outageOf = (target) => ({
    time: 6,
    schedule: [{ at: 500, for: 5000, target, fault: { kind: 'kill' } }],
  });

  it('blames a primary with backups only for the outage of a backup', async () => {
    const system = await systemWith('tolerates: backups');
    assert.equal(await verdictOf(system, 'needs-n1', { ...failover, ...outageOf('n1') }), 'passed');
    assert.match(await verdictOf(system, 'needs-n3', failover), /^majority-serves/);
    assert.match(await verdictOf(system, 'needs-n3', outageOf('n3')), /^calm-majority-serves/);
  });

  it('blames a store that needs all nodes only once they are back', async () => {
    const system = await systemWith('tolerates: none');
    assert.equal(await verdictOf(system, 'needs-n3', outageOf('n3')), 'passed');
    assert.match(
      await verdictOf(system, 'broken-restart', outageOf('n3')),
      /^healed-cluster-serves/,
    );
  });

  it('stops as many nodes as a number declares', async () => {
    assert.equal(await verdictOf(await systemWith('tolerates: 1'), 'none', failover), 'passed');
    assert.match(
      await verdictOf(await systemWith('tolerates: 2'), 'none', failover),
      /stopped only n1 and n\d/,
    );
    await assert.rejects(systemWith('tolerates: most'), /minority, backups, none/);
  });

  it('is inconclusive if a requested check is impossible', async () => {
    const spec = specOf(await systemWith('tolerates: none'), 'none', {
      finalChecks: ['failover', 'reconfiguration'],
    });
    const { exitCode, reasons } = (await runTest(spec, { store: store() })).results;
    assert.equal(exitCode, 2);
    assert.match(reasons.join(), /could spare no node.*no membership changes/);
  });

  it('is tested within any seven seeds, unless the adapter gives it up', async () => {
    const checksOf = async (line, nemesis) => {
      const subject = { system: await systemWith(line), ...workload, nemesis };
      const seeds = Array.from({ length: 40 }, (_, i) => 2 ** 31 + i);
      return seeds
        .map((seed) => (drawTest(subject, seed).finalChecks?.includes('failover') ? 'x' : '.'))
        .join('');
    };
    assert.doesNotMatch(await checksOf(), /\.{7}/);
    assert.doesNotMatch(await checksOf('events: { preset: raft-rs }'), /\.{7}/);
    assert.doesNotMatch(await checksOf(''), /\.{7}/);
    assert.doesNotMatch(await checksOf('tolerates: none'), /x/);
    assert.doesNotMatch(await checksOf(undefined, ['partition']), /x/);
  });

  it('is required by a default hunt, whose failure names the line that gives it up', async () => {
    const hunted = async (line, defect = 'needs-n3') =>
      hunt({
        system: await systemWith(line),
        systemOptions: { defect },
        ...workload,
        nemesis: ['kill'],
        time: 3,
        rate: 10,
        clients: 3,
        seed: 1,
        runs: 1,
        workers: 1,
        shrinkBudgetMs: 0,
        out: store(),
      });
    assert.equal(huntExitCode(await hunted()), 3);
    for (const defect of ['needs-n3', 'needs-n1']) {
      const undeclared = await hunted('', defect);
      assert.equal(huntExitCode(undeclared), 3);
      assert.match(huntReportText(undeclared), /declare `tolerates`/);
    }
    assert.equal(huntExitCode(await hunted('', 'none')), 0);
    assert.equal(huntExitCode(await hunted('tolerates: none')), 0);
  });
});
