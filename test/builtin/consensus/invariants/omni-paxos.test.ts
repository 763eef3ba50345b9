/** The Omni-Paxos invariants beyond Raft's log invariants, on violating and correct traces. */

import assert from 'node:assert/strict';
import type { Traced } from '#src/builtin/consensus/invariants/index';
import { RaftScript } from './support/script.ts';

class OmniPaxosScript extends RaftScript {
  protected override readonly algorithm = 'omni-paxos';

  /** Unlike a Raft vote, a promise does not depend on the candidate's log. */
  override vote(voter: string, candidate: string, term: number): Traced {
    const node = this.node(voter);
    node.term = term;
    node.vote = candidate;
    const afterDurable = this.next(voter);
    const sent = this.emit(voter, { ev: 'voteSent', term, candidate, afterDurable });
    this.write(voter);
    return sent;
  }

  /** The prepare phase. The leader adopts the log of `best`, if given. */
  begin(name: string, ballot: number, promiser: string, best?: string): Traced {
    this.campaign(name, ballot);
    this.vote(promiser, name, ballot);
    this.emit(name, { ev: 'prepared', term: ballot, quorum: [name, promiser] });
    if (best !== undefined) this.take(name, best);
    const led = this.lead(name, ballot);
    this.write(name);
    return led;
  }

  /** Starts the accept phase at this follower (AcceptSync). */
  synchronise(leader: string, follower: string): void {
    this.take(follower, leader);
    this.synchronised(follower);
    this.replicate(leader, follower);
  }

  synchronised(name: string): Traced {
    const { term, log } = this.node(name);
    return this.emit(name, { ev: 'synchronised', term, lastIndex: log.length });
  }

  take(name: string, from: string): void {
    const { log } = this.node(name);
    const rest = this.node(from).log.slice(log.length);
    if (rest.length > 0) this.appended(name, 'follower', log.length + 1, rest);
  }

  violated(): readonly string[] {
    return this.violations().map(({ invariant }) => invariant);
  }
}

/** n1 leads ballot 3; command 7 is accepted by n1 and n2. */
function accepted(): OmniPaxosScript {
  const script = new OmniPaxosScript();
  script.begin('n1', 3, 'n2');
  script.synchronise('n1', 'n2');
  script.append('n1', 7);
  script.replicate('n1', 'n2');
  return script;
}

describe('invariants of Omni-Paxos', () => {
  it('a correct trace in which a lagging leader adopts and decides the log violates none', () => {
    const script = accepted();
    script.begin('n3', 5, 'n2', 'n2');
    script.synchronise('n3', 'n2');
    script.commit('n3', 1);
    assert.deepEqual(script.violated(), []);
  });

  it('I25: a leader omits entries that its prepare quorum accepted', () => {
    const script = accepted();
    script.begin('n3', 5, 'n2');
    assert.deepEqual(script.violated(), ['I25']);
  });

  it('I41: a node campaigns while it is not quorum-connected', () => {
    const script = new OmniPaxosScript();
    const connection = { ev: 'connection', term: 0, heard: [] } as const;
    script.emit('n1', { ...connection, isConnected: false });
    script.emit('n1', { ...connection, isConnected: true });
    script.campaign('n1', 3);
    assert.deepEqual(script.violated(), []);
    script.emit('n1', { ...connection, isConnected: false });
    script.campaign('n1', 6);
    assert.deepEqual(script.violated(), ['I41']);
  });

  it('I39: an append after a stop-sign, or a configuration that starts before its stop-sign is decided', () => {
    const stopped = (): OmniPaxosScript => {
      const script = accepted();
      script.append('n1', 8);
      script.emit('n1', { ev: 'stopSign', term: 3, index: 2, members: ['n1', 'n2'] });
      return script;
    };
    const begin = { ev: 'configured', term: 1e9, index: 2, members: ['n1', 'n2'] } as const;
    const decided = stopped();
    decided.replicate('n1', 'n2');
    decided.commit('n1', 2);
    decided.emit('n1', begin);
    assert.deepEqual(decided.violated(), []);
    decided.emit('n2', { ...begin, members: ['n1', 'n3'] });
    assert.deepEqual(decided.violated(), ['I39']);
    const early = stopped();
    early.emit('n1', begin);
    assert.deepEqual(early.violated(), ['I39']);
    const goesOn = stopped();
    goesOn.append('n1', 9);
    assert.deepEqual(goesOn.violated(), ['I39']);
  });

  it("I42: a follower accepts in a ballot without the leader's whole adopted log", () => {
    const script = accepted();
    script.begin('n1', 6, 'n3');
    script.synchronised('n3');
    assert.deepEqual(script.violated(), ['I42']);
  });

  it('I10: a decision on entries that a majority accepted only in an older ballot', () => {
    const script = accepted();
    script.begin('n1', 6, 'n2');
    script.commit('n1', 1);
    assert.deepEqual(script.violated(), ['I10']);
  });
});
