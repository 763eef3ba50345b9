import assert from 'node:assert/strict';
import { independentStream, shuffle, stream } from '#packages/core/random/random';

describe('random streams', () => {
  it('are determined by seed and name', () => {
    const draws = (name: string) => {
      const random = stream(7, name);
      return Array.from({ length: 20 }, () => random.below(1000));
    };
    assert.deepEqual(draws('workload'), draws('workload'));
    assert.notDeepEqual(draws('workload'), draws('schedule'));
  });

  it('shuffle keeps every element', () => {
    assert.deepEqual(shuffle(stream(1, 'x'), [1, 2, 3, 4, 5]).sort(), [1, 2, 3, 4, 5]);
  });

  it('are uncorrelated from the first value when created as independent', () => {
    const seeds = Array.from({ length: 4000 }, (_, seed) => seed);
    for (const [a, b] of [
      ['swarm/log', 'swarm/operations'],
      ['swarm/schedule/1', 'swarm/schedule/2'],
    ] as const) {
      const coin = (seed: number, name: string) => independentStream(seed, name).below(2);
      const alike = seeds.filter((seed) => coin(seed, a) === coin(seed, b)).length;
      assert.ok(alike > 1800 && alike < 2200, `${alike} of 4000`);
    }
  });
});
