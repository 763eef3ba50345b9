/** A command whose output goes to a full disk. */

import assert from 'node:assert/strict';
import { closeSync, existsSync, openSync } from 'node:fs';
import { skip } from '#test/support/skip';
import { dissent } from '../../safety/support.ts';

describe('an output that cannot be written', () => {
  const check = ['check', '-', '--format', 'jepsen-log', '--model', 'register'];
  const history = (read: number) =>
    `0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n0\t:invoke\t:read\tnil\n0\t:ok\t:read\t${read}\n`;

  for (const [title, args, input, expected] of [
    ['keeps a violation', check, history(2), 1],
    ['keeps a pass', [...check, '--json'], history(1), 0],
    ['fails a command that has no other result', ['--version'], '', 255],
  ] as const) {
    it(title, async function () {
      if (!existsSync('/dev/full')) skip(this, 'needs /dev/full');
      const stdout = openSync('/dev/full', 'w');
      const { exitCode, stderr } = await dissent(args, { input, stdout });
      closeSync(stdout);
      assert.match(stderr, /warning: cannot write the output: ENOSPC/);
      assert.equal(exitCode, expected);
    });
  }
});
