import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { ruleNames } from '#checkers/invariants/leads';
import { causeSteps } from '#reports/run/lead-cause';
import { withKnown } from '#src/batch/hunt/known/match';
import { effortOf, pursueLead } from '#src/batch/hunt/pursue-lead';
import { verdictFor } from '#src/batch/hunt/repro/evidence';
import { continuationOf } from '#src/batch/hunt/server-continuation';
import { failedWith, symptomsOf } from '#src/run/analyze/signature';
import { symptomsIn, verdictOf } from '#src/run/analyze/verdict';
import { leadsIn, withLeads } from '#src/run/leads';
import { buildSpec } from '#src/run/spec/build-spec';
import { ruleSettingsIn } from '#src/system-kind/events/rule-settings';
import { cutsFor, drawSuccession } from '#src/system-kind/succession';
import { commitOldEntry, raft } from './support/scripted-raft.ts';

const namesIn = ({ valid, anomalies = [], leads = [] }) => [
  valid,
  anomalies.map(({ name }) => name),
  leads.map(({ name }) => name),
];

function resultOf(scenario, settings = {}) {
  const cluster = raft({ confirmedRules: [], ...settings });
  scenario(cluster);
  return cluster.result();
}

const votesTwice = ({ ask }) => {
  for (const candidate of ['n2', 'n3']) ask(candidate, 'n1', 2, '1')({ granted: true });
};
const statesUnknownEntry = ({ ask }) => ask('n2', 'n3', 3, '12');
const votesForShortLog = ({ n1, ask }) => {
  n1('n2', '11', 1)();
  ask('n3', 'n2', 2, '1')({ granted: true });
};
const concedes = ({ elect, ask }) => {
  elect('n2', 2, '1', []);
  ask('n1', 'n2', 2, '1')({ granted: true });
};
const leadsWith =
  (voters) =>
  ({ elect }) =>
    elect('n2', 2, '1', voters)('n3', '1', 1);

describe('a violated rule', () => {
  const necessary = { 'I26 promise-respected': votesTwice, 'candidate-log': statesUnknownEntry };
  const conventional = {
    'commit-own-term': commitOldEntry,
    'up-to-date-vote': votesForShortLog,
    'I26 promise-respected': concedes,
  };

  for (const [name, scenario] of Object.entries(necessary))
    it(`${name} fails under a written mapping, and is a lead under an inferred one`, () => {
      assert.deepEqual(namesIn(resultOf(scenario)), [false, [name], []]);
      assert.deepEqual(namesIn(resultOf(scenario, { isInferred: true })), ['unknown', [], [name]]);
    });

  for (const [name, scenario] of Object.entries(conventional))
    it(`${name} is a lead if a safe design takes the step, until one line decides it`, () => {
      const rules = [name.replace(/^I\d+ /, '')];
      for (const isInferred of [false, true]) {
        const namesWith = (lines) => namesIn(resultOf(scenario, { isInferred, ...lines }));
        assert.deepEqual(namesWith({}), ['unknown', [], [name]]);
        assert.deepEqual(namesWith({ confirmedRules: rules }), [false, [name], []]);
        assert.deepEqual(namesWith({ skipRules: rules }), [true, [], []]);
      }
    });

  it('of a quorum is a lead only if the node counted another', () => {
    const name = 'election-quorum';
    assert.deepEqual(namesIn(resultOf(leadsWith(['n3']), { size: 5 })), ['unknown', [], [name]]);
    assert.deepEqual(namesIn(resultOf(leadsWith([]), { size: 5 })), [false, [name], []]);
  });

  it('still fails after a lead of the same name, even if that is dismissed', () => {
    const both = (cluster) => [
      concedes(cluster),
      cluster.ask('n3', 'n2', 2, '1')({ granted: true }),
    ];
    const name = 'I26 promise-respected';
    assert.deepEqual(namesIn(resultOf(both)), [false, [name], [name]]);
    assert.deepEqual(namesIn(resultOf(both, { skipRules: ['promise-respected'] })), [
      false,
      [name],
      [],
    ]);
  });

  it('is confirmed by a preset for messages', () => {
    assert.equal(ruleSettingsIn({ messages: 'hashicorp-raft' }).confirmedRules, ruleNames);
    assert.equal(ruleSettingsIn({ messages: 'none' }).confirmedRules, undefined);
  });
});

