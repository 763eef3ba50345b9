/** A hunt runs the tests of a corpus once each, and survives damaged files. */

import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { corpusPathOf, StoredTests } from '#src/batch/hunt/corpus';
import { drawTest } from '#src/batch/hunt/strategies';

const subject = { system: 'raft' };
const base = drawTest(subject, 1);
const textOf = (spec, stamp = {}) =>
  `${JSON.stringify({ ...stamp, kind: 'dissent-corpus-test', spec: { ...base, ...spec } })}\n`;
const takeAll = (tests) => Array.from({ length: 100 }, (_, seed) => tests.take(seed));

describe('the tests of a corpus', () => {
  let root = '';
  let warnings = [];
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'dissent-corpus-'));
    warnings = [];
  });
  afterEach(() => rmSync(root, { recursive: true }));

  const open = (of = subject) => new StoredTests(root, of, (message) => warnings.push(message));
  const store = (name, text) => writeFileSync(join(corpusPathOf(root, subject), name), text);

  it('run once each, but only for the same options', () => {
    for (const seed of [1, 2, 3]) store(`${seed}.test.json`, textOf({ seed }));
    const seeds = takeAll(open()).flatMap((spec) => spec?.seed ?? []);
    assert.deepEqual(
      seeds.toSorted((a, b) => a - b),
      [1, 2, 3],
    );
    assert.equal(open({ ...subject, nemesis: ['kill'] }).count, 0);
  });

  it('may be saved by an editor, and are reported and left in place if unusable', () => {
    const on = { event: 'renamedSince' };
    const unusable = {
      'cut.test.json': textOf({}).slice(0, 100),
      'newer.test.json': textOf({}, { formatVersion: 99 }),
      'option.test.json': textOf({ systemOptions: { removedSince: 1 } }),
      'other.test.json': textOf({ system: 'paxos' }),
      'trigger.test.json': textOf({
        schedule: [{ at: 0, on, for: 1, fault: 'kill', target: 'one' }],
      }),
    };
    for (const [name, text] of Object.entries(unusable)) store(name, text);
    store('saved.test.json', `\uFEFF${textOf({}).replace('\n', '\r\n')}`);
    assert.deepEqual(takeAll(open()).filter(Boolean), [base]);
    assert.deepEqual(
      warnings.map((message) => /\w+\.test\.json/.exec(message)[0]),
      Object.keys(unusable),
    );
    assert.equal(readdirSync(corpusPathOf(root, subject)).length, 6);
  });

  it('need a folder', () => {
    writeFileSync(join(root, 'file'), '');
    assert.throws(
      () => new StoredTests(join(root, 'file'), subject),
      /^BadInput: --corpus .*cannot make a folder/,
    );
  });
});
