/** Each rule on written records: one run that satisfies it, and a similar one that does not. */

import assert from 'node:assert/strict';
import { findings } from '#src/run/analyze/findings';
import { migratedProbe } from '#src/run/folder/migrate/probes';
import { evidenceIn, rules } from '#src/run/rules/all';
import { probeSchema } from '#src/run/rules/probes';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';

const nodes = ['n1', 'n2', 'n3'];
const spec = buildSpec({ system: 'raft', nodes: 3, clients: 3, schedule: [] }, 1);
const time = { fromNs: 30e9, untilNs: 40e9 };

const remark = (s, f, rest) => ({ time: s * 1e9, type: 'info', process: 'nemesis', f, ...rest });
const phase = (s, value) => remark(s, 'phase', { value });

/** One operation of each node's client. `completion` gets the node. */
const round = (s, f, completion = () => ({})) =>
  nodes.flatMap((node, process) => {
    const op = { time: s * 1e9, process, f, key: 'k', value: 1, node };
    return [
      { ...op, type: 'invoke' },
      { ...op, type: 'ok', ...completion(node) },
    ];
  });

const failing = () => ({ type: 'fail', error: 'no' });
const redirected = round(1, 'write', () => ({ node: 'n1' }));

/** Writes fail for this many seconds. */
const outage = (seconds) =>
  Array.from({ length: 20 }, (_, s) => round(s, 'write', s < seconds ? failing : undefined)).flat();

/** n1 gets SIGTERM at the start, and takes this many seconds to exit. */
function shutdown(seconds) {
  const value = { index: 0, resolved: ['n1'], outcome: { kind: 'installed' } };
  const strikes = [{ kind: 'stopping', node: 'n1', startNs: 0, endNs: seconds * 1e9 }];
  const fault = [
    remark(0, 'kill', { type: 'invoke', value }),
    remark(seconds, 'kill', { value }),
    remark(19, 'heal-kill', { value: { index: 0, strikes } }),
  ];
  return {
    main: [...fault, ...outage(14)].toSorted((a, b) => a.time - b.time),
    declared: { tolerance: { value: 'minority', isDeclared: true } },
  };
}

function runOf({ main = round(1, 'write'), final = round(22, 'read'), probes = [], ...given }) {
  const { declared } = given;
  const lines = [
    phase(0, 'main'),
    ...main,
    phase(20, 'heal'),
    phase(21, 'final'),
    ...final,
    phase(30, 'end'),
  ];
  const start = { kind: 'start', nodes, declared: { reportsCommits: true, ...declared } };
  return {
    spec: { ...spec, ...given.spec },
    history: lines.map((line, index) => ({ ...line, index })),
    probes: [start, ...probes, { kind: 'end' }].map((one) => probeSchema.parse(one)),
  };
}

const probed = (...probes) => ({ probes });
const request = (step, outcome, node = 'n2') => ({
  kind: 'request',
  step,
  node,
  f: 'write',
  isRead: false,
  attempts: 3,
  outcome,
  error: 'no',
  ...time,
});
const servedOrNot = (step, ...before) =>
  ['served', 'failed'].map((outcome) => probed(...before, request(step, outcome)));
const refusal = request('direct', 'failed');
const alternation = (last) => [
  request('alternation', 'served', 'n1'),
  request('alternation', 'served', 'n3'),
  request('alternation', last, 'n1'),
];
const unread = { kind: 'unread', node: 'n2', count: 1, key: 'k', error: 'no' };
const readBack = { kind: 'read-back', node: 'n1', written: [7, 8, 9], lastRead: 'null', ...time };
const commits = { kind: 'commits', indices: { n1: 5, n2: 5, n3: 5 }, owing: [], ...time };
const idle = (before, after, counts = {}) =>
  migratedProbe({ kind: 'idle', before, after, ...counts, ...time });
const lost = nodes.slice(1).map((node) => remark(2, 'node-lost', { node, error: 'corrupt' }));
const stall = (rule) => remark(25, 'stall', { value: { rule, fromNs: 0 }, error: 'stuck' });
const inspected = (rule) => [
  rule,
  'by inspection',
  {},
  probed({ kind: 'inspection', rule, explanation: 'found', ...time }),
];

const down = (node) => ({ kind: 'outage', down: [node], fault: 'kill', primary: 'n2' });
const withBackups = (node) => ({
  declared: { tolerance: { value: 'backups', isDeclared: true } },
  probes: [down(node), request('outage', 'failed', 'n3')],
});
const caughtUpOrNot = (isUnderLoad) =>
  [5, 4].map((index) =>
    probed(down('n1'), { kind: 'catch-up', node: 'n1', index, goal: 5, isUnderLoad, ...time }),
  );
