import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { excuse, excused, excuseTable } from '#packages/core/excuse';
import { notApplicable } from '#packages/core/observation';
import { huntSummary } from '#reports/hunt/console';
import { foundLine, foundLines } from '#reports/hunt/failure-lines';
import { huntStatus } from '#reports/hunt/status';
import { briefEvidence, otherCauses } from '#reports/verdict/brief';
import { huntReportText } from '#test/support/hunt-report';

const missed = (kind, name, remedy) => ({
  kind,
  name,
  tests: 1,
  observation: { kind: 'missed', cause: name, remedy, isOptional: true },
});
const excuses = Object.keys(excuseTable).slice(0, 6);
const cost = { tests: 5, ms: 30, plainMs: 10 };

/** It has every caveat. */
const pass = Object({
  valid: true,
  runs: 100,
  seconds: 10,
  seedsPerSecond: 10,
  coverage: {},
  failures: [],
  idle: 7,
  undecided: 3,
  undecidedSeeds: [4, 5, 6].map((seed) => ({ seed, reason: 'too slow' })),
  fallbacks: { isolated: cost, shim: cost },
  signatures: [{ signature: 'crash: old', known: 'known.txt:1', tests: 2, seeds: [1, 2] }],
  omittedFaults: { byzantine: 'not supported', 'power-loss': 'declare it' },
  tested: { workloads: { register: 100, queue: 0 } },
  claims: [
    missed('checker', 'log', 'raise --time'),
    missed('scenario', 'bursts', 'run more tests'),
    missed('scenario', 'a snapshot', 'lower its threshold'),
    {
      kind: 'invariant',
      name: 'x',
      observation: excused(excuses.map((one) => excuse(one as never))),
    },
  ],
});

const caveats = [
  ...excuses,
  'globals',
  'simulated runtime',
  '3 tests inconclusive',
  '7 tests were idle',
  'crash: old',
];

const step = (kind, text = kind) => ({ kind, text, timeMs: 1 });
const reportWith = (steps, anomalies = []) =>
  Object({
    anomalies,
    results: {
      failure: { explanation: 'n1 voted twice.\nhints' },
      evidence: { harm: { kind: 'other' }, steps },
    },
  });

describe('the terminal output of a hunt', () => {
  it('has at most 16 lines for a pass, with every caveat', () => {
    const lines = [...huntSummary(pass), 'report: report.html'];
    assert.ok(lines.length <= 16, lines.join('\n'));
    for (const text of caveats) assert.ok(lines.join().includes(text), text);
  });

  it('lists the three most valuable gaps, and leaves the others to the report', () => {
    assert.deepEqual(huntSummary(pass).slice(-5, -1), [
      'not tested (3 more in the report):',
      '  fault power-loss: declare it',
      '  a snapshot: lower its threshold',
      '  bursts: run more tests',
    ]);
    assert.match(huntReportText(pass), /seed 6: .*raise --time.*tests: queue.*byzantine/s);
  });

  it('lists a check that does not apply after every gap', () => {
    const claims = [missed('liveness', 'idle', notApplicable), pass.claims[0]];
    const lines = huntSummary({ ...pass, claims, omittedFaults: {}, tested: {} });
    assert.match(lines.join(), /not tested:, +checker log.*liveness idle/);
  });

  it('states a bug once, with the steps that prove it, and keeps the caveats', () => {
    const noise = ['log', 'fault', 'leader'].flatMap((kind) => [1, 2, 3].map(() => step(kind)));
    const steps = [
      step('protocol', 'first vote'),
      step('disk'),
      ...noise,
      step('protocol', 'second vote\u001b'),
    ];
    const failure = Object({
      seed: 7,
      headline: 'Invariant violated',
      explanation: 'n1 voted twice.\nhints',
      evidence: briefEvidence(reportWith(steps)),
      signatures: ['invariant: a', 'invariant: b'],
      faults: 1,
      operations: 0,
      repro: 'a.repro.json',
      page: 'a.html',
    });
    const signatures = [
      ...pass.signatures,
      ...failure.signatures.map((signature) => ({ signature, tests: 1 })),
    ];
    const lines = huntSummary({ ...pass, valid: false, failures: [failure], signatures });
    const text = [foundLine(failure), ...lines].join('\n');
    assert.equal(lines.indexOf(''), 12);
    assert.equal(text.match(/voted twice/g).length, 1);
    assert.match(
      text,
      /first vote.*disk.*fault.*second vote.*signature: invariant: a.*replay a.repro.json.*a.html/s,
    );
    assert.match(text, /^other symptoms: invariant: b \(1 test\)$/m);
    for (const absent of ['not tested', 'hints', '\u001b']) assert.ok(!text.includes(absent));
    for (const caveat of caveats) assert.ok(text.includes(caveat), caveat);
  });

  it('does not repeat the crash that its headline quotes', () => {
    const report = reportWith(
      ['fault', 'log', 'process'].map((kind) => ({ ...step(kind), node: 'n1' })),
    );
    report.results.evidence.harm.crash = { node: 'n1' };
    assert.deepEqual(briefEvidence(report), ['  0.001 s  fault']);
  });

  it('says if the adapter may be the cause', () => {
    const causes = (anomaly) => otherCauses(reportWith([], [anomaly])).join();
    assert.match(causes({ events: [{ message: {} }] }), /check `events.messages`/);
    assert.equal(causes({ cause: 'A timeout is not a refusal.' }), 'A timeout is not a refusal.');
    assert.equal(causes({ events: [{}] }), '');
  });

  it('repeats its progress while no test ends', () => {
    const written = [];
    const status = huntStatus({ write: (text) => written.push(text) });
    const startMs = Math.ceil(performance.now());
    mock.timers.enable({ apis: ['setInterval', 'Date'] });
    mock.method(performance, 'now', () => startMs + Date.now());
    try {
      status.progress({ runs: 30, seconds: 10, failures: 0, shrinking: 0, leftSeconds: 50 });
      mock.timers.tick(20_000);
      status.end();
    } finally {
      mock.reset();
    }
    assert.equal(written.at(-1), '30 tests · 1.0/s · no failure · 30 s left\n');
  });

  it('shows the tests, their rate, the failures and the time left as progress', () => {
    const written = [];
    const progress = { runs: 30, seconds: 10, failures: 0, shrinking: 0, leftSeconds: 49.5 };
    huntStatus({ isTTY: true, write: (text) => written.push(text) }).progress(
      Object({ ...progress, virtualSeconds: 9, covered: ['1 of 2 workloads'] }),
    );
    assert.match(written.join(), /30 tests · 3.0\/s · no failure · 50 s left(?! ·)/);
  });
});

describe('the summary of a failure that was printed when it was found', () => {
  it('repeats what went wrong, and only the steps that are new', () => {
    const found = {
      seed: 1,
      by: 'invariant',
      invariant: 'x',
      explanation: 'n1 voted twice\nthe first vote\nthe second vote',
      faults: 0,
      operations: 0,
      repro: '',
    };
    const failure = { ...found, evidence: [...found.explanation.split('\n'), 'at raft.ts:9'] };
    const result = { ...pass, valid: false, failures: [failure] };
    assert.deepEqual(huntSummary(result, foundLines(found)).slice(1, 3), [
      '  n1 voted twice',
      '  at raft.ts:9',
    ]);
  });
});
