import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { wordsOf } from '#src/adapter/stepped/module-command';
import { hasOwnEntropy } from './entropy.ts';
import { harmlessModules, mixedModules, treatments } from './node-builtins.ts';
import { conforms } from './runner.ts';
import type { Variant } from './variant.ts';

/** The probe's folder has no node_modules. */
const variantOf = (kind: Variant['kind']): Variant => ({
  name: `typescript-${kind}`,
  kind,
  source: `${kind}.mjs`,
  survivesLimits: true,
  hasClient: true,
  notApplicable: { clusterRandom: 'the host of a module seeds Math.random, not its glue' },
  build(cwd) {
    for (const name of [`${kind}.mjs`, 'actions.mjs', 'idioms.mjs'])
      cpSync(join(import.meta.dirname, 'probes', name), join(cwd, name));
    const command = wordsOf({ module: join(cwd, `${kind}.mjs`), cwd });
    return { cwd, command, idioms: [process.execPath, 'idioms.mjs'] };
  },
});

const at = (call: string) => new RegExp(`^${call} at .*async\\.mjs:\\d+`);

describe('the glue typescript-async', () => {
  it('has a class for each built-in module and global of Node, and keeps to it', () => {
    const probe = join(import.meta.dirname, 'probes/builtins.mjs');
    const flags = process.execArgv.filter((one) => one.startsWith('--conditions'));
    const args = ['--no-warnings', ...flags, probe, ...mixedModules];
    const { modules, classes } = JSON.parse(String(execFileSync(process.execPath, args)));
    const known = [...harmlessModules, ...mixedModules];
    assert.deepEqual(
      modules.filter((name) => !known.includes(name)),
      [],
    );
    assert.equal(classes['fs.copyFileSync'], 'refused');
    assert.deepEqual(
      Object.entries(classes).filter(
        ([name, kind]) => kind !== (treatments.get(name) ?? 'refused'),
      ),
      [],
    );
  });
});

conforms(variantOf('sync'));

conforms(
  {
    ...variantOf('async'),
    limits: {
      socket: ['socket', at('net.createServer')],
      file: ['file', at('fs/promises.writeFile')],
      sqlite: ['file', at('sqlite.DatabaseSync')],
      mkdir: ['file', at('fs.mkdirSync')],
      rename: ['file', at('fs.renameSync')],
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

    it('allows the calls on files that change none', async () => {
      const { start, texts, act } = probe();
      await start();
      assert.equal(await texts(0, act('harmless')), 'allowed');
    });

    it('keeps the pace of an interval whose consumer takes time', async () => {
      const { start, texts, act } = probe();
      await start();
      await texts(0, act('interval'));
      assert.equal(await texts(150, { type: 'tick' }), '92');
    });

    hasOwnEntropy(probe);

    it('finishes 5 000 immediates, a compression and a digest within one step', async () => {
      const { start, texts, act } = probe();
      await start(0, { timers: true });
      assert.equal(await texts(0, act('immediates')), 'finished');
    });
  },
);
