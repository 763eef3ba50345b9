/** A leader change carries all uncommitted entries in one message, which must fit a frame. */

import assert from 'node:assert/strict';
import { defaultLimits } from '#src/builtin/consensus/algorithm';
import { Backlog } from '#src/builtin/consensus/backlog';
import { defaultInternalLimits, maxRequestBytes } from '#src/builtin/consensus/limits';
import { fitsFrame } from '#src/builtin/node/frames';
import { viewstampedOptions } from '#study/algorithms/viewstamped/options';
import { createViewstamped } from '#study/algorithms/viewstamped/viewstamped';
import { Node, run } from './omni-paxos/nodes.ts';

const members = ['n1', 'n2', 'n3'];
const command = 'x'.repeat(maxRequestBytes(defaultLimits) - 100);
/** Far below `maxUncommitted`, and more than a frame holds. */
const count = 520;

function assertFitsFrame(message, entries) {
  assert.ok(entries.length > 0);
  assert.ok(fitsFrame(JSON.stringify(message)), `${message.kind} has ${entries.length} entries`);
}

describe('large uncommitted entries', () => {
  it('fit the view change of Viewstamped Replication', () => {
    const timing = { heartbeatMs: 10, electionTimeoutMs: 100 };
    const config = { self: 'n1', members, timing, limits: defaultLimits, trace: false };
    const primary = createViewstamped(config, viewstampedOptions({}), [], 0);
    const step = (input) => primary.step({ nowMs: 0, ...input });
    step({ kind: 'tick' });
    step({ kind: 'durable', sequence: 1 });
    for (let request = 1; request <= count; request += 1)
      step({ kind: 'propose', request, command });
    const { message } = step({
      kind: 'message',
      from: 'n2',
      message: { kind: 'startViewChange', view: 2, commit: 0 },
    }).find((effect) => effect.message?.kind === 'doViewChange');
    assertFitsFrame(message, message.entries);
  });

  it('fit the promise of Omni-Paxos', () => {
    const nodes = Object.fromEntries(members.map((id) => [id, new Node(id, members)]));
    run(nodes, 1000);
    const id = members.find((one) => nodes[one].status.role === 'leader');
    const leader = nodes[id];
    leader.propose(count, command);
    const claim = { acceptedIn: 0, length: 0, decided: 0 };
    const { message } = leader
      .receive(
        members.find((one) => one !== id),
        { kind: 'prepare', ballot: leader.status.term + 1, ...claim },
      )
      .find((sent) => sent.message.kind === 'promise');
    assertFitsFrame(message, message.tail.entries);
  });

  it('count when inherited, and stop counting once committed', () => {
    const log = { lastIndex: 4, at: () => 'x'.repeat(defaultInternalLimits.maxBacklogSize / 4) };
    const backlog = new Backlog();
    assert.equal(backlog.isFull(log, 0), true);
    assert.equal(backlog.isFull(log, 1), false);
    assert.equal(backlog.isFull({ ...log, lastIndex: 5 }, 1), true);
    assert.equal(backlog.isFull({ ...log, lastIndex: 12 }, 9), false);
  });
});
