/** The cache of compiled files never changes what is compiled. */

import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire, enableCompileCache } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { transformCached } from '#src/sim/runtime/loader/transform-cache';

describe('the cache of compiled files', () => {
  let folder = '';
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'dissent-transforms-'));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  const compile = (source: string, options = {}) =>
    transformCached(join(folder, 'node_modules/a/index.js'), source, options).code;

  it('reuses an entry only for the same source and options, and replaces a corrupt one', () => {
    assert.equal(compile('a(1 )'), 'a(1);\n');
    const cache = join(folder, 'node_modules/.cache/dissent');
    const entry = join(cache, readdirSync(cache)[0]);
    writeFileSync(
      entry,
      JSON.stringify({ ...JSON.parse(readFileSync(entry, 'utf8')), code: 'cached' }),
    );
    assert.equal(compile('a(1 )'), 'cached');
    assert.equal(compile('a(2 )'), 'a(2);\n');
    assert.equal(compile('a(1 )', { define: { a: 'b' } }), 'b(1);\n');
    writeFileSync(entry, '{"code');
    assert.equal(compile('a(1 )'), 'a(1);\n');
  });

  it("follows each edit of the program's own file", () => {
    for (const value of [1, 2, 2, 1])
      assert.equal(
        transformCached(join(folder, 'a.js'), `a(${value} )`, {}).code,
        `a(${value});\n`,
      );
  });

  it('needs esbuild only once for both attempts at top-level await', () => {
    enableCompileCache();
    const attempt = (text) => transformCached(join(folder, 'a.js'), text, { format: 'cjs' });
    const attemptBoth = () => {
      assert.throws(() => attempt('await a()'), /Top-level await/);
      assert.equal(attempt('a( )').code, 'a();\n');
    };
    attemptBoth();
    const require = createRequire(import.meta.url);
    const esbuild = require.cache[require.resolve('esbuild')];
    const { exports } = esbuild;
    esbuild.exports = {};
    try {
      attemptBoth();
    } finally {
      esbuild.exports = exports;
    }
  });

  it('is bypassed if it is not writable', () => {
    writeFileSync(join(folder, 'node_modules'), '');
    assert.equal(compile('a(1 )'), 'a(1);\n');
  });
});
