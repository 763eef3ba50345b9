/** Packing temporarily rewrites package.json. An interrupted pack must restore it. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';

interface Manifest {
  readonly scripts: Readonly<Record<string, string>>;
}

/** The last step of `prepack`, after the build. */
function manifestStep(folder: string): string {
  const { scripts }: Manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const step = scripts['prepack']?.split('&&').at(-1) ?? '';
  return step.replace(/\S+manifest\.ts/, (tool) => resolve(folder, tool));
}

/**
 * Keeps npm running long enough to be interrupted. The script writes a marker once it runs, because
 * it would miss a signal sent while it is being spawned.
 */
const blockingScript = `node -e "fs.writeFileSync('packed', ''); setTimeout(() => {}, 60_000)"`;

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await setTimeout(10);
}

describe('npm pack, interrupted', () => {
  let folder = '';
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'dissent-interrupted-'));
    mkdirSync(join(folder, 'dist'));
  });
  afterEach(() => {
    rmSync(folder, { recursive: true });
  });

  for (const source of ['.', 'packages/porcupine-ts']) {
    for (const signal of ['SIGINT', 'SIGTERM'] as const) {
      it(`restores package.json of ${source} after ${signal}`, async () => {
        const file = join(folder, 'package.json');
        const scripts = { prepack: manifestStep(source), postpack: blockingScript };
        const manifest = { name: 'a', version: '1.0.0', exports: { '.': './src/a.ts' }, scripts };
        const text = JSON.stringify(manifest);
        writeFileSync(file, text);
        const npm = spawn('npm', ['pack'], { cwd: folder, stdio: 'ignore', detached: true });
        await until(() => existsSync(join(folder, 'packed')));
        assert.notEqual(readFileSync(file, 'utf8'), text);
        // Signal the whole process group, as a terminal does.
        process.kill(-(npm.pid ?? Number.NaN), signal);
        await once(npm, 'exit');
        await until(() => !existsSync(join(folder, 'package.source.json')));
        assert.equal(readFileSync(file, 'utf8'), text);
      });
    }
  }
});