const operationCases = (rule, operation) => {
  const done = { kind: 'operation', operation, nodes: ['n1'], ...time };
  return [
    [rule, 'by an error', probed(done), probed({ ...done, error: 'busy' })],
    [rule, 'by a stall afterwards', ...servedOrNot('operation', done)],
  ];
};

const sentinel = (mayBeStale, ...outcomes) =>
  probed({
    kind: 'sentinel',
    step: 'healed',
    mayBeStale,
    reads: outcomes.map((outcome, i) => ({ node: nodes[i], outcome })),
    ...time,
  });

const acquire = (s, type, process = 0, untilS = s) => {
  const op = { process, f: 'acquire', key: 'm', value: null, node: 'n1' };
  const result = { ok: { value: s }, fail: { error: 'precondition: held' }, info: {} }[type];
  return [
    { ...op, time: s * 1e9, type: 'invoke' },
    { ...op, time: untilS * 1e9, type, ...result },
  ];
};

/** A lock with a lease of 1 s is granted before the heal at 21 s. The recovery limit is 3 s. */
const leased = (final, { main = [], workloadOptions = { leaseMs: 1000 } as object } = {}) => ({
  spec: { system: 'kv', workload: 'lock', workloadOptions, recoveryTimeoutMs: 3000 },
  main: [...acquire(1, 'ok'), ...main],
  final: [...round(22, 'read'), ...final].toSorted((a, b) => a.time - b.time),
});
const stillHeld = leased(acquire(26, 'fail'));
const skew = { index: 0, resolved: ['n1'], outcome: { kind: 'installed' } };
const skewed = {
  main: [remark(2, 'clock', { type: 'invoke', value: skew }), remark(2, 'clock', { value: skew })],
};

const leaseCases = [
  ['only after the lease and the limit', leased(acquire(24, 'fail')), stillHeld],
  ['only with a lease', leased(acquire(26, 'fail'), { workloadOptions: {} }), stillHeld],
  [
    'unless the lock may have been granted again',
    leased([...acquire(23, 'info', 1), ...acquire(26, 'fail')]),
    leased([...acquire(26, 'fail'), ...acquire(27, 'ok')]),
  ],
  [
    'unless a concurrent acquire came first',
    leased([...acquire(26, 'fail', 0, 28), ...acquire(27, 'ok', 1)]),
    leased([...acquire(26, 'fail', 0, 28), ...acquire(27, 'fail', 1)]),
  ],
  [
    'after a clock fault only by a later grant',
    leased(acquire(28, 'fail'), skewed),
    leased([...acquire(23, 'ok'), ...acquire(28, 'fail')], skewed),
  ],
].map((row) => ['leases-expire', ...row]);

