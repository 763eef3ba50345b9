/** One violating trace per PBFT invariant. Events from Byzantine replicas are ignored. */

import assert from 'node:assert/strict';
import { createInvariants, type Traced } from '#src/builtin/consensus/invariants/index';

const members = ['n1', 'n2', 'n3', 'n4'];
type Event = Omit<Traced, 'seq' | 'timeNs' | 'node' | 'incarnation'> & Record<string, unknown>;

/** The invariants that these events violate, in order. */
function violated(...events: readonly (readonly [node: string, event: Event, life?: number])[]) {
  const invariants = createInvariants({ algorithm: 'pbft', members });
  events.forEach(([node, event, incarnation = 1], i) => {
    invariants.observe({ ...event, seq: i + 1, timeNs: i, node, incarnation } as unknown as Traced);
  });
  return invariants.violations.map(({ invariant }) => invariant);
}

const order = (digest: string, term = 1) => ({ term, slot: 1, digest });
const by = ['n1', 'n2', 'n3'];
const accepted = (digest: string, term = 1): Event => ({
  ev: 'orderAccepted',
  durable: 1,
  ...order(digest, term),
});
const prepared = (digest: string, of = by): Event => ({
  ev: 'orderPrepared',
  by: of,
  durable: 2,
  ...order(digest),
});
const sends = (what: string, afterDurable: number, digest = 'a'): Event => ({
  ev: 'orderPromised',
  what,
  afterDurable,
  ...order(digest),
});
const committed = (digest: string, of = by): Event => ({
  ev: 'orderCommitted',
  by: of,
  ...order(digest),
});
const voted = by.flatMap((node) => [
  [node, accepted('a')] as const,
  [node, prepared('a')] as const,
  [node, sends('commit', 2)] as const,
]);

describe('invariants of PBFT', () => {
  it('hold while all agree', () => {
    assert.deepEqual(violated(...voted, ['n4', committed('a')], ['n1', committed('a')]), []);
  });

  it('I45: no conflicting prepared certificates for one view and sequence number', () => {
    assert.deepEqual(violated(['n1', prepared('a')], ['n2', prepared('b')]), ['I45']);
    assert.deepEqual(
      violated(
        ['n1', { ev: 'lied', lie: 'silence' }],
        ['n1', prepared('a')],
        ['n2', prepared('b')],
      ),
      [],
    );
  });

  it('I24: only one batch commits at a sequence number', () => {
    const other = by.map((node) => [node, sends('commit', 2, 'b')] as const);
    const found = violated(...voted, ...other, ['n1', committed('a')], ['n2', committed('b')]);
    assert.ok(found.includes('I24'), found.join());
  });

  it('I24: no later view prepares a different batch at a committed sequence number', () => {
    const later: Event = { ...prepared('b'), term: 2 };
    assert.deepEqual(violated(...voted, ['n1', committed('a')], ['n2', later]), ['I24']);
    assert.deepEqual(violated(...voted, ['n2', later]), []);
  });

  it('I23: a quorum has distinct replicas, and its correct ones really sent their votes', () => {
    assert.deepEqual(violated(['n1', prepared('a', ['n1', 'n2', 'n2'])]), ['I23']);
    assert.deepEqual(violated(...voted, ['n4', committed('a', ['n1', 'n2', 'n4'])]), ['I23']);
  });

  it('I26: a replica accepts one pre-prepare per sequence number, and none from a view it has left', () => {
    assert.deepEqual(violated(['n1', accepted('a')], ['n1', accepted('b')]), ['I26']);
    assert.deepEqual(violated(['n1', { ev: 'viewWanted', term: 2 }], ['n1', accepted('a')]), [
      'I26',
    ]);
  });

  it('I9: votes are durable before they are sent, and survive a restart', () => {
    assert.deepEqual(violated(['n1', accepted('a')], ['n1', sends('prepare', 0)]), ['I9']);
    const durable = { ev: 'durable', term: 1, sequence: 2, durableIndex: 0 } as const;
    const recovered = { ev: 'pbftRecovered', term: 1, after: 0, promises: [] } as const;
    const before = [['n1', accepted('a')] as const, ['n1', prepared('a')] as const];
    assert.deepEqual(violated(...before, ['n1', recovered, 2]), []);
    assert.deepEqual(violated(...before, ['n1', durable], ['n1', recovered, 2]), ['I9']);
  });

  it('I9: a restart may drop a pre-prepare of an old view, but not a prepared certificate', () => {
    const durable = { ev: 'durable', term: 1, sequence: 2, durableIndex: 0 } as const;
    const later = { ev: 'pbftRecovered', term: 2, after: 0, promises: [] } as const;
    const recovered = (event: Event) => violated(['n1', event], ['n1', durable], ['n1', later, 2]);
    assert.deepEqual(recovered(accepted('a')), []);
    assert.deepEqual(recovered(prepared('a')), ['I9']);
  });

  it('I16: stable checkpoints at one sequence number have the same digest', () => {
    const stable = (digest: string): Event => ({ ev: 'checkpointStable', ...order(digest) });
    assert.deepEqual(violated(['n1', stable('a')], ['n2', stable('b')]), ['I16']);
  });
});
