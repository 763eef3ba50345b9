/** A value that is read before any write of it began is explained as an initial value. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkFile } from '#src/check/check-file';

type Step = readonly [f: string, value: unknown, result?: unknown, type?: string];

const read = (value: unknown, key = 'x'): Step => ['txn', [['r', key, null]], [['r', key, value]]];
const update = (f: string, value: unknown, type?: string): Step => {
  const steps = [[f, 'x', value]];
  return ['txn', steps, steps, type];
};
const early = /Process 0 read 7.* before any write of it began; process \d invoked/;

describe('a read before any write of its value', () => {
  let folder: string;
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'dissent-early-'));
  });
  after(() => rmSync(folder, { recursive: true }));

  async function check(model: string, steps: readonly Step[], init?: unknown) {
    const events = steps.flatMap(([f, value, result = value, type = 'ok'], process) => [
      { process, type: 'invoke', f, value },
      { process, type, f, value: result },
    ]);
    const file = join(folder, 'history.json');
    writeFileSync(file, JSON.stringify(events));
    const { valid, anomalies } = await checkFile({ file, model, init, timeLimitMs: 10_000 });
    return { valid, text: anomalies[0]?.explanation ?? '' };
  }

  const rows: readonly (readonly [model: string, steps: readonly Step[], init: unknown])[] = [
    ['rw-register', [read(7), update('w', 7, 'fail')], 7],
    [
      'rw-register',
      [read(7), read(null, 'y'), read(8, 'z'), update('w', 7, 'fail')],
      { x: 7, z: 8 },
    ],
    ['list-append', [read([7]), update('append', 7, 'fail')], { x: [7] }],
    ['rw-register', [read(7), update('w', 7)], 7],
    ['rw-register', [read(7), update('w', 7, 'info')], 7],
    ['rw-register', [read(7), update('w', 1), read(1), update('w', 7), read(7)], 7],
    ['list-append', [read([7]), update('append', 7)], { x: [7] }],
    ['list-append', [read([7]), update('append', 7, 'info'), read([7, 7])], { x: [7] }],
    ['multi-register', [read(7), update('w', 7)], { x: 7 }],
    [
      'register',
      [
        ['read', null, 7],
        ['write', 7],
      ],
      7,
    ],
    [
      'cas-register',
      [
        ['cas', [7, 1]],
        ['cas', [1, 7]],
      ],
      7,
    ],
    [
      'set',
      [
        ['read', null, [7]],
        ['add', 7],
      ],
      [7],
    ],
    [
      'queue',
      [
        ['dequeue', null, 7],
        ['enqueue', 7],
      ],
      [7],
    ],
  ];
  for (const [row, [model, steps, init]] of rows.entries()) {
    it(`is named for ${model}, with --init ${JSON.stringify(init)} (row ${row})`, async () => {
      const { valid, text } = await check(model, steps);
      assert.equal(valid, false);
      assert.match(text, early);
      assert.deepEqual(JSON.parse(/--init '?([^'\n]*)/.exec(text)?.[1] ?? ''), init);
      assert.equal((await check(model, steps, init)).valid, true);
    });
  }

  it('is named without --init if none would do', async () => {
    for (const [steps, init] of [
      [[read(7), update('w', 7), read(null)], undefined],
      [[read(7), update('w', 7, 'fail')], 0],
    ] as const) {
      const { text } = await check('rw-register', steps, init);
      assert.match(text, early);
      assert.doesNotMatch(text, /--init/);
    }
  });

  it('may be a step of the transaction that writes it', async () => {
    const write = ['w', 'x', 7];
    const both: Step = ['txn', [['r', 'x', null], write], [['r', 'x', 7], write]];
    assert.equal((await check('rw-register', [both, read(7)], 7)).valid, true);
  });

  it('leaves an anomaly in doubt if the initial value is written again', async () => {
    for (const [model, steps, init] of [
      ['rw-register', [read(7), update('w', 7), update('w', 1), read(7)], 7],
      ['rw-register', [update('w', 1), read(7), update('w', 7)], 7],
      ['list-append', [read([7]), update('append', 7), read([7])], [7]],
      ['list-append', [read([7, 7]), update('append', 7)], [7]],
    ] as const)
      await assert.rejects(check(model, steps, init), /initial values that are never written/);
  });

  it('is not confused with a read of an aborted write', async () => {
    const { text } = await check('rw-register', [update('w', 7, 'fail'), read(7)]);
    assert.match(text, /aborted.*invoked at/s);
    assert.doesNotMatch(text, /before any write|--init/);
  });

  it('does not excuse a later read of the failed write', async () => {
    const register = [read(7), update('w', 1), update('w', 7, 'fail'), read(7)];
    assert.equal((await check('rw-register', register, 7)).valid, false);
    const list = [read([7]), update('append', 7, 'fail'), read([7, 7])];
    assert.equal((await check('list-append', list, [7])).valid, false);
  });
});
