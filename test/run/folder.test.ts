import assert from 'node:assert/strict';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BadInput, HarnessFailure } from '#packages/core/errors';
import { createRunFolder, readResults, writeTest, writeWhole } from '#src/run/folder/folder';
import { measureRun, readRecorded } from '#src/run/folder/recorded';
import { runFiles } from '#src/run/folder/run-files';
import { buildSpec } from '#src/run/spec/build-spec';

describe('run folder', () => {
  let store = '';
  beforeEach(() => {
    store = mkdtempSync(join(tmpdir(), 'dissent-folder-'));
  });
  afterEach(() => {
    rmSync(store, { recursive: true });
  });

  it('rejects names that would escape the store or collide with "latest"', () => {
    for (const name of ['..', '.', '.hidden', 'latest', '-x', 'a/b', '']) {
      assert.throws(() => buildSpec({ system: 'raft', name }, 1), BadInput, name);
    }
    assert.equal(buildSpec({ system: 'raft', name: 'latest-1.5_b' }, 1).name, 'latest-1.5_b');
  });

  it('has Git ignore a store that it creates, and no other folder', () => {
    mkdirSync(join(store, 'old/store'), { recursive: true });
    mkdirSync(join(store, 'new'));
    for (const out of ['new/store/hunt', 'old/store', 'results'])
      createRunFolder(join(store, out), 'raft', new Date());
    assert.equal(readFileSync(join(store, 'new/store/.gitignore'), 'utf8'), '*\n');
    for (const other of ['old/store', 'results', 'new'])
      assert.ok(!existsSync(join(store, other, '.gitignore')), other);
  });

  it('reports a failure to create it', () => {
    const file = join(store, 'file');
    writeFileSync(file, '');
    assert.throws(() => createRunFolder(file, 'raft', new Date()), {
      name: BadInput.name,
      message: /cannot make a run folder in .*file.*--out/s,
    });
  });

  it('leaves no partial file after a failed write', () => {
    mkdirSync(join(store, runFiles.results));
    assert.throws(() => writeWhole(store, runFiles.results, '{}'), {
      name: HarnessFailure.name,
      message: /cannot write .*results\.json/,
    });
    assert.deepEqual(readdirSync(store), [runFiles.results]);
  });

  it('rejects a malformed results file', () => {
    writeFileSync(join(store, runFiles.results), '{"valid":true}');
    assert.throws(() => readResults(store), { name: BadInput.name, message: /faults.*analyze/s });
    assert.equal(readResults(join(store, 'nothing')), undefined);
  });

  const sample = {
    timeNs: 1,
    status: {
      node: 'n1',
      pid: 7,
      counters: { messagesSent: 6, bytesSent: 60, fsyncs: 3, bytesPersisted: 9 },
    },
  };
  const samplesOf = async (samples: string) => {
    const circumstances = { startedAt: '2026-01-01T00:00:00Z', originNs: 0 };
    writeTest(store, { spec: buildSpec({ system: 'raft' }, 1), circumstances });
    const lines = [
      { index: 0, time: 1, type: 'invoke', process: 0, f: 'read', key: 'a', value: null },
      { index: 1, time: 2, type: 'ok', process: 0, f: 'read', key: 'a', value: null },
    ];
    writeFileSync(
      join(store, runFiles.history),
      lines.map((line) => `${JSON.stringify(line)}\n`).join(''),
    );
    writeFileSync(join(store, runFiles.samples), samples);
    return measureRun(await readRecorded(store));
  };

  it('ignores a last sample truncated by a harness kill', async () => {
    const { cost } = await samplesOf(`${JSON.stringify(sample)}\n{"timeNs":2,"sta`);
    assert.equal(cost.messagesPerOp, 6);
  });

  it('reports the line number of a corrupt sample', async () => {
    const whole = JSON.stringify(sample);
    await assert.rejects(samplesOf(`${whole}\n\0\0garbage\n`), {
      name: BadInput.name,
      message: /samples\.jsonl:2 is not JSON/,
    });
    await assert.rejects(samplesOf(`${whole}\n{"timeNs":1}\n`), {
      name: BadInput.name,
      message: /samples\.jsonl:2.*status/s,
    });
  });
});

describe('a schedule of a test', () => {
  const at = (ms: number) => [{ at: ms, for: 10, fault: { kind: 'kill' }, target: 'one' }];

  it('is rejected if a fault starts after the workload ends', () => {
    assert.throws(() => buildSpec({ system: 'raft', time: 2, schedule: at(2000) }, 1), {
      name: BadInput.name,
      message: /\[0\]\.at 2000.*below 2000.*--time/s,
    });
    assert.equal(buildSpec({ system: 'raft', time: 2, schedule: at(1999) }, 1).schedule.length, 1);
  });
});
