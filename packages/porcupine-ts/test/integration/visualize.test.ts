import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import * as fc from 'fast-check';
import type { Browser, Page } from 'playwright-core';
import {
  type CasRegisterInput,
  casRegister,
  check,
  type Keyed,
  keyed,
  type Model,
  type Operation,
  type RegisterOutput,
  visualize,
} from '../../src/index.ts';
import { collect } from '../../src/visualize/collect.ts';
import { decode, encode } from '../../src/visualize/columns.ts';
import { layout, moments } from '../../src/visualize/viewer/layout.ts';
import * as built from '../../src/visualize/viewer-built.ts';
import { buildViewer } from '../../tools/build-viewer.ts';
import { closePages, drawn, patienceMs, sharedBrowser } from '../support/browser.ts';

type Op = Operation<Keyed<CasRegisterInput<unknown>>, RegisterOutput<unknown>>;

const model = keyed(casRegister<unknown>(0));
const attack = '</script><img src=x onerror="window.hacked=1"><!--\u2028\u202e';

const write = (client: string, key: string, value: unknown, call: number, end: number): Op => ({
  kind: 'completed',
  client,
  input: { key, input: { kind: 'write', value } },
  output: undefined,
  call,
  return: end,
});
const read = (client: string, key: string, value: unknown, call: number, end: number): Op => ({
  ...write(client, key, 0, call, end),
  kind: 'completed',
  input: { key, input: { kind: 'read' } },
  output: { kind: 'value', value },
  return: end,
});
const indeterminate = (client: string, key: string, value: unknown, call: number): Op => ({
  kind: 'unknown',
  client,
  input: { key, input: { kind: 'write', value } },
  call,
});

const good: readonly Op[] = [
  write('anna', 'good', 1, 0, 10),
  read('ben', 'good', 1, 5, 12),
  indeterminate('anna', 'good', 2, 14),
  read('ben', 'good', 2, 20, 25),
];
const stale: readonly Op[] = [
  write('anna', 'bad', 1, 1, 3),
  write('anna', 'bad', 2, 30, 33),
  read('ben', 'bad', 1, 40, 44),
];

/** A linearizable history of sequential writes, each read by another client. */
const long = (n: number, values = n): Op[] =>
  Array.from({ length: n }, (_, i) =>
    i % 2 === 0
      ? write(`p${i % 20}`, 'k', i % values, i * 10, i * 10 + 8)
      : read(`p${i % 20}`, 'k', (i - 1) % values, i * 10, i * 10 + 25),
  );

const anInterval = fc.record({
  client: fc.integer({ min: 0, max: 3 }),
  call: fc.integer({ min: 0, max: 30 }),
  length: fc.option(fc.integer({ min: 0, max: 12 })),
});

