import assert from 'node:assert/strict';
import fc from 'fast-check';
import { ProgramFeatures } from '#src/run/programs/features';

function featuresOf(lines: string[]) {
  const features = new ProgramFeatures({ isUp: () => true, isOpen: () => true });
  for (const [ms, text] of lines.entries()) features.add({ node: 'n1', source: 'log', text }, ms);
  return features.found;
}

describe("the coverage features of a program's log", () => {
  it('mask numbers and IDs, and include the state and the preceding line as context', () => {
    const found = featuresOf(['n1 leads term 4', 'vote 9f-c2', 'n3 leads term 17', 'vote 1']);
    assert.deepEqual(
      found.map(({ label, context, ms }) => [label, context !== 0, ms]),
      [
        ['log # leads term #', false, 0],
        ...Array(3).fill(['log # leads term #', true, 0]),
        ['log vote #', false, 1],
        ...Array(4).fill(['log vote #', true, 1]),
        ['log # leads term #', true, 2],
      ],
    );
  });

  it('have a trigger that matches their line, whatever is in it', () => {
    const line = fc.string({
      unit: fc.constantFrom(...'a1 -#.*\\([$é'.split('')),
      maxLength: 600,
      size: 'max',
    });
    fc.assert(
      fc.property(line, (text) =>
        featuresOf([text]).every(({ on }) => new RegExp(on.log).test(text)),
      ),
    );
  });

  it('are limited for a program whose lines all differ', () => {
    const lines = Array.from({ length: 5000 }, (_, i) =>
      i.toString(2).replace(/./g, (bit) => 'ab'[bit]),
    );
    assert.equal(featuresOf(lines).filter(({ context }) => context === 0).length, 300);
  });
});
