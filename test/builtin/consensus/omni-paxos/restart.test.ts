/** Omni-Paxos recovery from crashes at critical points. */

import assert from 'node:assert/strict';
import { defaultInternalLimits } from '#src/builtin/consensus/limits';
import type { Entry } from '#study/algorithms/omni-paxos/messages';
import { deliver, Node, run, type Sent } from './nodes.ts';

/** The ballots of the second configuration start above this. */
const baseBallot = 1e9;
const members = ['n1', 'n2', 'n3'];

const writes = (count: number, term: number): readonly Entry<string>[] =>
  Array.from({ length: count }, () => ({ term, command: 'x' }));

describe('a node of Omni-Paxos that restarts', () => {
  it('recovers the configuration in which it promised, although it compacted at the stop-sign', () => {
    const node = new Node('n2', members);
    const ballot = 3;
    node.receive('n1', { kind: 'prepare', ballot, acceptedIn: 0, length: 0, decided: 0 });
    // Both the message and the completion of its write emit commits: the stop-sign must be left for
    // the compaction step.
    const before = 2 * defaultInternalLimits.maxCommitsPerStep;
    const stopSign = { term: ballot, configuration: { members: ['n2', 'n3'] } };
    const entries = [...writes(before, ballot), stopSign];
    const decided = entries.length;
    node.receive('n1', { kind: 'acceptSync', ballot, decided, after: 0, entries });
    assert.equal(node.applied.length, before);
    node.take({ kind: 'compact', nowMs: 0, index: before, state: 'state' });
    node.tick();
    const claim = { acceptedIn: baseBallot, length: decided, decided };
    const sent = node.receive('n3', { kind: 'prepare', ballot: baseBallot + 3, ...claim });
    assert.ok(sent.some(({ message }) => message.kind === 'promise'));
    node.restart();
    assert.deepEqual(node.members, ['n2', 'n3']);
  });

  it('discards its own entries that conflict with the decided log', () => {
    const [n1, n2, n3] = [
      new Node('n1', members, 8),
      new Node('n2', members),
      new Node('n3', members),
    ];
    run({ n1, n2, n3 }, 500);
    assert.equal(n1.status.role, 'leader');
    // These are never replicated.
    n1.propose(400, 'lost');
    run({ n2, n3 }, 500);
    assert.equal(n2.status.role, 'leader');
    deliver({ n2, n3 }, 'n2', n2.propose(300, 'x'));
    // Only the promise becomes durable, so the restart loses all that n1 learns.
    n1.writesLeft = 1;
    run({ n1, n2 }, 20);
    assert.equal(n1.status.commitIndex, 300);
    n1.restart();
    run({ n1, n2, n3 }, 1000);
    assert.deepEqual(n1.applied, n2.applied);
  });

  it('relearns that it is a member if that was not yet durable', () => {
    const [n1, n2] = [new Node('n1', ['n1']), new Node('n2', ['n1'])];
    run({ n1, n2 }, 500);
    assert.equal(n1.status.role, 'leader');
    n2.writesLeft = 0;
    n1.take({ kind: 'change', nowMs: n1.nowMs, request: 1, members: ['n2'] });
    run({ n1, n2 }, 50);
    assert.deepEqual(n2.members, ['n2']);
    n2.restart();
    run({ n1, n2 }, 1000);
    assert.equal(n2.status.role, 'leader');
  });

  it('resumes when it had learnt more entries than it had applied', () => {
    const node = new Node('n4', members);
    const stopSign = { term: 3, configuration: { members: ['n1', 'n2'] } };
    const ballot = baseBallot + 2;
    const log = [...writes(5000, 3), stopSign, ...writes(5000, ballot)];
    const decided = log.length;
    const claim = { acceptedIn: ballot, length: decided, decided };
    const asked = [...node.receive('n1', { kind: 'prepare', ballot, ...claim })];
    const answer = ({ to, message }: Sent): void => {
      if (message.kind !== 'learn') return;
      const after = message.after ?? message.decided;
      const entries = log.slice(after, after + 256);
      asked.push(...node.receive(to, { kind: 'learned', ballot, decided, after, entries }));
    };
    // Deliver an early segment last, so that all later ones wait for it.
    const late: Sent[] = [];
    for (let next = asked.shift(); next !== undefined; next = asked.shift()) {
      if (next.message.kind === 'learn' && next.message.after === 256) late.push(next);
      else answer(next);
    }
    node.writesLeft = 1;
    late.forEach(answer);
    node.restart();
    for (let step = 0; step < 4; step += 1) node.tick();
    assert.deepEqual(node.members, ['n1', 'n2']);
  });
});
