/**
 * Each excuse: a correct design that needs it, and a bug with the same symptom that still fails.
 */

import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { checkEvents } from '#checkers/invariants/check-events';
import { logMonitor } from '#checkers/invariants/log-monitor';
import { logPattern } from '#checkers/log-pattern';
import { sumOfClaims, withSeed } from '#packages/core/claim';
import { enterCommandScope } from '#packages/core/command-scope';
import { excuse, excused, excusesOf, excuseTable } from '#packages/core/excuse';
import { cleanupMarks } from '#packages/core/log-marks';
import { excusedLines } from '#reports/hunt/coverage-lines';
import { coverageFields } from '#src/batch/formats/hunt-coverage';
import { runInLoop } from '#src/batch/hunt/loop-modes';
import { refusalIn } from '#src/batch/hunt/situations/refusal';
import { runConfirmingStalls } from '#src/run/loop/confirm-stall';
import { probeIdleReplica } from '#src/run/recovery/replicas/replication';
import { finalClaims } from '#src/run/rules/claims';
import { leasesExpire } from '#src/run/rules/leases';
import { followersApply, nodesEndAlike } from '#src/run/rules/replication';
import { buildSpec } from '#src/run/spec/build-spec';
import { EffectPattern } from '#src/system-kind/events/patterns';
import { addStepped } from '#src/systems/index';
import { afterCalm, rotating } from './support/calm-cluster.ts';
import { probedVoters } from './support/lagging-voters.ts';
import { scriptedCluster } from './support/scripted-cluster.ts';
import { commitOldEntry, paired, raft } from './support/scripted-raft.ts';

/** Such as `['violated commit-quorum']` or `['commit-quorum: unmapped-message (Ack)']`. */
function outcomeOf({ anomalies = [] as { name: string }[], observations }): string[] {
  const excuses = Object.entries(observations).flatMap(([rule, one]) =>
    excusesOf(Object(one)).map(({ name, subjects }) => `${rule}: ${name} (${subjects.join()})`),
  );
  return [...anomalies.map(({ name }) => `violated ${name}`), ...excuses];
}

/** A test of the step loop, which stalls in the modes that `stalls` chooses. */
async function inLoopModes(stalls, repeats: boolean): Promise<string[]> {
  using _ = enterCommandScope();
  let runs = 0;
  const stall = { kind: 'failed', by: 'liveness', name: 'recovers', signature: 'stall' };
  const { outcome } = await runInLoop(
    Object({ system: 'x', seed: 1, sim: { stepLoop: {} } }),
    async ({ sim }) => {
      const verdict = stalls(sim.stepLoop) ? stall : { kind: 'passed' };
      return Object({ verdict, faults: [], ends: [], claims: [], traceHash: repeats || ++runs });
    },
    () => true,
    async () => undefined,
  );
  return outcomeOf({
    anomalies: outcome.verdict.kind === 'failed' ? [outcome.verdict] : [],
    observations: Object.fromEntries(outcome.claims.map((one) => [one.name, one.observation])),
  });
}

function played(scenario, options = {}): string[] {
  const cluster = raft(options);
  scenario(cluster);
  return outcomeOf(Object(cluster.result()));
}

async function afterCatchingUp(applied, promised = {}, options = {}): Promise<string[]> {
  return lagOutcomeOf(await probedVoters(applied, promised, options));
}

function lagOutcomeOf(run): string[] {
  const claims = finalClaims(run).map(({ name, observation }) => [name, observation]);
  const lagging = nodesEndAlike.check(run).map(() => nodesEndAlike);
  return outcomeOf({ anomalies: lagging, observations: Object.fromEntries(claims) });
}

/** n3 lags, and catches up with short steps unless it is stuck. */
async function afterShortSteps(isStuck: boolean): Promise<string[]> {
  const spec = Object({ ...buildSpec({ system: 'raft' }, 1), sim: { stepLoop: {} } });
  const run = await runConfirmingStalls({ spec, stopsAtCrash: true }, async (job) => {
    const n3 = isStuck || job.shortStepsFromNs === undefined ? 4 : 5;
    return Object({ ...(await probedVoters({ n1: 5, n2: 5, n3 }, {})), originNs: 0, endNs: 1e12 });
  });
  return lagOutcomeOf(run);
}

/** n1 applies 1 to 3, and then takes these steps, such as `snapshot 1`. */
function afterApplying(steps: readonly string[], areEffects = true): string[] {
  const { recorder, result } = raft(
    Object({
      apply: /^apply (?<index>\d+) (?<value>v)/,
      snapshot: new (areEffects ? EffectPattern : RegExp)(/^snapshot (?<index>\d+)/),
      reported: areEffects ? ['apply', 'snapshot'] : [],
    }),
  );
  for (const step of ['apply 1', 'apply 2', 'apply 3', ...steps]) {
    const [key, index] = step.split(' ');
    if (key === 'restart') recorder.started('n1');
    else recorder.report('n1', key, { index, value: 'v' }, `${step} v`);
  }
  return outcomeOf(Object(result()));
}

