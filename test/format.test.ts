/** Compatibility with files written by other versions. */

import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { documentText, formatVersion, stamped } from '#packages/core/format';
import { evidenceOf } from '#reports/hunt/failure-lines';
import { readCampaign } from '#src/batch/formats/merge-campaigns';
import { readRepro } from '#src/batch/hunt/repro/repro';
import { readResults, readTest, writeTest } from '#src/run/folder/folder';
import { migrateHistory } from '#src/run/folder/migrate/history';
import { migratedBatchLine, migratedDocument } from '#src/run/folder/migrate/index';
import { runFiles } from '#src/run/folder/run-files';
import { buildSpec } from '#src/run/spec/build-spec';

describe('format versions', () => {
  const folder = mkdtempSync(join(tmpdir(), 'dissent-formats-'));
  after(() => rmSync(folder, { recursive: true }));
  const spec = buildSpec({ system: 'raft' }, 1);
  const circumstances = { startedAt: '2026-01-01T00:00:00Z', originNs: 0 };

  it('are the first fields of every document', () => {
    const text = documentText({ valid: true, formatVersion: 7 });
    assert.deepEqual(Object.keys(JSON.parse(text)), ['formatVersion', 'dissentVersion', 'valid']);
    assert.equal(stamped({ formatVersion: 7 }).formatVersion, formatVersion);
  });

  it('default to the first format if absent', () => {
    writeTest(folder, { spec, circumstances });
    const file = join(folder, runFiles.spec);
    const {
      formatVersion: format,
      dissentVersion,
      ...old
    } = JSON.parse(readFileSync(file, 'utf8'));
    assert.equal(format, formatVersion);
    assert.match(dissentVersion, /^\d+\.\d+\.\d+/);
    assert.deepEqual(readTest(folder), { spec, circumstances });
    writeFileSync(file, JSON.stringify(old));
    assert.equal(readTest(folder).circumstances.claimsAreOptional, true);
  });

  it('of 1 lose the switches of a test, but not its other options', () => {
    const today = { ...buildSpec({ system: 'raft', world: 'sim' }, 1), env: { A: '1' } };
    const stored = {
      ...today,
      formatVersion: 1,
      ioModel: 4,
      workloadVersion: 2,
      sim: { ...today.sim, bootClocks: true },
      env: { ...today.env, DISSENT_GLUE_REVISION: '1' },
      run: { ...circumstances, requiresClaims: true },
    };
    writeFileSync(join(folder, runFiles.spec), JSON.stringify(stored));
    assert.deepEqual(readTest(folder), { spec: today, circumstances });
  });

  it('of 1 keep the operations that a register had without `workloadVersion`', () => {
    const optionsOf = (fields: object) => {
      const test = { workload: 'register', workloadOptions: {}, systemFile: 'a.yaml', ...fields };
      return Object(migratedDocument(test, 'test.json')).workloadOptions;
    };
    assert.deepEqual(optionsOf({}), { delete: false });
    assert.deepEqual(optionsOf({ oddValues: true }), { delete: false, emptyValues: false });
    assert.deepEqual(optionsOf({ workloadOptions: { delete: true } }), { delete: true });
    assert.deepEqual(optionsOf({ workloadVersion: 2, oddValues: true }), {});
    assert.deepEqual(optionsOf({ workload: 'counter' }), {});
  });

  it('of 1 keep the violating step in the summary of a failure without evidence', () => {
    const faults = [1, 2, 3, 4, 5, 6].map((n) => `   0.${n}00 s    kill (n${n})`);
    const proof = ['n1 voted twice.', '   0.050 s  n1 voted for n2', '   0.900 s  n1 voted for n3'];
    const lines = [...proof.slice(0, 2), ...faults, proof[2]];
    const failure = { by: 'invariant', explanation: lines.join('\n') };
    const hunt = { virtualSeconds: 1, failures: [failure, { ...failure, evidence: ['its own'] }] };
    for (const { failures } of [
      migratedDocument(hunt, 'hunt'),
      migratedDocument({ hunts: [{ result: hunt }] }, 'campaign').hunts[0].result,
      migratedBatchLine({ result: hunt }).result,
    ]) {
      const brief = [...proof.slice(0, 2), ...faults.slice(3), proof[2]];
      assert.deepEqual(failures.map(evidenceOf), [brief, ['its own']]);
      assert.equal(failures[0].explanation, failure.explanation);
    }
  });

  it('of 1 get the external causes that a history had only in its messages', () => {
    const migrated = (f, error, value?) => {
      const history = [{ index: 0, time: 0, type: 'info', process: 'nemesis', f, error, value }];
      migrateHistory(history);
      return history[0].value;
    };
    assert.deepEqual(migrated('node-exit', 'it ended by SIGKILL; ready'), { signal: 'SIGKILL' });
    assert.equal(migrated('node-exit', 'panic: it ended by SIGKILL'), undefined);
    const refused = 'Toxiproxy refused the request';
    assert.deepEqual(migrated('heal-loss', refused, { index: 1 }), {
      index: 1,
      isHarnessFailure: true,
    });
    assert.equal(
      migrated('heal-loss', refused, { isHarnessFailure: false }).isHarnessFailure,
      false,
    );
  });

  it("of 1 keep a repro's calibration, unless its stepped node ran with other clocks", () => {
    const isKept = (test) =>
      'calibration' in
      migratedDocument({ kind: 'dissent-repro', spec: test, calibration: {} }, 'f');
    const sim = { stepLoop: {} };
    const tests = [{ ioModel: 2 }, { ioModel: 4, sim }, { ioModel: 2, sim }, { ioModel: 3 }];
    assert.deepEqual(tests.map(isKept), [true, true, false, false]);
  });

  it('of 1 lose --guided and its counts, so that a campaign opens and resumes', () => {
    const result = { asked: { runs: 6, guided: true }, guidance: [{ features: 9 }], runs: 6 };
    const stored = { command: ['chaos', '--guided', 'raft'], hunts: [{ result }] };
    assert.deepEqual(migratedDocument(stored, 'f'), {
      command: ['chaos', 'raft'],
      hunts: [{ result: { asked: { runs: 6 }, runs: 6 } }],
    });
  });

  it('are rejected if newer, naming the release that wrote the file', () => {
    const newer = JSON.stringify({ formatVersion: formatVersion + 1, dissentVersion: '9.8.7' });
    const readers = {
      [runFiles.spec]: () => readTest(folder),
      [runFiles.results]: () => readResults(folder),
      'x.repro.json': () => readRepro(join(folder, 'x.repro.json')),
      'campaign.json': () => readCampaign(folder),
    };
    for (const [file, read] of Object.entries(readers)) {
      writeFileSync(join(folder, file), newer);
      assert.throws(read, {
        name: BadInput.name,
        message: new RegExp(`${file} was written by a newer Dissent \\(9\\.8\\.7, format \\d+\\)`),
      });
    }
  });
});
