import assert from 'node:assert/strict';
import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { exitCodes } from '#packages/core/errors';
import { episodeMetrics } from '#packages/core/metrics/episodes';
import { useBudgetClock } from '#src/batch/budget-clock';
import { compare, planRounds } from '#src/batch/compare/compare';
import { concludeAgain } from '#src/batch/compare/conclude-again';
import { budgetSeconds } from '#src/batch/compare/round-count';
import { compareStored, storedRun } from '#src/batch/compare/stored';
import { hasUnknownLeader } from '#src/batch/unknown-leader';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';

describe('a comparison', () => {
  const store = realpathSync(mkdtempSync(join(tmpdir(), 'dissent-compare-')));
  after(() => rmSync(store, { recursive: true }));

  it('keeps the rounds completed before a harness failure, and can be reanalyzed', async () => {
    // A file in place of its folder makes the third round fail.
    const words = Object.assign(new PassThrough(), { isTTY: true }).setEncoding('utf8');
    let printed = '';
    words.on('data', (text: string) => {
      printed += text;
      if (!text.includes('round 2 of 3: paxos')) return;
      writeFileSync(join(store, 'latest', 'runs', 'round-3-raft'), '');
    });
    const request = { systems: ['raft', 'paxos'], rounds: 3, seed: 1, world: 'sim' } as const;
    const {
      folder,
      result: comparison,
      exitCode,
    } = await compare(
      { ...request, nodes: 3, clients: 3, rate: 20, time: 1.5 },
      { store, words: words as unknown as NodeJS.WriteStream },
    );
    assert.match(printed, /Comparing raft and paxos without faults/);
    assert.equal(exitCode, exitCodes.harnessFailure);
    assert.equal(comparison.valid, 'unknown');
    assert.match(comparison.harnessFailure ?? '', /^round 3 of 3: raft failed: .*round-3-raft/s);
    const results = JSON.parse(readFileSync(join(folder, 'results.json'), 'utf8'));
    assert.equal(results.harnessFailure, comparison.harnessFailure);
    const schedules = JSON.parse(readFileSync(join(folder, 'schedules.json'), 'utf8'));
    assert.equal(schedules.length, 2);
    assert.ok(readFileSync(join(folder, 'report.html'), 'utf8').length > 10_000);

    // The state after the harness is killed.
    rmSync(join(folder, 'results.json'));
    rmSync(join(folder, 'report.html'));
    const again = await concludeAgain(folder, { checks: false });
    assert.deepEqual(again.result.table, comparison.table);
    assert.deepEqual([again.result.rounds, again.exitCode], [2, exitCodes.unknown]);
    assert.ok(readFileSync(join(folder, 'report.html'), 'utf8').length > 10_000);
  });

  const small = { nodes: 3, clients: 3, rate: 20, time: 3, seed: 1, world: 'sim' } as const;

  it('reports the success and the latency around each fault, for both systems', async () => {
    const faults = ['kill', 'partition'];
    const schedule = faults.map((fault, i) => ({
      at: 1200 + 3000 * i,
      for: 800,
      fault,
      target: 'leader',
    }));
    const systems = ['raft', 'paxos'];
    const { result } = await compare(
      { ...small, systems, rounds: 1, clients: 6, rate: 60, time: 7, schedule },
      { store, words: new PassThrough() },
    );
    const metrics = episodeMetrics.filter((metric) =>
      /^(degraded|success|latency(Before|During|After)P50)/.test(metric),
    );
    assert.equal(metrics.length, 7);
    for (const fault of faults) {
      for (const metric of metrics) {
        const row = result.table.find((one) => one.fault === fault && one.metric === metric);
        const counts = systems.map((system) => row?.values[system]?.n);
        assert.deepEqual(counts, [1, 1], `${metric} of ${fault}`);
        assert.match(row.role, /^leader/);
      }
    }
  });

  it('runs one system with different options, and can be reanalyzed', async () => {
    const systems = ['raft', 'raft:preVote=false,electionTimeoutMs=400'];
    const words = new PassThrough().setEncoding('utf8');
    const { folder, result: comparison } = await compare(
      { ...small, systems, rounds: 1 },
      { store, words },
    );
    assert.doesNotMatch(words.read(), /successful operations/, 'no line for each run');
    const names = ['raft', 'raft:electionTimeoutMs=400,preVote=false'];
    assert.deepEqual([comparison.valid, comparison.systems], [true, names]);
    assert.deepEqual(Object.keys(comparison.table[0]?.values ?? {}), names);
    rmSync(join(folder, 'results.json'));
    const again = await concludeAgain(folder, { checks: false });
    assert.deepEqual(again.result.table, comparison.table);

    const junit = readFileSync(join(folder, 'junit.xml'), 'utf8');
    assert.match(junit, /tests="3" failures="0" errors="1"/, 'concluded after a kill: unknown');
    assert.match(
      readFileSync(join(folder, 'summary.md'), 'utf8'),
      /^# raft vs raft:400,preVote=false\n/,
    );
  });

  it('stops by itself in simulation, divides downtime and cost, and can be reanalyzed', async () => {
    // Three rounds take 77 % of the budget, so that five rounds would not fit.
    let nowMs = 0;
    using _clock = useBudgetClock({ nowMs: () => nowMs, after: () => undefined });
    const write = (text: string) => {
      if (text.includes('round 3 of 3')) nowMs = budgetSeconds * 770;
    };
    const words = { isTTY: true, write };
    const schedule = [
      { at: 1200, for: 1000, fault: { kind: 'kill' }, target: 'leader' },
      { at: 2400, for: 400, fault: { kind: 'pause' }, target: 'all' },
    ];
    const { folder, result } = await compare(
      { ...small, systems: ['raft', 'paxos'], schedule },
      { store, words: words as unknown as NodeJS.WriteStream },
    );
    assert.deepEqual([result.rounds, result.stopping], [3, { reason: 'budget', levelShare: 1 }]);
    const whole = (name: string) => result.table.find(({ metric }) => metric === name).values.raft;
    for (const metric of ['lostMs', 'messagesPerOp', 'bytesPerOp', 'fsyncsPerOp']) {
      const { mean, parts } = whole(metric);
      assert.ok(Math.abs(Object.values(parts).reduce((a, b) => a + b) - mean) < 1e-6, metric);
    }
    assert.ok(whole('lostMs').parts.detection > 200);
    assert.ok(whole('lostMs').parts.quorum > 250);
    assert.ok(whole('fsyncsPerOp').parts.append > whole('fsyncsPerOp').mean / 2);
    assert.deepEqual((await concludeAgain(folder, { checks: false })).result, result);
  });

  it('applies withLeader consistently across systems', async () => {
    const entry = { for: 1000, fault: { kind: 'kill' }, target: 'minority' };
    const schedule = [
      { ...entry, at: 1500, withLeader: true },
      { ...entry, at: 4500, withLeader: false },
    ];
    const { folder, result: comparison } = await compare(
      { ...small, nodes: 5, rate: 10, time: 6, systems: ['raft', 'paxos'], rounds: 2, schedule },
      { store },
    );
    const rounds = JSON.parse(readFileSync(join(folder, 'schedules.json'), 'utf8')) as {
      readonly resolvedAlike: boolean;
    }[];
    assert.deepEqual(
      rounds.map(({ resolvedAlike }) => resolvedAlike),
      [true, true],
    );
    const roles = new Set(comparison.table.map(({ role }) => role));
    assert.deepEqual(
      [...roles],
      ['all', 'minority with the leader', 'minority without the leader'],
    );
  });

  it('substitutes an ordinary node for the leader in leaderless systems', async () => {
    const entry = { at: 1500, for: 1000, fault: { kind: 'kill' } };
    const schedule = [
      { ...entry, target: 'leader' },
      { ...entry, at: 4000, target: 'follower' },
    ];
    const { result: comparison } = await compare(
      { ...small, time: 6, systems: ['raft', 'caspaxos'], rounds: 1, schedule },
      { store },
    );
    assert.equal(comparison.valid, true);
    const roles = new Set(comparison.table.map(({ role }) => role));
    assert.deepEqual([...roles], ['all', 'leader', 'follower']);
    assert.deepEqual(
      comparison.table.filter(({ verdict }) => verdict.kind === 'unlike-hits'),
      [],
    );
  });

  it('plans with the options of each system, however long they are', () => {
    const node = `maelstrom:bin=examples/maelstrom/lin-kv.js,args=["${'x'.repeat(300)}"]`;
    const systems = [`${node},events=etcd`, node];
    const [specs] = planRounds({ ...small, systems, rounds: 1 }).specs;
    assert.deepEqual(specs.map(hasUnknownLeader), [false, true]);
    for (const { name } of specs) mkdirSync(join(store, name));
  });

  it('rejects invalid options and identical systems', async () => {
    const refused = (...systems: readonly string[]) =>
      compare({ ...small, systems, rounds: 1 }, { store }).then(
        () => 'accepted',
        (error: Error) => `${error.name}: ${error.message}`,
      );
    assert.match(await refused('raft', 'raft:preVote'), /^BadInput: .*not an option with a value/);
    assert.match(await refused('raft', 'raft:colour=red'), /^BadInput: .*colour/s);
    assert.match(await refused('raft', 'raft:preVote=true'), /^BadInput: .*two or more different/);
  });

  it('finds stored runs by path, name or "latest"', async () => {
    const made = async (system: string, name: string) =>
      (await runTest(buildSpec({ ...small, system, name }, 1), { store })).folder;
    const [first, second] = [await made('raft', 'before'), await made('raft', 'after')];
    assert.equal(storedRun('before', store), first);
    assert.equal(storedRun('latest', store), second);
    assert.equal(storedRun('never', store), undefined);

    const runs = [first, 'latest'];
    const { folder, result: comparison, exitCode } = await compare({ systems: runs }, { store });
    assert.deepEqual([exitCode, comparison.systems], [0, ['before', 'after']]);
    assert.deepEqual(comparison.runs, runs);
    const again = await concludeAgain(folder, { checks: false });
    assert.deepEqual(again.result, comparison);
    // `latest` now points to the comparison.
    const command = `npx dissent compare ${first} ${second}`;
    assert.ok(readFileSync(join(folder, 'summary.md'), 'utf8').includes(command));
    await assert.rejects(compareStored(['before', first], { store }), /two or more different runs/);
    await assert.rejects(
      compareStored(['before', 'never'], { store }),
      /never is no folder of a run/,
    );
  });

  const stored = async (name: string, request: object = {}, into = store) => {
    const spec = buildSpec({ ...small, system: 'raft', name, ...request }, 1);
    return (await runTest(spec, { store: into })).folder;
  };

  it('finds stored runs in a symlinked store', async () => {
    const link = join(store, 'linked');
    mkdirSync(join(store, 'deep', 'er'), { recursive: true });
    symlinkSync(join(store, 'deep', 'er'), link);
    const runs = [await stored('one', {}, link), await stored('two', {}, link)];
    const { result: comparison } = await compareStored(runs, { store: link });
    assert.deepEqual([comparison.valid, comparison.systems], [true, ['one', 'two']]);
  });

  it('rejects stored runs of different lengths, and does not pair faults of different schedules', async () => {
    const killed = (at: number) => ({
      schedule: [{ at, for: 500, fault: { kind: 'kill' }, target: 'n1' }],
    });
    const early = await stored('early', killed(800));
    await assert.rejects(
      compareStored([early, await stored('long', { time: 4 })], { store }),
      /BadInput: runs of different length .*early.* has 3 s, .*long.* has 4 s/,
    );
    const compared = async (other: string): Promise<Set<string>> => {
      const { result: comparison } = await compareStored([early, other], { store });
      const rows = comparison.table.filter(({ fault }) => fault === 'kill');
      assert.notEqual(rows.length, 0);
      return new Set(rows.map(({ verdict }) => verdict.kind));
    };
    assert.ok(!(await compared(await stored('same', killed(800)))).has('unlike-hits'));
    assert.deepEqual([...(await compared(await stored('late', killed(1500))))], ['unlike-hits']);
  });
});
