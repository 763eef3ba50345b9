/** Every command reports a failure with the headline of its run, in every format. */

import assert from 'node:assert/strict';
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { pagesInBrowser } from '../../reports/support/browser.ts';

/**
 * The tutorial's store, changed to send its peers empty messages. It replicates nothing, so every
 * run fails, whatever its faults.
 */
const server = readFileSync('examples/tutorial/notes.mjs', 'utf8').replace(
  'JSON.stringify(question)',
  "'{}'",
);

const adapter = `name: notes
command: node notes.mjs --name={node} --port={client.port} --peer-port={peer.port} {peers}
peers: --peer={node}={host}:{port}
client:
  read: { GET: '/kv/{key}', missing: 404 }
  write: { PUT: '/kv/{key}', body: '{value}' }
`;

/** All clients share one key. */
const manyReads = '{"activeKeys":1,"operationsPerKey":600,"readShare":0.8}';

describe('the headline of a failure @nightly', () => {
  const pages = pagesInBrowser();
  let store = '';
  beforeEach(() => {
    store = mkdtempSync(join(tmpdir(), 'dissent-headlines-'));
    writeFileSync(join(store, 'notes.yaml'), adapter);
    writeFileSync(join(store, 'notes.mjs'), server);
  });
  afterEach(() => rmSync(store, { recursive: true, force: true }));

  /** Returns the output and the JSON result. */
  async function dissent(command: string) {
    const args = ['bin/dissent.js', ...command.split(' '), '--out', store, '--json'];
    const { stdout, stderr, exitCode } = await execa(process.execPath, args, { reject: false });
    assert.equal(exitCode, 1, stderr);
    return { output: stderr, result: JSON.parse(stdout) };
  }

  async function assertIn(headline: string, output: string, files: readonly string[]) {
    assert.match(headline, /^(Lost write|Divergent replicas|Stale replica|Not linearizable): /);
    assert.ok(output.includes(headline), `${headline} is not in\n${output}`);
    for (const file of files) {
      const content = readFileSync(file, 'utf8');
      const text = file.endsWith('.html')
        ? await (await pages.open(content)).textContent('main')
        : content.replaceAll('\\', '');
      assert.ok(text.includes(headline), `${headline} is not in ${file}`);
    }
  }

  const reportsIn = (folder: string) =>
    ['report.html', 'summary.md', 'junit.xml'].map((name) => join(folder, name));
  const headlineIn = (folder: string): string =>
    JSON.parse(readFileSync(join(folder, 'results.json'), 'utf8')).evidence.headline;

  for (const world of ['sim', 'real']) {
    const subject = () =>
      `${join(store, 'notes.yaml')} --world ${world} --workload register --workload-options ${manyReads}`;

    it(`is the same in a hunt, its page and its replay (${world})`, async () => {
      const once = world === 'real' ? '--runs-per-candidate 1 --workers 1' : '--workers 1';
      const hunted = await dissent(
        `hunt ${subject()} --nodes 3 --nemesis pause --runs 3 --time-budget 600 --shrink-budget 1 ${once}`,
      );
      const [{ headline, page, repro }] = hunted.result.failures;
      const kept = globSync(join(store, 'runs', '*', '2*'));
      assert.equal(kept.length, world === 'real' ? 1 : 0);
      await assertIn(headline, hunted.output, [page, ...kept.flatMap(reportsIn)]);
      const { output, result } = await dissent(
        `replay ${repro}${world === 'real' ? ' --attempts 2' : ''}`,
      );
      await assertIn(
        result.evidence.headline,
        output,
        reportsIn(/^its run folder: (.*)/m.exec(output)[1]),
      );
      if (world === 'sim') assert.equal(result.evidence.headline, headline);
    });

    it(`is the same in a campaign and in its failed run (${world})`, async () => {
      // A campaign always runs its first job, however short its budget.
      const { output } = await dissent(`chaos ${subject()} --groups processes --minutes 0.01`);
      const [file] = globSync(join(store, 'chaos', '2*', 'campaign.json'));
      const { runs, hunts } = JSON.parse(readFileSync(file, 'utf8'));
      const [{ headline, folder, repro }] = world === 'real' ? runs : hunts[0].result.failures;
      const campaign = dirname(file);
      const own =
        world === 'real'
          ? reportsIn(join(campaign, folder))
          : [join(campaign, repro.replace('.repro.json', '.html'))];
      await assertIn(headline, output, [
        join(campaign, 'report.html'),
        join(campaign, 'summary.md'),
        ...own,
      ]);
      if (world === 'real') assert.equal(headline, headlineIn(join(campaign, folder)));
    });
  }
});
