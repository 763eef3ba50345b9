/** What `dissent init` drafts from a project's files. */

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parse } from 'yaml';
import { buildToolAdvice } from '#src/adapter/build-tools';
import { wordsOf } from '#src/adapter/template';
import { inspectProject } from '#src/cli/draft/inspect';
import { projectLines } from '#src/cli/draft/text';
import { clientTemplate } from '#src/cli/init-client';

type Files = Readonly<Record<string, string>>;

const goMain = 'package main\n\nfunc main() {}\n';
const javaMain = 'package a.build;\nclass A {\n  public static void main(String... args) {}\n}\n';

const workspace: Files = {
  'Cargo.toml':
    '[workspace]\nmembers = ["crates/*"]\ndependencies.engine = { package = "openraft", version = "0.9" }\n',
  'crates/core/Cargo.toml':
    '[package]\nname = "core"\n[dependencies.engine]\nworkspace = true\nfeatures = ["single-term-leader"]\n',
  'crates/app/Cargo.toml': `[package]\nname = 'My_App'\n[[bin]]\nname = "appd"\npath = "./src/main.rs"\nrequired-features = ["net"]\n[dependencies]\ncore.path = "../core"\n`,
  'crates/app/src/main.rs': '',
  'crates/app/src/bin/client.rs': '',
  'template/Cargo.toml': '{{ not TOML }}',
};

const modules: Files = {
  'pom.xml':
    '<project><!-- <artifactId>old</artifactId> --><parent><artifactId>boot</artifactId></parent>\n<artifactId>kv-parent</artifactId><modules><module>app/</module></modules></project>',
  'app/pom.xml': '<project><artifactId>app</artifactId></project>',
  'app/src/main/java/a/build/KvServer.java': javaMain,
  'app/src/main/java/a/build/KvClient.java': javaMain,
  'app/src/test/java/a/build/Server.java': javaMain,
};

const cases: readonly (readonly [title: string, Files, expected: object, folder?: string])[] = [
  [
    'a Cargo workspace',
    workspace,
    {
      build:
        'cargo build --bin appd --manifest-path crates/app/Cargo.toml --features net --target-dir target',
      program: 'target/debug/appd',
      preset: 'openraft-standard',
      others: 1,
    },
  ],
  [
    'a member of it',
    workspace,
    { name: 'my-app', program: '../../target/debug/appd' },
    'crates/app',
  ],
  [
    'a crate with a Raft of its own',
    {
      'Cargo.toml':
        '[package]\nname = "raft"\n[dependencies]\nraft = { path = "lib" }\n# openraft = "0.9"\n',
      'src/main.rs': '',
    },
    { name: 'my-raft', program: 'target/debug/raft', preset: undefined },
  ],
  [
    'a Go module',
    {
      'go.mod':
        'module example.com/ledger/v2\nrequire (\n\tgithub.com/hashicorp/raft v1.7.0 // indirect\n\tgo.etcd.io/raft/v3 v3.6.0\n)\n',
      'cmd/ledger/main.go': goMain,
      'cmd/ledgerd/main.go': goMain,
      'vendor/server/main.go': goMain,
      'gen.go': `//go:build ignore\n\n${goMain}`,
    },
    { name: 'ledger', go: './cmd/ledgerd', preset: 'etcd', others: 1 },
  ],
  [
    'Maven modules',
    modules,
    {
      name: 'kv',
      others: 1,
      program:
        "java -XX:TieredStopAtLevel=1 -cp 'app/target/classes:app/target/dependency/*' a.build.KvServer",
    },
  ],
  [
    'one of them',
    modules,
    {
      build:
        'rm -f target/dependency/*.jar && mvn -q -f ../pom.xml -pl app -am -DskipTests package dependency:copy-dependencies -DincludeScope=runtime',
    },
    'app',
  ],
  [
    'a Python entry point',
    {
      'pyproject.toml': '[tool.poetry]\nname = "kv"\nscripts.kv = "kv.app:main"\n',
      'src/kv/app.py': '',
      'venv/pyvenv.cfg': '',
      'venv/server/__main__.py': '',
    },
    {
      program: "venv/bin/python -c 'import sys, kv.app as m; sys.exit(m.main())'",
      env: { PYTHONPATH: '{home}/src' },
      others: 0,
    },
  ],
  [
    'a Python package',
    { 'setup.py': '', 'kv/__init__.py': '', 'kv/__main__.py': '' },
    { program: 'python3 -m kv' },
  ],
  [
    'odd file names',
    { 'setup.py': '', 'a: #b/main.py': '', 'c\nbuild: x/main.py': '' },
    { program: "python3 'a: #b/main.py'", build: undefined },
  ],
];

describe('a drafted adapter', () => {
  const scratch = mkdtempSync(join(tmpdir(), 'dissent-draft-'));
  after(() => rmSync(scratch, { recursive: true }));

  function written(files: Files, encoding?: BufferEncoding): string {
    const root = mkdtempSync(join(scratch, 'project-'));
    for (const [file, text] of Object.entries(files)) {
      mkdirSync(dirname(join(root, file)), { recursive: true });
      writeFileSync(
        join(root, file),
        encoding ? `\ufeff${text.replaceAll('\n', '\r\n')}` : text,
        encoding,
      );
    }
    return root;
  }

  it("lets a Python client import the project, and offers the project's gRPC services", () => {
    const project = inspectProject(
      written({
        'setup.py': '',
        'src/main.py': '',
        'venv/pyvenv.cfg': '',
        'api/kv.proto': 'service KV {}',
        'api/types.proto': '// service types',
      }),
    );
    assert.deepEqual(wordsOf(clientTemplate('python').program('c', project)), [
      'env',
      'PYTHONPATH=src',
      'venv/bin/python',
      'c/client.py',
    ]);
    const draft = projectLines(project, {}).join('\n');
    assert.deepEqual(parse(draft.replace('# proto:', 'proto:')).proto, ['api/kv.proto']);
  });

  for (const [title, files, expected, folder = '.'] of cases) {
    it(`fits ${title}, also as Windows saves it`, () => {
      for (const encoding of [undefined, 'utf8', 'utf16le'] as const) {
        const project = inspectProject(join(written(files, encoding), folder));
        const fields = parse(projectLines(project, {}).join('\n'));
        const [program] = fields.command.split(' {number}');
        const found = {
          ...fields,
          program,
          preset: project.server.preset,
          others: project.others.length,
        };
        for (const [key, value] of Object.entries(expected)) assert.deepEqual(found[key], value);
      }
    });
  }

  it('needs a manifest that can be parsed', () => {
    assert.equal(inspectProject(written({ 'main.go': goMain })), undefined);
    assert.throws(
      () => inspectProject(written({ 'Cargo.toml': '[package]\nname = kv\n' })),
      /cannot read the manifest .*Cargo.toml.*2: +name = kv/s,
    );
  });
});

describe('a build tool as the command of a node', () => {
  it('gets the matching build and program as advice', () => {
    const advice = (line: string) => buildToolAdvice(wordsOf(line));
    assert.match(
      advice('cargo run --release --bin kv -- -p 1'),
      /`build: cargo build --release --bin kv`.*`target\/release\/kv`/,
    );
    assert.match(advice('/usr/bin/go run ./cmd/kv'), /`go: \.\/cmd\/kv`/);
    assert.match(advice('./mvnw exec:java'), /`java -cp /);
    assert.equal(advice('docker run kv'), undefined);
  });
});
