import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { basename, join } from 'node:path';
import { huntSummary } from '#reports/hunt/console';
import { hunt } from '#src/batch/hunt/hunt';
import { loadSystemFile } from '#src/run/spec/system-files';
import { huntReportText } from '#test/support/hunt-report';
import { useWarmWorker } from '#test/support/warm-worker';
import { needGo } from '../sim-go/support.ts';
import { shareCrates, useProjects } from './support.ts';

const test = 'test --seed 1 --nodes 3 --time 1 --rate 20';
const powerLoss = { at: 600, for: 10, target: 'all', fault: { kind: 'power-loss' } };

describe('simulated stepped nodes', () => {
  useWarmWorker();
  const project = useProjects();

  it('pass a hunt from code, which says that their own I/O is untested', async () => {
    const { cwd } = project('typescript');
    const system = await loadSystemFile(join(cwd, 'dissent.yaml'));
    const result = await hunt({ system, runs: 4, workers: 1, out: cwd });
    assert.deepEqual(result.failures, []);
    const summary = huntSummary(result).join('\n');
    assert.match(summary, /your own I\/O/);
    // Only servers have maintenance requests and crash points.
    assert.match(huntReportText(result), /return the `snapshot` effect/);
    assert.doesNotMatch(JSON.stringify(result), /every-replica|log-pattern/);
  });

  it('violate a protocol rule in a repro that shrinks and replays', async () => {
    const { cwd, edit, dissent } = project('typescript');
    edit('raft.ts', 'this.isQuorum(holders.length)', 'holders.length > 0');
    const found = await dissent('hunt --runs 3 --nodes 5 --shrink-budget 2', 1, { msPerRun: 200 });
    assert.match(found, /commit-quorum[\s\S]*shrunk to/);
    const [repro] = globSync('store/hunt/*.repro.json', { cwd });
    assert.match(await dissent(`replay ${repro}`, 1), /commit-quorum/);
  });

  it('lose what they acknowledge before it is durable', async () => {
    const slow = `${test} --workload counter --schedule s.json --sim-options {"disk":{"fsyncMs":{"min":100,"mean":100}}}`;
    for (const isBug of [false, true]) {
      const { edit, dissent, schedule } = project('typescript');
      schedule({ ...powerLoss, at: 900 });
      if (isBug) edit('raft.ts', 'io.write(', 'io.writeAsync(');
      assert.match(await dissent(slow, Number(isBug)), isBug ? /✗/ : /power-loss +tested/);
    }
  });

  it('fail liveness if no leader follows the first', async () => {
    const { edit, dissent, schedule } = project('typescript');
    schedule(powerLoss);
    edit('raft.ts', '--this.ticksLeft > 0', "$& || (this.log[0] && this.role !== 'leader')");
    assert.match(await dissent(`${test} --schedule s.json`, 3), /did not recover/);
  });

  it('may ignore a leader below their Paxos promise, but not when a quorum needs them', async () => {
    const { edit, dissent, schedule } = project('typescript');
    schedule({ at: 600, for: 10, target: 'follower', fault: { kind: 'kill' } });
    const stuck =
      "if (records[0]) this.tick = this.receive = () => io.role('follower', this.term);";
    edit('raft.ts', 'for (const record of records)', `${stuck} $&`);
    const run = () => dissent(`${test} --schedule s.json --final-checks replication`, 3);
    edit(
      'dissent.yaml',
      /^events:[\s\S]*/m,
      'events: { messages: { prepare: { type: RequestVote, ballot: term }, promise: { type: Vote, ballot: term } } }',
    );
    assert.match(await run(), /stayed at index \d+, although the other voters applied/);
    edit('raft.ts', "io.role('follower', this.term)", "io.role('follower', 999)");
    assert.match(await run(), /kept failing.*paused/);
  });

  it('get a proposed mapping', async () => {
    const { edit, dissent } = project('typescript');
    edit('dissent.yaml', /^events:[\s\S]*/m, '');
    assert.match(await dissent('adapter'), /appended: \{ type: Appended, when: \{ success: true/);
  });

  it("change the members of etcd's Raft, and repeat its random timeouts", async function () {
    needGo(this);
    const { dissent, schedule } = project('go');
    const changes = ['replace', 'demote', 'restore', 'remove', 'restore'];
    schedule(
      ...[{ kind: 'transfer' }, ...changes.map((change) => ({ kind: 'membership', change }))].map(
        (fault, i) => ({
          at: 100 + 1200 * i,
          for: 100,
          target: 'follower',
          fault,
        }),
      ),
    );
    const run = async () =>
      JSON.parse(
        /^\{[\s\S]*\}/m.exec(
          await dissent(`test --seed 1 --nodes 3 --time 8 --rate 4 --schedule s.json --json`),
        )[0],
      );
    const [first, second] = [await run(), await run()];
    assert.match(first.traceHash, /^\w{16}$/);
    assert.equal(second.traceHash, first.traceHash);
    const outcomes = first.faults.map(({ outcome }) => outcome.kind);
    assert.deepEqual(outcomes, Array(1 + changes.length).fill('installed'));
    const tested = first.claims.filter((one) => one.observation.kind === 'observed');
    for (const name of ['transfer', 'membership', 'commit-quorum'])
      assert.ok(
        tested.some((one) => one.name === name),
        name,
      );
  });
});

const starters = {
  typescript: ['node.mts', 'io.write(request);', "throw new Error('boom');", 'for (;;);'],
  go: ['main.go', 'n.Write(request)', 'panic("boom")', 'for {}'],
  rust: ['src/main.rs', 'io.write(&request);', 'panic!("boom");'],
  python: ['node.py', 'self.io.write(request)', 'raise ValueError("boom")', 'while True: pass'],
};

describe('the glue that init writes', () => {
  const project = useProjects();
  before(function () {
    needGo(this);
  });
  const options = { env: { DISSENT_SIM_BUSY_SECONDS: '1' } };
  async function starter(language, replacement) {
    const created = project();
    const [file, write] = starters[language];
    await created.dissent(`init --stepped ${language}`);
    created.edit(`dissent-node/${file}`, /.*TODO: delete this line.*/, '');
    if (replacement) created.edit(`dissent-node/${file}`, write, replacement);
    return created;
  }

  for (const [language, [file, write, panic]] of Object.entries(starters)) {
    it(`serves every operation across a power loss, and locates a panic, in ${language}`, async function () {
      const { cwd, dissent, schedule, edit } = await starter(language);
      if (language === 'rust') shareCrates(this, { cwd, edit });
      schedule(powerLoss);
      for (const workload of [
        'register --odd-values',
        'counter --skip-build',
        'set-full --skip-build',
      ])
        assert.match(
          await dissent(`${test} --schedule s.json --workload ${workload}`),
          /✓.*no node reported an applied entry/s,
        );
      assert.match(await dissent(`init --stepped ${language}`, 254), /is there already/);
      edit(`dissent-node/${file}`, write, panic);
      assert.match(await dissent(test, 1), new RegExp(`✗ .*n1.*boom.*${basename(file)}`));
    });
  }

  // The Go example does all its work there.
  for (const [language, ...hook] of [
    ['typescript', 'tick() {', 'flush() { throw new Error("flushed"); }, $&'],
    ['python', 'def tick', 'def flush(self): raise ValueError("flushed")\n    $&'],
  ]) {
    it(`calls flush, in ${language}`, async () => {
      const { dissent, edit } = await starter(language);
      edit(`dissent-node/${starters[language][0]}`, ...hook);
      assert.match(await dissent(test, 1), /✗ .*flushed/);
    });
  }

  it('reports an exit as a failure, but not a print to descriptor 1', async () => {
    const exits = await starter('python', '__import__("os")._exit(7)');
    assert.match(await exits.dissent(test, 1), /exit code 7/);
    const prints = await starter('python', '__import__("os").write(1, b"hi\\n")');
    assert.match(await prints.dissent(test), /✓/);
  });

  for (const language of ['go', 'typescript']) {
    it(`reports an endless loop as a failure, in ${language}`, async () => {
      const { dissent } = await starter(language, starters[language][3]);
      assert.match(await dissent(test, 1, options), /endless loop|did not respond/);
    });
  }
});