describe('a lead', () => {
  const invariants = resultOf(commitOldEntry, { isInferred: true });
  const verdictWith = (checkers) =>
    withLeads(verdictOf(checkers, []), Object({ history: [] }), checkers, []);
  let open = Object();
  before(async () => {
    open = await verdictWith({ invariants });
  });

  it('shows its step, its reading, and the lines that confirm or dismiss it', () => {
    assert.equal(open.kind, 'undecided');
    assert.match(
      open.reason,
      /n1 committed index 2 in term 2.*\n(.*\n)+- appendEntries: \{ type: append.*\n(.*\n)+.*`confirmedRules: \[commit-own-term\]`.*`skipRules: \[commit-own-term\]`/,
    );
  });

  it('precedes the harm in the evidence, and does not name the failure', async () => {
    const checkers = { invariants, linearizable: { valid: false, reason: 'a write was lost' } };
    const [failure, ...others] = symptomsIn(await verdictWith(checkers));
    assert.deepEqual([failure.name, others], ['linearizable', []]);
    assert.match(
      failure.brief.join('\n'),
      /^likely cause \(commit-own-term\): n1 committed.*\na write was lost$/,
    );
  });

  describe('is the cause only of a harm that shows after it:', () => {
    const leadNs = Number(invariants.leads?.[0]?.events?.at(-1)?.timeNs);
    const namesCause = (symptom) => /^(likely|possible) cause/.test(symptom.brief?.[0] ?? '');
    const check = (title: string, causes: (harmNs: number) => Promise<boolean>) =>
      it(title, async () =>
        assert.deepEqual([await causes(leadNs - 1e6), await causes(leadNs + 1e6)], [false, true]),
      );
    async function isNamed(failure, checkers, run, found = []) {
      const all = { invariants, ...checkers };
      const verdict = await withLeads(failedWith(failure), run, all, found);
      return namesCause(symptomsIn(verdict)[0]);
    }

    for (const [title, blame] of [
      ['a stale read', { impossible: 1 }],
      ['an anomaly that blames no operation', {}],
    ] as const)
      check(title, (time) => {
        const read = { process: 0, f: 'read', key: 'k' };
        const history = [
          { ...read, index: 0, type: 'invoke', time: 0, value: null },
          { ...read, index: 1, type: 'ok', time, value: 0 },
        ];
        const anomaly = { name: 'stale-read', explanation: 'stale', operations: history, ...blame };
        const linearizable = Object({ valid: false, anomalies: [anomaly] });
        return isNamed(symptomsOf('linearizable', linearizable)[0], { linearizable }, { history });
      });

    check('a crash', (timeNs) => {
      const crash = { by: 'crash', name: 'crash', explanation: 'n1 exited', signature: 'crash' };
      return isNamed(crash, {}, { history: [], logs: new Map(), watched: { crash: { timeNs } } });
    });

    check('a stall', (toNs) => {
      const name = 'calm-majority-serves';
      const stall = { by: 'liveness', name, explanation: 'stalled', signature: name };
      return isNamed(stall, {}, { history: [] }, [{ rule: name, duringNs: [0, toNs] }]);
    });

    check(
      'in the steps of a report',
      async (ns) => causeSteps({ checkers: { invariants } }, ns / 1e6).length > 0,
    );
  });

  it('fails only a repro of its own rule', () => {
    const kindFor = (name) => verdictFor({ failure: { name } }, { verdict: open }).kind;
    assert.deepEqual(['commit-own-term', 'linearizable'].map(kindFor), ['failed', 'undecided']);
  });

  it('is muted by a known failure of its rule, and by no other', async () => {
    const mutedBy = (signature) =>
      withKnown(open, { history: [] }, [{ signature, conditions: [], source: 'known.txt:1' }]);
    assert.equal(symptomsIn(await mutedBy('invariant: commit-own-term'))[0].known, 'known.txt:1');
    assert.equal(leadsIn(await mutedBy('invariant: commit-quorum')).length, 1);
  });
});

describe('a forced election', () => {
  it('connects a bare majority, and only through its candidate', async () => {
    const draws = fc.iterator(fc.nat(), { minLength: Infinity });
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 7 }), draws, (size, stream) => {
        const nodes = Array.from({ length: size }, (_, i) => `n${i + 1}`);
        const drawn = drawSuccession((bound) => stream.next().value % bound, nodes, ['n2', 'n1']);
        const quorum = new Set([drawn.candidate, ...drawn.voters]);
        assert.equal(quorum.intersection(new Set(nodes)).size, (size >> 1) + 1);
        const cuts = cutsFor(drawn, nodes);
        assert.equal(cuts.length, (size * (size - 1)) / 2 - drawn.voters.length);
        for (const voter of drawn.voters)
          assert.ok(!cuts.some((pair) => pair.includes(voter) && pair.includes(drawn.candidate)));
      }),
    );
  });

  it("of servers keeps the faults before the lead, and has only the hunt's kinds", () => {
    const entry = (at, kind) => ({ at, for: 1000, target: 'n1', fault: { kind } });
    const schedule = [entry(100, 'pause'), entry(1500, 'kill'), entry(4000, 'pause')];
    const spec = buildSpec({ system: 'raft', world: 'sim', nodes: 3, time: 6, schedule }, 1);
    const lead = { node: 'n1', timeNs: 2e9 };
    for (const kind of ['partition', 'kill', 'pause']) {
      const [first, second, ...forced] = continuationOf(spec, lead, [kind], 0).schedule;
      assert.deepEqual(first, spec.schedule[0]);
      assert.ok(second.at + second.for > 2000 && second.at + second.for <= forced[0].at);
      assert.deepEqual(new Set(forced.map(({ fault }) => fault.kind)), new Set([kind]));
    }
    assert.equal(continuationOf(spec, lead, ['clock'], 0), undefined);
  });

  const plain = () =>
    buildSpec({ system: 'raft', world: 'sim', nodes: 5, time: 6, schedule: [] }, 1);

  it('of servers has no final checks, and sometimes deposes several winners', () => {
    const spec = { ...plain(), finalChecks: ['failover'] };
    const tests = Array.from({ length: 30 }, (_, i) =>
      continuationOf(spec, { node: 'n1', timeNs: 2e9 }, ['partition'], i),
    );
    assert.ok(tests.every(({ finalChecks }) => finalChecks === undefined));
    assert.deepEqual(new Set(tests.map(({ schedule }) => schedule.length)), new Set([1, 2, 4, 6]));
    for (const { schedule } of tests)
      for (const [i, { on }] of schedule.slice(1).entries())
        assert.deepEqual(on, { ...schedule[i].until, count: i + 1 });
  });

  /** Returns the continuations of a harmless lead. `leadNsIn` gives its time in a continuation. */
  async function continued(effort, events, leadNs = 2e9, leadNsIn = () => leadNs) {
    const outcomeWith = (timeNs) => ({
      verdict: { kind: 'undecided' },
      counters: { events, messages: 0 },
      invariants: { leads: [{ events: [{ node: 'n1', timeNs }] }] },
    });
    const tests = [];
    const run = async (spec) => tests.push(spec) && { spec, outcome: outcomeWith(leadNsIn(spec)) };
    const first = { spec: plain(), outcome: outcomeWith(leadNs) };
    await pursueLead(first, { kinds: ['partition'], effort, run });
    return tests;
  }

  it('of servers gets as many as its budget of work allows', async () => {
    for (const [effort, events, count] of [
      ['full', 5000, 100],
      ['full', 59_000, 10],
      ['full', 999_000, 4],
      ['short', 5000, 40],
      ['short', 999_000, 2],
      ['brief', 5000, 1],
    ])
      assert.equal((await continued(effort, events)).length, count);
  });

  it('of a server is short for three seeds in four, and never longer once fruitless', () => {
    const effortsOf = (isFruitless) =>
      Array.from({ length: 64 }, (_, seed) => effortOf({ system: 'etcd', seed }, isFruitless));
    const [fresh, fruitless] = [effortsOf(false), effortsOf(true)];
    assert.equal(fresh.filter((effort) => effort === 'short').length, 48);
    assert.deepEqual(
      fresh.filter((_, seed) => fruitless[seed] !== 'brief'),
      ['full', 'full'],
    );
  });

  it('of a lead in the final phase moves to a lead that faults can follow', async () => {
    const [first, second] = await continued('full', 999_000, 60e9, ({ time }) => 1e9 * time - 1e6);
    assert.ok(first.schedule[0].at < 7000);
    assert.ok(second.schedule.at(-1).at >= 1000 * first.time - 1);
  });
});
