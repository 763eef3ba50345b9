import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { poolOf } from '#test/support/pool/folders';

describe('the pools of the integration suite', () => {
  it('are chosen by the folder of a test', () => {
    for (const [path, pool] of [
      ['/sim-go', 'cpu-bound'],
      ['/cli/real', 'real-time'],
      ['/client-programs', 'real-time'],
      ['/faults/conformance', 'real-time'],
      ['/faults/sim', 'cpu-bound'],
      ['/browser/sim', 'cpu-bound'],
      ['', 'real-time'],
    ])
      assert.equal(poolOf(`test/integration${path}/a.test.ts`), pool);
  });

  for (const [pool, failed] of [
    ['cpu-bound', 1],
    ['real-time', 0],
  ] as const) {
    it(`${failed ? 'forbid' : 'allow'} a real cluster in the ${pool} pool`, async () => {
      const cwd = mkdtempSync(join(tmpdir(), 'dissent-pools-'));
      using _ = { [Symbol.dispose]: () => rmSync(cwd, { recursive: true }) };
      // test/safety checks that real clusters publish this.
      const start = "require('diagnostics_channel').channel('dissent:cluster').publish()";
      writeFileSync(join(cwd, 'a.test.cjs'), `it('runs', () => ${start});`);
      const mocha = [
        resolve('node_modules/mocha/bin/mocha.js'),
        '--no-config',
        '--timeout=0',
        `--require=${resolve('test/support/pool/hooks.ts')}`,
        'a.test.cjs',
      ];
      const env = { DISSENT_TEST_POOL: pool };
      const run = await execa(process.execPath, mocha, { cwd, env, reject: false });
      assert.equal(run.exitCode, failed, run.stdout);
      assert.equal(run.stdout.includes('a.test.cjs starts a real cluster'), failed > 0);
    });
  }
});
