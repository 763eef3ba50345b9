/** The adapter files in examples/systems, on real processes. */

import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { dissentInProcess } from '#test/support/command';
import { latest, processesWith, readJson, temporaryStore } from '../../../safety/support.ts';

const kv = 'examples/systems/kv.ts';
const kvYaml = 'examples/systems/kv.yaml';

describe('an adapter file', () => {
  const store = temporaryStore();
  // Inside the package, so that `dissent/system` resolves by self-reference.
  const folder = mkdtempSync(join('test', 'safety', '.own-system-'));
  after(() => {
    rmSync(folder, { recursive: true, force: true });
    store.remove();
  });
  const storeOf = (file: string): string => join(store.path, basename(file));
  const run = async (file: string, ...more: readonly string[]) => {
    const usual = ['--nodes', '3', '--clients', '4', '--rate', '30', '--seed', '1'];
    const ended = await dissentInProcess(['test', file, '--out', storeOf(file), ...usual, ...more]);
    return { exitCode: ended.exitCode, words: `${String(ended.stdout)}\n${String(ended.stderr)}` };
  };

  it('matches its listing in the manual', async () => {
    const page = ['write-a-system', 'clients']
      .map((name) => readFileSync(`docs/${name}.md`, 'utf8'))
      .join('');
    for (const file of [kv, kvYaml]) assert.ok(page.includes(readFileSync(file, 'utf8')), file);
  });

  it('is validated by `dissent adapter`, also in YAML', async () => {
    const { exitCode, stdout, stderr } = await dissentInProcess(['adapter', kvYaml, '--json']);
    assert.equal(exitCode, 0, String(stderr));
    const { checks, workloads } = JSON.parse(String(stdout)) as Record<string, readonly unknown[]>;
    assert.equal(checks?.length, 7);
    assert.ok(workloads?.includes('queue') && !workloads.includes('list-append'));
    const text = readFileSync(kvYaml, 'utf8')
      .replace(/^files: .*\n/m, '')
      .replaceAll('kv-server.js', `${process.cwd()}/examples/systems/kv-server.js`);
    const wrong = join(folder, 'wrong.yaml');
    writeFileSync(
      wrong,
      text.replace("'{value}'", `'"{value}"'`).replace(', no: 409', ', no: 408'),
    );
    const found = await dissentInProcess(['adapter', wrong, '--nodes', '1']);
    assert.equal(found.exitCode, 1, String(found.stdout));
    assert.match(String(found.stdout), /✗ reads return the values that were written/);
    assert.match(String(found.stdout), /✗ compare-and-set/);
  });

  it('is tested under faults, and can be analyzed and replayed', async () => {
    const schedule = join(folder, 'kill.json');
    writeFileSync(schedule, JSON.stringify([{ at: 2000, for: 500, fault: 'kill', target: 'n2' }]));
    const { exitCode, words } = await run(kv, '--time', '4', '--schedule', schedule);
    assert.equal(exitCode, 0, words);
    const out = storeOf(kv);
    const spec = readJson(latest(out), 'test.json') as Record<string, unknown>;
    assert.deepEqual([spec['system'], spec['systemFile']], ['kv', kv]);
    const trace = readFileSync(join(latest(out), 'nodes', 'n1', 'trace.jsonl'), 'utf8');
    assert.match(trace, /"ev":"becomeLeader"/);
    const again = await dissentInProcess(['analyze', latest(out)]);
    assert.equal(again.exitCode, 0, String(again.stderr));
    const replayed = await dissentInProcess(['replay', latest(out), '--out', out]);
    assert.match(String(replayed.stdout), /Same outcome/, String(replayed.stderr));
    assert.deepEqual(processesWith(out), []);
  });

  it('gives an inconclusive run if its nodes bypass the proxies', async () => {
    const text = readFileSync(kv, 'utf8')
      .replace("'kv-server.js'", `'${process.cwd()}/examples/systems/kv-server.js'`)
      .replace("name: 'kv',", "name: 'kv', setup: (at, all) => { everybody = all; },")
      .replace(
        'const system',
        `let everybody: readonly At[] = [];
const peersOf = (me: string) => Object.fromEntries(everybody.filter((at) => at.node !== me).map((at) => [at.node, at.listen.peer]));
const system`,
      )
      .replace('type System', 'type At, type System')
      .replace('Object.entries(peers)', 'Object.entries(peersOf(node))');
    const file = join(folder, 'around.ts');
    writeFileSync(file, text);
    const { exitCode, words } = await run(
      file,
      '--time',
      '5',
      '--nodes',
      '2',
      '--nemesis',
      'partition',
    );
    assert.equal(exitCode, 2, words);
    assert.match(
      words,
      /inconclusive: .*around\.ts: n\d is connected directly to port \d+ of n\d, which bypasses the proxies.*--network namespaces/,
    );
    // Bypassing the proxies is harmless without network faults.
    const withoutFaults = await run(file, '--time', '3', '--nodes', '2');
    assert.equal(withoutFaults.exitCode, 0, withoutFaults.words);
  });

  it('has its own errors reported as bad input, not as violations', async () => {
    const text = readFileSync(kv, 'utf8').replace(
      "'kv-server.js'",
      `'${process.cwd()}/examples/systems/kv-server.js'`,
    );
    const typo = join(folder, 'typo.ts');
    writeFileSync(
      typo,
      text.replace("(await send('GET', key)).value", "(await send('GET', key)).vlaue.x"),
    );
    const wrong = await run(typo, '--time', '3', '--nodes', '1');
    assert.equal(wrong.exitCode, 254, wrong.words);
    assert.match(wrong.words, /typo\.ts: read threw TypeError: .*undefined[\s\S]*typo\.ts:\d+/);
    const silent = join(folder, 'silent.ts');
    writeFileSync(
      silent,
      text.replace("'kv-server.js'", "'x'").replace("'node',", "'no-such-program',"),
    );
    const absent = await run(silent, '--time', '3');
    assert.equal(absent.exitCode, 254, absent.words);
    assert.match(absent.words, /no such program: no-such-program/);
  });
});
