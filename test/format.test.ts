/** Compatibility with files written by other versions. */

import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { documentText, formatVersion, stamped } from '#packages/core/format';
import { readCampaign } from '#src/batch/formats/merge-campaigns';
import { readRepro } from '#src/batch/hunt/repro/repro';
import { readResults, readTest, writeTest } from '#src/run/folder/folder';
import { runFiles } from '#src/run/folder/run-files';
import { buildSpec } from '#src/run/spec/build-spec';

describe('format versions', () => {
  const folder = mkdtempSync(join(tmpdir(), 'dissent-formats-'));
  after(() => rmSync(folder, { recursive: true }));
  const spec = buildSpec({ system: 'raft' }, 1);
  const circumstances = { startedAt: '2026-01-01T00:00:00Z', originNs: 0, requiresClaims: true };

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
    assert.deepEqual(readTest(folder), { spec, circumstances });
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