/** A clock fault is healed at 10 s, and a lock with a lease of 1 s is still held at 60 s. */
function afterGrantAt(seconds: number): string[] {
  const value = { index: 0, resolved: ['n1'], outcome: { kind: 'installed' } };
  const [nemesis, acquire] = [{ process: 'nemesis' }, { process: 0, f: 'acquire', key: 'm' }];
  const history = [
    ...['invoke', 'info'].map((type) => ({ ...nemesis, time: 0, type, f: 'clock', value })),
    ...['invoke', 'ok'].map((type) => ({ ...acquire, time: seconds * 1e9, type })),
    { ...nemesis, time: 10e9, type: 'info', f: 'phase', value: 'final' },
    { ...acquire, time: 60e9, type: 'invoke' },
    { ...acquire, time: 60e9, type: 'fail', error: 'precondition: held' },
  ]
    .sort((a, b) => a.time - b.time)
    .map((one, index) => ({ ...one, index }));
  const lock = { workload: 'lock', workloadOptions: { leaseMs: 1000 }, recoveryTimeoutMs: 3000 };
  const spec = { ...buildSpec({ system: 'raft' }, 1), system: 'kv', ...lock };
  const run = Object({ spec, history, probes: [{ kind: 'check', name: 'idle' }] });
  return outcomeOf({
    anomalies: leasesExpire.check(run).map(() => leasesExpire),
    observations: Object.fromEntries(finalClaims(run).map((one) => [one.name, one.observation])),
  });
}

/** n1 commits index 2 with n2, and then calls `toN3` with its function that sends appends. */
function withIdleVoter(toN3, applied = { n1: 2, n2: 2, n3: -1 }): Promise<string[]> {
  const { n1, recorder } = raft();
  n1('n2', '11', 1)();
  n1('n2', '11', 2, 2)();
  toN3(n1);
  return afterCatchingUp(applied, {}, { isCaughtUp: (node) => recorder.isCaughtUp(node) });
}

/** n3 campaigns in term 2, and then grants n2 a vote that states this term. */
const afterSecondVote = (askedTerms: readonly number[], then?) =>
  played(
    (cluster) => {
      cluster.elect('n3', 2, '1', []);
      for (const term of askedTerms) cluster.ask('n2', 'n3', term, '1');
      cluster.send('n3', 'n2', 'grant', { term: 2 });
      then?.(cluster);
    },
    { messages: { vote: [paired.vote, { type: 'grant', term: 'term' }] } },
  );

/** n2 has accepted n1's value for slot 1 in ballot 1. */
function playedPaxos(scenario): string[] {
  const [ballot, slot, value, granted] = ['n', 'slot', 'value', { when: { ok: true } }];
  const { send, result } = scriptedCluster({
    messages: {
      prepare: { type: 'prepare', ballot },
      promise: granted,
      accept: { type: 'accept', ballot, slot, value },
      accepted: granted,
      decide: { type: 'decide', slot, value },
    },
    toleratesMinority: true,
  });
  for (const peer of ['n2', 'n3']) send('n1', peer, 'prepare', { n: 1 })({ ok: true });
  send('n1', 'n2', 'accept', { n: 1, slot: 1, value: 'a' })({ ok: true });
  scenario(send);
  return outcomeOf(Object(result()));
}

const undecoded = (route?: string) => ({ isUndecoded: true, route });

/**
 * By excuse: a scenario, its outcome for the correct design, and the rule that the bug violates.
 */
const rows: Record<
  string,
  [scenario: (isBug: boolean) => string[] | Promise<string[]>, string, string]
