import assert from 'node:assert/strict';
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'acorn';
import { read } from '../../bench/catalogue/edited.ts';
import {
  allMutants,
  generateMutants,
  mutantNamed,
} from '../../bench/generated-mutants/generate.ts';
import { mutated, mutationsOf } from '../../bench/generated-mutants/mutations.ts';
import { operators } from '../../bench/generated-mutants/operators.ts';

const namesOf = (seed: number, count: number): string[] =>
  generateMutants({ seed, count }).map(({ name }) => name);

describe('generated mutants', () => {
  it('repeat from their seed, and a greater count extends the sample', () => {
    const names = namesOf(1, 8);
    assert.deepEqual(namesOf(1, 12).slice(0, 8), names);
    assert.notDeepEqual(namesOf(2, 8), names);
    assert.equal(mutantNamed(names[0]).name, names[0]);
    assert.throws(() => mutantNamed('none'), /unknown mutant/);
  });

  it('know their lines and their function', () => {
    const source = `type Unused = { ä: '→' };
class Node {
  limit = 7;
  isLate = (at: number): boolean => at > this.limit;
  step(items: number[]): void {
    this.io.role('leader', this.term + 1);
    this.keep(
      items.filter((item) => item < Math.min(...items)),
    );
  }
}`;
    assert.deepEqual(
      mutationsOf(source).map((one) => [one.operator, one.line, one.endLine, one.function]),
      [
        ['change-comparison', 4, 4, 'isLate'],
        ['delete-statement', 7, 9, 'step'],
        ['change-comparison', 8, 8, 'step'],
        ['swap-min-max', 8, 8, 'step'],
      ],
    );
  });

  it('swap a variable only for one that is in scope', () => {
    const source = `function f(a, b) {
  const c = a * a;
  for (const d of b) if (d * d) return;
  return c * b.length;
}`;
    const swaps = mutationsOf(source).filter(({ operator }) => operator === 'swap-variable');
    assert.deepEqual(new Set(swaps.map(({ after }) => after)), new Set(['a']));
  });

  it('have unique names, use every operator, and change only their own lines', () => {
    const mutants = allMutants();
    assert.equal(new Set(mutants.map(({ name }) => name)).size, mutants.length);
    assert.deepEqual(new Set(mutants.map(({ operator }) => operator)), new Set(operators));
    for (const mutant of mutants) {
      const original = read(mutant.source);
      const [before, after] = [original, mutated(original, mutant)].map((one) => one.split('\n'));
      const changed = after.flatMap((text, i) => (text === before[i] ? [] : i + 1));
      assert.equal(after.length, before.length, mutant.defect);
      assert.equal(changed[0], mutant.line, mutant.defect);
      assert.ok(Math.max(...changed) <= mutant.endLine, mutant.defect);
    }
  });

  it('parse, and are written beside a twin without the edit', () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'dissent-mutants-'));
    for (const mutant of generateMutants({ seed: 1, count: 40 })) {
      const [bug, twin] = (['bug', 'twin'] as const).map((variant) => {
        mutant.write(folder.path, variant);
        return readFileSync(join(folder.path, mutant.file), 'utf8');
      });
      assert.equal(twin, read(mutant.source));
      assert.equal(bug, mutated(twin, mutant));
      parse(stripTypeScriptTypes(bug), { ecmaVersion: 'latest', sourceType: 'module' });
    }
  });
});
