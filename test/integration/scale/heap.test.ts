import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryStore } from '#test/safety/support';

describe('`dissent check` with a small heap', () => {
  const store = temporaryStore();
  after(() => store.remove());
  const file = join(store.path, 'history.jsonl');

  it('refuses a history that does not fit into the heap', () => {
    const lines = ['invoke', 'ok'].map((type) => `{"process":0,"type":"${type}","f":"read"}\n`);
    writeFileSync(file, lines.join('').repeat(600_000));
    const { status, stderr } = spawnSync(
      process.execPath,
      ['--max-old-space-size=64', 'bin/dissent.js', 'check', file, '--model', 'register'],
      { encoding: 'utf8' },
    );
    assert.equal(status, 254, stderr);
    assert.match(stderr, /stopped after \d+ records, with a heap limit of \d+ MiB/);
    assert.match(stderr, /--max-old-space-size=/);
  });

  it('is inconclusive if a history fits into the heap but its check does not', () => {
    const lines = Array.from({ length: 70_000 }, (_, i) =>
      [
        ['invoke', i],
        ['ok', [i, i]],
      ].map(
        ([type, value]) =>
          `${JSON.stringify({ process: 0, type, f: 'send', key: `l${i % 9}`, value })}\n`,
      ),
    );
    writeFileSync(file, lines.flat().join(''));
    const { status, stdout, stderr } = spawnSync(
      process.execPath,
      ['--max-old-space-size=80', 'bin/dissent.js', 'check', file, '--model', 'log'],
      { encoding: 'utf8' },
    );
    assert.equal(status, 2, stderr);
    assert.match(stdout, /the memory limit was reached.*--max-old-space-size=/);
  });
});
