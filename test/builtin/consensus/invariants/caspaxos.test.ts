/** Each CASPaxos invariant on a violating trace, and on a similar but correct one. */

import assert from 'node:assert/strict';
import { createInvariants, type Traced } from '#src/builtin/consensus/invariants/index';
import type { Ballot } from '#src/builtin/consensus/paxos/ballot';
import type { ConsensusTrace } from '#src/builtin/consensus/trace';

const key = 'x';
const members = ['n1', 'n2', 'n3'];
const of = (round: number, node: string): Ballot => ({ round, node });

/** Builds the trace of one register. States are represented by hashes; 0 is the empty state. */
class Script {
  readonly events: Traced[] = [];

  emit(node: string, event: ConsensusTrace): this {
    const seq = this.events.length + 1;
    this.events.push({ ...event, node, seq, timeNs: seq, incarnation: 1 });
    return this;
  }

  promise(node: string, ballot: Ballot, accepted: Ballot | null = null): this {
    return this.emit(node, { ev: 'registerPromised', term: ballot.round, key, ballot, accepted });
  }

  propose(
    ballot: Ballot,
    quorum: readonly string[],
    hash: number,
    parent?: [Ballot, number],
  ): this {
    const [from, parentHash] = parent ?? [null, 0];
    const made = { parent: from, parentHash, hash, version: hash, direct: false };
    const term = ballot.round;
    return this.emit(ballot.node, { ev: 'registerProposed', term, key, ballot, quorum, ...made });
  }

  accept(node: string, ballot: Ballot, hash: number, next: Ballot | null = null): this {
    const term = ballot.round;
    return this.emit(node, { ev: 'registerAccepted', term, key, ballot, hash, next });
  }

  choose(ballot: Ballot, quorum: readonly string[], hash: number, version = hash): this {
    const term = ballot.round;
    const said = { term, key, ballot, quorum, hash, version };
    return this.emit(ballot.node, { ev: 'registerChosen', ...said });
  }

  read(ballot: Ballot, quorum: readonly string[], accepted: Ballot | null): this {
    const said = { term: ballot.round, key, ballot, quorum, accepted, version: 1 };
    return this.emit(ballot.node, { ev: 'registerRead', ...said });
  }

  violated(): readonly string[] {
    const invariants = createInvariants({ algorithm: 'caspaxos', members });
    for (const event of this.events) invariants.observe(event);
    return invariants.violations.map(({ invariant }) => invariant);
  }
}

const [first, second, third] = [of(1, 'n1'), of(2, 'n2'), of(3, 'n3')];

/** n1 has state 1 chosen by n1 and n2. */
const chosen = (): Script =>
  new Script()
    .promise('n1', first)
    .promise('n2', first)
    .propose(first, ['n1', 'n2'], 1)
    .accept('n1', first, 1)
    .accept('n2', first, 1)
    .choose(first, ['n1', 'n2'], 1);

describe('invariants of CASPaxos', () => {
  it('a correct trace with a second proposer, a read and a late acceptance violates none', () => {
    const script = chosen()
      .promise('n2', second, first)
      .promise('n3', second)
      .propose(second, ['n2', 'n3'], 2, [first, 1])
      .accept('n2', second, 2, of(3, 'n2'))
      .accept('n3', second, 2, of(3, 'n2'))
      .choose(second, ['n2', 'n3'], 2)
      .propose(of(3, 'n2'), ['n2', 'n3'], 3, [second, 2])
      .promise('n1', of(4, 'n1'), first)
      .promise('n2', of(4, 'n1'), second)
      .read(of(5, 'n1'), ['n1', 'n2'], second);
    assert.deepEqual(script.violated(), []);
  });

  it('I17: a read from promises that report different accepted ballots', () => {
    const script = chosen().promise('n2', third, first).promise('n3', third);
    assert.deepEqual(script.read(third, ['n2', 'n3'], first).violated(), ['I17']);
  });

  it('I23: a proposal without a majority of promises, or a choice without acceptances', () => {
    assert.deepEqual(new Script().promise('n1', first).propose(first, ['n1'], 1).violated(), [
      'I23',
    ]);
    assert.deepEqual(new Script().choose(first, ['n1', 'n2'], 1).violated(), ['I23']);
  });

  it('I24: two states with the same version', () => {
    const script = chosen().accept('n2', second, 2).accept('n3', second, 2);
    assert.ok(script.choose(second, ['n2', 'n3'], 2, 1).violated().includes('I24'));
  });

  it('I25: a proposal that ignores the highest-ballot state in its promises', () => {
    const script = chosen().promise('n2', second, first).promise('n3', second);
    assert.ok(script.propose(second, ['n2', 'n3'], 2).violated().includes('I25'));
  });

  it('I26: an acceptance below a promised ballot', () => {
    const script = chosen()
      .promise('n2', third, first)
      .promise('n3', third)
      .propose(third, ['n2', 'n3'], 2, [first, 1]);
    assert.deepEqual(script.accept('n2', second, 5).violated(), ['I26']);
  });

  it('I27: two states in one ballot', () => {
    assert.deepEqual(chosen().accept('n3', first, 9).violated(), ['I27']);
  });

  it('I40: a proposal that ignores a chosen state, in either order of events', () => {
    const forgetful = (script: Script): Script =>
      script.promise('n2', second).promise('n3', second).propose(second, ['n2', 'n3'], 2);
    assert.deepEqual(forgetful(chosen()).violated(), ['I40']);
    const early = forgetful(new Script().accept('n1', first, 1).accept('n2', first, 1));
    assert.deepEqual(early.choose(first, ['n1', 'n2'], 1).violated(), ['I40']);
  });
});
