import assert from 'node:assert/strict';
import { execa } from 'execa';

// Resolving it here would give the test bundle, whose viewers are prebuilt.
const source = new URL('../../reports/viewers.ts', import.meta.url);

describe('a viewer', () => {
  it('is bundled after Ctrl-C, which also kills the bundler', async () => {
    const script = `(async () => {
      const { viewer } = await import(${JSON.stringify(source)});
      viewer('store');
      process.on('SIGINT', () => {});
      process.kill(-process.pid, 'SIGINT');
      console.log(viewer('curves').style.length);
    })()`;
    // Detached, so that it has a process group of its own.
    const { stdout } = await execa(process.execPath, ['-e', script], { detached: true });
    assert.ok(Number(stdout) > 0);
  }).timeout(60_000);
});
