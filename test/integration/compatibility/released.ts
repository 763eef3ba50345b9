/** Runs a script of `test/released`. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { execa } from 'execa';

export const released = join(import.meta.dirname, '../../released');

/** Only ends a hang: beside the real clusters, a script may get a fifteenth of a core. */
export const timeoutMs = 3_000_000;

/** Returns the number of checks, all of which have passed. */
export async function passedChecks(script: string, env = {}): Promise<number> {
  const { exitCode, all } = await execa('bash', [join(released, script)], {
    env,
    all: true,
    reject: false,
  });
  assert.equal(exitCode, 0, `${script}:\n${all}`);
  return Number(/^(\d+) passed, 0 failed/m.exec(all)?.[1]);
}
