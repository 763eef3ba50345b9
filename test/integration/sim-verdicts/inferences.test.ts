/** What Dissent infers about values has an excuse, which a declaration turns into a verdict. */

import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gapsOfHunt, isExcused } from '#packages/core/claim';
import { excusesOf } from '#packages/core/excuse';
import { requiredClaims } from '#src/batch/hunt/situations/claims';
import { drawTest } from '#src/batch/hunt/strategies';
import { simulatedTrial } from '#src/run/programs/simulate-program';
import { runInMemory } from '#src/run/run-in-memory';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { useWarmWorker } from '#test/support/warm-worker';

const namesIn = (claims) =>
  claims.flatMap(({ observation }) => excusesOf(observation).map(({ name }) => name));

describe('an inference about values', () => {
  useWarmWorker();
  let folder = '';
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'dissent-inferences-'));
    cpSync('test/fixtures/replica/journal.mjs', join(folder, 'journal.mjs'));
  });
  after(() => rmSync(folder, { recursive: true }));

  function declaring({ empty = '', values = '' }): Promise<string> {
    const name = `journal-${empty}-${values}-x`;
    const yaml = readFileSync('test/fixtures/replica/journal.yaml', 'utf8')
      .replace('name: journal', `name: ${name}${values && `\nvalues: ${values}`}`)
      .replace("'{value}'", `$&${empty && `, empty: ${empty}`}`);
    writeFileSync(join(folder, `${name}.yaml`), yaml);
    return loadSystemFile(join(folder, `${name}.yaml`));
  }

  /** The kind of verdict, and the excuses. */
  async function outcomeOf(mode, declared, request) {
    const load = { world: 'sim', rate: 40, time: 2, schedule: [], recoveryTimeoutMs: 500 };
    const system = await declaring(declared);
    const spec = buildSpec({ system, systemOptions: { mode }, ...load, ...request }, 1);
    const { verdict, claims } = await runInMemory(spec);
    const kind =
      verdict.kind === 'passed' && gapsOfHunt(claims).some(isExcused)
        ? 'inconclusive'
        : verdict.kind;
    return [kind, ...namesIn(claims)].join(' ');
  }

  const emptyValues = { workloadOptions: { emptyValues: true, erasureOneIn: 2 } };

  for (const [mode, excuse, intended] of [
    ['drops-empty', 'empty-is-missing', 'missing'],
    ['alters-empty', 'empty-altered', 'refused'],
  ]) {
    it(`is inconclusive for a store that ${mode}, until its adapter decides`, async () => {
      assert.equal(await outcomeOf(mode, {}, emptyValues), `inconclusive ${excuse}`);
      assert.equal(await outcomeOf(mode, { empty: intended }, emptyValues), 'passed');
      assert.equal(await outcomeOf(mode, { empty: 'stored' }, emptyValues), 'failed');
    });
  }

  it('passes a store that refuses empty values, or has no missing keys', async () => {
    assert.equal(await outcomeOf('refuses-empty', {}, emptyValues), 'passed empty-refused');
    assert.equal(await outcomeOf('no-missing', {}, emptyValues), 'passed');
  });

  it('excuses nothing of a store that keeps all values', async () => {
    const request = { ...emptyValues, oddValues: true };
    assert.equal(await outcomeOf('correct', {}, request), 'passed');
    const declared = { empty: 'stored', values: 'strings' };
    assert.equal(await outcomeOf('correct', declared, request), 'passed');
  });

  it('excuses a store that refuses long keys as rejected-value, but none that ignores them', async () => {
    const request = { oddValues: true, workloadOptions: { activeKeys: 8 } };
    assert.equal(await outcomeOf('refuses-long', {}, request), 'passed rejected-value');
    assert.equal(await outcomeOf('refuses-long', { values: 'strings' }, request), 'undecided');
    assert.equal(await outcomeOf('ignores-long', {}, request), 'undecided');
  });

  it('excuses a store of numbers as integers-only, but none that damages strings', async () => {
    async function probed(declared, mode = 'parses-numbers') {
      const subject = {
        system: await declaring(declared),
        systemOptions: { mode },
      };
      const { supported } = await simulatedTrial(drawTest(subject, 1));
      return [
        supported.stringWorkloads,
        namesIn(requiredClaims({ ...subject, ...supported }, 'sim')),
      ];
    }
    assert.deepEqual(await probed({}), [[], ['integers-only']]);
    assert.deepEqual(await probed({ values: 'integers' }), [[], []]);
    assert.deepEqual(await probed({ values: 'strings' }), [['register'], []]);
    const padded = { workloadOptions: { valueSize: 64 } };
    for (const mode of ['cuts-strings', 'upper-case']) {
      assert.deepEqual(await probed({}, mode), [['register'], []]);
      assert.equal(await outcomeOf(mode, {}, padded), 'failed');
    }
  });
});
