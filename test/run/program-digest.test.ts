import assert from 'node:assert/strict';
import { appendFileSync, cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { programDigestOf } from '#src/run/program-files/digest';
import { registerSystemFile } from '#src/run/spec/system-files';

const stepped = (name, how, more = '') =>
  `name: ${name}\n${more}\nstepped:\n  ${how}\n  operations: [read, write]\n`;

/**
 * Each project has its adapter first. An edit of `counted` changes the digest, and no other does.
 */
const projects = {
  'a module': {
    counted: {
      'dissent.yaml': stepped('digest-module', 'module: ./token-ring.ts'),
      'token-ring.ts': `import './log.js'; import x from './votes'; import 'raft-lib'; import '@/terms';`,
      'log.ts': `const limits = require('./limits.json');`,
      'limits.json': '{}',
      'votes/index.ts': '',
      'lib/terms.ts': '',
      'node_modules/raft-lib/package.json': '{"name":"raft-lib"}',
      'node_modules/raft-lib/dist/index.js': '',
    },
    ignored: {
      'tsconfig.json': '{"compilerOptions":{"paths":{"@/*":["./lib/*"]}}}',
      'README.md': '',
      'ring.test.ts': '',
      'node_modules/other/index.js': '',
    },
  },
  'a program that is built': {
    counted: {
      'glue/dissent.yaml': stepped(
        'digest-built',
        'command: target/node.jar',
        'build: cargo build',
      ),
      'glue/Cargo.toml': 'raft = { path = "../raft" }',
      'glue/src/build/mod.rs': '',
      'raft/src/lib.rs': '',
    },
    ignored: {
      'glue/target/node.jar': '',
      'glue/target/generated.rs': '',
      'glue/store/run/2026-01-01T00-00-00.000/own/main.rs': '',
      'website/index.js': '',
    },
  },
  'a program in a Go module': {
    counted: {
      'test/dissent.yaml': stepped('digest-go', 'command: go run main.go'),
      'test/main.go': '',
      'go.mod': '',
      'build/log.go': '',
    },
    ignored: { 'test/notes.txt': '' },
  },
  'a binary': {
    counted: {
      'dissent.yaml': stepped('digest-binary', 'command: ./node.wasm node.toml out.log'),
      'node.wasm': '',
      'node.toml': '',
    },
    ignored: { 'out.log': '', 'main.c': '' },
  },
};

describe('the digest of a program', () => {
  const root = mkdtempSync(join(tmpdir(), 'dissent-digest-'));
  after(() => rmSync(root, { recursive: true }));

  function write(folder: string, files: Record<string, string>): void {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), text);
    }
  }

  for (const [title, { counted, ignored }] of Object.entries(projects)) {
    it(`changes with the files of ${title}, and not with others or its place`, async () => {
      const [folder, clone] = [join(root, title), join(root, `clone of ${title}`)];
      write(folder, { ...counted, ...ignored });
      const [adapter] = Object.keys(counted);
      const system = await registerSystemFile(join(folder, adapter));
      for (const name of Object.keys({ ...counted, ...ignored })) {
        const before = programDigestOf({ system });
        appendFileSync(join(folder, name), '\n');
        assert.equal(programDigestOf({ system }) !== before, name in counted, name);
      }
      const original = programDigestOf({ system });
      cpSync(folder, clone, { recursive: true });
      rmSync(folder, { recursive: true });
      await registerSystemFile(join(clone, adapter));
      assert.equal(programDigestOf({ system }), original);
    });
  }

  it('covers the files that options and custom parts name', () => {
    const file = join(root, 'part.js');
    write(root, { 'part.js': '' });
    assert.equal(programDigestOf({ system: 'raft' }), undefined);
    for (const tested of [
      { system: 'maelstrom', systemOptions: { bin: 'node', args: [file] } },
      { systems: ['raft', `maelstrom:bin=${file}`] },
      { system: 'raft', workloadFile: file },
      { system: 'raft', faultFiles: [file] },
      { system: 'raft', check: `node ${file} --strict` },
    ]) {
      const before = programDigestOf(tested);
      appendFileSync(file, '\n');
      assert.notEqual(programDigestOf(tested), before, JSON.stringify(tested));
    }
  });
});
