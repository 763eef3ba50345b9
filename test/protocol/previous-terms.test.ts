/** Heartbeats that state the term of the last entry for the index before it. */

import assert from 'node:assert/strict';
import { raft } from './support/scripted-raft.ts';

const contradiction = 'I3 log-matching (contradictory prevTerm)';

/** Index 2 is committed in term 1, and `leader` wins term 2. */
function afterFailover(leader: string, settings = {}) {
  const cluster = raft({ confirmedRules: [], ...settings });
  for (const peer of ['n2', 'n3']) cluster.n1?.(peer, '11', 1)();
  cluster.n1?.('n3', '11', 2, 2)();
  const append = cluster.elect(leader, 2, '11', ['n3']);
  const heartbeat = (prev: number, prevTerm: number) =>
    cluster.send(leader, 'n3', 'append', { term: 2, prev, prevTerm, entries: [], commit: 2 });
  const found = () => {
    const { anomalies = [], leads = [] } = cluster.result();
    return [anomalies, leads].map((all) => all.map(({ name, signature = name }) => signature));
  };
  return { ...cluster, append, heartbeat, found };
}

describe("a prevTerm that contradicts its sender's messages", () => {
  it('is a lead with a remedy, and no second commit', () => {
    const { append, heartbeat, found, result } = afterFailover('n2');
    append('n3', '112', 2, 2)();
    heartbeat(2, 2);
    assert.deepEqual(found(), [[], [contradiction]]);
    assert.match(
      result().reason ?? '',
      /n2 told n3 in term 2 that index 2 has term 2, but had sent term 1.*prevTerm=1.*prevTerm=2.*`when: \{ entries\.0: '\*' \}`/s,
    );
  });

  it('is one also if the sender had sent the committed entry in an earlier term', () => {
    const { heartbeat, found } = afterFailover('n1');
    heartbeat(2, 2);
    assert.deepEqual(found(), [[], [contradiction]]);
  });

  it('discredits the heartbeats of later leaders', () => {
    const { append, heartbeat, elect, found } = afterFailover('n2');
    append('n3', '112', 2, 2)();
    heartbeat(2, 2);
    elect('n3', 3, '112', ['n1'])('n1', '12', 2, 2);
    assert.deepEqual(found(), [[], [contradiction]]);
  });

  it('does not blame the follower that rejects it', () => {
    const { append, heartbeat, found } = afterFailover('n2');
    append('n3', '11', 1, 2)();
    heartbeat(2, 2)({ term: 2, ok: false });
    assert.deepEqual(found(), [[], [contradiction]]);
  });

  it('hides no entry that replaces a committed one', () => {
    const { append, heartbeat, found } = afterFailover('n1');
    heartbeat(2, 2);
    append('n3', '12', 1, 2);
    assert.deepEqual(found()[0], ['I4 leader-completeness', 'I5 state-machine-safety']);
  });

  it('is none if its sender may have been deposed', () => {
    const { append, heartbeat, elect, found } = afterFailover('n2');
    append('n1', '1122', 2, 2);
    elect('n3', 3, '11', ['n1'])('n2', '113', 2, 2);
    heartbeat(3, 1);
    assert.deepEqual(found(), [[], []]);
  });

  it('fails once `log-matching` is confirmed', () => {
    const { heartbeat, found } = afterFailover('n1', { confirmedRules: ['log-matching'] });
    heartbeat(2, 2);
    assert.deepEqual(found(), [[contradiction], []]);
  });
});

for (const isInferred of [false, true]) {
  describe(`a heartbeat that follows an unseen entry, with ${isInferred ? 'an inferred' : 'a written'} mapping`, () => {
    const cluster = (settings = {}) => afterFailover('n2', { isInferred, ...settings });

    it('is a lead if another leader has committed another term there', () => {
      const { append, heartbeat, found, result } = cluster();
      heartbeat(2, 2);
      assert.deepEqual(found(), [[], [contradiction]]);
      assert.match(result().reason ?? '', /index 2 has term 2, but n1 had committed term 1 for it/);
      append('n3', '112', 2, 2)();
      assert.deepEqual(found(), [[], [contradiction]]);
    });

    it('is a lead if its sender then sends another term there', () => {
      const { append, heartbeat, found } = cluster();
      heartbeat(3, 1);
      assert.deepEqual(found(), [[], []]);
      append('n3', '112', 2, 2)();
      append('n3', '112', 3, 3)();
      assert.deepEqual(found(), [[], [contradiction]]);
    });
  });
}

describe('a heartbeat that shows a diverged log', () => {
  const diverged = ['I4 leader-completeness', 'I5 state-machine-safety'];

  it('fails once the entry itself is sent', () => {
    const { append, heartbeat, found } = afterFailover('n2');
    heartbeat(2, 2)({ term: 2, ok: false });
    append('n3', '12', 1, 2);
    assert.deepEqual(found()[0], diverged);
  });

  it('fails once an append with entries follows that entry', () => {
    const { append, heartbeat, found } = afterFailover('n2');
    heartbeat(2, 2);
    append('n3', '122', 2, 2);
    assert.deepEqual(found()[0], diverged);
  });

  it('fails at once if its sender was sent that entry', () => {
    const { elect, found } = afterFailover('n2');
    elect('n1', 3, '11', ['n3'])('n3', '113', 2, 2)();
    const again = elect('n2', 4, '11', ['n1']);
    again('n1', '114', 2, 2)();
    again('n1', '114', 3, 3)();
    elect('n3', 5, '113', ['n1'])('n1', '113', 3, 3);
    assert.ok(diverged.every((name) => found()[0]?.includes(name)));
  });

  it('fails at once if `log-matching` is confirmed', () => {
    const { heartbeat, found } = afterFailover('n2', { confirmedRules: ['log-matching'] });
    heartbeat(2, 2);
    assert.deepEqual(found(), [diverged, []]);
  });

  it('is a lead if it commits an entry that a later leader lacks', () => {
    const { send, elect, found } = afterFailover('n2', { skipRules: ['commit-quorum'] });
    send('n2', 'n3', 'append', { term: 2, prev: 3, prevTerm: 2, entries: [], commit: 3 });
    elect('n1', 3, '11', ['n3'])('n3', '113', 2, 2);
    assert.deepEqual(found(), [[], [contradiction]]);
  });

  it('is none if a later leader has committed the other entry', () => {
    const { heartbeat, elect, found } = afterFailover('n2');
    const append = elect('n1', 3, '11', ['n3']);
    append('n3', '113', 2, 2)();
    append('n3', '113', 3, 3)();
    heartbeat(3, 2);
    assert.deepEqual(found(), [[], []]);
  });
});
