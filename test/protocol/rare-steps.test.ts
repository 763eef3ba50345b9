import assert from 'node:assert/strict';
import { StepDetector } from '#src/adapter/stepped/step-detector';
import { raft } from './support/scripted-raft.ts';

describe('a truncation', () => {
  const truncatedIn = ({ events }) =>
    events.filter(({ ev }) => ev === 'conflictTruncated').map(({ node }) => node);

  it('is inferred once, at the old leader and at a follower that had its entry', () => {
    const cluster = raft({ size: 5 });
    cluster.n1('n2', '11', 1)();
    const n3 = cluster.elect('n3', 2, '1', ['n4', 'n5']);
    n3('n1', '1', 1)();
    n3('n2', '12', 1)(false);
    assert.deepEqual(truncatedIn(cluster), []);
    for (const node of ['n1', 'n2', 'n4', 'n1']) n3(node, '12', 1)();
    assert.deepEqual(truncatedIn(cluster), ['n1', 'n2']);
  });
});

describe('the rare steps of a stepped node', () => {
  function detect(scenario) {
    const [events, clock] = [[], { ms: 0 }];
    const emit = (node, event) => events.push(`${node} ${event}`);
    const detector = new StepDetector({
      electionTimeoutMs: 100,
      nowNs: () => clock.ms * 1e6,
      emit,
    });
    const role = (node, role) => detector.reported({ type: 'role', node, role, term: 1 });
    role('n1', 'leader');
    scenario(detector, role, clock);
    return events;
  }

  it("include a leader's first acknowledged update, and its deposition", () => {
    const events = detect((detector, role) => {
      detector.responded({ f: 'read', key: 'k' });
      role('n2', 'follower');
      role('n2', 'leader');
      for (const f of ['write', 'cas']) detector.responded({ f, key: 'k' });
      role('n1', 'follower');
    });
    assert.deepEqual(events, ['n2 leaderServed', 'n1 leaderDeposed']);
  });

  it('include a change of the voters, but not their report at a start', () => {
    const events = detect((detector) => {
      const report = (...members) => detector.reported({ type: 'members', node: 'n1', members });
      report('n1', 'n2');
      report('n2', 'n1');
      report('n1');
      detector.started('n1');
      report('n1', 'n2');
    });
    assert.deepEqual(events, ['n1 votersChanged']);
  });

  it('include a transfer that times out, or that another node wins', () => {
    const eventsAt = (ms, winner?: string) =>
      detect((detector, role, clock) => {
        detector.requested('n1', { f: 'transfer', node: 'n2' });
        if (winner) role(winner, 'leader');
        clock.ms = ms;
        detector.sent('n1', false);
      }).join();
    assert.deepEqual([eventsAt(50), eventsAt(150, 'n2')], ['', '']);
    assert.deepEqual([eventsAt(150), eventsAt(50, 'n3')], Array(2).fill('n1 transferAbandoned'));
  });
});
