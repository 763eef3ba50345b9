/** A valid verdict lists the indeterminate operations that took effect. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkFile } from '#src/check/check-file';

type Step = readonly [f: string, value: unknown, type: 'ok' | 'fail' | 'info', answer?: unknown];

/** In each history two requests time out, and the second is observed. */
const rows: Readonly<Record<string, readonly Step[]>> = {
  register: [
    ['write', 1, 'info'],
    ['write', 2, 'info'],
    ['read', null, 'ok', 2],
  ],
  set: [
    ['add', 1, 'info'],
    ['add', 2, 'info'],
    ['read', null, 'ok', [2]],
  ],
  'set-full': [
    ['add', 1, 'info'],
    ['add', 2, 'info'],
    ['read', null, 'ok', [2]],
    ['read', null, 'ok', [2]],
  ],
  queue: [
    ['enqueue', 1, 'info'],
    ['enqueue', 2, 'info'],
    ['dequeue', null, 'ok', 2],
  ],
  'list-append': [
    ['txn', [['append', 'x', 1]], 'info'],
    ['txn', [['append', 'x', 2]], 'info'],
    ['txn', [['r', 'x', null]], 'ok', [['r', 'x', [2]]]],
  ],
};

describe('indeterminate operations', () => {
  const folder = mkdtempSync(join(tmpdir(), 'dissent-late-'));
  after(() => rmSync(folder, { recursive: true }));

  async function lateEffectsOf(model: string, steps: readonly Step[]) {
    const file = join(folder, `${model}.jsonl`);
    const lines = steps.flatMap(([f, value, type, answer = value], process) => [
      { process, type: 'invoke', f, value },
      { process, type, f, value: answer },
    ]);
    writeFileSync(file, lines.map((line) => JSON.stringify(line)).join('\n'));
    const { valid, reason, lateEffects } = await checkFile({ file, model, timeLimitMs: 20_000 });
    assert.equal(valid, true, reason);
    return lateEffects;
  }

  for (const [model, steps] of Object.entries(rows)) {
    it(`are reported if they took effect, for ${model}`, async () => {
      const late = await lateEffectsOf(model, steps);
      assert.deepEqual([late?.count, late?.unknown, late?.first], [1, 2, [2]]);
    });
  }

  it('are not observed by a failed or timed-out cas, unless that cas was itself observed', async () => {
    const write: Step = ['write', 1, 'info'];
    const seesNothing: Step = ['read', null, 'ok', null];
    for (const type of ['fail', 'info'] as const) {
      assert.equal(
        await lateEffectsOf('causal', [write, ['cas', [1, 2], type], seesNothing]),
        undefined,
      );
    }
    const late = await lateEffectsOf('causal', [
      write,
      ['cas', [1, 2], 'info'],
      ['read', null, 'ok', 2],
    ]);
    assert.deepEqual([late?.count, late?.unknown, late?.first], [2, 2, [0, 2]]);
  });
});