> = {
  'unmapped-message': [
    (isBug) =>
      played(
        ({ n1, send }) => {
          n1('n2', '11', 1);
          send(isBug ? 'n3' : 'n2', 'n1', 'Stored', {});
          n1('n3', '11', 1, 2);
        },
        { skipRules: ['commit-own-term'] },
      ),
    'commit-quorum: unmapped-message (Stored)',
    'commit-quorum',
  ],
  'undecoded-message': [
    (isBug) =>
      played(({ post, n1 }) => {
        if (!isBug) post('n1', 'n2', 'compressed', undefined, undecoded());
        n1('n2', '111', 2)();
        post('n1', 'n2', 'compressed', undefined, undecoded());
      }),
    'acknowledged-match: undecoded-message (compressed)',
    'acknowledged-match',
  ],
  'unmatched-mapping': [
    (isBug) =>
      played(
        ({ ask, elect }) => {
          ask('n1', 'n2', 1, '')({ granted: 'yes' });
          elect('n1', 1, '', [])('n2', '1', 0);
          if (isBug) ask('n1', 'n3', 1, '')({ granted: true });
        },
        { isFounded: false },
      ),
    'election-quorum: unmatched-mapping ()',
    'election-quorum',
  ],
  'flexible-quorum': [
    (isBug) =>
      played(
        ({ elect }) => {
          const n1 = elect('n1', 1, '', isBug ? ['n2', 'n3'] : ['n2', 'n3', 'n4']);
          n1('n2', '1', 0)();
          n1('n2', '1', 1, 1);
        },
        { size: 5, isFounded: false, skipRules: ['commit-own-term'] },
      ),
    'commit-quorum: flexible-quorum ()',
    'commit-quorum',
  ],
  'half-quorum': [
    (isBug) =>
      played(
        ({ elect }) => {
          const n1 = elect('n1', 1, '', ['n2', 'n3', 'n4']);
          n1('n2', '1', 0)();
          n1('n2', '1', 1, 1);
        },
        {
          size: isBug ? 5 : 4,
          isFounded: false,
          toleratesMinority: true,
          skipRules: ['commit-own-term'],
        },
      ),
    'commit-quorum: half-quorum ()',
    'commit-quorum',
  ],
  'reconfigured-node': [
    (isBug) =>
      played(({ n1, elect, recorder }) => {
        n1('n2', '11', 1)();
        recorder.reconfigure(isBug ? 'n3' : 'n2');
        elect('n2', 2, '1', []);
      }),
    'rules-after-reconfiguration: reconfigured-node (acknowledged-durable)',
    'acknowledged-durable',
  ],
  'configured-leader': [
    (isBug) =>
      played(
        ({ elect }) => {
          elect('n2', 3, '', ['n3']);
          elect('n1', isBug ? 2 : 1, '', [], [])('n2', '', 0);
        },
        { isFounded: false },
      ),
    'election-quorum: configured-leader ()',
    'election-quorum',
  ],
  'stale-grant': [
    (isBug) => afterSecondVote(isBug ? [3, 2] : [2, 3]),
    'I26 promise-respected: stale-grant (n3)',
    'I26 promise-respected',
  ],
  'unexplained-field': [
    (isBug) => {
      const messages = {
        prepare: { type: 'prepare', ballot: 'n' },
        promise: { when: { ok: true } },
        accept: { type: 'accept', ballot: 'n', slot: 'slot', value: 'value' },
        accepted: { when: { ok: true } },
      };
      const { send, result } = scriptedCluster({ messages, isInferred: true });
      const reply = { ok: true, from: 'n3' };
      send('n1', 'n3', 'accept', { n: 1, slot: 1, value: 'a' })(reply);
      send('n2', 'n3', 'prepare', { n: 2 })(reply);
      send('n1', 'n3', 'accept', { n: 1, slot: 2, value: 'b' })({ ...reply, chosen: !isBug });
      return outcomeOf(Object(result())).filter((one) => one.includes('I26'));
    },
    'I26 promise-respected: unexplained-field (chosen)',
    'I26 promise-respected',
  ],
  'unprepared-ballot': [
    (isBug) =>
      playedPaxos((send) => {
        if (isBug) send('n3', 'n2', 'prepare', { n: 2 });
        send('n3', 'n2', 'accept', { n: 2, slot: 1, value: 'b' });
      }),
    'proposal-quorum: unprepared-ballot ()',
    'proposal-quorum',
  ],
  'unproposed-slot': [
    (isBug) =>
      playedPaxos((send) => {
        if (isBug) send('n1', 'n2', 'accept', { n: 1, slot: 2, value: 'b' });
        send('n1', 'n2', 'decide', { slot: 2, value: 'b' });
      }),
    'decision-quorum: unproposed-slot ()',
    'decision-quorum',
  ],
  'log-only-voter': [
    (isBug) => withIdleVoter((n1) => n1('n3', '11', 1, isBug ? 0 : 2)()),
    'catch-up: log-only-voter (n3)',
    'nodes-end-alike',
  ],
  'decided-slot': [
    (isBug) => {
      const { send, result } = scriptedCluster({
        messages: {
          prepare: { type: 'prepare', ballot: 'n', slot: 'slot' },
          promise: { when: { ok: true } },
          decide: { type: 'decide', slot: 'slot', value: 'value' },
        },
      });
      send('n1', 'n2', 'prepare', { n: 5, slot: 1 })({ ok: true });
      send('n1', 'n2', 'decide', { slot: isBug ? 2 : 1, value: 'a' });
      send('n3', 'n2', 'prepare', { n: 4, slot: 1 })({ ok: true });
      return outcomeOf(Object(result()));
    },
    'I8 monotone-term: decided-slot ()',
    'I8 monotone-term',
  ],
  'late-snapshot-line': [
    (isBug) => afterApplying(['snapshot 1', 'apply 4'], isBug),
    'I7 monotone-commit: late-snapshot-line ()',
    'I7 monotone-commit',
  ],
  'skewed-lease': [
    (isBug) => afterGrantAt(isBug ? 11 : 9),
    'leases: skewed-lease ()',
    'leases-expire',
  ],
  'disconnected-task': [
    async (isBug) => {
      const lines = [
        'Task exception was never retrieved',
        `future: <Task finished coro=<${isBug ? 'replicate' : 'echo'}() done>>`,
        'Traceback (most recent call last):',
        '  File "/usr/lib/python3.11/asyncio/streams.py", line 6, in drain',
        'ConnectionResetError: Connection lost',
      ];
      const logs = new Map([['n1', (visit) => lines.every((line, i) => visit(line, i + 1))]]);
      const result = await logPattern().check(Object({ history: [], logs, timeLimitMs: Infinity }));
      return outcomeOf({ ...Object(result), observations: { 'log-pattern': result.observation } });
    },
    'log-pattern: disconnected-task (n1)',
    'log-pattern',
  ],
  'crash-cleanup': [
    async (isBug) => {
      const { begin, end } = cleanupMarks;
      const lines = isBug ? [begin, end, 'FATAL: dropped'] : [begin, 'FATAL: dropped', end];
      const logs = new Map([['n1', (visit) => lines.every((line, i) => visit(line, i + 1))]]);
      const result = await logPattern().check(Object({ history: [], logs, timeLimitMs: Infinity }));
      return outcomeOf({ ...Object(result), observations: { 'log-pattern': result.observation } });
    },
    'log-pattern: crash-cleanup (n1)',
    'log-pattern',
  ],
  'disk-fault': [
    async (isBug) => {
      const value = { index: 0, resolved: [isBug ? 'n2' : 'n1'], outcome: { kind: 'installed' } };
      const fault = { process: 'nemesis', f: 'disk', time: 0, value };
      const history = ['invoke', 'info'].map((type, index) => ({ ...fault, type, index }));
      const logs = new Map([['n1', (visit) => visit('FATAL sync wal: input/output error', 1)]]);
      const result = await logPattern().check(Object({ history, logs, timeLimitMs: Infinity }));
      return outcomeOf({ ...Object(result), observations: { 'log-pattern': result.observation } });
    },
    'log-pattern: disk-fault (n1)',
    'log-pattern',
  ],
  'loading-snapshot': [
    (isBug) =>
      played(({ n1, send }) => {
        n1('n2', '111', 1)();
        send('n1', isBug ? 'n3' : 'n2', 'snapshot', { term: 1, index: 2 });
        n1('n2', '1111', 3)(false);
      }),
    'acknowledged-durable: loading-snapshot ()',
    'acknowledged-durable',
  ],
  'unchecked-heartbeat': [
    (isBug) =>
      played(({ n1 }) => {
        n1('n3', '11', 2)(!isBug);
        n1('n2', '11', 2)();
      }),
    'acknowledged-match: unchecked-heartbeat ()',
    'acknowledged-match',
  ],
  'damaged-disk': [
    (isBug) => {
      const { n1, events, result } = raft();
      n1('n2', '11', 1)();
      n1('n2', '111', 2)(false);
      result();
      const nodes = [isBug ? 'n3' : 'n2'];
      const history = [
        {
          process: 'nemesis',
          type: 'info',
          f: 'corrupt',
          time: 0,
          value: { index: 0, resolved: nodes },
        },
      ];
      const monitor = logMonitor(Object(history), 0, () => 'erases');
      return outcomeOf(Object(checkEvents(events, monitor, Infinity)));
    },
    'acknowledged-durable: damaged-disk (corrupt)',
    'acknowledged-durable',
  ],
  witness: [
    (isBug) =>
      played(
        ({ send }) => {
          const append = (to, prev, command) =>
            send('n1', to, 'append', {
              term: 1,
              prev,
              prevTerm: 1,
              commit: 0,
              entries: [{ term: 1, command }],
            });
          for (const to of ['n2', 'n3']) append(to, 1, isBug || to === 'n2' ? 'a' : null);
          for (const to of ['n3', 'n2']) append(to, 2, to === 'n2' ? 'b' : null);
        },
        { messages: { appendEntries: { ...paired.appendEntries[0], entryValue: 'command?' } } },
      ),
    'I3 log-matching: witness (n3)',
    'I3 log-matching',
  ],
  'single-applier': [
    (isBug) => afterCatchingUp({ n1: 5, n2: isBug ? 5 : 4, n3: 4 }),
    'catch-up: single-applier (n2,n3)',
    'nodes-end-alike',
  ],
  'distinguished-learner': [
    (isBug) => afterCatchingUp({ n1: 5, n2: isBug ? 5 : -1, n3: -1 }),
    'catch-up: distinguished-learner (n2,n3)',
    'nodes-end-alike',
  ],
  'sparse-log': [
    (isBug) => {
      const onWait = (indices) => isBug && indices.set('n1', indices.get('n1') + 1);
      return afterCatchingUp({ n1: 5, n2: 5, n3: 4 }, {}, { areLogged: true, onWait });
    },
    'catch-up: sparse-log (n3)',
    'nodes-end-alike',
  ],
  'higher-ballot': [
    (isBug) =>
      afterCatchingUp({ n1: 5, n2: 5, n3: 4 }, { n1: '2', n2: '2', n3: isBug ? '2' : '3' }),
    'catch-up: higher-ballot (n3)',
    'nodes-end-alike',
  ],
  'long-steps': [afterShortSteps, 'progress: long-steps ()', 'nodes-end-alike'],
  'rotating-leader': [
    async (isBug) => {
      const { violations, observation } = await afterCalm(rotating(isBug ? 2 : 8));
      return outcomeOf({
        anomalies: violations.map(() => ({ name: 'calm-leader-stays' })),
        observations: { idle: observation },
      });
    },
    'idle: rotating-leader ()',
    'calm-leader-stays',
  ],
  'real-clock': [
    (isBug) => inLoopModes(({ shim, frozenClock }) => !shim || (frozenClock && !isBug), true),
    'progress: real-clock (stall)',
    'recovers',
  ],
  'unrepeated-failure': [
    (isBug) => inLoopModes(({ shim }) => !shim || isBug, false),
    'progress: unrepeated-failure (stall)',
    'recovers',
  ],
  'refused-size': [
    (isBug) => {
      const spec = { ...buildSpec({ system: 'raft', world: 'sim' }, 1), focus: 'even-cluster' };
      const verdict = { kind: 'failed', by: 'crash', name: 'crash', explanation: 'n4 exited' };
      const history = [...(isBug ? [{ type: 'invoke' }] : []), { type: 'info', f: 'node-exit' }];
      const refusal = refusalIn(1, Object(spec), { system: 'raft' }, Object({ verdict, history }));
      const observations = refusal?.facts.claims.map((one) => [one.name, one.observation]);
      return outcomeOf({
        anomalies: refusal ? [] : [verdict],
        observations: Object.fromEntries(observations ?? []),
      });
    },
    'even-cluster: refused-size (n4 exited)',
    'crash',
  ],
};

