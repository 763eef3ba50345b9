/** The operating system's randomness in async nodes whose language has a global generator. */

import assert from 'node:assert/strict';
import type { Probe } from './cases.ts';

/**
 * The action `seeded` seeds that generator alike in every node. It logs one of its numbers, and
 * then one from each source of the operating system.
 */
export function hasOwnEntropy(probe: () => Probe): void {
  it("gives nodes different entropy although they seed the language's generator alike", async () => {
    const { start, texts, act } = probe();
    async function drawn(node: string, seed: number): Promise<string[]> {
      await start(0, { node, seed });
      return (await texts(0, act('seeded', node))).split(',');
    }
    const [first, other, again] = [
      await drawn('n1', 1),
      await drawn('n2', 2),
      await drawn('n1', 1),
    ];
    assert.deepEqual(again, first);
    assert.deepEqual(
      other.filter((one) => first.includes(one)),
      first.slice(0, 1),
    );
  });
}
