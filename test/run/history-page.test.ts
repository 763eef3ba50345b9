import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BadInput } from '#packages/core/errors';
import type { Operation } from '#packages/core/history/operation';
import { checkFile } from '#src/check/check-file';
import { annotationsOf } from '#src/check/history-page';
import { skip } from '#test/support/skip';

const op = (index: number, fields: Omit<Operation, 'index' | 'time'>): Operation => ({
  index,
  time: index * 1000,
  ...fields,
});

const nemesis = (index: number, type: 'invoke' | 'info', f: string, value?: unknown): Operation =>
  op(index, { type, process: 'nemesis', f, ...(value === undefined ? {} : { value }) });

const stale: readonly Operation[] = [
  nemesis(0, 'info', 'phase', 'main'),
  op(1, { type: 'invoke', process: 0, f: 'write', value: 1 }),
  op(2, { type: 'ok', process: 0, f: 'write', value: 1 }),
  nemesis(3, 'invoke', 'kill', { index: 0, target: 'leader' }),
  nemesis(4, 'info', 'kill', {
    index: 0,
    target: 'leader',
    resolved: ['n1'],
    outcome: { kind: 'installed' },
  }),
  op(5, { type: 'invoke', process: 1, f: 'read', value: null }),
  op(6, { type: 'ok', process: 1, f: 'read', value: 7 }),
  nemesis(7, 'info', 'heal-kill', { index: 0, target: 'leader', resolved: ['n1'] }),
];

describe('the HTML view of a history', () => {
  let folder = '';
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'dissent-page-'));
  });
  after(() => {
    rmSync(folder, { recursive: true });
  });
  const check = (visualize: string) => {
    const file = join(folder, 'history.jsonl');
    writeFileSync(file, stale.map((one) => `${JSON.stringify(one)}\n`).join(''));
    return checkFile({ file, model: 'register', timeLimitMs: 10_000, visualize });
  };

  it('shows faults as intervals, and other nemesis events as instants', () => {
    assert.deepEqual(annotationsOf(stale), [
      { row: 'nemesis', text: 'phase "main"', start: 0 },
      { row: 'faults', text: 'the leader (n1) is killed', start: 4, end: 7 },
    ]);
  });

  it('shows an unhealed fault as open-ended, and a skipped one as an instant', () => {
    const skipped = { index: 1, target: 'n2', outcome: { kind: 'skipped', reason: 'down' } };
    const paused = { index: 0, target: 'n3', outcome: { kind: 'installed' } };
    const history = [nemesis(0, 'info', 'pause', paused)];
    assert.deepEqual(annotationsOf([...history, nemesis(1, 'info', 'kill', skipped)]), [
      { row: 'faults', text: 'n3 is paused', start: 0, end: Number.POSITIVE_INFINITY },
      { row: 'faults', text: 'skipped: n2 is killed', start: 1 },
    ]);
  });

  it("takes no other tool's event for a failed fault", () => {
    assert.deepEqual(annotationsOf([nemesis(0, 'info', 'truncate', { index: 7 })]), [
      { row: 'nemesis', text: 'truncate {"index":7}', start: 0 },
    ]);
  });

  it('is written by check', async () => {
    const out = join(folder, 'out.html');
    const { valid } = await check(out);
    assert.equal(valid, false);
    const page = readFileSync(out, 'utf8');
    assert.match(page, /^<!doctype html>/);
    for (const words of ['history.jsonl', 'read → 7', 'the leader (n1) is killed']) {
      assert.ok(page.includes(words), words);
    }
    assert.ok(!page.includes('no key'));
  });

  it('is also written for models other than linearizability', async () => {
    const out = join(folder, 'set.html');
    const file = join(folder, 'set.jsonl');
    const lines = [
      op(0, { type: 'invoke', process: 0, f: 'read', key: 'f', value: null }),
      op(1, { type: 'ok', process: 0, f: 'read', key: 'f', value: [7] }),
    ];
    writeFileSync(file, lines.map((one) => `${JSON.stringify(one)}\n`).join(''));
    const result = await checkFile({
      file,
      model: 'set-full',
      timeLimitMs: 10_000,
      visualize: out,
    });
    assert.equal(result.valid, false);
    assert.match(readFileSync(out, 'utf8'), /<title>Violation: set\.jsonl<\/title>/);
  });

  it('reports an unwritable path as bad input', async () => {
    const out = join(folder, 'missing', 'out.html');
    await assert.rejects(check(out), (error: unknown) => {
      assert.ok(error instanceof BadInput);
      return error.message.includes(out);
    });
  });

  it('rejects a directory as its path before reading the history', async () => {
    const request = { file: join(folder, 'none.jsonl'), model: 'register', timeLimitMs: 1000 };
    await assert.rejects(checkFile({ ...request, visualize: folder }), /it is a folder/);
  });

  it('does not lose the verdict if the disk is full', async function () {
    if (!existsSync('/dev/full')) skip(this, 'needs /dev/full');
    const { valid, page, warnings } = await check('/dev/full');
    assert.deepEqual([valid, page], [false, undefined]);
    assert.match(warnings.at(-1) ?? '', /^\/dev\/full: the page cannot be written there \(ENOSPC/);
  });
});
