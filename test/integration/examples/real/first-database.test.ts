/** Runs every command of the page's example on etcd, and compares its output with the page. */

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { skip } from '#test/support/skip';
import { Reader } from '../reader.ts';
import { installed } from '../unpacked.ts';

describe('testing a real database @nightly', () => {
  let reader: Reader | undefined;
  after(() => reader?.stop());

  it('prints the documented output for every command', async function () {
    if (spawnSync('etcd', ['--version']).error) return skip(this, 'no etcd');
    const folder = installed();
    const PATH = `${join(folder, 'node_modules', '.bin')}:${process.env['PATH']}`;
    reader = new Reader(folder, { PATH });
    await reader.follow('docs/systems.md', (page) => page.split(/^### /m)[1]);
  });
});
