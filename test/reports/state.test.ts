import assert from 'node:assert/strict';
import { firstConflict } from '#reports/state/conflict';
import { outagesIn } from '#reports/state/outages';
import { replicasAt } from '#reports/state/replica';
import { unsyncedAt } from '#reports/state/unsynced';
import { Replication } from '#src/run/states/replication';
import { StateWindow } from '#src/run/states/window';
import { mappedIn } from '#src/system-kind/messages/mapping';

const timed = (items) => items.map((one, timeMs) => ({ timeMs, ...one }));
const replicasOf = (...changes) => replicasAt({ changes: timed(changes), gaps: [] }, Infinity);
const conflictOf = (...changes) => firstConflict(replicasOf(...changes));
const holds = (node, first, ...terms) => ({
  node,
  entries: terms.map((term, i) => ({ index: first + i, term })),
});

describe('the observed state of nodes', () => {
  const forked = [holds('a', 1, 1, 1, 1), holds('b', 1, 1, 2, 2)];

  it('has a conflict until the entry is replaced, or may have been', () => {
    assert.deepEqual(conflictOf(...forked), { index: 2, nodes: ['a', 'b'], isCommitted: false });
    const commits = ['a', 'b'].map((node) => ({ node, commit: 2 }));
    assert.equal(conflictOf(...forked, ...commits).isCommitted, true);
    for (const last of [holds('a', 2, 2), holds('a', 9, 2), { node: 'a', snapshot: 3 }])
      assert.equal(conflictOf(...forked, last), undefined);
  });

  it('trusts the applied values more than a term that may be outdated', () => {
    const applies = (node, logged) => ({ node, entries: [{ index: 2, logged, isDecided: true }] });
    const given = (value) => conflictOf(...forked, applies('a', 'x'), applies('b', value));
    assert.deepEqual([given('x').isCommitted, given('y').isCommitted], [false, true]);
  });

  it('doubts the entries before one that was replaced unobserved', () => {
    const last = (term, checksum) => ({ node: 'a', entries: [{ index: 4, term, checksum }] });
    assert.equal(conflictOf(...forked, last(1, 'x'), last(2, 'y')).index, 2);
    assert.equal(conflictOf(...forked, last(1, 'x'), last(2)), undefined);
  });

  it('has a conflict in Paxos only between decisions', () => {
    const slot = (node, isDecided) => ({
      node,
      entries: [{ index: 0, checksum: node, isDecided }],
    });
    assert.equal(conflictOf(slot('a', true), slot('b', false)), undefined);
    assert.equal(conflictOf(slot('a', true), slot('b', true)).isCommitted, true);
  });

  it('forgets the role at a restart, and doubts the entries', () => {
    const leads = { ...holds('a', 1, 1), role: 'leader' };
    const replica = replicasOf(leads, { node: 'a', isStart: true }).get('a');
    assert.equal(replica.status.role, undefined);
    assert.equal(replica.isConfirmed(replica.log.get(1)), false);
  });

  it('keeps the roles of a long run, and its entries only around the failure', () => {
    const window = new StateWindow(80);
    window.add({ timeMs: 0, node: 'a', role: 'leader' });
    for (let timeMs = 0; timeMs < 120; timeMs += 1)
      window.add({ timeMs, ...holds('a', 1000 * timeMs, ...Array(1000).fill(1)) });
    const states = window.finish([]);
    const seen = [5, 80, 119].map((ms) => replicasAt(states, ms).get('a'));
    assert.deepEqual(
      seen.map(({ lastIndex }) => lastIndex),
      [-1, 80_999, -1],
    );
    assert.ok(seen.every(({ status }) => status.role === 'leader'));
  });

  it('credits an unpaired acknowledgement only to the append that it must belong to', () => {
    const messages = {
      appendEntries: { type: 'App', term: 't', prevIndex: 'p', entries: 'e', entryTerm: 't' },
      appended: { type: 'Ack', term: 't', when: { ok: true } },
    };
    const heldAfter = (fields, secondArrivalMs = 1) => {
      const changes = [];
      const reader = new Replication(mappedIn({ messages }), (one) => changes.push(one));
      for (const [p, ms] of [1, secondArrivalMs].entries())
        reader.read(
          { from: 'a', to: 'b', label: 'App', fields: { t: 1, p, e: [{ t: 1 }] } },
          0,
          ms,
        );
      reader.read(
        { from: 'b', to: 'a', label: 'Ack', fields: { t: 1, ok: true, ...fields } },
        2,
        3,
      );
      return [
        ...(replicasOf(...changes)
          .get('b')
          ?.log.keys() ?? []),
      ];
    };
    assert.deepEqual(heldAfter({}), []);
    assert.deepEqual(heldAfter({}, 5), [1]);
    assert.deepEqual(heldAfter({ index: 2 }), [2]);
    assert.deepEqual(heldAfter({ index: 2, ok: false }), []);
  });

  it('credits an acknowledgement to its entries, and not to a later heartbeat', () => {
    const messages = {
      appendEntries: { type: 'App', term: 't', prevIndex: 'p', entries: 'e', entryTerm: 't' },
      appended: { type: 'Ack', term: 't', index: 'i' },
    };
    const changes = [];
    const reader = new Replication(mappedIn({ messages }), (one) => changes.push(one));
    for (const [p, e] of [[{ t: 1 }], []].entries())
      reader.read({ from: 'a', to: 'b', label: 'App', fields: { t: 1, p, e } }, 0, 1);
    reader.read({ from: 'b', to: 'a', label: 'Ack', fields: { t: 1, i: 1 } }, 2, 3);
    assert.equal(replicasOf(...changes).get('b').log.size, 1);
  });

  it('follows unsynced files through renames, syncs, kills and power losses', () => {
    const write = (path) => ({ kind: 'write', path, bytes: 5 });
    const changes = [
      write('a'),
      write('b'),
      { kind: 'rename', path: 'a', to: 'c' },
      { kind: 'sync', path: 'b' },
      { kind: 'kill' },
      { kind: 'discard' },
    ];
    const events = timed(changes.map((change) => ({ change })));
    const paths = changes.map((_, ms) => [...unsyncedAt(events, ms).keys()].join(''));
    assert.deepEqual(paths, ['a', 'ab', 'bc', 'c', 'c', '']);
  });

  it('tells the pause of a final check from an exit', () => {
    const events = ['pause', 'pause', 'resume', 'exit'].map((kind, i) => ({
      node: 'a',
      change: { kind },
      isOfCheck: i === 0,
    }));
    assert.deepEqual(outagesIn(timed(events)), [
      { node: 'a', state: 'paused', fromMs: 0, toMs: 2, isOfCheck: true },
      { node: 'a', state: 'down', fromMs: 3, toMs: Infinity },
    ]);
  });
});
