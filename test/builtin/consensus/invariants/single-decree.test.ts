/** Each single-decree Paxos invariant on a violating trace, and on a similar but correct one. */

import assert from 'node:assert/strict';
import { createInvariants, type Traced } from '#src/builtin/consensus/invariants/index';
import type { Ballot } from '#src/builtin/consensus/paxos/ballot';
import type { ConsensusTrace } from '#src/builtin/consensus/trace';

const key = 'x';
const members = ['n1', 'n2', 'n3'];
const of = (round: number, node: string): Ballot => ({ round, node });

type Accepted = readonly [Ballot, string];

/** Builds the trace of one key. */
class Script {
  readonly events: Traced[] = [];

  emit(node: string, event: ConsensusTrace): this {
    const seq = this.events.length + 1;
    this.events.push({ ...event, node, seq, timeNs: seq, incarnation: 1 });
    return this;
  }

  promise(node: string, ballot: Ballot, withPromises?: Accepted): this {
    const accepted =
      withPromises === undefined ? null : { ballot: withPromises[0], value: withPromises[1] };
    const said = { term: ballot.round, key, ballot, before: of(0, ''), accepted };
    return this.emit(node, { ev: 'decreePromised', ...said });
  }

  propose(ballot: Ballot, quorum: readonly string[], value: string, from?: Ballot): this {
    const adopted = from === undefined ? null : { from: 'n2', ballot: from };
    const said = { term: ballot.round, key, ballot, quorum, value, wanted: 'mine', adopted };
    return this.emit(ballot.node, { ev: 'decreeProposed', ...said });
  }

  accept(node: string, ballot: Ballot, value: string): this {
    return this.emit(node, { ev: 'decreeAccepted', term: ballot.round, key, ballot, value });
  }

  choose(ballot: Ballot, quorum: readonly string[], value: string): this {
    const said = { term: ballot.round, key, ballot, quorum, value };
    return this.emit(ballot.node, { ev: 'decreeChosen', ...said });
  }

  learn(node: string, ballot: Ballot, value: string): this {
    const said = { term: ballot.round, key, ballot, value, from: ballot.node };
    return this.emit(node, { ev: 'decreeLearned', ...said });
  }

  violated(): readonly string[] {
    const invariants = createInvariants({ algorithm: 'single-decree', members });
    for (const event of this.events) invariants.observe(event);
    return invariants.violations.map(({ invariant }) => invariant);
  }
}

const [first, second, third] = [of(1, 'n1'), of(2, 'n2'), of(3, 'n3')];

/** n1 has Apple chosen by n1 and n2. */
const chosen = (): Script =>
  new Script()
    .promise('n1', first)
    .promise('n2', first)
    .propose(first, ['n1', 'n2'], 'Apple')
    .accept('n1', first, 'Apple')
    .accept('n2', first, 'Apple')
    .choose(first, ['n1', 'n2'], 'Apple');

describe('invariants of single-decree Paxos', () => {
  it('a correct trace in which a second proposer adopts the chosen value violates none', () => {
    const script = chosen()
      .promise('n2', second, [first, 'Apple'])
      .promise('n3', second)
      .propose(second, ['n2', 'n3'], 'Apple', first)
      .accept('n2', second, 'Apple')
      .accept('n3', second, 'Apple')
      .choose(second, ['n2', 'n3'], 'Apple')
      .learn('n1', second, 'Apple')
      .accept('n3', second, 'Apple');
    assert.deepEqual(script.violated(), []);
  });

  it('I23: a proposal without a majority of promises, or a choice without acceptances', () => {
    const alone = new Script().promise('n1', first).propose(first, ['n1'], 'Apple');
    assert.deepEqual(alone.violated(), ['I23']);
    assert.deepEqual(new Script().choose(first, ['n1', 'n2'], 'Apple').violated(), ['I23']);
  });

  it('I24: two values are chosen, or learnt', () => {
    const script = chosen().accept('n2', second, 'Pear').accept('n3', second, 'Pear');
    assert.deepEqual(script.choose(second, ['n2', 'n3'], 'Pear').violated(), ['I24']);
    assert.deepEqual(chosen().learn('n3', first, 'Pear').violated(), ['I24']);
  });

  it('I25: a proposer ignores or alters the accepted value', () => {
    const withPromises = (): Script =>
      chosen().promise('n2', second, [first, 'Apple']).promise('n3', second);
    assert.deepEqual(withPromises().propose(second, ['n2', 'n3'], 'Pear').violated(), ['I25']);
    assert.deepEqual(withPromises().propose(second, ['n2', 'n3'], 'Pear', first).violated(), [
      'I25',
    ]);
  });

  it('I26: an acceptance below a promised ballot', () => {
    const script = chosen()
      .promise('n2', third, [first, 'Apple'])
      .promise('n3', third)
      .propose(third, ['n2', 'n3'], 'Apple', first);
    assert.deepEqual(script.accept('n2', second, 'Apple').violated(), ['I26']);
  });

  it('I27: two values in one ballot', () => {
    assert.deepEqual(chosen().accept('n3', first, 'Pear').violated(), ['I27']);
  });
});
