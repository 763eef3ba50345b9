/** What Omni-Paxos promises beside Raft's log, on a trace that breaks it and on one that does not. */

import assert from 'node:assert/strict';
import type { Traced } from '#src/builtin/consensus/invariants/index';
import { RaftScript } from './support/script.ts';

class OmniPaxosScript extends RaftScript {
  protected override readonly algorithm = 'omni-paxos';

  /** A promise, whatever the leader's log holds. */
  override vote(voter: string, candidate: string, term: number): Traced {
    const node = this.node(voter);
    node.term = term;
    node.vote = candidate;
    const afterDurable = this.next(voter);
    const sent = this.emit(voter, { ev: 'voteSent', term, candidate, afterDurable });
    this.write(voter);
    return sent;
  }

  /** Phase 1. The log of `best` becomes the leader's, unless `best` is left out. */
  begin(name: string, ballot: number, promiser: string, best?: string): Traced {
    this.campaign(name, ballot);
    this.vote(promiser, name, ballot);
    this.emit(name, { ev: 'prepared', term: ballot, quorum: [name, promiser] });
    if (best !== undefined) this.take(name, best);
    const led = this.lead(name, ballot);
    this.write(name);
    return led;
  }

  /** Phase 2 begins at this follower. */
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

  broken(): readonly string[] {
    return this.judge().map(({ invariant }) => invariant);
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
  it('a correct trace breaks none: a node that is behind leads, takes the log over and decides it', () => {
    const script = accepted();
    script.begin('n3', 5, 'n2', 'n2');
    script.synchronise('n3', 'n2');
    script.commit('n3', 1);
    assert.deepEqual(script.broken(), []);
  });

  it('I25: a leader leaves out what its majority accepted', () => {
    const script = accepted();
    script.begin('n3', 5, 'n2');
    assert.deepEqual(script.broken(), ['I25']);
  });

  it('I41: a node wants to lead that heard no majority; once it does, it may', () => {
    const script = new OmniPaxosScript();
    const connection = { ev: 'connection', term: 0, heard: [] } as const;
    script.emit('n1', { ...connection, isConnected: false });
    script.emit('n1', { ...connection, isConnected: true });
    script.campaign('n1', 3);
    assert.deepEqual(script.broken(), []);
    script.emit('n1', { ...connection, isConnected: false });
    script.campaign('n1', 6);
    assert.deepEqual(script.broken(), ['I41']);
  });

  it('I39: a leader appends behind a stop-sign, or its members begin before it is decided', () => {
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
    assert.deepEqual(decided.broken(), []);
    decided.emit('n2', { ...begin, members: ['n1', 'n3'] });
    assert.deepEqual(decided.broken(), ['I39']);
    const early = stopped();
    early.emit('n1', begin);
    assert.deepEqual(early.broken(), ['I39']);
    const goesOn = stopped();
    goesOn.append('n1', 9);
    assert.deepEqual(goesOn.broken(), ['I39']);
  });

  it('I42: a follower accepts in a ballot with a part of what it began with', () => {
    const script = accepted();
    script.begin('n1', 6, 'n3');
    script.synchronised('n3');
    assert.deepEqual(script.broken(), ['I42']);
  });

  it('I10: entries are on a majority of disks, but accepted there in an older ballot', () => {
    const script = accepted();
    script.begin('n1', 6, 'n2');
    script.commit('n1', 1);
    assert.deepEqual(script.broken(), ['I10']);
  });
});