describe('visualize', () => {
  it('ships a viewer bundle that matches its source', () => {
    assert.deepEqual({ ...built }, buildViewer());
  });

  it('rejects the result of a different history', () => {
    const result = check(model, good);
    assert.throws(() => visualize(model, structuredClone(good), result), RangeError);
  });

  it('records the state after each step, and the illegal operation', () => {
    const history = [...good, ...stale];
    const page = collect(model, history, check(model, history, { exhaustive: true }), {});
    assert.deepEqual(
      page.parts.map(({ key, verdict }) => [key, verdict]),
      [
        ['bad', 'illegal'],
        ['good', 'ok'],
      ],
    );
    const [bad, ok] = page.parts;
    assert.deepEqual(
      bad?.refusals.map(({ state, isLegal }) => [page.texts[state], isLegal]),
      [['2', false]],
    );
    assert.deepEqual(
      ok?.orders[0]?.states.map((state) => page.texts[state]),
      ['1', '1', '2', '2'],
    );
    assert.equal(ok?.return[2], null);
  });

  it('marks each candidate for the next step as legal or illegal', () => {
    const history = [...stale, indeterminate('cleo', 'bad', 7, 35), read('dora', 'bad', 2, 41, 45)];
    const page = collect(model, history, check(model, history), {});
    const [part] = page.parts;
    assert.deepEqual(
      part?.orders[0]?.next.map(({ operation, isLegal }) => [
        page.texts[part.label[operation] ?? -1],
        isLegal,
      ]),
      [
        ['"bad": read → 1', false],
        ['"bad": write 7', true],
        ['"bad": read → 2', true],
      ],
    );
    const fine = collect(model, good, check(model, good), {});
    assert.deepEqual(fine.parts[0]?.orders[0]?.next, []);
  });

  it('supports undefined as a state', () => {
    const box: Model<string | undefined, string | undefined, undefined> = {
      init: () => undefined,
      step: (_, input) => input,
    };
    const history = ['a', undefined].map((input, call) => ({
      kind: 'completed' as const,
      input,
      output: undefined,
      call,
      return: call + 0.5,
    }));
    const page = collect(box, history, check(box, history), {});
    assert.deepEqual(
      page.parts[0]?.orders[0]?.states.map((state) => page.texts[state]),
      ['"a"', 'undefined'],
    );
  });

  it('truncates long states, and falls back to JSON without `describe`', () => {
    const log: Model<string, string, undefined> = { init: () => '', step: (all, one) => all + one };
    const history = Array.from({ length: 50 }, (_, i) => ({
      kind: 'completed' as const,
      input: `${i}`.padEnd(100, '.'),
      output: undefined,
      call: i,
      return: i + 0.5,
    }));
    const page = collect(log, history, check(log, history), {});
    assert.ok(page.texts.every((text) => text.length < 300));
    assert.ok(page.texts.some((text) => text.includes(' more … ')));
  });

  it("ends an annotation with `end: 'next'` at the next in its row, without shading", () => {
    const annotations = [
      { row: 'leaders', text: 'n2', start: 20, end: 'next' },
      { row: 'faults', text: 'cut', start: 5, end: Infinity },
      { row: 'leaders', text: 'n1', start: 2, end: 'next' },
      { row: 'faults', text: 'kill', start: 7 },
    ] as const;
    const clock = { unit: 's', of: (time: number) => time * 2 };
    const page = collect(model, good, check(model, good), { annotations, clock });
    assert.deepEqual(
      page.annotations.map(({ text, end, endedAt, isShaded }) => [text, end, endedAt, isShaded]),
      [
        ['n2', null, null, false],
        ['cut', null, null, true],
        ['n1', 20, 40, false],
        ['kill', 7, 14, true],
      ],
    );
  });

  it('reuses the lanes of indeterminate operations and retired clients', () => {
    const laid = (history: readonly Op[]) => {
      const [part] = collect(model, history, check(model, history), {}).parts;
      assert.ok(part !== undefined);
      return layout(part, 'order');
    };
    const retries = Array.from({ length: 300 }, (_, i) => indeterminate('anna', 'k', i, i * 10));
    const one = laid(retries);
    assert.equal(one.lanes.length, 1);
    assert.equal(one.barEnd[0], one.start[1]);
    assert.equal(one.barEnd[299], Infinity);
    assert.equal(one.end[0], Infinity);
    // Each client retires after one indeterminate operation, as in Jepsen.
    const retired = Array.from({ length: 300 }, (_, i) => indeterminate(`p${i}`, 'k', i, i * 10));
    assert.equal(laid(retired).lanes.length, 1);
    const crowd = retired.flatMap((op, i) => [
      op,
      read(`q${i % 30}`, 'k', i, i * 10 + 1, i * 10 + 400),
    ]);
    const { lanes, laneOf } = laid(crowd);
    assert.ok(lanes.length < 80, `${lanes.length} lanes`);
    assert.deepEqual(
      [...laneOf].filter((lane) => lanes[lane] === undefined),
      [],
    );
    // With few clients, each gets its own lane however idle it is.
    const few = Array.from({ length: 20 }, (_, i) => indeterminate(`p${i}`, 'k', i, i * 10));
    assert.equal(laid(few).lanes.length, 20);
  });

  it('puts the illegal operation at the top of many lanes, and then the rest of its conflict', () => {
    const history = Array.from({ length: 9 }, (_, i) => write(`p${i}`, 'k', i, i * 10, i * 10 + 5));
    history.push(read('reader', 'k', 7, 100, 105));
    const conflicts = [{ operations: [7, 8, 9], explanation: 'a stale read' }];
    const [part] = collect(model, history, check(model, history), { conflicts }).parts;
    assert.ok(part !== undefined);
    assert.deepEqual([...layout(part, 'order').laneOf], [3, 4, 5, 6, 7, 8, 9, 1, 2, 0]);
  });

  it('encodes numeric columns losslessly and compactly', async () => {
    const aNumber = fc.oneof(
      fc.integer({ min: -5, max: 5 }),
      fc.maxSafeInteger(),
      fc.double(),
      fc.integer({ min: 0, max: 10 ** 9 }).map((ns) => ns / 1e6),
      fc.constantFrom(2 ** 51, -(2 ** 51), 2 ** 51 - 1, -0, Infinity),
    );
    const aColumn = fc.oneof(
      fc.array(fc.option(fc.integer({ min: -(2 ** 50), max: 2 ** 50 })), { maxLength: 60 }),
      fc.array(fc.option(fc.nat(100_000).map((x) => x / 1000)), { maxLength: 60 }),
      fc.array(fc.option(aNumber), { maxLength: 20 }),
    );
    const roundTrip = fc.property(aColumn, (values) => {
      const column = encode(values);
      assert.deepEqual(decode(column), values);
    });
    await fc.assert(roundTrip, { numRuns: 2000 });
    const repeated = encode(Array.from({ length: 1000 }, (_, i) => 5e6 + (i >> 1)));
    assert.ok(JSON.stringify(repeated).length < 1100);
  });

  it('takes less than 15 bytes per operation if values repeat', () => {
    const history = long(20_000, 10);
    const clock = { unit: 'ms', of: (time: number) => time / 10 };
    const bytes = (all: readonly Op[]): number =>
      visualize(model, all, check(model, all), { clock }).length;
    assert.ok((bytes(history) - bytes([])) / history.length < 15);
  });

  it('places linearization points in order, each within its interval', async () => {
    const anything: Model<number, string, string> = { init: () => 0, step: () => 0 };
    const property = fc.property(fc.array(anInterval, { maxLength: 25 }), (intervals) => {
      const history = intervals.map(({ client, call, length }): Operation<string, string> => {
        const called = { client, input: 'x', call };
        return length === null
          ? { ...called, kind: 'unknown' }
          : { ...called, kind: 'completed', output: 'y', return: call + length };
      });
      // The bar of an indeterminate operation ends at the next operation in its lane.
      for (const part of collect(anything, history, check(anything, history), {}).parts) {
        const order = part.orders[0]?.operations ?? [];
        for (const axis of ['order', 'time'] as const) {
          const laid = layout(part, axis);
          const at = moments(order, laid);
          for (const [step, op] of order.entries()) {
            const moment = at[step] as number;
            assert.ok(moment >= (laid.start[op] as number) && moment <= (laid.end[op] as number));
            assert.ok(step === 0 || moment >= (at[step - 1] as number));
          }
          for (const { operations } of laid.lanes) {
            for (const [i, op] of operations.slice(1).entries()) {
              assert.ok((part.return[operations[i] as number] ?? 0) <= (part.call[op] as number));
            }
          }
        }
      }
    });
    await fc.assert(property, { numRuns: 300 });
  });
});

