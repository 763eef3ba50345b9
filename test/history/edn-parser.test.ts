import assert from 'node:assert/strict';
import { parseEDNString, toEDNString } from 'edn-data';
import * as fc from 'fast-check';
import {
  type Edn,
  EdnError,
  EdnMap,
  EdnParser,
  EdnTagged,
} from '#packages/porcupine-ts/src/history/edn-parser';
import { plain } from '#packages/porcupine-ts/src/history/edn-values';
import { anyCodePoint } from '#test/support/unicode';

/** Parses a string that must contain exactly one value. */
function parse(text: string): Edn {
  const parser = new EdnParser(text);
  const value = parser.value();
  const after = parser.next();
  if (after !== undefined) throw new EdnError('something more', after);
  return value;
}

const keyword = fc.stringMatching(/^[a-z][a-z0-9-]{0,6}$/).map((key) => ({ key }));
const scalar = fc.oneof(
  fc.constantFrom(null, true, false),
  fc.maxSafeInteger(),
  fc.double({ noNaN: true, noDefaultInfinity: true }).map((x) => x + 0),
  fc.string({ unit: anyCodePoint, maxLength: 10 }),
  keyword,
);
const { value: anyEdn } = fc.letrec<{ value: unknown; leaf: unknown }>((tie) => ({
  leaf: scalar,
  value: fc.oneof(
    { maxDepth: 3, withCrossShrink: true },
    tie('leaf'),
    fc.array(tie('value'), { maxLength: 4 }),
    fc.array(tie('value'), { maxLength: 4 }).map((list) => ({ list })),
    fc
      .uniqueArray(fc.tuple(keyword, tie('value')), { selector: ([{ key }]) => key, maxLength: 4 })
      .map((map) => ({ map })),
  ),
}));

describe('EDN', () => {
  it('agrees with edn-data on values that edn-data serialized', async () => {
    await fc.assert(
      fc.property(anyEdn, (value) => {
        const text = toEDNString(value as Parameters<typeof toEDNString>[0]);
        const theirs = parseEDNString(text, {
          mapAs: 'object',
          listAs: 'array',
          keywordAs: 'string',
        });
        assert.deepEqual(JSON.stringify(plain(parse(text))), JSON.stringify(theirs));
      }),
    );
  });

  it('parses equal sets identically in any element order', async () => {
    const printed = fc
      .uniqueArray(anyEdn.map((value) => toEDNString(value as Parameters<typeof toEDNString>[0])))
      .chain((items) =>
        fc.tuple(fc.constant(items), fc.shuffledSubarray(items, { minLength: items.length })),
      );
    await fc.assert(
      fc.property(printed, ([items, shuffled]) => {
        const [one, other] = [items, shuffled].map((all) => plain(parse(`[#{${all.join(' ')}}]`)));
        assert.deepEqual(one, other);
        assert.equal((one as readonly (readonly unknown[])[])[0]?.length, items.length);
      }),
    );
    assert.deepEqual(plain(parse('#{10 9 :b}')), ['b', 10, 9]);
    assert.deepEqual(plain(parse('#{10 9}')), [9, 10]);
  });

  it('reads every kind of value', () => {
    const cases: readonly (readonly [string, unknown])[] = [
      ['nil', null],
      [' ,true', true],
      ['-17', -17],
      ['+5', 5],
      ['3N', 3],
      ['2.5e3', 2500],
      ['1.5M', 1.5],
      ['9007199254740993', '9007199254740993'],
      [':a.b/c', 'a.b/c'],
      ['sym-bol', 'sym-bol'],
      ['"a\\"b\\n\\u0041"', 'a"b\nA'],
      ['\\a', 'a'],
      ['\\newline', '\n'],
      ['[1 \\] 2]', [1, ']', 2]],
      ['\\"', '"'],
      ['(1 [2] #{3})', [1, [2], [3]]],
      ['{:a {:b nil}}', { a: { b: null } }],
      ['{1 2}', { '1': 2 }],
      [
        '{1 2 "1" 3}',
        [
          ['1', 3],
          [1, 2],
        ],
      ],
      ['#inst "2020-01-01"', '2020-01-01'],
      ['#_ 7 #_ #_ 1 2 [1 #_ 2]', [1]],
      ['; a comment ]\n1 ; and another', 1],
      ['##Inf', Number.POSITIVE_INFINITY],
      ['[1/3 -2/3 +1/2]', ['1/3', '-2/3', '1/2']],
      ['^{:line 3} ^:private [^String "a"]', ['a']],
      [
        '#:conf{:size 3, :other/mode 1, :_/bare 2, 7 8}',
        { 'conf/size': 3, 'other/mode': 1, bare: 2, 7: 8 },
      ],
      ['#"n[12]\\.example \\" x"', 'n[12]\\.example \\" x'],
      ['#object[java.util.Foo$Bar 0x1f "Foo: [1"]', ['java.util.Foo$Bar', 31, 'Foo: [1']],
      ['[#<Atom@1: #<Agent@2: 3>> 4]', ['#<Atom@1: #<Agent@2: 3>>', 4]],
      ['#uuid "1-2"', '1-2'],
      ["#'user/x", 'user/x'],
      ['"\\\\" ', '\\'],
      ['"\\101\\u0042"', 'AB'],
    ];
    for (const [text, value] of cases) assert.deepEqual(plain(parse(text)), value, text);
    assert.deepEqual(parse('#a/b {:x 1}'), new EdnTagged('a/b', new EdnMap([['x', 1]])));
  });

  it('rejects malformed input with its offset', () => {
    const cases: readonly (readonly [string, RegExp, number])[] = [
      ['[1 {:a 1 :b}]', /no value/, 3],
      ['[1 2}', /unexpected \}/, 4],
      ['[1 2', /\[ is never closed/, 0],
      ['"abc', /string is never closed/, 0],
      ['12ab', /not a value: 12ab/, 0],
      ['[1/]', /not a value/, 1],
      ['"\\q"', /unknown escape/, 0],
      ['\\nothing', /unknown character/, 0],
      ['##Nope', /unknown number/, 0],
      ['#1x', /unknown notation/, 0],
      ['#:a 7', /no map after #:a/, 5],
      ['#<Atom@1: #<Agent@2: 3>', /#< is never closed/, 0],
      ['1 2', /something more/, 2],
      ['', /ends too early/, 0],
      ['#_', /nothing after/, 0],
      ['['.repeat(1000), /nested deeper/, 200],
      ['#_'.repeat(100_000), /nested deeper/, 400],
    ];
    for (const [text, message, at] of cases) {
      assert.throws(
        () => parse(text),
        (error: unknown) => {
          assert.ok(error instanceof EdnError, `${text}: ${String(error)}`);
          assert.match(error.message, message, text);
          assert.equal(error.at, at, text.slice(0, 20));
          return true;
        },
      );
    }
  });
});
