import assert from 'node:assert/strict';
import fc from 'fast-check';
import { ruleNames } from '#checkers/invariants/leads';
import { withKnown } from '#src/batch/hunt/known/match';
import { continuationOf } from '#src/batch/hunt/pursue-lead';
import { verdictFor } from '#src/batch/hunt/repro/evidence';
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
  const open = withLeads(verdictOf({ invariants }, []), { invariants });

  it('shows its step, its reading, and the lines that confirm or dismiss it', () => {
    assert.equal(open.kind, 'undecided');
    assert.match(
      open.reason,
      /n1 committed index 2 in term 2.*\n(.*\n)+- appendEntries: \{ type: append.*\n(.*\n)+.*`confirmedRules: \[commit-own-term\]`.*`skipRules: \[commit-own-term\]`/,
    );
  });

  it('precedes the harm in the evidence, and does not name the failure', () => {
    const checkers = { invariants, linearizable: { valid: false, reason: 'a write was lost' } };
    const [failure, ...others] = symptomsIn(withLeads(verdictOf(checkers, []), checkers));
    assert.deepEqual([failure.name, others], ['linearizable', []]);
    assert.match(
      failure.brief.join('\n'),
      /^likely cause \(commit-own-term\): n1 committed.*\na write was lost$/,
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
  it('connects a bare majority, and only through its candidate', () => {
    const draws = fc.infiniteStream(fc.nat());
    fc.assert(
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
});
