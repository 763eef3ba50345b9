/** The hosted jobs that choose their own test files must be able to load them. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { dryRun } from '#test/support/hosted-jobs';

describe('hosted jobs', () => {
  for (const job of ['simulated-etcd', 'native-simulation']) {
    it(`${job} loads its tests`, () => {
      const commands = dryRun([job]).filter(([, program]) => program === 'mocha');
      assert.notEqual(commands.length, 0);
      // The suite's own variables would make the child record counts in its place.
      const env = { PATH: process.env['PATH'], HOME: process.env['HOME'] };
      for (const [, , ...args] of commands) {
        const flags = ['--dry-run', '--fail-zero', '--reporter', 'dot'];
        const output = execFileSync('node_modules/.bin/mocha', [...args, ...flags], { env });
        assert.match(String(output), /[1-9]\d* passing/);
      }
    });
  }
});
