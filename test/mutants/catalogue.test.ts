import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { heldOut } from '../../bench/hunts/held-out.ts';
import { tuning } from '../../bench/hunts/tuning.ts';
import { hardToFind } from './catalogue/hard-to-find.ts';
import { mutantNamed, mutants, notPlanted } from './catalogue/index.ts';
import { revertedHeldOut } from './catalogue/reverted-held-out.ts';
import { revertedTuning } from './catalogue/reverted-tuning.ts';
import { applyEdits, filesOf, type Mutant, MutantRotten } from './mutant.ts';
import { unexpectedSurvivors } from './table.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const read = (file: string): string => readFileSync(join(root, file), 'utf8');

describe('the catalogue of mutants', () => {
  it('has unique ids', () => {
    const ids = [...mutants.map(({ id }) => id), ...notPlanted.flatMap(({ ids }) => ids)];
    assert.deepEqual(
      ids.filter((id, i) => ids.indexOf(id) !== i),
      [],
    );
  });

  it('covers every class, Raft and Multi-Paxos, and published and original bugs', () => {
    const count = (wanted: (mutant: Mutant) => boolean): number => mutants.filter(wanted).length;
    assert.ok(count((m) => m.source !== 'own') >= 45, 'known bugs');
    assert.ok(count((m) => m.source === 'own') >= 20, 'own');
    for (const kind of ['B', 'W', 'L', 'P']) assert.ok(count((m) => m.class === kind) >= 3, kind);
    assert.ok(count((m) => m.algorithm !== 'raft') >= 20);
    assert.ok(count((m) => m.algorithm !== 'paxos') >= 20);
  });

  it('reports a missing or ambiguous find text, with its mutant and file', () => {
    const [mutant] = mutants;
    assert.ok(mutant);
    const file = filesOf(mutant)[0] ?? '';
    const error = { name: 'MutantRotten' };
    assert.throws(() => applyEdits(mutant, file, 'nothing'), error);
    try {
      applyEdits(mutant, file, 'nothing');
    } catch (thrown) {
      assert.ok(thrown instanceof MutantRotten);
      for (const said of [mutant.id, file, mutant.edits[0]?.find ?? '?', '0 times']) {
        assert.ok(thrown.message.includes(said), said);
      }
    }
    const twice = `${read(file)}\n${read(file)}`;
    assert.throws(() => applyEdits(mutant, file, twice), /2 times/);
  });

  it('distinguishes unexpected survivors from known hard-to-find mutants', () => {
    const row = (id: string, scenarios: string[] = []) => ({
      mutant: mutantNamed(id),
      system: 'raft',
      answer: { anyhow: { kind: 'survived' as const, runs: 1, seconds: 1 } },
      scenarios,
    });
    const hard = hardToFind.flatMap(({ ids }) => ids.map((id) => row(id)));
    assert.deepEqual(unexpectedSurvivors([...hard, row('R01', ['raft-two-logs'])]), []);
    assert.deepEqual(unexpectedSurvivors([row('R01')]), ['R01/raft']);
  });

  it('splits the hunt benchmark by alternating in the order of the hashed ids', () => {
    for (const kind of ['reverted', 'hardToFind'] as const) {
      const ids = [...tuning[kind], ...heldOut[kind]].map((id) => mutantNamed(id).id);
      ids.sort((a, b) => (hash('sha256', a) < hash('sha256', b) ? -1 : 1));
      assert.deepEqual(ids.filter((_, i) => i % 2 === 0).sort(), tuning[kind]);
    }
    assert.deepEqual(
      revertedTuning.map(({ id }) => id),
      tuning.reverted,
    );
    assert.deepEqual(
      revertedHeldOut.map(({ id }) => id),
      heldOut.reverted,
    );
  });

  it('rejects an unknown id', () => {
    assert.throws(() => mutantNamed('R99'), /unknown mutant "R99"; there are: R01, /);
  });
});
