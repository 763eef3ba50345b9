/** The code and the fields in the report of a repro, from a traced program to the browser. */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stallsLabel } from '#packages/core/stall-marks';
import { copyOf, withNeeded } from '#src/adapter/sdk/files';
import { explain, pageFrom } from '#src/batch/hunt/repro/explain';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { useWarmWorker } from '#test/support/warm-worker';
import { pagesInBrowser } from '../../reports/support/browser.ts';
import { useProjects } from '../sim-stepped/support.ts';

const markup = '</script><img src=x onerror=alert(1)>';
const faulty = `self.entry = self.io.name + "${markup}"`;
const node = `from dissent import Store, serve
class Node:
    def __init__(self, io, start):
        self.io, self.entry, self.store = io, None, Store()
        io.role("leader" if io.name == "n1" else "follower", 1)
    def request(self, request):
        self.store.apply(self.io, request)
    def tick(self):
        if self.entry is None:
            ${faulty}
            self.io.applied(1, self.entry)
serve(Node)
`;

describe('the report of a traced node', () => {
  useWarmWorker();
  const create = useProjects();
  const { open, complaints } = pagesInBrowser();
  afterEach(() => assert.deepEqual(complaints, []));

  async function report(name: string, stepped: string) {
    const { cwd } = create();
    for (const name of withNeeded('dissent.py')) writeFileSync(join(cwd, name), copyOf(name));
    writeFileSync(join(cwd, 'node.py'), node);
    writeFileSync(
      join(cwd, 'dissent.yaml'),
      `name: ${name}\nelectionTimeoutMs: 200\nstepped: { ${stepped} }`,
    );
    const system = await loadSystemFile(join(cwd, 'dissent.yaml'));
    const spec = buildSpec(
      { system, world: 'sim', nodes: 3, clients: 1, rate: 10, time: 0.3, nemesis: [] },
      1,
    );
    const sim = {
      ...spec.sim,
      stepLoop: {},
      stepMs: 20,
      followsEvents: true,
      shortFinalPhase: true,
    };
    const repro = {
      spec: { ...spec, sim },
      failure: { by: 'invariant', name: 'state-machine-safety' },
      operations: 3,
      origin: { seed: 1, faults: 0, operations: 3, tried: 0 },
    };
    const data = await explain(repro, '', true);
    const { html, evidence } = pageFrom({
      ...data,
      test: { ...data.test, more: { [stallsLabel]: markup } },
    });
    return { printed: evidence.join('\n'), page: await open(html) };
  }

  it('shows the code and the changed fields at the cursor, as text', async () => {
    const { printed, page } = await report('traced', 'command: python3 node.py');
    assert.match(printed, /entry None → .* at node\.py:10\n/);
    assert.equal(await page.innerText('dt:text-is("Stalls") + dd'), markup);
    await page.click('#evidence .step-change');
    assert.equal((await page.innerText('#source mark code')).trim(), faulty);
    assert.ok((await page.innerText('#changed-fields .changed ins')).includes(markup));
    await page.getByRole('button', { name: 'node.py:11', exact: true }).click();
    assert.match(await page.innerText('#source mark'), /applied/);
    await page.evaluate('location.hash = "at=0"');
    await page.waitForSelector('#changed-fields', { state: 'detached' });
  });

  it('has neither with `source: false`', async () => {
    const { printed, page } = await report('private', 'command: python3 node.py, source: false');
    assert.doesNotMatch(
      printed + (await page.textContent('main')),
      /node\.py:|No source|unchanged/,
    );
    assert.equal(await page.locator('#source').count(), 0);
  });

  it('says why a program has no source lines', async () => {
    const { printed, page } = await report(
      'untraced',
      'command: env -u DISSENT_TRACE python3 node.py',
    );
    for (const text of [printed, await page.innerText('#evidence')])
      assert.match(text, /No source lines: the program reported no trace; docs/);
  });
});
