import * as fc from 'fast-check';

const firstSurrogate = 0xd800;
const surrogates = 0x800;

/**
 * Generates the same strings as fast-check's `unit: 'binary'`, which builds and keeps a map of a
 * million code points.
 */
export const anyCodePoint = fc.nat({ max: 0x10ffff - surrogates }).map(
  (index) => String.fromCodePoint(index < firstSurrogate ? index : index + surrogates),
  // With an inverse, fast-check also tries strings such as `__proto__`.
  (text) => {
    const point = String(text).codePointAt(0) ?? 0;
    if (text !== String.fromCodePoint(point)) throw new Error('not one code point');
    return point < firstSurrogate ? point : point - surrogates;
  },
);
