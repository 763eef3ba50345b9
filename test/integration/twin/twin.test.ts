/**
 * A renamed copy of Raft behaves exactly like Raft, which shows that no algorithm name is
 * hard-coded.
 */

import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';

const at = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

interface Run {
  readonly verdict: { readonly kind: string; readonly by?: string; readonly name?: string };
  readonly coverage: Readonly<Record<string, number>>;
}

/** The output of describe.ts for `system` with this mutant, with the name normalized to `raft`. */
async function described(
  system: string,
  mutant: string,
): Promise<{ readonly runs: readonly Run[] }> {
  const hooks = ['./register.ts', '../../mutants/preload.ts'].flatMap((file) => [
    '--import',
    at(file),
  ]);
  const { stdout } = await execa(process.execPath, [...hooks, at('./describe.ts'), system], {
    env: { DISSENT_MUTANT: mutant },
    maxBuffer: 2 ** 28,
  });
  return JSON.parse(stdout.replaceAll('twin', 'raft')) as { readonly runs: readonly Run[] };
}

describe('a renamed copy of Raft @nightly', () => {
  for (const [mutant, caughtBy] of [
    ['', undefined],
    ['R01', 'invariant'],
    ['R24', 'liveness'],
  ] as const) {
    it(`has the same options, coverage points, explanations and scenarios${mutant && `, and ${mutant} is caught`}`, async () => {
      const [raft, twin] = await Promise.all([
        described('raft', mutant),
        described('twin', mutant),
      ]);
      assert.deepEqual(twin, raft);
      const { runs } = raft;
      assert.ok(runs.some(({ coverage }) => (coverage['leader-elected'] ?? 0) > 0));
      const found = runs.flatMap(({ verdict }) => (verdict.kind === 'failed' ? [verdict.by] : []));
      assert.equal(found.includes(caughtBy), caughtBy !== undefined, JSON.stringify(found));
    });
  }
});
