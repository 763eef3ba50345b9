/** Searches of small programs, each in its own process. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { enterCommandScope } from '#packages/core/command-scope';
import { Host } from '#src/adapter/stepped/explorer/host';
import { steppedSystem } from '#src/adapter/stepped/system';
import { shrinkEpisode } from '#src/batch/hunt/shrink/episode';
import { drawTest } from '#src/batch/hunt/strategies';
import { addStepped } from '#src/systems/index';
import { setupWith } from './set-up.ts';

describe('a search of a program', () => {
  let folder = '';
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'dissent-search-'));
  });
  after(() => rmSync(folder, { recursive: true, force: true }));

  /** Returns the arguments that declare the program. */
  function adapterOf(source, stepped) {
    writeFileSync(join(folder, 'node.mjs'), source);
    return [{ name: 'small', stepped, electionTimeoutMs: 1000 }, join(folder, 'small.yaml')];
  }

  /** Of three episodes, only the first has a request. */
  async function suspicionsOf(adapter) {
    using _ = enterCommandScope();
    using host = new Host(steppedSystem(...adapter), setupWith(), undefined, []);
    const request = { do: 'invoke', id: 2, node: 'n1', op: { f: 'read', key: '0', value: null } };
    const wait = (id) => ({ do: 'time', id, ms: 100 });
    const tasks = [request, wait(2), wait(2)].map((action, seed) => ({
      seed,
      profile: 1,
      hasRules: false,
      actions: [wait(1), action, wait(3)],
    }));
    await host.abilities();
    return (await host.run(tasks)).map(({ suspect }) => suspect?.name);
  }

  it('suspects only the episode that has crashed a process of several clusters', async () => {
    const source = `import { createInterface } from 'node:readline';
      for await (const line of createInterface({ input: process.stdin })) {
        const inputs = JSON.parse(line);
        if (inputs.some(({ type }) => type === 'request')) process.exit(1);
        const asking = inputs.filter((one) => one.type === 'start' && 'cluster' in one);
        console.log(JSON.stringify(asking.map(({ node }) => ({ type: 'clusters', node }))));
      }`;
    const adapter = adapterOf(source, { command: [process.execPath, 'node.mjs'] });
    assert.deepEqual(await suspicionsOf(adapter), ['crash']);
  });

  it('suspects the episode in which a module has printed a fatal line', async () => {
    const source = `export default (inputs) => {
      if (inputs.some(({ type }) => type === 'request')) console.error('FATAL the log has a gap');
      return [];
    };`;
    const adapter = adapterOf(source, { module: './node.mjs' });
    assert.deepEqual(await suspicionsOf(adapter), ['fatal line', undefined, undefined]);
  });

  it('shrinks a failure to one kind of fault, although it needs both of its faults', async () => {
    const source = `export default (inputs) =>
      inputs.flatMap(({ type, node, records }) => {
        if (type !== 'start') return [];
        const isThird = records.length === 2;
        return isThird ? { type: 'panic', node, text: 'third start' } : { type: 'write', node, record: 1 };
      });`;
    using _ = enterCommandScope();
    const [adapter, file] = adapterOf(source, { module: './node.mjs' });
    addStepped(adapter, file, file);
    const drawn = drawTest({ system: 'small' }, 1);
    const faults = ['kill', 'power-loss'];
    const actions = faults.flatMap((kind, i) => [
      { do: 'inject', id: 2 * i + 1, fault: { kind, unsynced: 'lost' }, nodes: ['n1'] },
      { do: 'heal', id: 2 * i + 2, of: 2 * i + 1 },
    ]);
    let spec = { ...drawn, episode: { ...drawn.episode, faults, actions } };
    await shrinkEpisode({
      smallest: () => ({ spec, outcome: { history: [] } }),
      async fails(smaller) {
        spec = smaller;
        return true;
      },
      isOver: () => false,
    });
    const kinds = spec.episode.actions.flatMap(({ fault }) => fault?.kind ?? []);
    assert.deepEqual([kinds.length, new Set(kinds).size], [2, 1]);
  });
});
