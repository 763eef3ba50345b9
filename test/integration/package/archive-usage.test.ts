import assert from 'node:assert/strict';
import { execaNode } from 'execa';

describe('npm run archive', () => {
  for (const [word, code, expected] of [
    ['--help', 0, /^Usage: .*linux-x64/s],
    ['amiga', 1, /^error: .*amiga.*linux-x64.*$/],
  ] as const) {
    it(`responds to ${word} without a stack trace`, async () => {
      const options = { all: true, reject: false, nodeOptions: [] };
      const { exitCode, all } = await execaNode('tools/archive/main.ts', [word], options);
      assert.equal(exitCode, code);
      assert.match(all, expected);
    });
  }
});
