/**
 * The messages of a simulated program, from its sockets through a decoder program to the report.
 */

import assert from 'node:assert/strict';
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readReport } from '#src/run/analyze/render';
import { runProgram } from '#src/run/programs/run-program';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { useWarmWorker } from '#test/support/warm-worker';

describe('the messages of a simulated program', () => {
  useWarmWorker();
  let store: string;
  before(() => {
    store = mkdtempSync(join(tmpdir(), 'dissent-messages-'));
    for (const name of ['kv.yaml', 'kv-server.js']) {
      cpSync(join(import.meta.dirname, '../../../examples/systems', name), join(store, name));
    }
    writeFileSync(join(store, 'package.json'), '{"type": "module"}');
    appendFileSync(join(store, 'kv.yaml'), "decoder: sh 'my decoder.sh'\n");
  });
  after(() => rmSync(store, { recursive: true }));

  it('are decoded once, when the run is recorded, without changing it', async () => {
    const system = await loadSystemFile(join(store, 'kv.yaml'));
    const schedule = [
      { at: 300, for: 300, target: 'n2', fault: { kind: 'partition', style: 'drop' } },
    ];
    const spec = buildSpec({ system, world: 'sim', nodes: 3, rate: 10, time: 1, schedule }, 1);
    const input = join(store, 'input');
    const runWith = (script) => {
      writeFileSync(join(store, 'my decoder.sh'), script);
      return runTest(spec, { store });
    };
    const { folder, results } = await runWith("tee input | sed 's/.*/Custom/'");
    assert.match(readFileSync(input, 'utf8'), /"isResponse":true,"path":"\/.*","hex":"7b/);
    rmSync(input);
    const { events, test } = await readReport(folder);
    const custom = events.list.filter(({ label }) => label === 'Custom');
    assert.deepEqual(
      new Set(custom.map(({ endMs }) => typeof endMs)),
      new Set(['number', 'undefined']),
    );
    assert.equal(test.stopsWith, 'dump');

    const hunted = await runProgram({ spec, stopsAtCrash: false });
    assert.deepEqual(
      [hunted.traceHash, hunted.captured, existsSync(input)],
      [results.traceHash, undefined, false],
    );

    const broken = await runWith('exit 7');
    assert.deepEqual([broken.results.valid, broken.results.traceHash], [true, results.traceHash]);
    assert.match((await readReport(broken.folder)).test.messageNotes[0], /exited with code 7/);
  });
});
