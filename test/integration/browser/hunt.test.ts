import assert from 'node:assert/strict';
import { renderHunt } from '#reports/hunt/html';
import { noCounts, resultOf } from '#src/batch/formats/hunt-result';
import { pagesInBrowser } from '../../reports/support/browser.ts';

const signature = 'crash: <img src=x> in the log';
const line = { workload: 'register', nodes: 3, options: [], operations: 90, triggered: 1 };
const failure = {
  seed: 2,
  by: 'crash',
  invariant: '',
  explanation: 'n1 exited',
  faults: 1,
  operations: 2,
};

const result = resultOf(
  { system: 'kv', world: 'real' },
  {
    ...noCounts,
    runs: 2,
    tested: { faults: { kill: 2, partition: 0 }, workloads: { register: 2, bank: 0, lock: 0 } },
    crashPoints: [{ name: 'rename of snap', seen: 4, faults: ['kill', 'disk'], covered: ['kill'] }],
    source: {
      notes: [],
      files: [
        {
          path: '<b>.rs',
          hash: '',
          reached: [1],
          unreached: [4, 6],
          functions: [{ name: 'Log<img>::cut', line: 4, isReached: false }],
        },
      ],
    },
    signatures: [
      { signature: 'liveness: nodes-end-alike', known: 'known.txt:3', tests: 1, seeds: [1] },
      { signature, tests: 1, seeds: [2] },
    ],
    failures: [
      { ...failure, signatures: [signature], repro: 'kv-2.repro.json', page: 'kv 2.html' },
    ],
    seeds: [
      { ...line, seed: 1, verdict: 'known', faults: { kill: 3 } },
      { ...line, seed: 2, verdict: 'failed', detail: signature, faults: { kill: 1 } },
    ],
  },
  { seconds: 60, interrupted: false },
);

describe('reports: hunt', () => {
  const { complaints, open } = pagesInBrowser();

  it('leaves the evidence of several failures to their own reports', async () => {
    const one = { ...result.failures[0], explanation: 'n1 exited\nits stack' };
    const failures = [one, { ...one, page: undefined }];
    const page = await open(renderHunt({ ...result, failures }, String));
    await page.locator('#seeds').waitFor();
    const [linked, unlinked] = await page.locator('#failures .card').allTextContents();
    assert.match(linked, /n1 exited(?!.*its stack)/s);
    assert.match(unlinked, /its stack/);
  });

  it('shows the code in a remedy as code, and leaves long lists to their tables', async () => {
    const crashPoints = Array.from({ length: 40 }, (_, i) => ({
      name: `write of file ${i}`,
      seen: 1,
      faults: ['kill'],
      covered: [],
    }));
    const omittedFaults = { clock: 'add `<b>clock</b>` to the adapter' };
    const page = await open(renderHunt({ ...result, crashPoints, omittedFaults }, String));
    await page.locator('#seeds').waitFor();
    assert.deepEqual(await page.locator('#untested code').allTextContents(), ['<b>clock</b>']);
    assert.match(await page.locator('#untested').textContent(), /file 0 .*, and 3\d more/);
    assert.equal(await page.locator('#crash-points tbody tr').count(), 40);
  });

  it('shows the signatures, what was not tested, and every seed', async () => {
    const page = await open(renderHunt(result, (path) => `../../${path}`));
    const texts = (selector) => page.locator(selector).allTextContents();
    await page.locator('#seeds').waitFor();
    assert.match(await page.locator('h1').innerText(), /^Failure found.*1 new failure$/s);
    assert.deepEqual(await texts('.figure b'), ['1 of 2', '1 of 3', '1 of 2']);
    assert.deepEqual(await texts('.values .look-unsure'), ['partition', 'bank', 'lock', 'disk']);
    assert.deepEqual(await texts('#signatures td:nth-child(2)'), ['new', 'known: known.txt:3']);
    assert.deepEqual(await texts('#seeds td:nth-child(2)'), [
      'known failure',
      `failed${signature}`,
    ]);
    assert.equal(await page.locator('.card a').getAttribute('href'), './../../kv%202.html');
    assert.deepEqual(await texts('#source td'), ['<b>.rs', '1 of 3', '4-6']);
    assert.deepEqual(await texts('#functions td'), ['Log<img>::cut', '<b>.rs:4']);
    await page.setViewportSize({ width: 390, height: 800 });
    assert.ok(await page.evaluate('document.documentElement.scrollWidth <= 390'));
    assert.deepEqual(complaints, []);
  });
});
