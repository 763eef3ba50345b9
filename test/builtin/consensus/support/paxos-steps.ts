/** Derives a `PaxosWorld` run from a seed. */

import assert from 'node:assert/strict';
import { PaxosWorld, type WorldSetup } from './paxos-world.ts';

const steps = 4000;

const windows = [1, 2, 4, 16, 64, 4096];

const setupOf = (seed: number, nodes: number): WorldSetup => ({
  seed,
  nodes,
  members: 3,
  options: {
    window: windows[seed % windows.length] ?? 1,
    canvass: seed % 4 > 0,
    checkQuorum: seed % 7 > 0,
  },
});

/**
 * Runs random steps, then a fault-free period. Checks safety throughout, and progress and
 * convergence at the end.
 */
export function playSteps(seed: number, nodes: number): PaxosWorld {
  const world = new PaxosWorld(setupOf(seed, nodes));
  for (let step = 0; step < steps; step += 1) world.step();
  world.calm(3000);
  const before = world.acknowledged;
  world.propose();
  world.calm(1000);
  assert.ok(world.acknowledged > before, 'a healed cluster serves');
  const changed = world.counts.get('changed') ?? 0;
  world.change(world.there.slice(0, 3));
  world.calm(1000);
  assert.equal(world.counts.get('changed'), changed + 1, 'members change, however idle it is');
  const members = world.nodes.filter(({ id }) => world.members.includes(id));
  assert.equal(new Set(members.map(({ applied }) => applied)).size, 1, 'members know the same');
  return world;
}
