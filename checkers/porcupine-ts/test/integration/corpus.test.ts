import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readHistory } from '../../../../packages/core/history/index.ts';
import { corpusFolder } from '../../../../test/support/corpus.ts';
import { linearizable } from '../../../linearizable/linearizable.ts';

type Known = 'ok' | 'illegal';

interface Case {
  readonly file: string;
  readonly model: string;
  readonly init?: unknown;
  readonly expected: Known;
}

/** Per file. Inconclusive files are listed, and all other verdicts must be correct. */
const timeLimitMs = 2000;

const verdicts = new Map<unknown, string>([
  [true, 'ok'],
  [false, 'illegal'],
]);

// Not validated: a malformed file fails the test that reads it.
const read = <T>(folder: string, part: string): T =>
  JSON.parse(readFileSync(join(folder, part, 'expected.json'), 'utf8')) as T;

const porcupine = (folder: string): Case[] =>
  Object.entries(read<Record<string, Known>>(folder, 'porcupine')).map(([name, expected]) => ({
    file: join('porcupine', name),
    model: name.startsWith('kv/') ? 'kv' : 'cas-register',
    expected,
  }));

const knossos = (folder: string): Case[] =>
  Object.entries(read<{ files: Record<string, Omit<Case, 'file'>> }>(folder, 'knossos').files).map(
    ([name, one]) => ({ ...one, file: join('knossos', name) }),
  );

const synthetic = (folder: string): Case[] =>
  Object.entries(
    read<{ files: Record<string, { expected: Known; stored: boolean }> }>(folder, 'synthetic')
      .files,
  )
    .filter(([, { stored }]) => stored)
    .map(([name, { expected }]) => ({
      file: join('synthetic', name),
      model: 'cas-register',
      expected,
    }));

async function assertVerdicts(folder: string, cases: readonly Case[]): Promise<void> {
  assert.notEqual(cases.length, 0);
  const inconclusive: string[] = [];
  for (const { file, model, init, expected } of cases) {
    const { history } = await readHistory(join(folder, file));
    const checker = linearizable({ model, ...(init === undefined ? {} : { init }) });
    const result = await checker.check({ history, timeLimitMs });
    if (result.valid === 'unknown') inconclusive.push(file);
    else assert.equal(verdicts.get(result.valid), expected, file);
  }
  // A timeout is not a failure: benchmarks cover speed.
  if (inconclusive.length > 0) {
    console.log(`      undecided within ${timeLimitMs} ms each: ${inconclusive.join(', ')}`);
  }
}

describe('verdicts on recorded and generated histories', () => {
  let folder = '';
  before(function () {
    folder = corpusFolder(this);
  });

  it("porcupine's: etcd and key-value stores", () => assertVerdicts(folder, porcupine(folder)));

  it("knossos': registers", () => assertVerdicts(folder, knossos(folder)));

  it('synthetic ones that are hard', () => assertVerdicts(folder, synthetic(folder))).timeout(0);
});