/** `test/integration/sim-verdicts/inferences.test.ts` tests these on a server. */
const inferences = [
  'empty-is-missing',
  'empty-altered',
  'empty-refused',
  'integers-only',
  'rejected-value',
];

describe('excuses', () => {
  for (const name of Object.keys(excuseTable).filter((one) => !inferences.includes(one))) {
    const [scenario, excusedAs, rule] = rows[name];
    it(`${name} is recorded for the design that needs it`, async () =>
      assert.deepEqual(await scenario(false), [excusedAs]));
    it(`${name} does not hide a bug with the same symptom`, async () =>
      assert.deepEqual(await scenario(true), [`violated ${rule}`]));
  }

  it('outweigh any number of clean tests, and leave their seeds in the summary', () => {
    const claim = (observation, seed) =>
      withSeed({ kind: 'invariant', name: 'commit-quorum', observation, tests: 1 }, seed);
    const clean = claim({ kind: 'observed', counts: { 'messages checked': 9 } }, 1);
    const all = [
      clean,
      claim(excused([excuse('unmapped-message', 'Ping')]), 9),
      claim(excused([excuse('flexible-quorum')]), 3),
      claim(excused([excuse('unmapped-message', 'Ack')]), 8),
      clean,
    ];
    const claims = sumOfClaims(all);
    const stored = coverageFields.claims.parse(
      JSON.parse(JSON.stringify(sumOfClaims(all.slice(2)))),
    );
    assert.deepEqual(sumOfClaims([...stored, ...all.slice(0, 2)]), claims);
    const lines = excusedLines(Object({ claims }));
    assert.equal(lines.length, 2);
    assert.match(lines[0], /^excused commit-quorum: flexible-quorum in seed 3: /);
    assert.match(
      lines[1],
      /^excused commit-quorum: unmapped-message in seeds 8, 9: .*\(Ack, Ping\)/,
    );
  });
});

