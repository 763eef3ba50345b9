import assert from 'node:assert/strict';
import { moves } from '#src/adapter/stepped/explorer/moves';
import { drawProfile, profileOf } from '#src/adapter/stepped/explorer/profile';
import { profileSchema } from '#src/system-kind/episode-profile';
import { setupWith, upTo } from './set-up.ts';

describe('a stored profile', () => {
  const faults = ['partition', 'kill', 'clock', 'transfer'];
  const setup = setupWith({ isLeaderless: true, episode: { faults } });
  const stored = (seed) =>
    profileSchema.parse(JSON.parse(JSON.stringify(drawProfile(setup, seed))));

  it('gives the adversary what its seed gave', () => {
    for (const seed of upTo(50))
      assert.deepEqual(profileOf(setup, stored(seed)), profileOf(setup, seed));
  });

  it('keeps its values, whatever its seed would draw today', () => {
    const profile = profileOf(setup, { ...stored(1), tenure: 7, moves: { gone: 5, crash: 2 } });
    assert.deepEqual([profile.tenure, profile.moves], [7, [{ move: moves.crash, upTo: 2 }]]);
  });

  it('loses the faults that the episode no longer allows', () => {
    const calm = setupWith({ isLeaderless: true });
    for (const seed of upTo(50)) {
      const profile = profileOf(calm, stored(seed));
      const { restarts, slowness, slowShapes, operatorRate, depositions, probes } = profile;
      assert.deepEqual([restarts, slowness, slowShapes, operatorRate], [0, 0, 0, 0]);
      assert.deepEqual([...depositions, ...probes], []);
      assert.ok(profile.stride <= 2 && profile.moves.every(({ move }) => !move.isFault));
    }
  });
});
