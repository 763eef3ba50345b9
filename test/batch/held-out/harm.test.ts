/** Shows the harm of each held-out bug. Do not read this file while you work on hunts. */

import assert from 'node:assert/strict';
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { catalogue, writeProject } from '../../../bench/catalogue/all.ts';
import type { Variant } from '../../../bench/catalogue/bug.ts';
import { ScriptedCluster } from './scripted-cluster.ts';

interface Harm extends Record<Variant, unknown> {
  readonly size?: number;
  script(c: ScriptedCluster): Promise<unknown>;
}

/** Afterwards n1 leads, and all nodes have applied the writes. */
async function begin(c: ScriptedCluster, writes = 1): Promise<void> {
  await c.run(20);
  for (let i = 0; i < writes; i++) await c.write('n1', 'old');
  await c.run(6);
}

const harms: Record<string, Harm> = {
  'held-01': {
    async script(c) {
      await c.timeOut('n1');
      await c.timeOut('n2');
      await c.pass('n1', 'n3', 'n1');
      // The first entry is lost, so n3 learns of its leader while its log is no better than n2's.
      c.take('n1', 'n3');
      await c.timeOut('n1');
      await c.pass('n1', 'n3');
      await c.settle(['n2', 'n3']);
      return c.leadersOf(1);
    },
    bug: ['n1', 'n2'],
    twin: ['n1'],
  },
  'held-02': {
    async script(c) {
      await begin(c);
      await c.run(15, ['n1', 'n3']);
      await c.timeOut('n2');
      await c.start(['n3']);
      await c.settle(['n2', 'n3']);
      const write = await c.write('n2', 'new');
      await c.settle(['n2', 'n3']);
      return [c.outcome('n2', write), await c.value(['n1'])];
    },
    bug: ['ok', 'old'],
    twin: ['no response', 'old'],
  },
  'held-03': {
    async script(c) {
      await begin(c);
      await c.read('n2');
      await c.tick('n2', 5);
      const [first, retry] = c.take('n2', 'n1');
      await c.give(first);
      await c.pass('n1', 'n3');
      const acknowledgements = c.take('n3', 'n1');
      await c.settle(['n1', 'n2']);
      await c.run(20, ['n2', 'n3']);
      const write = await c.write('n2', 'new');
      await c.settle(['n2', 'n3']);
      const read = await c.read('n1');
      await c.settle(['n1']);
      await c.give(retry, ...acknowledgements);
      await c.settle(['n1']);
      return [c.outcome('n2', write), c.outcome('n1', read)];
    },
    bug: ['ok', 'old'],
    twin: ['ok', 'no response'],
  },
  'held-04': {
    async script(c) {
      await begin(c);
      const write = await c.write('n1', 'new');
      await c.run(20, ['n2', 'n3']);
      await c.run(10);
      return [c.outcome('n1', write), await c.value()];
    },
    bug: ['ok', 'old'],
    twin: ['no response', 'old'],
  },
  'held-05': {
    async script(c) {
      await begin(c, 3);
      await c.write('n1', 'old');
      const write = await c.write('n1', 'new');
      const [fifth, sixth] = c.take('n1', 'n3');
      await c.give(sixth, c.take('n1', 'n2')[0]);
      // The leader commits and compacts the fifth entry, and then gets n3's rejection.
      await c.pass('n2', 'n1');
      await c.pass('n3', 'n1');
      const snapshot = c.take('n1', 'n3');
      await c.give(fifth, sixth);
      await c.pass('n3', 'n1');
      await c.give(...snapshot);
      await c.run(40, ['n2', 'n3']);
      return [c.outcome('n1', write), await c.value(['n2', 'n3'])];
    },
    bug: ['ok', 'old'],
    twin: ['ok', 'new'],
  },
  'held-06': {
    async script(c) {
      await begin(c, 4);
      await c.start(['n1']);
      await c.run(200);
      return c.value();
    },
    bug: 'no response',
    twin: 'old',
  },
  'held-07': {
    size: 4,
    async script(c) {
      await begin(c);
      await c.request('n1', { f: 'remove-member', node: 'n1' });
      await c.pass('n1', 'n3');
      const write = await c.write('n1', 'new');
      await c.pass('n1', 'n2');
      await c.give(...c.take('n2', 'n1').slice(-1));
      await c.run(40, ['n3', 'n4']);
      return [c.outcome('n1', write), await c.value(['n3', 'n4'])];
    },
    bug: ['ok', 'old'],
    twin: ['no response', 'old'],
  },
  'held-08': {
    async script(c) {
      await c.run(14);
      await c.timeOut('n1');
      await c.pass('n1', 'n3');
      const preVote = c.take('n3', 'n1');
      await c.pass('n1', 'n2', 'n1');
      await c.timeOut('n3');
      await c.settle(['n2', 'n3']);
      await c.give(...preVote);
      return c.leadersOf(1);
    },
    bug: ['n1', 'n3'],
    twin: ['n3'],
  },
  'held-09': {
    async script(c) {
      await begin(c);
      await c.write('n1', 'new');
      await c.run(30, ['n1']);
      await c.tick('n3', 10);
      await c.timeOut('n2');
      await c.pass('n2', 'n3', 'n2');
      // Now n1 has the longer log, and n2 the higher term. They are a majority.
      c.network = [];
      await c.run(200, ['n1', 'n2']);
      return c.value(['n1', 'n2']);
    },
    bug: 'no response',
    twin: 'new',
  },
  'held-10': {
    size: 5,
    async script(c) {
      const exchange = async (...replicas: string[]): Promise<void> => {
        const questions = replicas.flatMap((replica) => c.take('n1', replica));
        c.network = [];
        await c.give(...questions);
        await c.give(...replicas.flatMap((replica) => c.take(replica, 'n1')));
      };
      await c.write('n1', 'old');
      await c.settle();
      const write = await c.write('n1', 'new');
      for (const _phase of ['prepare', 'query', 'accept']) await exchange('n1', 'n2', 'n3');
      // Only n1 learns the decision, and the repair of the next read reaches only n2.
      await exchange('n1');
      const read = await c.read('n1');
      await exchange('n1', 'n2', 'n3');
      await exchange('n2');
      await exchange('n3', 'n4', 'n5');
      await c.run(20);
      return [c.outcome('n1', write), c.outcome('n1', read)];
    },
    bug: ['ok', 'old'],
    twin: ['ok', 'new'],
  },
};

async function observed(name: string, variant: Variant, harm: Harm): Promise<unknown> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'dissent-held-out-'));
  const { adapter } = writeProject(name, folder.path, variant);
  const [, file] = /module: (\S+)/.exec(readFileSync(adapter, 'utf8')) ?? [];
  const program = await import(pathToFileURL(join(folder.path, file)).href);
  const cluster = new ScriptedCluster(program.default, harm.size ?? 3);
  const { random } = Math;
  // With equal timeouts, the order of the ticks decides who campaigns.
  Math.random = () => 0.5;
  try {
    await cluster.start();
    return await harm.script(cluster);
  } finally {
    Math.random = random;
  }
}

describe('the held-out bugs', () => {
  for (const { name } of catalogue.filter(({ part }) => part === 'held-out'))
    it(`${name} does harm, and its twin does not`, async () => {
      const harm = harms[name];
      assert.notDeepEqual(harm.bug, harm.twin);
      assert.deepEqual(await observed(name, 'bug', harm), harm.bug);
      assert.deepEqual(await observed(name, 'twin', harm), harm.twin);
    });
});
