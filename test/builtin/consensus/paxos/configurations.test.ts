/** Who governs which slot, and whose ballots are whose. */

import assert from 'node:assert/strict';
import { ownRound } from '#src/builtin/consensus/paxos/ballot';
import { Configurations, founded } from '#src/builtin/consensus/paxos/configurations';

describe('paxos rounds', () => {
  it('belong to one node for ever, whoever joined since, and every node always has a next one', () => {
    const founders = 3;
    const owners = new Map<number, number>();
    for (let number = 0; number < 12; number += 1) {
      for (let least = 1; least < 5000; least += 1) {
        const round = ownRound(least, number, founders);
        assert.ok(round >= least);
        assert.equal(owners.get(round) ?? number, number, `round ${round}`);
        owners.set(round, number);
      }
    }
  });

  it('of the founders are shared out in turn, as long as nobody joined', () => {
    const rounds = [0, 1, 2].map((number) => ownRound(1, number, 3));
    assert.deepEqual(rounds, [3, 1, 2]);
    assert.equal(ownRound(4, 0, 3), 6);
  });
});

describe('paxos configurations', () => {
  const start = () => new Configurations(founded(['n1', 'n2', 'n3'], 4));
  const members = (configurations: Configurations, slot: number) =>
    configurations.at(slot).members.join(' ');

  it('decided in a slot, govern from a window later on', () => {
    const configurations = start();
    configurations.decided(5, ['n2', 'n3', 'n4']);
    assert.equal(members(configurations, 8), 'n1 n2 n3');
    assert.equal(members(configurations, 9), 'n2 n3 n4');
  });

  it('a quorum of all is a majority wherever a slot may be undecided', () => {
    const configurations = start();
    configurations.decided(5, ['n4', 'n5', 'n1']);
    assert.equal(configurations.isQuorumOfAll('elect', new Set(['n1', 'n2', 'n3'])), false);
    assert.equal(configurations.isQuorumOfAll('elect', new Set(['n1', 'n4', 'n5'])), false);
    assert.equal(configurations.isQuorumOfAll('elect', new Set(['n1', 'n2', 'n4'])), true);
    configurations.passed(9);
    assert.equal(configurations.isQuorumOfAll('elect', new Set(['n4', 'n5'])), true);
  });

  it('number nodes in the order of joining, and never give a number again', () => {
    const configurations = start();
    configurations.decided(5, ['n2', 'n4']);
    configurations.decided(6, ['n1', 'n5']);
    assert.deepEqual(
      ['n1', 'n2', 'n3', 'n4', 'n5'].map((node) => configurations.numberOf(node)),
      [0, 1, 2, 3, 4],
    );
    const restored = new Configurations(configurations.historyAt(6));
    assert.equal(restored.numberOf('n5'), 4);
  });
});