describe('the visualization in Chromium', () => {
  let folder = '';
  let browser: Browser | undefined;
  before(async function () {
    folder = mkdtempSync(join(tmpdir(), 'porcupine-ts-'));
    browser = await sharedBrowser(this);
  });
  after(async () => {
    await closePages();
    rmSync(folder, { recursive: true });
  });

  /** Opens the page from disk. Any console error or network request fails the test. */
  async function open(html: string, use: (page: Page) => Promise<void>): Promise<void> {
    const file = join(folder, 'page.html');
    writeFileSync(file, html);
    const context = await browser?.newContext({ viewport: { width: 1300, height: 900 } });
    assert.ok(context !== undefined);
    const page = await context.newPage();
    page.setDefaultTimeout(patienceMs);
    const complaints: string[] = [];
    page.on('console', (message) => complaints.push(message.text()));
    page.on('pageerror', (error) => complaints.push(error.message));
    page.on('request', (request) => {
      if (request.url().split('#')[0] !== pathToFileURL(file).href) complaints.push(request.url());
    });
    await page.goto(pathToFileURL(file).href);
    // The first selection is shown in a frame, which may come after the load event.
    await drawn(page);
    await use(page);
    assert.deepEqual(complaints, []);
    await context.close();
  }

  const of = (history: readonly Op[], more = {}): string =>
    visualize(model, history, check(model, history, { exhaustive: true }), more);
  /** Waits until the details pane shows this operation. */
  const selected = (page: Page, label: string) =>
    page.locator('.details h2', { hasText: label }).waitFor();

  it('opens at the blocked operation, and explains it', async () => {
    await open(of([...good, ...stale], { title: 'two keys' }), async (page) => {
      assert.match((await page.locator('h1').textContent()) ?? '', /Not linearizable two keys/);
      assert.match((await page.locator('.sentence').textContent()) ?? '', /^Key bad: .*held 2\.$/);
      await selected(page, 'read → 1');
      assert.match(
        (await page.locator('.details').textContent()) ?? '',
        /Cannot be linearized.*refuses/,
      );
      assert.equal(await page.locator('.row.blocked').count(), 1);
    });
  });

  it('lists the conflicting operations if they are known', async () => {
    const result = check(model, stale);
    const partitions = result.partitions.map((part) =>
      part.verdict === 'illegal' ? { ...part, conflict: stale.slice(1) } : part,
    );
    await open(visualize(model, stale, { ...result, partitions }), async (page) => {
      const items = page.locator('.conflict li');
      assert.deepEqual(await items.allTextContents(), [
        'write 2 by anna, 30 – 33',
        'read → 1 by ben, 40 – 44',
      ]);
      await items.first().locator('button').click();
      await selected(page, 'write 2');
    });
  });

  it('supports stepping, searching and zooming by keyboard', async () => {
    await open(of([...good, ...stale]), async (page) => {
      await page.selectOption('select', '1');
      await page.locator('.steps').focus();
      await page.keyboard.press('Home');
      await selected(page, 'write 1');
      await page.keyboard.press('ArrowRight');
      await page.keyboard.press('ArrowRight');
      await page.locator('.row.selected .after', { hasText: '→ 2' }).waitFor();
      await page.keyboard.press('/');
      await page.keyboard.type('read -> 2');
      await drawn(page);
      assert.equal(await page.locator('.count').textContent(), '1');
      await page.keyboard.press('Enter');
      await selected(page, 'read → 2');
      await page.keyboard.press('Escape');
      const before = await page.locator('.overview').screenshot();
      await page.keyboard.press('+');
      await page.keyboard.press('+');
      await drawn(page);
      assert.notDeepEqual(await page.locator('.overview').screenshot(), before);
      await page.keyboard.press('0');
      await drawn(page);
      assert.deepEqual(await page.locator('.overview').screenshot(), before);
    });
  });

  it('restores the key, operation and time range from its URL', async () => {
    await open(of([...good, ...stale]), async (page) => {
      await page.selectOption('select', '1');
      await page.locator('.steps').focus();
      await page.keyboard.press('Home');
      await page.keyboard.press('+');
      await selected(page, 'write 1');
      while (!/key=good&operation=\d+&from=/.test(page.url())) await page.waitForTimeout(20);
      const url = page.url();
      await page.goto('about:blank');
      await page.goto(url);
      await selected(page, 'write 1');
      assert.equal(await page.locator('select').inputValue(), '1');
      // The URL is regenerated from the current view.
      await page.evaluate("history.replaceState(null, '', '#')");
      await page.locator('h1').click();
      while (!page.url().includes('from=')) await page.waitForTimeout(20);
      assert.equal(page.url(), url);
    });
  });

  it('follows a link that is opened before the last change has reached the URL', async () => {
    await open(of([...good, ...stale]), async (page) => {
      // The page's timers wait until both the input and the navigation have happened.
      const seen = await page.evaluate(`(() => {
        const due = [];
        window.setTimeout = (run) => due.push(run);
        dispatchEvent(new Event('pointerup'));
        history.replaceState(null, '', '#key=good');
        for (const run of due) run();
        return [due.length, location.hash];
      })()`);
      assert.deepEqual(seen, [1, '#key=good']);
    });
  });

  it('updates its URL fragment inside an iframe without navigating away', async () => {
    const inner = of(stale).replaceAll('&', '&amp;').replaceAll('"', '&quot;');
    const html = `<!doctype html><iframe width="1200" height="800" srcdoc="${inner}"></iframe>`;
    await open(html, async (page) => {
      await page.frameLocator('iframe').locator('h1').click();
      while (!page.frames().some((frame) => frame.url().includes('#'))) {
        await page.waitForTimeout(20);
      }
    });
  });

  it('fits a phone', async () => {
    await open(of([...good, ...stale]), async (page) => {
      await page.setViewportSize({ width: 390, height: 800 });
      const wide = await page.evaluate<number>('document.documentElement.scrollWidth');
      assert.ok(wide <= 390, `${wide} px wide`);
    });
  });

  it('scrolls annotation rows that do not fit', async () => {
    const annotations = Array.from({ length: 30 }, (_, i) => ({
      row: `row ${i}`,
      text: `note ${i}`,
      start: i,
      end: i + 5,
    }));
    await open(of([...good, ...stale], { annotations }), async (page) => {
      const drawing = page.locator('.drawing');
      const tip = page.locator('.tip');
      const point = async (): Promise<string | null> => {
        const box = await drawing.boundingBox();
        assert.ok(box !== null);
        await page.mouse.move(box.x + 20, box.y + 10);
        // The view starts at the first call, so scan the row for its annotation.
        for (let x = 115; x < box.width; x += 4) {
          await page.mouse.move(box.x + x, box.y + 10);
          if (await tip.isVisible()) return tip.textContent();
        }
        return null;
      };
      await page.keyboard.press('0');
      await drawn(page);
      assert.equal(await point(), 'row 0: note 0');
      for (let i = 0; i < 5; i += 1) await page.keyboard.press(']');
      await drawn(page);
      assert.equal(await point(), 'row 5: note 5');
      await drawing.hover({ position: { x: 300, y: 20 } });
      await page.mouse.wheel(0, 10_000);
      // Wheel events are handled asynchronously, so poll.
      while ((await point()) !== 'row 22: note 22') await drawn(page);
    });
  });

  it('escapes strings from the history', async () => {
    const history = [write(attack, attack, attack, 0, 1), read(attack, attack, 'b', 2, 3)];
    const annotations = [{ row: attack, text: attack, start: 0, end: 2 }];
    await open(of(history, { title: attack, annotations }), async (page) => {
      assert.equal(await page.locator('img').count(), 0);
      assert.equal(await page.evaluate(() => Reflect.get(globalThis, 'hacked')), undefined);
      assert.match((await page.locator('h1').textContent()) ?? '', /<img src=x/);
    });
  });

  it('opens, searches and redraws 100 000 operations', async () => {
    const history = long(100_000);
    await open(
      of(history, { annotations: [{ row: 'faults', text: 'cut', start: 50 }] }),
      async (page) => {
        await page.keyboard.press('End');
        await page.locator('.row.selected').waitFor();
        assert.ok((await page.locator('.row').count()) < 100);
        await page.keyboard.press('/');
        await page.keyboard.type('99998');
        await drawn(page);
        assert.equal(await page.locator('.count').textContent(), '2');
        await page.keyboard.press('Escape');
        for (const key of ['0', '+', '-', 'ArrowLeft']) await page.keyboard.press(key);
      },
    );
  });

  it('shows a message for an empty history', async () => {
    await open(of([]), async (page) => {
      assert.match((await page.locator('main').textContent()) ?? '', /no operations/);
    });
  });
});
