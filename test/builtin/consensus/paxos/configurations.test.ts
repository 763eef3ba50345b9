/** Which configuration applies to each slot, and which node owns each round. */

import assert from 'node:assert/strict';
import { ownRound } from '#src/builtin/consensus/paxos/ballot';
import { Configurations, initialHistory } from '#src/builtin/consensus/paxos/configurations';

describe('paxos rounds', () => {
  it('have one owner however many nodes join, and every node has a next round', () => {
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

  it('rotate among the initial members until a node joins', () => {
    const rounds = [0, 1, 2].map((number) => ownRound(1, number, 3));
    assert.deepEqual(rounds, [3, 1, 2]);
    assert.equal(ownRound(4, 0, 3), 6);
  });
});

describe('paxos configurations', () => {
  const start = () => new Configurations(initialHistory(['n1', 'n2', 'n3'], 4));
  const members = (configurations: Configurations, slot: number) =>
    configurations.at(slot).members.join(' ');

  it('take effect one window after the slot that decides them', () => {
    const configurations = start();
    configurations.decided(5, ['n2', 'n3', 'n4']);
    assert.equal(members(configurations, 8), 'n1 n2 n3');
    assert.equal(members(configurations, 9), 'n2 n3 n4');
  });

  it('a combined quorum needs a majority of every configuration with undecided slots', () => {
    const configurations = start();
    configurations.decided(5, ['n4', 'n5', 'n1']);
    assert.equal(configurations.isQuorumOfAll('elect', new Set(['n1', 'n2', 'n3'])), false);
    assert.equal(configurations.isQuorumOfAll('elect', new Set(['n1', 'n4', 'n5'])), false);
    assert.equal(configurations.isQuorumOfAll('elect', new Set(['n1', 'n2', 'n4'])), true);
    configurations.passed(9);
    assert.equal(configurations.isQuorumOfAll('elect', new Set(['n4', 'n5'])), true);
  });

  it('number nodes in join order, and never reuse a number', () => {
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