describe('a voter that applies nothing', () => {
  it('is excused by name in the final check replication too', async () => {
    const probe = (recovery) => probeIdleReplica(recovery, 'n2', ['n1']);
    const outcome = (n2) => afterCatchingUp({ n1: 0, n2: 0 }, { n1: '2', n2 }, { probe });
    assert.deepEqual(await outcome('3'), ['catch-up: higher-ballot (n2)']);
    assert.deepEqual(await outcome('2'), ['catch-up: single-applier (n2)']);
  });

  it('is no witness if it lacks an entry, or has applied earlier ones', async () => {
    const violated = ['violated nodes-end-alike'];
    assert.deepEqual(await withIdleVoter((n1) => n1('n3', '11', 2, 2)(false)), violated);
    const stopped = { n1: 2, n2: 2, n3: 1 };
    assert.deepEqual(await withIdleVoter((n1) => n1('n3', '11', 1, 2)(), stopped), violated);
  });
});

describe('followers that lag behind a single node', () => {
  /** n1 has applied index 5, and applies further writes. */
  async function isInconclusive(index: number, messages?: object, learnsAt = Infinity) {
    using _ = enterCommandScope();
    addStepped(
      { name: 'x', stepped: { command: 'x' }, ...(messages && { events: { messages } }) },
      'x.yaml',
      'x.yaml',
    );
    function onWait(indices: Map<string, number>): void {
      indices.set('n1', indices.get('n1') + 1);
      if (indices.get('n1') === learnsAt) indices.set('n2', learnsAt).set('n3', learnsAt);
    }
    const run = Object(
      await probedVoters({ n1: 5, n2: index, n3: index }, {}, { adapter: 'x', onWait }),
    );
    assert.deepEqual(nodesEndAlike.check(run), []);
    return followersApply.check(run).length > 0;
  }
  const accept = { type: 'accept', ballot: 'n', slot: 'slot', value: 'value' };

  it('are inconclusive if they never apply, stop applying, or ignore decisions', async () => {
    assert.ok(await isInconclusive(-1));
    assert.ok(await isInconclusive(4));
    assert.ok(await isInconclusive(-1, { accept, decide: { ...accept, type: 'decide' } }));
  });

  it('pass if they learn in batches, or are only acceptors', async () => {
    assert.ok(!(await isInconclusive(-1, undefined, 25)));
    assert.ok(!(await isInconclusive(-1, { accept })));
  });
});

