import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { wordsOf } from '#src/adapter/stepped/module-command';
import { conforms } from './runner.ts';
import type { Variant } from './variant.ts';

/** The probe's folder has no node_modules. */
const variantOf = (kind: Variant['kind']): Variant => ({
  name: `typescript-${kind}`,
  kind,
  source: `${kind}.mjs`,
  survivesLimits: true,
  notApplicable: { clusterRandom: 'the host of a module seeds Math.random, not its glue' },
  build(cwd) {
    for (const name of [`${kind}.mjs`, 'actions.mjs', 'idioms.mjs'])
      cpSync(join(import.meta.dirname, 'probes', name), join(cwd, name));
    const command = wordsOf({ module: join(cwd, `${kind}.mjs`), cwd });
    return { cwd, command, idioms: [process.execPath, 'idioms.mjs'] };
  },
});

const at = (call: string) => new RegExp(`^${call} at .*async\\.mjs:\\d+`);

conforms(variantOf('sync'));

conforms(
  {
    ...variantOf('async'),
    limits: {
      socket: ['socket', at('net.createServer')],
      file: ['file', at('fs/promises.writeFile')],
      thread: ['thread', at('worker_threads.Worker')],
      subtle: ['call', at('crypto.subtle.generateKey')],
      keys: ['call', at('crypto.generateKeyPair')],
      stream: ['call', at('zlib.createGzip')],
      channel: ['call', at('MessageChannel')],
      wait: ['call', at('Atomics.wait')],
      spin: ['call', at('Date.now in a busy wait')],
    },
  },
  (probe) => {
    it('does not interrupt a loop that merely reads the clock, so an endless one fails', async () => {
      const { start, step, act, printed } = probe();
      await start();
      await step(0, act('endless'));
      assert.match(printed(), /still looping/);
    });

    it("gives the node's time to every source of the time", async () => {
      const { start, texts, act } = probe();
      await start();
      assert.doesNotMatch(await texts(5, act('clocks')), /false|Error/);
    });

    it('finishes 5 000 immediates, a compression and a digest within one step', async () => {
      const { start, texts, act } = probe();
      await start(0, { timers: true });
      assert.equal(await texts(0, act('immediates')), 'finished');
    });
  },
);
