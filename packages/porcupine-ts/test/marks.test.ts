/** Drawing primitives that all viewers share. */

import assert from 'node:assert/strict';
import { drawTicks, outline, pathOf, stripes } from '../src/visualize/marks.ts';

const bar = { x: 10, y: 20, width: 30, height: 16 };
const numbers = (path: string): number[] => (path.match(/-?[\d.]+/g) ?? []).map(Number);

describe('marks', () => {
  it('a bar has a right edge only where its end is known', () => {
    const right = (end: 'closed' | 'open'): boolean =>
      numbers(pathOf((pen) => outline(pen, bar, end))).includes(40);
    assert.equal(right('closed'), true);
    assert.equal(right('open'), false);
  });

  it('stripes stay inside the bar, however narrow it is', () => {
    for (const width of [1, 3, 30, 200]) {
      const at = numbers(pathOf((pen) => stripes(pen, { ...bar, width })));
      assert.ok(at.length > 0);
      for (const [i, value] of at.entries()) {
        const [low, high] = i % 2 === 0 ? [10, 10 + width] : [20, 36];
        assert.ok(value >= low && value <= high, `${value} at ${width}`);
      }
    }
  });

  it('labels of an axis stay between its ends', () => {
    const texts: (readonly [string, number])[] = [];
    const brush = {
      fillStyle: '',
      textAlign: '',
      textBaseline: '',
      fillRect: () => undefined,
      fillText: (text: string, x: number) => void texts.push([text, x]),
      measureText: () => ({ width: 40 }),
    };
    const ticks = [
      { x: 3, text: '0 s' },
      { x: 50, text: '1 s' },
      { x: 95, text: '2 s' },
      { x: 99, text: '' },
    ];
    drawTicks(brush, ticks, { top: 0, bottom: 10, left: 0, right: 100 }, { grid: 'a', muted: 'b' });
    assert.deepEqual(texts, [
      ['0 s', 20],
      ['1 s', 50],
      ['2 s', 80],
    ]);
  });
});
