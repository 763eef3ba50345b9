/** The sequence diagram of a report and its stop commands, in a real browser. */

import assert from 'node:assert/strict';
import { renderHtml } from '#reports/kit/html';
import { reportData } from '#reports/run/data';
import { messageReader } from '#reports/trace/message-events';
import { drawn, pagesInBrowser } from '../../reports/support/browser.ts';
import { syntheticRun } from '../../reports/support/synthetic.ts';

const markup = '</script><img src=x onerror=alert(1)>';
const command = "npx dissent replay 'a b.json'";

function report(): string {
  const run = syntheticRun({ verdict: 'violation' });
  const sent = (ms, label, latencyNs?, fields = {}) =>
    ({
      kind: 'message',
      timeNs: ms * 1e6,
      node: 'n3',
      to: 'n1',
      text: '',
      latencyNs,
      decoded: [{ label, fields }],
    }) as const;
  // Before the workload, so that no operations come between them.
  const list = [
    ...Array.from({ length: 20 }, (_, i) => sent(i - 900, 'Append', 1e6)),
    sent(-700, 'Vote'),
    sent(-600, 'Snapshot', 3e8),
    sent(-500, markup, 1e6, { [markup]: '\u202e\u001b[31m', long: 'W'.repeat(400) }),
  ].flatMap(messageReader());
  const crash = { node: 'n1', timeMs: -1, message: `/rustc/${'0'.repeat(150)}` };
  const data = reportData({
    ...run,
    test: { ...run.test, command, stopsWith: 'gdb', messageNotes: [markup] },
    results: {
      ...run.results,
      world: 'sim',
      evidence: { headline: '', steps: [], harm: { kind: 'other', crash, betweenMs: [0, 0] } },
    },
    events: { list, isPartial: false },
  });
  return renderHtml({ ...data, verdict: { ...data.verdict, sentence: crash.message } });
}

describe('the sequence diagram of a report', () => {
  const { open, complaints } = pagesInBrowser();
  afterEach(() => assert.deepEqual(complaints, []));

  it('draws arrows between the lifelines, marks their fates, and unfolds by keyboard', async () => {
    const page = await open(report());
    const rows = page.locator('.seq-of-message');
    assert.deepEqual(await rows.locator('.seq-badge').allTextContents(), [
      'lost',
      'delayed until -0.300 s',
      'arrives after 300 ms',
    ]);
    const middleOf = async (node) => {
      const { x, width } = await page.locator('.seq-head').getByText(node).boundingBox();
      return x + width / 2;
    };
    const arrow = await rows.first().locator('.seq-left').boundingBox();
    assert.ok(Math.abs(arrow.x - (await middleOf('n1'))) < 2);
    assert.ok(Math.abs(arrow.x + arrow.width - (await middleOf('n3'))) < 2);
    assert.ok((await rows.locator('.seq-arrow.seq-lost').boundingBox()).x > arrow.x + 10);
    await page.getByRole('button', { name: '19 heartbeats' }).press('Enter');
    assert.equal(await rows.count(), 24);
    assert.match(await page.innerText('summary:focus'), /^-0\.899 s/);
  });

  it('keeps decoded text as text, offers stop commands, and fits any width', async () => {
    const page = await open(report());
    await page.locator('.seq-of-message', { hasText: markup }).press('Enter');
    const text = await page.textContent('.seq-details > code');
    assert.ok(text.startsWith(`${markup} ${markup}=`));
    assert.doesNotMatch(text, /[\p{Cc}\u202e]/u);
    assert.equal(await page.textContent('#messages .warning'), markup);
    assert.equal(await page.locator('img').count(), 0);
    const stops = (within) => page.locator(`${within} .stops code`).allTextContents();
    const expected = [`${command} --gdb n3 --at -500`, `${command} --gdb n1 --at -499`];
    assert.deepEqual(await stops('#messages'), expected);
    await page.locator('.seq-details > button').click();
    await drawn(page);
    assert.deepEqual(await stops('.events'), expected);
    await page.locator('.event', { hasText: 'Snapshot' }).click();
    await page.keyboard.press('ArrowUp');
    assert.deepEqual(await stops('.events'), [`${command} --gdb n3 --at -700`]);
    for (const width of [1300, 400]) {
      await page.setViewportSize({ width, height: 800 });
      await drawn(page);
      assert.equal(await page.evaluate('document.documentElement.scrollWidth'), width);
    }
  });
});
