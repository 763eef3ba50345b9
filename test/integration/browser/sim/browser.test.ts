/**
 * The simulator does not depend on Node: bundled for a browser and given only web globals, it
 * produces the same result.
 */

import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { createContext, runInContext } from 'node:vm';
import { build } from 'esbuild';
import { nodeParts } from '#src/builtin/sim/node-parts';
import type { runInPage } from './page.ts';
import { run } from './run.ts';

/** The web globals that the simulator uses. */
const page = { AbortController, MessageChannel, queueMicrotask, TextDecoder, TextEncoder };

describe('sim: in a browser', () => {
  let inPage: typeof runInPage;

  before(async () => {
    // Fails on a Node-only import.
    const { outputFiles } = await build({
      entryPoints: [fileURLToPath(new URL('./page.ts', import.meta.url))],
      bundle: true,
      write: false,
      format: 'iife',
      globalName: 'simulated',
      platform: 'browser',
      logLevel: 'silent',
    });
    const context = createContext({ ...page });
    runInContext(outputFiles[0]?.text ?? '', context);
    inPage = runInContext('simulated.runInPage', context) as typeof runInPage;
  });

  for (const algorithm of ['raft', 'paxos']) {
    it(`${algorithm} has the same trace hash as in Node`, async () => {
      const here = await run(algorithm, nodeParts);
      assert.ok(here.ok > 500, `${here.ok} operations succeeded`);
      assert.deepEqual({ ...(await inPage(algorithm)) }, here);
    });
  }
});