describe("a vote with its voter's previous term", () => {
  it('is blamed on the candidate that counts it', () =>
    assert.deepEqual(
      afterSecondVote([2, 3], ({ elect }) => elect('n2', 3, '1', [])('n3', '1', 1)),
      ['violated election-quorum', 'I26 promise-respected: stale-grant (n3)'],
    ));
});

describe('a quorum after a membership change', () => {
  /** n1 leads four nodes, and commits an entry once these followers have it. */
  const committed = (changed: string, followers: string[]) =>
    played(
      ({ elect, recorder }) => {
        const n1 = elect('n1', 1, '', ['n2', 'n3', 'n4']);
        recorder.reconfigure(changed);
        for (const follower of followers) n1(follower, '1', 0)();
        n1('n2', '1', 1, 1);
      },
      { size: 4, isFounded: false, toleratesMinority: true, skipRules: ['commit-own-term'] },
    );

  it('does not include a leader that has removed itself', () => {
    assert.deepEqual(committed('n1', ['n2']), ['violated commit-quorum']);
    assert.deepEqual(committed('n1', ['n2', 'n3']), []);
  });

  it('includes a follower only if its configuration does', () => {
    assert.deepEqual(committed('n2', ['n2']), ['commit-quorum: half-quorum ()']);
    assert.deepEqual(committed('n4', ['n2']), [
      'rules-after-reconfiguration: reconfigured-node (commit-quorum)',
    ]);
  });

  it('does not include the vote of a removed node', () => {
    const elected = ({ elect, recorder }) => {
      for (const node of ['n4', 'n5']) recorder.reconfigure(node);
      elect('n2', 2, '1', ['n4'])('n3', '1', 1);
    };
    assert.deepEqual(played(elected, { size: 5 }), ['violated election-quorum']);
  });

  it('counts as checked only if it is a majority of all nodes', () => {
    const outcomes = [['n3', 'n4'], ['n3']].map((voters) => {
      const { elect, recorder, result } = raft({ size: 5 });
      for (const node of ['n4', 'n5']) recorder.reconfigure(node);
      elect('n2', 2, '1', voters)('n3', '1', 1);
      const found = Object(result());
      return [
        found.observations['election-quorum'].counts['messages checked'],
        ...outcomeOf(found),
      ];
    });
    assert.deepEqual(outcomes, [
      [2],
      [1, 'rules-after-reconfiguration: reconfigured-node (election-quorum)'],
    ]);
  });
});

