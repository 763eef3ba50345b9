/** Table-driven tests of invalid command lines. */

import assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { dissentInProcess } from '#test/support/command';

export type Refusal = readonly [what: string, args: readonly string[], says: RegExp];

/** Declares a test per row: exit code 254, a matching message, no stack trace and no run folder. */
export function refuses(refused: readonly Refusal[], store: string): void {
  const out = join(store, 'refused');
  for (const [what, args, says] of refused) {
    it(`refuses ${what}`, async () => {
      const more = ['test', 'compare'].includes(args[0] ?? '') ? ['--out', out] : [];
      const { exitCode, stderr, stdout } = await dissentInProcess([...args, ...more]);
      assert.equal(exitCode, 254, `${String(stderr)}${String(stdout)}`);
      assert.match(String(stderr), says);
      assert.doesNotMatch(String(stderr), /\n\s+at /, 'a stack trace is not a message');
      assert.ok(!existsSync(out) || readdirSync(out).length === 0, 'no run folder');
    });
  }
}
