import assert from 'node:assert/strict';
import { cpSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mutantNamed } from './catalogue/index.ts';
import { hunted } from './children.ts';
import { filesOf } from './mutant.ts';

describe('hunting a mutant in another checkout', () => {
  it('mutates that checkout, and reruns the failing test there without the mutant', async function () {
    this.timeout(120_000);
    const root = realpathSync(mkdtempSync(join(tmpdir(), 'dissent-checkout-')));
    try {
      for (const file of filesOf(mutantNamed('P11'))) {
        cpSync(new URL(`../../${file}`, import.meta.url), join(root, file));
      }
      mkdirSync(join(root, 'test/mutants'), { recursive: true });
      writeFileSync(join(root, 'package.json'), '{"type":"module"}');
      // Seed 1 finds a test that fails with or without the mutant; seed 2 finds the mutant.
      writeFileSync(
        join(root, 'test/mutants/find-one.ts'),
        `import { sameBallot } from '../../src/builtin/consensus/paxos/ballot.ts';
        const { seed, spec } = JSON.parse(process.argv[2]);
        const isPlanted = sameBallot({ round: 1, node: 'n1' }, { round: 1, node: 'n2' });
        const kind = isPlanted || spec.seed === 1 ? 'caught' : 'survived';
        console.log(JSON.stringify({ kind, by: 'crash', name: 'x', seed, spec: { seed }, runs: 1, seconds: 1 }));`,
      );
      const request = { system: 'paxos', workload: undefined, seed: 1, runs: 5, seconds: 5, root };
      const finding = await hunted({ id: 'P11' }, { ...request, by: ['crash'] });
      assert.deepEqual([finding.kind, finding.seed, finding.runs], ['caught', 2, 2]);
    } finally {
      rmSync(root, { recursive: true });
    }
  });
});