/** The rule, the title, a run that satisfies it, and one that violates it. */
const table = [
  ...leaseCases,
  [
    'old-data-survives',
    'by one replica',
    ...[true, false].map((mayBeStale) => sentinel(mayBeStale, 'shown', 'missing')),
  ],
  [
    'old-data-survives',
    'by all stale replicas',
    sentinel(true, 'missing', 'failed'),
    sentinel(true, 'missing', 'missing'),
  ],
  [
    'old-data-is-read',
    'by a stale replica',
    sentinel(true, 'shown', 'shown'),
    sentinel(true, 'shown', 'missing'),
  ],
  ['old-data-is-read', 'by a failed read', sentinel(false, 'shown'), sentinel(false, 'failed')],
  ['majority-serves', 'by a failed request', ...servedOrNot('outage', down('n1'))],
  ['majority-serves', 'only in a tolerated outage', withBackups('n2'), withBackups('n1')],
  ['returning-node-recovers', 'by a failed request', ...servedOrNot('return', down('n1'))],
  ['returning-node-recovers', 'by a lower index', ...caughtUpOrNot(false)],
  ['follower-catches-up', 'by a lower index', ...caughtUpOrNot(true)],
  ...operationCases('transfer-completes', 'transfer'),
  ...operationCases('membership-change-completes', 'membership'),
  [
    'final-checks-finish',
    'by an error',
    {},
    probed({ kind: 'check-error', name: 'failover', error: 'no port' }),
  ],
  [
    'writes-are-visible',
    'unless a read shows one',
    probed({ ...readBack, seen: 8 }),
    probed(readBack),
  ],
  [
    'writes-are-visible',
    'only after several writes',
    probed({ ...readBack, written: [7] }),
    probed(readBack),
  ],
  [
    'healed-cluster-serves',
    'by unserved clients',
    {},
    { final: round(22, 'read', (node) => node === 'n2' && failing()) },
  ],
  [
    'healed-cluster-serves',
    'only by a failed retry',
    ...servedOrNot('healed', request('first', 'failed')),
  ],
  [
    'healed-cluster-serves',
    'only by a member',
    probed(request('healed', 'departed')),
    probed(request('healed', 'silent')),
  ],
  [
    'healed-cluster-serves',
    'by a refusal, if every node had served',
    { main: redirected, probes: [refusal] },
    probed(refusal),
  ],
  [
    'healed-cluster-serves',
    'by a refusal, unless every node served only until the first election',
    ...[0.1, 0.9].map((s) => ({
      main: [...round(0, 'write'), ...round(s, 'write', () => ({ node: 'n1' })), ...redirected],
      probes: [refusal],
    })),
  ],
  [
    'healed-cluster-serves',
    'by a refusal, unless `leaderOnly` is declared',
    { declared: { leaderOnly: 'writes' }, probes: [refusal] },
    probed(refusal),
  ],
  [
    'followers-serve',
    'unless the leader changed',
    ...['failed', 'served'].map((last) => ({
      main: redirected,
      probes: [...alternation(last), refusal],
    })),
  ],
  ['data-is-readable', 'if a long timeout does not help', ...servedOrNot('unread-key', unread)],
  [
    'final-reads-in-time',
    'if a long timeout helps',
    ...servedOrNot('unread-key', unread).toReversed(),
  ],
  [
    'replicas-serve-reads',
    'by a redirect',
    probed(unread),
    probed({ ...unread, redirectedTo: 'n1' }),
  ],
  ['failed-operations-recover', 'by a failed repetition', ...servedOrNot('repeat')],
  [
    'nodes-end-alike',
    'by a lower index',
    probed(commits),
    probed({ ...commits, indices: { n1: 5, n2: 4 } }),
  ],
  [
    'nodes-end-alike',
    'by another membership',
    ...[['n2', 'n1'], ['n2']].map((n2) =>
      probed({ kind: 'members', views: { n1: ['n1', 'n2'], n2 }, fromNs: 0, untilNs: 1 }),
    ),
  ],
  [
    'calls-return',
    'by an open call',
    ...[[], [{ client: 'c1', f: 'read', key: 'k0' }]].map((open) =>
      probed({ kind: 'calls', open, fromNs: 0, untilNs: 1 }),
    ),
  ],
  [
    'requests-are-answered',
    'by an open request',
    probed(commits),
    probed({ ...commits, owing: ['n3'] }),
  ],
  [
    'requests-are-answered',
    'only by repeated losses',
    ...[3, 4].map((lost) => probed({ kind: 'answers', node: 'n1', sent: 40, lost, ...time })),
  ],
  [
    'calm-leader-stays',
    'by a second change, in the records of an earlier release',
    ...['n2', 'n3'].map((last) => ({
      spec: { world: 'sim' },
      ...probed(idle('n1', 'n2'), idle('n2', last)),
    })),
  ],
  [
    'rotation-is-declared',
    'by slow changes of the leader, but not by renewals',
    ...[1, 0].map((renewals) => ({
      spec: { world: 'sim', system: 'kv' },
      ...probed(...[0, 1].map(() => idle('n1', 'n2', { elections: 1, renewals }))),
    })),
  ],
  [
    'new-nodes-join',
    'by an exit',
    {},
    probed({ kind: 'failed-join', node: 'n4', line: 'bad checksum' }),
  ],
  [
    'followers-apply',
    'by a single learner that no mapping shows',
    ...[false, true].map((isDoubtful) =>
      probed({
        kind: 'applied',
        node: 'n2',
        index: -1,
        goal: 5,
        excuse: 'distinguished-learner',
        isDoubtful,
        fromNs: 0,
        untilNs: 1,
      }),
    ),
  ],
  ['calm-majority-serves', 'once a stopping node has exited', shutdown(13), shutdown(1)],
  ['calm-majority-serves', 'after 30 election timeouts', { main: outage(7) }, { main: outage(12) }],
  [
    'traffic-is-bounded',
    'by a storm',
    ...['nodes-end-alike', 'traffic-is-bounded'].map((rule) => ({
      final: [...round(22, 'read'), stall(rule)],
    })),
  ],
  [
    'some-write-succeeds',
    'if all fail',
    { main: round(1, 'write', (node) => node !== 'n1' && failing()) },
    { main: round(1, 'write', failing) },
  ],
  [
    'quorum-remains',
    'without a final read',
    { main: [...round(1, 'write'), ...lost] },
    { main: [...round(1, 'write'), ...lost], final: [] },
  ],
  ...[
    'transfer-completes',
    'follower-catches-up',
    'state-is-bounded',
    'old-data-is-released',
    'catch-up-keeps-leader',
  ].map(inspected),
];

const violatedIn = (run) =>
  rules.filter((rule) => rule.check(evidenceIn(run)).length > 0).map(({ name }) => name);

/** The same records with other messages. A failed precondition has no other mark. */
const reworded = (run) =>
  JSON.parse(JSON.stringify(run), (key, value) =>
    ['error', 'explanation', 'line', 'lastRead'].includes(key) && !value?.startsWith('precondition')
      ? 'anders'
      : value,
  );