describe('a snapshot below the applied index', () => {
  it('is allowed if a replay, a later snapshot or a restart follows', () => {
    for (const repair of ['apply 2', 'snapshot 3', 'restart'])
      assert.deepEqual(afterApplying(['snapshot 1', repair, 'apply 4']), [], repair);
    assert.deepEqual(afterApplying(['restart', 'snapshot 1', 'apply 4']), []);
  });

  it('is not repaired by another old snapshot', () =>
    assert.deepEqual(afterApplying(['snapshot 1', 'snapshot 2', 'apply 4']), [
      'violated I7 monotone-commit',
    ]));
});

describe('an unmapped message', () => {
  it('is no vote of a node that has voted for another', () => {
    const outcomes = [false, true].map((hasVoted) =>
      played(({ ask, send, elect }) => {
        if (hasVoted) ask('n1', 'n3', 2, '1')({ granted: true });
        ask('n2', 'n3', 2, '1');
        send('n3', 'n2', 'Gossip', {});
        elect('n2', 2, '1', [])('n3', '1', 1);
      }),
    );
    assert.deepEqual(outcomes, [
      ['election-quorum: unmapped-message (Gossip)'],
      ['violated election-quorum'],
    ]);
  });

  it('includes the response to a heartbeat, if it has an index', () => {
    const outcomes = [{ term: 1, lastIndex: 2 }, { term: 1 }].map((response) =>
      played(
        ({ n1, send }) => {
          n1('n2', '11', 1)(true, true);
          send('n1', 'n2', 'beat', { term: 1, commit: 0 })(response);
          n1('n3', '11', 1, 2);
        },
        { skipRules: ['commit-own-term'] },
      ),
    );
    assert.deepEqual(outcomes, [
      ['commit-quorum: unmapped-message (reply)'],
      ['violated commit-quorum'],
    ]);
  });

  it('excuses no lost entry if its type is stateless', () => {
    const outcomeWith = (type, stateless) =>
      played(
        ({ n1, send }) => {
          n1('n2', '11', 1)();
          send('n3', 'n2', type, {});
          n1('n2', '111', 2)(false);
        },
        { stateless },
      ).join();
    assert.equal(outcomeWith('Get', []), 'acknowledged-durable: unmapped-message (Get)');
    assert.equal(outcomeWith('Get', ['Get']), 'violated acknowledged-durable');
    for (const type of ['KVServer.Get', 'MsgTimeoutNow', 'MsgTransferLeader'])
      assert.equal(outcomeWith(type, []), 'violated acknowledged-durable');
  });

  it('that may be a snapshot does not let a false acknowledgement pass silently', () => {
    const outcome = played(({ n1, send }) => {
      n1('n3', '111', 1)();
      n1('n3', '1111', 3, 3);
      send('n1', 'n2', 'Ping', {});
      n1('n2', '1111', 3)();
    });
    assert.deepEqual(outcome, ['acknowledged-match: unmapped-message (Ping)']);
  });

  for (const [title, when] of [
    ['also matches rejections', undefined],
    ['has neither an index nor a request', { ok: true }],
  ] as const) {
    it(`is named as a possible snapshot if \`appended\` ${title}`, () => {
      const scenario =
        (receiver) =>
        ({ n1, send }) => {
          const append = (to, ...rest) => {
            n1(to, ...rest);
            send(to, 'n1', 'ack', { term: 1, ok: true });
          };
          append('n3', '111', 1);
          append('n3', '111', 3, 3);
          send('n1', receiver, 'Chunk', {});
          append('n2', '1111', 3, 3);
          n1('n2', '1111', 4, 4);
        };
      const messages = { appended: { type: 'ack', term: 'term', when }, rejected: undefined };
      const options = { messages, skipRules: ['commit-own-term', 'candidate-log'] };
      assert.deepEqual(played(scenario('n2'), options), [
        'commit-quorum: unmapped-message (Chunk)',
      ]);
      assert.deepEqual(played(scenario('n3'), options), ['violated commit-quorum']);
    });
  }

  it('is what an undecoded request to another HTTP route counts as', () => {
    const messages = {
      requestVote: { ...paired.requestVote, type: 'POST /ask' },
      appendEntries: { ...paired.appendEntries[0], type: 'POST /append' },
      installSnapshot: { ...paired.installSnapshot, type: 'POST /snapshot' },
    };
    const outcomes = ['POST /gossip', 'POST /append'].map((route) =>
      played(
        (cluster) => {
          cluster.post('n3', 'n2', 'binary', undefined, undecoded(route)).arrive('now');
          commitOldEntry(cluster);
        },
        { messages, prefix: 'POST /' },
      ),
    );
    assert.deepEqual(outcomes, [
      ['violated commit-own-term'],
      ['commit-own-term: undecoded-message (binary)'],
    ]);
  });
});

