import assert from 'node:assert/strict';
import { cheapFirst } from '#src/batch/hunt/first-test';

const usual = { nodes: 3, time: 3, rate: 20, workloadOptions: {}, schedule: [{}] };
const long = { nodes: 5, time: 30 };
const orderOf = (...tests: object[]) =>
  cheapFirst(tests.map((one, i) => ({ ...usual, ...one, seed: i + 1 }))).map(({ seed }) => seed);

describe('the first test of a hunt', () => {
  it('is a cheap one, unless that saves little', () => {
    assert.deepEqual(orderOf(long, long, {}, {}), [3, 1, 2, 4]);
    assert.deepEqual(orderOf({ time: 4 }, {}), [1, 2]);
    assert.deepEqual(orderOf(), []);
  });

  it('is the first episode, whatever its planned length', () => {
    const episode = { ...long, schedule: [], episode: {} };
    assert.deepEqual(orderOf(episode, {}), [1, 2]);
    assert.deepEqual(orderOf({}, { ...episode, focus: 'even-cluster' }, episode), [3, 1, 2]);
  });

  it('has several nodes and a fault, for the check of determinism', () => {
    assert.deepEqual(orderOf({ nodes: 1 }, { schedule: [] }, long), [3, 1, 2]);
  });
});
