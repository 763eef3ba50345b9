import * as fc from 'fast-check';
import { type Random, stream } from '#packages/core/random/random';
import { compare, compareExecutions, type Tally } from './agreement.ts';

/** DISSENT_FUZZ multiplies the number of histories: 1000 makes a million of each model. */
const runs = 1000 * Number(process.env['DISSENT_FUZZ'] ?? 1);

/** Runs `test` on many seeds. fast-check prints the seed of a disagreement. */
async function agree(share: number, test: (random: Random) => void): Promise<void> {
  await fc.assert(
    fc.property(fc.integer(), (seed) => test(stream(seed, 'agreement'))),
    { numRuns: Math.ceil(runs * share), endOnFailure: true },
  );
}

describe('transaction checkers against the isolation level definitions', () => {
  for (const kind of ['list', 'register'] as const) {
    it(`${kind}: the checker agrees on every level`, async function () {
      this.timeout(0);
      const tally: Tally = new Map();
      await agree(1, (random) => compare(random, kind, tally));
      if (runs > 1000) console.log(`      ${JSON.stringify([...tally])}`);
    });

    it(`${kind}: the definitions agree with exhaustive execution`, async function () {
      this.timeout(0);
      await agree(0.2, (random) => compareExecutions(random, kind));
    });
  }
});
