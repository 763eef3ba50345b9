/** What PBFT promises, each broken once. What a replica says that has lied proves nothing. */

import assert from 'node:assert/strict';
import { createInvariants, type Traced } from '#src/builtin/consensus/invariants/index';

const members = ['n1', 'n2', 'n3', 'n4'];
type Event = Omit<Traced, 'seq' | 'timeNs' | 'node' | 'incarnation'> & Record<string, unknown>;

/** The invariants that these events break, in order. */
function broken(...events: readonly (readonly [node: string, event: Event, life?: number])[]) {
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
const says = (what: string, afterDurable: number, digest = 'a'): Event => ({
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
  [node, says('commit', 2)] as const,
]);

describe('invariants of PBFT', () => {
  it('hold while all agree', () => {
    assert.deepEqual(broken(...voted, ['n4', committed('a')], ['n1', committed('a')]), []);
  });

  it('I45: no two proofs of different orders for a number of one view', () => {
    assert.deepEqual(broken(['n1', prepared('a')], ['n2', prepared('b')]), ['I45']);
    assert.deepEqual(
      broken(['n1', { ev: 'lied', lie: 'silence' }], ['n1', prepared('a')], ['n2', prepared('b')]),
      [],
    );
  });

  it('I24: one batch is committed at a place', () => {
    const other = by.map((node) => [node, says('commit', 2, 'b')] as const);
    const found = broken(...voted, ...other, ['n1', committed('a')], ['n2', committed('b')]);
    assert.ok(found.includes('I24'), found.join());
  });

  it('I24: and no later view agrees on another', () => {
    const later: Event = { ...prepared('b'), term: 2 };
    assert.deepEqual(broken(...voted, ['n1', committed('a')], ['n2', later]), ['I24']);
    assert.deepEqual(broken(...voted, ['n2', later]), []);
  });

  it('I23: a quorum is distinct replicas, and those that do not lie have said it themselves', () => {
    assert.deepEqual(broken(['n1', prepared('a', ['n1', 'n2', 'n2'])]), ['I23']);
    assert.deepEqual(broken(...voted, ['n4', committed('a', ['n1', 'n2', 'n4'])]), ['I23']);
  });

  it('I26: one order for a number, and none of a view that was left', () => {
    assert.deepEqual(broken(['n1', accepted('a')], ['n1', accepted('b')]), ['I26']);
    assert.deepEqual(broken(['n1', { ev: 'viewWanted', term: 2 }], ['n1', accepted('a')]), ['I26']);
  });

  it('I9: what is promised is on disk, and a restart finds it there', () => {
    assert.deepEqual(broken(['n1', accepted('a')], ['n1', says('prepare', 0)]), ['I9']);
    const durable = { ev: 'durable', term: 1, sequence: 2, durableIndex: 0 } as const;
    const recovered = { ev: 'pbftRecovered', term: 1, after: 0, promises: [] } as const;
    const before = [['n1', accepted('a')] as const, ['n1', prepared('a')] as const];
    assert.deepEqual(broken(...before, ['n1', recovered, 2]), []);
    assert.deepEqual(broken(...before, ['n1', durable], ['n1', recovered, 2]), ['I9']);
  });

  it('I9: an order of a view that was left may go, a proof may not', () => {
    const durable = { ev: 'durable', term: 1, sequence: 2, durableIndex: 0 } as const;
    const later = { ev: 'pbftRecovered', term: 2, after: 0, promises: [] } as const;
    const recovered = (event: Event) => broken(['n1', event], ['n1', durable], ['n1', later, 2]);
    assert.deepEqual(recovered(accepted('a')), []);
    assert.deepEqual(recovered(prepared('a')), ['I9']);
  });

  it('I16: who calls a state stable has the same one', () => {
    const stable = (digest: string): Event => ({ ev: 'checkpointStable', ...order(digest) });
    assert.deepEqual(broken(['n1', stable('a')], ['n2', stable('b')]), ['I16']);
  });
});
