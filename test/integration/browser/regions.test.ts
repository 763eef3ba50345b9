import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compare } from '#src/index';
import { pagesInBrowser } from '../../reports/support/browser.ts';

describe('reports: regions and resources', () => {
  const pages = pagesInBrowser();
  const open = (file) => pages.open(readFileSync(file, 'utf8'));

  it('are shown for a comparison and its runs, with what was not measured', async () => {
    await using store = await mkdtempDisposable(join(tmpdir(), 'dissent-regions-'));
    const regions = { nodes: ['east', 'west'], rttMs: { east: { west: 40 } } };
    const test = { world: 'sim', nodes: 3, rate: 30, time: 4, regions };
    const { folder } = await compare(
      { systems: ['raft', 'paxos'], rounds: 1, seed: 1, ...test },
      { store: store.path },
    );
    const comparison = await open(join(folder, 'report.html'));
    assert.match(await comparison.innerText('#regions'), /west: write(\s+4\d(\.\d)? ms){2}/);
    assert.match(
      await comparison.innerText('#cost'),
      /bytes\/op, busiest node.*Not measured: CPU time/s,
    );
    const run = await open(globSync(join(folder, '*/**/report.html'))[0]);
    assert.match(await run.innerText('#regions'), /west: write\s+4\d(\.\d)? ms/);
    assert.match(
      await run.innerText('#resources'),
      /busiest node(\s+not measured){2}\s+\d+ B \(n\d\)/,
    );
    assert.deepEqual(pages.complaints, []);
  });
});
