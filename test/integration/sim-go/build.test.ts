/** What the Go builder accepts and refuses. */

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { BadInput, Undecided } from '#packages/core/errors';
import { buildGo } from '#src/adapter/go/build';
import { needGo, sourceOf } from './support.ts';

describe('building a Go server for simulation', () => {
  let root = '';
  before(function () {
    needGo(this);
    root = mkdtempSync(join(tmpdir(), 'dissent go '));
  });
  after(() => root !== '' && rmSync(root, { recursive: true, force: true }));

  const manifest = 'module example.com/m\n\ngo 1.26\n';
  const main = 'package main\n\nimport "example.com/m/dep"\n\nfunc main() { println(dep.F()) }\n';

  function moduleWith(name: string, files: Record<string, string>): string {
    for (const [path, text] of Object.entries({ 'go.mod': manifest, 'main.go': main, ...files })) {
      mkdirSync(dirname(join(root, name, path)), { recursive: true });
      writeFileSync(join(root, name, path), text);
    }
    return join(root, name);
  }

  const rejects = (source, type, message: RegExp) =>
    assert.rejects(buildGo(source, 'sim'), (error: Error) => {
      assert.match(error.message, message);
      return error instanceof type;
    });

  it('names a package that compiles only natively, and builds it with a shim', async () => {
    const directory = moduleWith('shimmed', {
      'dep/dep.go': 'package dep\n\nfunc F() int { return pages() }\n',
      'dep/unix.go': '//go:build unix\n\npackage dep\n\nfunc pages() int { return 1 }\n',
      'shims/example.com/m/dep/pages.go': 'package dep\n\nfunc pages() int { return 2 }\n',
    });
    const refusal = /example\.com\/m\/dep does not compile.*undefined: pages\nnext: .* shim/s;
    await rejects(sourceOf(directory), Undecided, refusal);

    const source = sourceOf(directory, { shims: join(directory, 'shims') });
    const progress: string[] = [];
    const first = await buildGo(source, 'sim');
    assert.deepEqual(
      await buildGo(source, 'sim', { onProgress: (one) => progress.push(one) }),
      first,
    );
    assert.deepEqual(progress, []);
    assert.ok(first.inputs.includes(join(directory, 'dep', 'dep.go')));
    assert.equal(readFileSync(join(directory, 'go.mod'), 'utf8'), manifest);

    const bytes = readFileSync(first.file);
    writeFileSync(join(directory, 'dep', 'dep.go'), 'package dep\n\nfunc F() int { return 3 }\n');
    assert.notEqual((await buildGo(source, 'sim')).hash, first.hash);
    assert.ok(readFileSync(first.file).equals(bytes));
  });

  it('shims a dependency that go.work replaces', async () => {
    const cwd = moduleWith('workspace', {
      'dep/dep.go':
        'package dep\n\nimport "go.etcd.io/bbolt"\n\nfunc F() int { return bbolt.MaxKeySize }\n',
    });
    const go = (line) => execa('go', line.split(' '), { cwd });
    await go('get go.etcd.io/bbolt@v1.4.3');
    await go('work init .');
    await go('work edit -replace go.etcd.io/bbolt=go.etcd.io/bbolt@v1.4.2');
    const { file } = await buildGo(sourceOf(cwd), 'sim');
    assert.ok(readFileSync(file).includes('bbolt_v1.4.2'));
  });

  it('builds for this machine in a shell that is set up for cross-compiling', async () => {
    const directory = moduleWith('host', {
      'dep/dep.go': 'package dep\n\nfunc F() int { return 7 }\n',
    });
    process.env['GOOS'] = 'windows';
    const { file } = await buildGo(sourceOf(directory), 'real').finally(
      () => delete process.env['GOOS'],
    );
    assert.equal((await execa(file)).stderr, '7');
  });

  it('refuses cgo with its package', async () => {
    const dep = 'package dep\n\nimport "C"\n\nfunc F() int { return int(C.int(1)) }\n';
    const source = sourceOf(moduleWith('cgo', { 'dep/dep.go': dep }));
    await rejects(source, Undecided, /the package example\.com\/m\/dep needs cgo\.\nnext: /);
  });

  it('reports a broken program, a library and a missing directory as bad input', async () => {
    const directory = moduleWith('broken', { 'dep/dep.go': 'package dep\n\nvar F int = ""\n' });
    await rejects(sourceOf(directory), BadInput, /does not build:\n.*dep\.go:3/s);
    await rejects(sourceOf(join(directory, 'dep')), BadInput, /is the library dep, not a program/);
    await rejects(sourceOf(join(directory, 'none')), BadInput, /none is not a directory/);
  });
});