describe('the rules', () => {
  it('each have a case', () => {
    assert.deepEqual(new Set(table.map(([name]) => name)), new Set(rules.map(({ name }) => name)));
  });

  for (const [name, title, good, bad] of table) {
    it(`${String(name)} is violated ${String(title)}`, () => {
      for (const form of [structuredClone, reworded]) {
        assert.ok(!violatedIn(form(runOf(good))).includes(name));
        assert.deepEqual(violatedIn(form(runOf(bad))), [name]);
      }
    });
  }

  const kindsIn = (run) => findings(run).map(({ kind, valid }) => [kind, valid]);

  it('ignore the annotations of the history, unless there are no probes', () => {
    const notes = [stall('nodes-end-alike'), remark(26, 'evidence-withheld', { error: 'no' })];
    const run = runOf({ final: [...round(22, 'read'), ...notes] });
    assert.deepEqual(kindsIn(run), []);
    assert.deepEqual(kindsIn({ ...run, probes: [] }), [
      ['not-recovered', false],
      ['withheld', 'unknown'],
    ]);
  });

  it('do not pass a run that ended during its probes', () => {
    const run = runOf(probed(request('first', 'served')));
    assert.deepEqual(kindsIn({ ...run, probes: run.probes.slice(0, -1) }), [
      ['interrupted', 'unknown'],
    ]);
  });

  it('recognize an external cause by its recorded fields', () => {
    const lastWith = (f, value, probes = []) =>
      kindsIn(
        runOf({
          main: [...round(1, 'write'), remark(2, f, { node: 'n2', value, error: 'anders' })],
          probes,
        }),
      ).at(-1);
    assert.deepEqual(lastWith('node-exit', { signal: 'SIGKILL' }), ['node-exit', 'unknown']);
    assert.deepEqual(lastWith('node-exit', { signal: 'SIGSEGV' }), ['node-exit', false]);
    const unserved = [request('healed', 'failed')];
    assert.deepEqual(lastWith('heal-partition', { isHarnessFailure: true }, unserved), [
      'fault-not-healed',
      'unknown',
    ]);
    assert.deepEqual(lastWith('heal-kill', { isHarnessFailure: false }, unserved), [
      'not-recovered',
      false,
    ]);
  });
});

describe('the advice to declare `tolerates`', () => {
  const reasonWith = (tolerance, system = 'kv', absent = ['n1'], history = {}) => {
    const run = runOf({
      ...history,
      declared: { tolerance },
      probes: [{ ...down('n1'), down: absent }, request('outage', 'failed')],
    });
    const evidence = evidenceIn({ ...run, spec: { ...spec, system, systemFile: 'kv.yaml' } });
    return JSON.stringify(rules.find(({ name }) => name === 'majority-serves').check(evidence));
  };

  it('names a smaller number if several nodes of a minority were down', () => {
    for (const isDeclared of [false, true])
      assert.match(
        reasonWith({ value: 'minority', isDeclared }, 'kv', ['n1', 'n3']),
        /`tolerates: 1`/,
      );
    assert.doesNotMatch(
      reasonWith({ value: 2, isDeclared: true }, 'kv', ['n1', 'n3']),
      /tolerates/,
    );
  });

  it('is not given to a system that does not serve with all of its nodes either', () => {
    const timingOut = () => ({ type: 'info', error: 'timeout' });
    const histories = [
      { main: round(1, 'write', failing), final: round(22, 'read', failing) },
      { main: round(1, 'write', timingOut), final: round(22, 'read', failing) },
      { main: [], final: round(22, 'read', failing) },
    ];
    const byDefault = { value: 'minority', isDeclared: false };
    for (const history of histories) {
      for (const absent of [['n1'], ['n1', 'n3']]) {
        const reason = reasonWith(byDefault, 'kv', absent, history);
        assert.match(reason, /no request succeeded before or after that either/);
        assert.doesNotMatch(reason, /tolerates/);
      }
    }
    const healed = { main: round(1, 'write', failing) };
    assert.match(reasonWith(byDefault, 'kv', ['n1', 'n3'], healed), /`tolerates: 1`/);
  });

  it('is not given to a system that holds elections, which is told of the inference', async () => {
    const byDefault = { value: 'minority', isDeclared: false };
    assert.match(reasonWith(byDefault), /declare `tolerates`/);
    const inferred = reasonWith(
      byDefault,
      await loadSystemFile('test/protocol/fixtures/elect.yaml'),
    );
    assert.match(inferred, /`tolerates: minority` is inferred/);
    assert.doesNotMatch(inferred, /declare/);
    assert.doesNotMatch(reasonWith({ value: 'minority', isDeclared: true }), /tolerates/);
  });
});
