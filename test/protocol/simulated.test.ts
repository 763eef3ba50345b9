/** Protocol events of a simulated program: invariants, triggers and targets. */

import assert from 'node:assert/strict';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { runInMemory } from '#src/run/run-in-memory';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { checkSimulation } from '#src/run/validate/simulation-check';
import { type SystemKind, systems } from '#src/systems/index';
import { useWarmWorker } from '#test/support/warm-worker';

const fixture = (name: string): string => join(import.meta.dirname, 'fixtures', name);
const isolate = { kind: 'partition', shape: 'isolate', style: 'drop' };
const leads = 'leads: { GET: /status, field: role, is: leader }\n';

/**
 * n1 and n2 become candidates in one term. n3 votes for one, restarts, and is asked by the other.
 */
const doubleVote = (delay: number, fault: object = { kind: 'kill' }) => [
  { at: 100, for: 50, target: 'all', fault: { kind: 'kill' } },
  { at: 10, for: 1500, target: 'n3', fault: { ...isolate, shape: 'bridge' } },
  { at: 200, for: 1, on: { event: 'voteGranted', delay }, target: 'n3', fault },
];

describe('protocol events in simulation', function () {
  this.timeout(120_000);
  useWarmWorker();
  let folder = '';
  let copies = 0;
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'dissent-events-'));
    copyFileSync(fixture('elect.mjs'), join(folder, 'elect.mjs'));
  });
  after(() => rmSync(folder, { recursive: true }));

  function load(edit = (text: string) => text): Promise<string> {
    const file = join(folder, `${++copies}.yaml`);
    writeFileSync(file, edit(readFileSync(fixture('elect.yaml'), 'utf8')));
    return loadSystemFile(file);
  }

  const specOf = (system: string, mode: string, schedule: object[]) =>
    buildSpec(
      {
        system,
        systemOptions: { mode },
        world: 'sim',
        nodes: 3,
        time: 2,
        rate: 2,
        schedule,
        sim: { followsEvents: true, shortFinalPhase: true, statusMs: 800 },
      },
      1,
    );

  /** A run in which n3 logs two different votes in a term. */
  async function twoVotes(mode: string, schedule: object[], edit?: (text: string) => string) {
    const spec = specOf(await load(edit), mode, schedule);
    const { verdict, ...run } = await runInMemory(spec, { by: ['invariant'] });
    const log = stripVTControlCharacters(run.logs?.get('n3') ?? '');
    assert.match(log, /voted for n1 in term 2.*voted for n2 in term 2/s);
    return { spec, run, verdict };
  }

  for (const mode of ['forgets', 'forgets-logs-last']) {
    it(`catches a vote that was sent and forgotten, and stops there (${mode})`, async () => {
      const { run, verdict } = await twoVotes(mode, doubleVote(30));
      assert.equal(Object(verdict).signature, 'invariant: I26 promise-respected');
      assert.match(
        Object(verdict).explanation,
        /n3 logged: voted.*n3\)? is killed.*n3 started.*n3 logged: voted.*went on to send/s,
      );
      assert.equal(run.ended, 'aborted');
    });
  }

  it('excuses a vote that was still waiting for the disk, although the node sent something', async () => {
    assert.equal((await twoVotes('defers', doubleVote(30))).run.invariants?.valid, true);
  });

  const withMessages = (text: string): string =>
    text.replace(
      /^events:.*/ms,
      `events:
  messages:
    requestVote: { type: ask, term: term }
    vote: { type: vote, term: term }
    appendEntries: { type: heartbeat, term: term }
${leads}`,
    );

  it('finds a forgotten vote in the messages, and marks both in the report', async () => {
    const { spec, verdict } = await twoVotes('forgets', doubleVote(30), withMessages);
    assert.match(
      Object(verdict).explanation,
      /n3 sent to n1: vote.*n3 started.*n3 sent to n2: vote/s,
    );
    const { results } = await runTest(spec, { store: folder });
    assert.equal(results.failure?.signature, 'invariant: I26 promise-respected');
    assert.deepEqual(
      results.evidence?.steps.flatMap(({ kind, text }) => (kind === 'protocol' ? text : [])),
      ['n1', 'n2'].map((to) => `n3 sent to ${to}: vote from=n3 term=2`),
    );
    const correct = await runInMemory(
      { ...spec, systemOptions: { mode: 'defers' } },
      { by: ['invariant'] },
    );
    assert.equal(correct.invariants?.valid, true);
  });

  it('names a failure by a violation or a crash, whichever came first', async () => {
    const { spec, run } = await twoVotes('forgets', doubleVote(30));
    for (const [timeNs, by] of [
      [0, 'crash'],
      [run.endNs, 'invariant'],
    ] as const) {
      const ends = [{ node: 'n1', error: 'panic', cause: 'system', timeNs }] as never;
      const { verdict } = await runInMemory(spec, { finished: { ...run, ends } });
      assert.equal(Object(verdict).by, by);
    }
  });

  it('names the line of a field that the messages or the .proto file lack', async () => {
    const misspelt = (text: string) =>
      withMessages(text).replace('ask, term: term', 'ask, term: trem');
    const { claims } = await runInMemory(specOf(await load(misspelt), 'correct', []), {
      by: ['invariant'],
    });
    const { observation } = claims.find(({ name }) => name === 'monotone-term');
    assert.match(Object(observation).cause, /yaml:11: .*trem.*there are: from, term/);
    const proto = `proto: ${fixture('../../run/messages/peer.proto')}\n`;
    await assert.rejects(
      load((text) => misspelt(text).replace('ask', 'Append') + proto),
      /yaml:11: .*trem, which Entry lacks; there are: index, command/,
    );
  });

  it('holds a node to a line that it had time to persist, unless it was paused', async () => {
    const rule =
      "  unique: { once: { pattern: '(?<value>heard.*)', per: node, durable: false } }\n";
    const system = await load((text) => text + rule);
    const kill = { at: 500, for: 10, target: 'all', fault: { kind: 'kill' } };
    const pause = { at: 150, for: 200, target: 'all', fault: { kind: 'pause' } };
    const check = async (schedule: object[]) =>
      (await runInMemory(specOf(system, 'correct', schedule), { by: ['invariant'] })).invariants;
    assert.match((await check([kill]))?.anomalies?.[0]?.explanation ?? '', /ran undisturbed/);
    assert.equal((await check([pause, kill]))?.valid, true);
  });

  it('believes a pattern that is declared durable', async () => {
    const durable = (text: string) =>
      text.replace(/vote: (.*)/, 'vote: { pattern: $1, durable: true }');
    assert.equal((await twoVotes('defers', doubleVote(30), durable)).run.invariants?.valid, false);
  });

  it('excuses the votes of a wiped node, but not two leaders', async () => {
    const { run } = await twoVotes('correct', doubleVote(30, { kind: 'damage', mode: 'wiped' }));
    assert.deepEqual(
      run.invariants?.anomalies?.map(({ name }) => name),
      ['I1 election-safety'],
    );
  });

  it('finds the same violation in a run folder', async () => {
    const { spec, run } = await twoVotes('forgets', doubleVote(30));
    const { results } = await runTest(spec, { store: folder });
    assert.equal(results.failure?.explanation, run.invariants?.anomalies?.[0]?.explanation);
  });

  const twoElections = [
    { at: 100, for: 1500, target: 'leader', fault: isolate },
    { at: 100, for: 500, on: { event: 'becomeLeader' }, target: 'trigger', fault: isolate },
  ];

  it('isolates a new leader before its first message arrives, without status requests', async () => {
    const spec = specOf(await load((text) => text + leads), 'correct', twoElections);
    const run = await runInMemory(spec, { by: ['invariant'], isVerified: true });
    const lines = (run.events ?? []).filter(
      ({ kind, timeNs }) => kind === 'stderr' && timeNs > 50e6 && timeNs < 1500e6,
    );
    const matching = (pattern: RegExp) => lines.filter(({ text }) => pattern.test(text));
    const [elected] = matching(/became.*leader.*term/);
    assert.deepEqual(
      [run.faults[1]?.resolved, run.faults[1]?.startNs],
      [[elected?.node], elected?.timeNs],
    );
    assert.deepEqual(
      matching(/status|heard/).filter(({ timeNs }) => timeNs < (run.faults[1]?.endNs ?? 0)),
      [],
    );
  });

  it('finds a new leader promptly with `leads` alone, and reports only real terms', async () => {
    // After a kill, the new leader has only one peer to write to.
    const afterKill = [{ ...twoElections[0], fault: 'kill' }, twoElections[1]];
    for (const { term, schedule } of [
      { term: '', schedule: twoElections },
      { term: ', term: term', schedule: afterKill },
    ]) {
      const system = await load((text) =>
        text.replace(/events:.*/s, leads.replace(' }', `${term} }`)),
      );
      const run = await runTest(specOf(system, 'correct', schedule), { store: folder });
      const { resolved = [], startMs = 0 } = run.results.faults[1] ?? {};
      const read = (name: string) =>
        readFileSync(join(run.folder, 'nodes', `${resolved[0]}`, name), 'utf8');
      const loggedMs = Date.parse(/^(\S+) .*became/m.exec(read('log'))?.[1] ?? '');
      assert.ok(startMs >= loggedMs && startMs < loggedMs + 15, `${startMs} ${loggedMs}`);
      assert.equal(read('trace.jsonl').includes('isCounted'), term === '');
    }
  });

  it('`adapter` claims no election safety if leader lines lack their optional term', async () => {
    const pattern = "  leader: 'became leader(?: of term (?<term>\\d+))?'";
    const name = await load((text) => text.replace(/^ {2}leader: .*became.*/m, pattern));
    const kind = systems.get(name) as SystemKind;
    const { checks } = await checkSimulation(kind, {}, new AbortController().signal, folder);
    assert.match(JSON.stringify(checks), /events.leader matches \d.*the invariants hold/);
    assert.doesNotMatch(
      JSON.stringify(checks.filter(({ proposal }) => !proposal)),
      /election-safety/,
    );
  });

  it('`adapter` shows matches, fails an unmatched pattern, and asks for power losses', async () => {
    const kind = systems.get(
      await load((text) => `${text}  commit: never printed\n`),
    ) as SystemKind;
    const { checks } = await checkSimulation(kind, {}, new AbortController().signal, folder);
    assert.deepEqual(
      checks.filter(({ problem }) => problem).map(({ name }) => name),
      // The fixture does not replicate its data.
      [
        'even this short test shows an anomaly (checker linearizable: stale-read)',
        'events.commit matches no line',
      ],
    );
    assert.match(JSON.stringify(checks), /3 nodes start.*candidate=n\d term=1/);
  });
});
