/** `compare --nemesis standard` on simulated built-in algorithms. */

import assert from 'node:assert/strict';
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { runScenarios } from '#src/batch/scorecard/run-scenarios';
import { standardScenario } from '#src/batch/scorecard/scenarios';
import { Subject } from '#src/batch/scorecard/subject';
import { batchLinkOf } from '#test/reports/support/links';
import { dissentInProcess } from '#test/support/command';

describe('a scorecard', () => {
  let cwd = '';
  beforeEach(() => {
    cwd = mkdtempSync(join(tmpdir(), 'scorecard-'));
  });
  afterEach(() => rmSync(cwd, { recursive: true }));

  async function dissent(line) {
    const { stdout, stderr, exitCode } = await dissentInProcess([...line.split(' '), '--json'], {
      cwd,
    });
    const card = stdout ? JSON.parse(stdout) : {};
    return {
      card,
      stdout,
      stderr,
      exitCode,
      outcomes: card.scorecard?.map(({ outcome }) => outcome),
    };
  }
  const compare = (line) => dissent(`compare ${line} --world sim --rounds 1 --nodes 3 --seed 1`);
  const write = (name, value) => writeFileSync(join(cwd, name), JSON.stringify(value));

  it('separates Raft from Multi-Paxos, and says why', async () => {
    const { card, outcomes, stderr, exitCode } = await compare(
      'raft paxos --scenario constrained-election --time 3',
    );
    assert.deepEqual([exitCode, ...outcomes], [0, 'down-until-healed', 'recovers']);
    assert.match(
      card.scorecard[0].reason,
      /^Only n\d reached a quorum, but was not elected with its shorter log/,
    );
    assert.match(card.findings[0], /^For a flaky network, choose paxos/);
    assert.match(stderr, /constrained-election +down until healed +recovers: \d+ ms/);
    const summary = readFileSync(join(cwd, 'store/latest/summary.md'), 'utf8');
    assert.match(
      summary,
      /\| constrained-election \| \*\*down until healed\*\* \| recovers: \d+ ms \|/,
    );
  });

  it('shows the downtime after the healing apart, and fails where a stored outcome was better', async () => {
    const first = await compare('raft --scenario follower-isolated');
    writeFileSync(join(cwd, 'before.json'), first.stdout);
    const { card, outcomes, exitCode } = await compare(
      'raft:preVote=false before.json --scenario follower-isolated',
    );
    assert.deepEqual([exitCode, ...outcomes], [1, 'recovers', 'unaffected']);
    const [{ faultDowntimeMs, healDowntimeMs, leaderChanges }] = card.scorecard;
    assert.deepEqual([faultDowntimeMs, healDowntimeMs > 200, leaderChanges], [0, true, 1]);
    assert.match(readFileSync(join(cwd, 'store/latest/junit.xml'), 'utf8'), /failures="1"/);
    assert.equal((await compare('raft latest --scenario follower-isolated')).exitCode, 0);
  });

  it('gives an unsafe cell its anomaly, a replay and a run that links back', async () => {
    const { card, outcomes, exitCode } = await compare(
      'raft:reads=local-leader,checkQuorum=false --scenario leader-isolated',
    );
    assert.deepEqual([exitCode, ...outcomes], [1, 'unsafe']);
    const { replay, explanation } = card.scorecard[0].failure;
    assert.match(explanation, /read/);
    const home = realpathSync(join(cwd, 'store/latest'));
    assert.equal(batchLinkOf(join(home, card.scorecard[0].folder))?.[1], join(home, 'report.html'));
    assert.equal((await dissent(replay.replace('npx dissent ', ''))).exitCode, 1);
  });

  for (const mishap of ['cannot start', 'is interrupted']) {
    it(`keeps the violation of a shared run if its repetition ${mishap}`, async () => {
      const systemOptions = { reads: 'local-leader', checkQuorum: false };
      const subject = new Subject('raft', { system: 'raft', systemOptions, world: 'sim' });
      const [stop, specOf] = [new AbortController(), subject.specOf.bind(subject)];
      subject.specOf = (some, seed) => {
        if (some.length === 1 && mishap === 'cannot start') throw new BadInput('no cluster');
        if (some.length === 1) stop.abort();
        return specOf(some, seed);
      };
      const scenarios = ['no-fault', 'leader-isolated'].map(standardScenario);
      const options = { store: cwd, summary: false, signal: stop.signal };
      const played = await runScenarios({ subject, scenarios, round: 1, seed: 1 }, cwd, options);
      assert.deepEqual(
        played.trials.map(({ outcome }) => outcome),
        ['not-tested', 'unsafe'],
      );
      assert.ok(played.checks[0].violation);
    });
  }

  it('does not test a scenario whose precondition fails', async () => {
    const kill = { target: 'leader', fault: 'kill' };
    const slow = { target: 'follower', fault: { kind: 'slow-link', latencyMs: 0, jitterMs: 0 } };
    write('deposed.json', {
      schedule: [
        { ...kill, for: '3T' },
        { ...kill, at: '5T' },
      ],
    });
    write('twice.json', { schedule: [kill, { target: 'leader', fault: 'pause', at: '0.1T' }] });
    write('level.json', {
      lag: { node: 'follower', writes: 5, schedule: [slow] },
      schedule: [kill],
    });
    write('large.json', { schedule: [{ ...kill, target: 'follower,follower2,follower3' }] });
    const { card, outcomes, exitCode } = await compare(
      'raft --scenario deposed.json,twice.json,level.json,large.json',
    );
    assert.deepEqual([exitCode, ...new Set(outcomes)], [2, 'not-tested']);
    assert.match(
      card.scorecard.map(({ reason }) => reason).join('\n'),
      /had lost the leadership.*\n.*could not be injected.*\n.*did not lag.*\n.*needs 4 nodes/,
    );
  });

  it('gives any node any role in a leaderless system, also in an ordinary schedule', async () => {
    write('plain.json', [{ at: 100, for: 500, target: 'leader', fault: 'pause' }]);
    const { card, outcomes } = await compare('caspaxos --scenario leader-killed,plain.json');
    assert.deepEqual(
      [...outcomes, card.scorecard[0].leaderChanges],
      ['unaffected', 'unaffected', null],
    );
  });

  it('gets more rounds from resume, and keeps the earlier ones', async () => {
    const first = await compare('raft --scenario leader-killed');
    const { card } = await dissent('resume store/latest --rounds 2');
    assert.deepEqual(card.scorecard[0].rounds[0], first.card.scorecard[0].rounds[0]);
    assert.deepEqual((await dissent('resume store/latest')).card.scorecard[0].outcomes, {
      recovers: 2,
    });
    assert.match((await dissent('resume store/latest --rounds 1')).stderr, /has 2 already/);
    assert.equal((await dissent('analyze store/latest')).card.rounds, 2);
  });

  it('has resume add rounds to an ordinary comparison too', async () => {
    await compare('raft paxos --time 1 --rate 20');
    const { card, exitCode } = await dissent('resume store/latest --rounds 2');
    assert.deepEqual([exitCode, card.rounds], [0, 2]);
    assert.equal(
      readdirSync(join(cwd, 'store/latest/runs')).filter((one) => one !== 'latest').length,
      4,
    );
  });

  it('finds a lease unsafe under a slow clock, and a livelock without an outage', async () => {
    const lease = await compare('raft:reads=lease --scenario slow-clock-then-isolated');
    assert.deepEqual(lease.outcomes, ['unsafe']);
    const { stderr } = await compare('paxos:canvass=false --scenario chained --time 3');
    assert.match(stderr, /chained +\w+, but (keeps changing leaders|fails again)/);
  });

  it('refuses what it cannot use', async () => {
    write('mixed.json', { schedule: [{ target: 'leader,n2', fault: 'kill' }] });
    write('wrong.json', { schedule: [{ target: 'leader', fault: 'kil' }] });
    write('damaged.json', { scorecard: [{}] });
    for (const [line, message] of [
      ['raft --scenario leader-kiled', /neither a scenario nor a file; there are: no-fault/],
      ['raft --scenario mixed.json', /names both roles and the node n2/],
      ['raft --scenario wrong.json', /wrong.json is not valid.*unknown fault "kil"/s],
      ['raft damaged.json', /damaged.json is a damaged scorecard/],
      ['raft --nemesis standard,kill', /--nemesis kill does not apply to a scorecard/],
      ['raft --nemesis standard --capacity', /--capacity does not apply/],
      ['raft --nemesis standard --time 1', /at least 3, which is 10 election timeouts/],
    ]) {
      const { stderr, exitCode } = await compare(line);
      assert.match(stderr, message);
      assert.equal(exitCode, 254);
    }
  });
});
