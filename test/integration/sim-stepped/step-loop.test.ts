import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { executableIn } from '#packages/core/executable';
import { requireRealLeader } from '#src/run/loop/missing-leader';
import { loadSystemFile } from '#src/run/spec/system-files';
import { skip } from '#test/support/skip';
import { until } from '../../safety/support/counting-cluster.ts';
import { needGo } from '../sim-go/support.ts';
import { useProjects } from './support.ts';

const bin = join(import.meta.dirname, '../../../bin/dissent.js');
const inLoop = '--sim-options {"stepLoop":{}}';
const test = 'test --seed 1 --nodes 3 --time 4 --rate 10 --schedule s.json';
const hunt = 'hunt --workers 1 --shrink-budget 0';

const jsonIn = (output) => JSON.parse(/^\{[\s\S]*\}/m.exec(output)[0]);
const reproIn = (cwd) => globSync('store/hunt/*.repro.json', { cwd })[0];

/** The processes whose working directory is the project. */
const leftIn = (cwd) =>
  spawnSync('find', ['/proc', '-maxdepth', '2', '-name', 'cwd', '-lname', cwd])
    .stdout.toString()
    .match(/\d+/g) ?? [];

/** Whether a process needs only CPU time to end: it was killed, or is a guardian. */
function isEnding(pid: string): boolean {
  try {
    const [, pending] = /^ShdPnd:\s+(\w+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'));
    const isKilled = (BigInt(`0x${pending}`) & (1n << 8n)) !== 0n;
    // A process that is exiting has no command line.
    return isKilled || /^$|guardian-main/.test(readFileSync(`/proc/${pid}/cmdline`, 'utf8'));
  } catch (error) {
    return ['ENOENT', 'ESRCH'].includes(error.code);
  }
}

describe('the step loop', () => {
  const project = useProjects();

  /** A store on one node. `onWrite` is a statement. */
  function store(onWrite = '', fields = 'module: ./node.mjs') {
    const created = project();
    const yaml = `{ name: one, stepped: { ${fields} }, leaderless: true, workloads: [register], hunt: { nodes: [1] } }`;
    writeFileSync(join(created.cwd, 'dissent.yaml'), yaml);
    writeFileSync(
      join(created.cwd, 'node.mjs'),
      `import { writeSync } from 'node:fs';
      const every = 5;
      let data, writes;
      export default (inputs) => inputs.flatMap(({ type, node, records, body }) => {
        if (type === 'start') [data, writes] = [Object.assign({}, ...records), 0];
        if (type !== 'request') return [];
        const response = { node, type: 'respond', id: body.id, value: data[body.key] };
        if (body.f === 'read') return response;
        let replace = false;
        writes += 1;
        ${onWrite};
        data[body.key] = body.value;
        return [{ node, type: 'write', record: { [body.key]: body.value }, replace }, response];
      });`,
    );
    return created;
  }

  it('proves the effect of each of its faults, and that every voter catches up', async () => {
    const { dissent, schedule } = project('typescript');
    const faults = [
      'partition',
      'pause',
      'kill',
      'power-loss',
      'clock',
      'client-cut',
      'slow-link',
      'loss',
      'flapping',
      'reset',
      'bandwidth',
      'slow-cpu',
    ];
    schedule(
      ...faults.map((fault, i) => ({
        at: 300 + 1500 * i,
        for: 900,
        target: fault === 'client-cut' ? 'all' : 'leader',
        fault,
      })),
    );
    const { claims } = jsonIn(await dissent(`${test} --time 19 --json ${inLoop}`));
    const tested = claims.filter((one) => one.observation.kind === 'observed');
    for (const name of [...faults, 'catch-up', 'commit-quorum'])
      assert.ok(
        tested.some((one) => one.name === name),
        name,
      );
  });

  for (const [bug, code, verdict, edited, fault] of [
    ['no bug', 0, /✓/, undefined, { kind: 'power-loss' }],
    ['a log that is never written', 1, /✗/, ['this.io.write(record);', ''], { kind: 'power-loss' }],
    [
      'a follower that applies nothing after its restart',
      3,
      /stayed at index \d+, although the other voters applied/,
      [
        'for (const record of records)',
        `if (records[0] && io.name === 'n3') this.commitTo = () => {}; $&`,
      ],
      { kind: 'kill' },
    ],
  ] as const) {
    it(`gives the verdict of the other driver for ${bug}`, async () => {
      const { dissent, schedule, edit } = project('typescript');
      schedule({ at: 1500, for: 10, target: fault.kind === 'kill' ? 'n3' : 'all', fault });
      if (edited) edit('raft.ts', ...edited);
      if (code === 3)
        edit('raft.ts', '10 + 10 * Math.random()', "this.io.name === 'n3' ? 1e6 : $&");
      for (const driver of ['', ` ${inLoop}`])
        assert.match(await dissent(test + driver, code), verdict);
    });
  }

  it('fails a Raft whose followers never learn the commit index', async () => {
    const { dissent, schedule, edit } = project('typescript');
    schedule();
    edit('raft.ts', 'this.commitTo(Math.min(commit, prevIndex + entries.length));', '');
    assert.match(
      await dissent(`${test} --time 1 --recovery-timeout 10 ${inLoop}`, 3),
      /applied nothing/,
    );
  });

  it('delivers a vote again in a later election, after a restart', async () => {
    const { dissent, schedule, edit } = project('typescript');
    const restart = { for: 10, target: 'all', fault: 'kill' };
    schedule(...[500, 2500, 4500, 6500].map((at) => ({ at, ...restart })));
    const withRate = (rate) =>
      `${test} --time 9 --rate 3 --sim-options {"stepLoop":{},"network":{"latencyMs":{"min":60,"mean":60},"lateDuplicates":${rate}},"stepMs":20}`;
    await dissent(withRate(1));
    edit('raft.ts', "m.term === term && m.type === 'Vote'", "m.type === 'Vote'");
    await dissent(withRate(0));
    assert.match(await dissent(withRate(1), 1), /election-quorum[\s\S]*arrive again much later/);
  });

  it('counts the first election of a node that reports no candidacy', async () => {
    const { dissent, schedule, edit } = project('typescript');
    edit('raft.ts', 'this.io.role(', "if (this.role !== 'candidate') $&");
    schedule({ at: 0, on: { event: 'becomeLeader' }, for: 10, target: 'trigger', fault: 'kill' });
    const { claims } = jsonIn(await dissent(`${test} --json ${inLoop}`));
    assert.equal(claims.find(({ name }) => name === 'kill').observation.kind, 'observed');
  });

  it('gives a fast clock its ticks in time, and shortens the step while a write is awaited', async () => {
    const { dissent, schedule, edit } = store();
    const checks = `
      if (inputs.filter((one) => one.type === 'tick' && one.now > firstMs).length > 2) throw Error('late tick');
      if (type === 'request') firstMs ??= now;
      if (type === 'synced' && syncedMs.push(now) === 1) return { node, type: 'write', record: {}, async: true };
      if (syncedMs[1] - syncedMs[0] > 10) throw Error('late sync');`;
    edit('node.mjs', 'body }) => {', `body, now }) => {${checks}`);
    edit('node.mjs', 'let data,', 'let firstMs, syncedMs = [], data,');
    edit('node.mjs', 'replace }, response]', 'async: writes === 1 }, response]');
    const fault = { kind: 'clock', mode: 'drift', rate: 5 };
    schedule({ at: 2000, for: 1000, target: 'all', fault });
    const options = { stepLoop: {}, stepMs: 20, disk: { fsyncMs: { min: 1, mean: 1 } } };
    assert.match(await dissent(`${test} --nodes 1 --sim-options ${JSON.stringify(options)}`), /✓/);
  });

  it('keeps a minority down at the end of a brief test', async () => {
    const { dissent, schedule, edit } = project('typescript');
    schedule();
    const brief = `${test} --recovery-timeout 10 --sim-options {"stepLoop":{},"shortFinalPhase":true}`;
    await dissent(`${brief} --final-checks survivors`);
    edit('raft.ts', '2 * (peers + 1) > this.peers.length + 1', 'peers === this.peers.length');
    await dissent(brief);
    assert.match(
      await dissent(`${brief} --final-checks survivors`, 3),
      /while a final check had stopped only n\d/,
    );
  });

  it('finds a state machine that the nodes share', async () => {
    const { dissent, edit } = project('typescript');
    edit(
      'raft.ts',
      "if (this.role === 'leader') this.broadcast({ term",
      "if (request.f === 'read') this.store.apply(this.io, request); else $&",
    );
    edit('raft.ts', 'class Raft {', 'const store = new Store(); $&');
    edit('raft.ts', 'readonly store = new Store()', 'readonly store = store');
    const output = await dissent(
      `${hunt} --workload register --nemesis partition --nodes 3 --runs 4`,
      1,
    );
    assert.match(output, /linearizable[\s\S]*a process for each start of a node.*globals/);
  });

  it('finds data that survives a crash only in a global', async () => {
    const { dissent, edit } = store();
    edit('node.mjs', 'Object.assign({}, ...records)', 'data ?? {}');
    assert.match(await dissent(`${hunt} --nemesis kill --time 1 --rate 20 --runs 8`, 1), /globals/);
  });

  it('falls back to the simulated runtime for a program that does not repeat', async () => {
    const { dissent, edit } = store();
    edit('node.mjs', 'record: {', '$& salt: crypto.randomUUID(),');
    const output = await dissent(`${hunt} --nemesis kill --time 1 --rate 20 --runs 6`);
    assert.match(output, /6 tests ran in the simulated runtime, which took [\d.]+ times.*`seed`/);
    assert.match(output, /first effect that differs between two runs: a written record/);
    assert.match(await dissent('adapter --nodes 1'), /first effect that differs: a written record/);
  });

  it("excuses a node that waits for the system's clock, and names the seed", async () => {
    const { dissent, edit } = store('if (hasDrifted && now > first.now + 800) return []');
    // Unlike a timeout, this stalls an ordinary process on a machine of any speed.
    const drift = `if (type === 'start') first = hasDrifted = undefined;
      if (type === 'request') first ??= { now, date: Date.now() };
      if (first) hasDrifted ||= Math.abs(Date.now() - first.date - now + first.now) > 150;`;
    edit('node.mjs', 'let data,', 'let first, hasDrifted, data,');
    edit('node.mjs', 'body }) => {', `body, now }) => {${drift}`);
    assert.match(
      await dissent(
        `${hunt} --nemesis none --time 1 --rate 20 --recovery-timeout 10 --seed 1 --runs 1`,
      ),
      /excused progress: real-clock in seed 1: /,
    );
  });

  it('waits for a long timer, and shrinks and calibrates an endless stall', async () => {
    const { dissent, edit } = store('if (writes === 3) [since, writes] = [now, 4]');
    edit('node.mjs', 'let data,', 'let since, data,');
    edit(
      'node.mjs',
      'body }) => {',
      `body, now }) => {
      if (type === 'start') since = undefined;
      if (now < since + 50_000) return [];`,
    );
    const line = 'hunt --workers 1 --nemesis none --time 1 --rate 20 --seed 1 --runs 1';
    await dissent(line);
    edit('node.mjs', '50_000', 'Infinity');
    const output = await dissent(line, 3, { msPerRun: 100 });
    assert.match(output, /shrunk to 0 injected faults/);
    assert.match(output, /3 of 3 variations failed/);
  });

  it('starts nodes that send heartbeats, but elect a leader only for a request', async () => {
    const { dissent, schedule, edit } = project('typescript');
    schedule();
    edit(
      'raft.ts',
      /\btick\(\).*\{/,
      "$& if (!this.isAsked) return this.io.send(this.peers[0], { type: 'Ping', term: 0 });",
    );
    edit('raft.ts', /\brequest\(request.*\{/, '$& this.isAsked = true;');
    for (const driver of ['', ` ${inLoop}`]) assert.match(await dissent(test + driver), /✓/);
  });

  it('rejects nodes that never report a leader, unless their messages show one', async () => {
    const { dissent, schedule, edit } = project('typescript');
    schedule();
    edit('raft.ts', 'this.io.role(', 'if (false) $&');
    assert.match(await dissent(`${hunt} --seed 1 --runs 1`), /inferred: who leads/);
    edit('dissent.yaml', /^events:.*/ms, 'events: { messages: none }\n');
    for (const line of [`${hunt} --seed 1 --runs 1`, `${test} --time 1`])
      assert.match(await dissent(line, 254), /no node became the leader.*\n.*a `role` effect/);
  });

  it('rejects real nodes without a leader, unless a failure or a fault explains that', async () => {
    const system = await loadSystemFile(join(project('typescript').cwd, 'dissent.yaml'));
    const check = (exitCode, eventCounts = {}, schedule = []) =>
      requireRealLeader(
        { system, systemOptions: {}, world: 'real', schedule },
        { exitCode, checkers: { invariants: { eventCounts } } },
      );
    for (const exitCode of [2, 3])
      assert.throws(() => check(exitCode), /no node became the leader/);
    check(1);
    check(2, { becomeLeader: 1 });
    check(3, { becomeCandidate: 1 });
    check(3, {}, [{}]);
  });

  it('has a repro that is inconclusive once the effect that it needs is gone', async () => {
    const { cwd, dissent, edit } = store('replace = writes % every === 0');
    await dissent(`${hunt} --nemesis kill --rate 20 --runs 30`, 1);
    const repro = reproIn(cwd);
    await dissent(`shrink ${repro}`, 0, { msPerRun: 1000 });
    edit('node.mjs', 'every = 5', 'every = 5000');
    assert.match(await dissent(`replay ${repro}`, 2, { msPerRun: 1000 }), /"write" with `replace`/);
  });

  for (const [what, statement, cause, env] of [
    ['an exception', "throw new Error('boom')", /boom.*node\.mjs:\d+/],
    ['an exit', 'process.exit(7)', /exit code 7/],
    [
      'an endless loop',
      'for (;;);',
      /did not respond to its inputs within/,
      { DISSENT_SIM_BUSY_SECONDS: '0.7' },
    ],
  ] as const) {
    it(`saves a repro of ${what}, and leaves no process`, async () => {
      const { cwd, dissent } = store(`if (writes === 2) ${statement}`);
      assert.match(await dissent(`${hunt} --nemesis none --runs 2`, 1, { env }), cause);
      assert.match(await dissent(`replay ${reproIn(cwd)}`, 1, { env }), /same events/);
      // A forgotten process would also end, after idling for 5 s.
      assert.deepEqual(
        leftIn(cwd).filter((pid) => !isEnding(pid)),
        [],
      );
      await until('the end of every process', async () => leftIn(cwd).length === 0);
    });
  }

  it('keeps the results before a malformed line, and names its cause', async () => {
    const { dissent, edit } = store(`if (startSeed % 53 === 0) writeSync(3, '[{"type":\\n')`);
    edit('node.mjs', 'body }) => {', "body, seed }) => { if (type === 'start') startSeed = seed;");
    edit('node.mjs', 'let data,', 'let startSeed, data,');
    const { runs, undecidedSeeds } = jsonIn(
      await dissent(`${hunt} --nemesis none --runs 20 --json`, 2),
    );
    assert.ok(runs === 20 && undecidedSeeds.length < 10);
    assert.match(undecidedSeeds[0].reason, /^\S+: the stepped program returned a malformed line/);
  });

  it('does not blame a node that opens a socket, in either driver or a hunt', async () => {
    const { dissent, schedule } = store(
      "return [{ node, type: 'panic', text: 'in use' }, { node, type: 'unsupported', what: 'socket', text: ':80' }]",
    );
    schedule();
    for (const line of [test, `${test} ${inLoop}`, `${hunt} --nemesis none --runs 50`])
      assert.match(
        await dissent(line, 2),
        /dissent: inconclusive: .*own socket: ":80"\nnext: .*server/,
      );
  });

  it('ends a message storm', async () => {
    const { dissent, schedule, edit } = project('typescript');
    schedule();
    edit(
      'raft.ts',
      "this.io.send(from, { type: 'Appended', term, success, index });",
      'this.io.send(from, m); this.io.send(from, m);',
    );
    edit('dissent.yaml', /^events:[\s\S]*/m, '');
    const options = '--sim-options {"stepLoop":{},"workBudget":0.05}';
    assert.match(await dissent(`${test} ${options}`, 3), /the nodes sent \d+ messages within/);
  });

  it("shrinks a panic of etcd's Raft, and stops at it in gdb", async function () {
    needGo(this);
    if (!executableIn(process.env.PATH, 'gdb')) skip(this, 'gdb is not installed');
    const { cwd, dissent, edit } = project('go');
    edit('main.go', 'n.Applied(entry.Index,', 'if entry.Term > 2 { panic("third term") }; $&');
    edit('dissent.yaml', 'stepped:', '$&\n  source: false');
    const found = await dissent('hunt --workers 1 --runs 20 --shrink-budget 4', 1, {
      msPerRun: 100,
    });
    assert.match(found, /third term[\s\S]*shrunk to/);
    assert.match(
      readFileSync(join(cwd, reproIn(cwd).replace('.repro.json', '.html')), 'utf8'),
      /third term/,
    );
    const args = [bin, 'replay', reproIn(cwd), '--skip-build', '--gdb', 'n1', '--at', '0'];
    const input = 'break runtime.gopanic\ncontinue\nbt\n';
    const { all } = await execa(process.execPath, args, { cwd, input, all: true, reject: false });
    assert.match(all, /runtime\.gopanic[\s\S]*main\.go:\d+[\s\S]*as recorded/);
  });
});