describe('a violation that precedes the first match of a mapping', () => {
  it('is reported for its own node and time', () => {
    const { elect, ask, result } = raft({ isFounded: false });
    elect('n1', 1, '', [])('n2', '1', 0);
    ask('n1', 'n3', 1, '')({ granted: true });
    assert.match(result().anomalies[0].explanation, /^ +0.003 s {2}n1 sent to n2: appendEntries/m);
  });
});

describe('an even cluster that served nothing', () => {
  it('has not refused its size if it stalled or violated an invariant', () => {
    const spec = { ...buildSpec({ system: 'raft', world: 'sim' }, 1), focus: 'even-cluster' };
    for (const by of ['invariant', 'liveness']) {
      const outcome = { verdict: { kind: 'failed', by, name: by, explanation: by }, history: [] };
      assert.equal(refusalIn(1, Object(spec), { system: 'raft' }, Object(outcome)), undefined);
    }
  });

  it('may have refused its size after an election only while it formed', () => {
    const spec = { ...buildSpec({ system: 'raft', world: 'sim' }, 1), focus: 'even-cluster' };
    const kindAfter = (value) => {
      const outcome = {
        verdict: { kind: 'failed', by: 'crash', name: 'crash', explanation: 'n4 exited' },
        history: [{ type: 'info', f: 'node-exit', value }],
        invariants: { eventCounts: { becomeLeader: 1 } },
      };
      return refusalIn(1, Object(spec), { system: 'raft' }, Object(outcome))?.verdict.kind;
    };
    assert.deepEqual([{ isInFormation: true }, undefined].map(kindAfter), ['idle', undefined]);
  });
});

describe('a confirmed stall', () => {
  it('is not confirmed again by its traced replay, but by any other execution', async () => {
    const spec = Object({ ...buildSpec({ system: 'raft' }, 2), sim: { stepLoop: {} } });
    const stalled = { ...(await probedVoters({ n1: 5, n2: 5, n3: 4 }, {})), originNs: 0 };
    async function runsOf(env: object, traceHash: string): Promise<number> {
      const run = mock.fn(async () => Object({ ...stalled, endNs: 1e12, traceHash }));
      await runConfirmingStalls({ spec: { ...spec, env }, stopsAtCrash: true }, run);
      return run.mock.callCount();
    }
    const traced = { DISSENT_TRACE: 'all' };
    assert.deepEqual(
      [await runsOf({}, 'a'), await runsOf(traced, 'a'), await runsOf(traced, 'b')],
      [2, 1, 2],
    );
  });

  it("is not confirmed again by a shrinker's candidate, but by its result", async () => {
    const spec = Object({ ...buildSpec({ system: 'raft' }, 4), sim: { stepLoop: {} } });
    const stalled = { ...(await probedVoters({ n1: 5, n2: 5, n3: 4 }, {})), originNs: 0 };
    async function runsOf(changes: object, trustsStall = false): Promise<number> {
      const run = mock.fn(async () => Object({ ...stalled, endNs: 1e12 }));
      await runConfirmingStalls(
        { spec: { ...spec, ...changes }, stopsAtCrash: true, trustsStall },
        run,
      );
      return run.mock.callCount();
    }
    const brief = { time: 1, recoveryTimeoutMs: spec.recoveryTimeoutMs / 2 };
    assert.deepEqual(
      [await runsOf({}), await runsOf(brief, true), await runsOf({ time: 1 })],
      [2, 1, 2],
    );
    assert.equal(await runsOf(brief), 2);
  });

  it('is not confirmed again by the repeat of an episode, whose test has changed', async () => {
    const spec = Object({ ...buildSpec({ system: 'raft' }, 3), sim: { stepLoop: {} } });
    const shortened = { ...spec, time: 1 };
    const stalled = { ...(await probedVoters({ n1: 5, n2: 5, n3: 4 }, {})), originNs: 0 };
    const run = mock.fn(async () => Object({ ...stalled, endNs: 1e12, shortened }));
    for (const one of [spec, { ...shortened, sim: { stepLoop: { isolated: true } } }])
      await runConfirmingStalls({ spec: one, stopsAtCrash: true }, run);
    assert.equal(run.mock.callCount(), 3);
  });
});
