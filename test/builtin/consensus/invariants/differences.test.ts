/** Explanations name both sides of a disagreement, and where it began. */

import assert from 'node:assert/strict';
import { createInvariants } from '#src/builtin/consensus/invariants/index';
import { violationOf } from './support/assert.ts';
import { RaftScript } from './support/script.ts';

/** The explanation of this invariant's violation, given [node, event] pairs. */
function explain(invariant, events, algorithm = 'raft') {
  const invariants = createInvariants({ algorithm, members: ['n1', 'n2', 'n3'] });
  for (const [seq, [node, event]] of events.entries()) {
    invariants.observe({ node, incarnation: 1, seq, timeNs: seq, ...event });
  }
  return invariants.violations.find((one) => one.invariant === invariant)?.explanation;
}

const apply = (index, fields = {}) => ({
  ev: 'apply',
  index,
  term: 1,
  hash: index,
  chain: index,
  result: 0,
  outcome: 'ok',
  repeated: false,
  session: 1,
  sequence: index,
  ...fields,
});
const restored = { ev: 'restored', index: 1, chain: 1, state: 1 };
const first = [
  ['n1', apply(1)],
  ['n1', apply(2)],
];

describe('explanations of disagreements', () => {
  it('give the member sets, and the restarts and snapshots that came before, as context', () => {
    const invariants = createInvariants({ algorithm: 'paxos', members: ['n1', 'n2', 'n3'] });
    const leads = { ev: 'becomeLeader', term: 2, lastIndex: 0, lastTerm: 0, commit: 0 };
    const governing = { ev: 'governing', term: 1, from: 9, members: ['n1', 'n3'] };
    const events = [
      ['n1', 1, governing],
      ['n1', 1, leads],
      ['n2', 1, governing],
      [
        'n2',
        2,
        { ev: 'acceptorRecovered', term: 0, ballot: { round: 0, node: '' }, slotOut: 1, slots: [] },
      ],
      ['n2', 2, leads],
    ];
    for (const [seq, [node, incarnation, event]] of events.entries()) {
      invariants.observe({ node, incarnation, seq, timeNs: seq * 1e6, ...event });
    }
    const { context } = invariants.violations.find(({ invariant }) => invariant === 'I1');
    assert.equal(context[0], 'The member sets differ: {n1, n3} at n1; {n1, n2, n3} at n2');
    assert.equal(context.at(-1), '1.0 ms earlier: n2 restarts');
  });

  it('different commands: both, and the last index of agreement', () => {
    const other = apply(2, { term: 2, hash: 0, chain: 0, outcome: 'no-op' });
    assert.match(
      explain('I5', [...first, ['n2', apply(1)], ['n2', other]]),
      /n1 applied command 2 of session 1 from term 1 \(ok\), but n2 applied an entry without a command from term 2\. .* agree up to index 1$/,
    );
  });

  it('different results: both, and the snapshot that came before', () => {
    const other = apply(2, { result: 9, chain: 9, outcome: 'session-unknown' });
    assert.match(
      explain('I6', [...first, ['n2', restored], ['n2', other]]),
      /\(ok\), but n2 .* \(session-unknown\)\. n2 diverged right after it restored the snapshot of index 1$/,
    );
  });

  it('a consequence of an earlier difference points to that one', () => {
    const later = [
      ['n2', apply(1, { hash: 7, chain: 7 })],
      ['n2', apply(2, { chain: 8 })],
    ];
    assert.match(explain('I6', [...first, ...later]), /first diverged at index 1$/);
  });

  it('different snapshots: how each node got its state', () => {
    const compacted = (state) => ({ ev: 'compacted', index: 2, state });
    assert.match(
      explain('I16', [
        ['n1', compacted(1)],
        ['n2', restored],
        ['n2', compacted(2)],
      ]),
      /n1 applied the log from the start, and n2 continued from the snapshot of index 1/,
    );
  });

  it('an unsafe membership change: both member sets', () => {
    const script = RaftScript.running();
    script.emit('n1', { ev: 'configAppended', role: 'leader', term: 1, index: 3, members: ['n1'] });
    assert.match(
      violationOf(script, 'I15').explanation,
      /from \{n1, n2, n3\} to \{n1\} at index 3$/,
    );
  });

  it('a candidate with the wrong members: its own, and those of its log', () => {
    const script = RaftScript.running();
    script.emit('n2', { ev: 'becomeCandidate', term: 2, members: ['n2'], next: ['n2', 'n3'] });
    assert.match(
      violationOf(script, 'I36').explanation,
      /it uses \{n2\} jointly with \{n2, n3\}, but its log has \{n1, n2, n3\} from the start$/,
    );
  });

  it('different configurations of Omni-Paxos: both, with their stop-signs', () => {
    const configured = (index, members) => ({ ev: 'configured', term: 1e9, index, members });
    const events = [
      ['n1', { ev: 'commit', term: 1, index: 5, lastIndex: 5, role: 'follower' }],
      ['n1', configured(4, ['n1', 'n2'])],
      ['n2', configured(5, ['n2', 'n3'])],
    ];
    assert.match(
      explain('I39', events, 'omni-paxos'),
      /\{n2, n3\} from the stop-sign at index 5, and \{n1, n2\} from the one at index 4$/,
    );
  });
});
