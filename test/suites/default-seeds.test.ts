import assert from 'node:assert/strict';
import { dissentInProcess } from '#test/support/command';
import { pinDefaultSeeds } from '#test/support/default-seeds';
import { temporaryStore } from '../safety/support.ts';

describe('the seeds of commands without --seed', () => {
  const store = temporaryStore();
  after(() => store.remove());

  async function seedOfTest(): Promise<number> {
    const line = 'test raft --world sim --nodes 1 --time 1 --rate 5 --nemesis none --json --out';
    const { stdout } = await dissentInProcess([...line.split(' '), store.path]);
    return JSON.parse(stdout).seed;
  }

  it('differ within a test, and are the same whenever it runs', async function () {
    const [first, second] = [await seedOfTest(), await seedOfTest()];
    assert.notEqual(first, second);
    pinDefaultSeeds(this.test.fullTitle());
    assert.equal(await seedOfTest(), first);
  });
});
