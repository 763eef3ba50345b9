/** What `dissent init` drafts from a project's files. */

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parse } from 'yaml';
import { buildToolAdvice } from '#src/adapter/build-tools';
import { startAdvice } from '#src/adapter/start-advice';
import { wordsOf } from '#src/adapter/template';
import { nextStep } from '#src/cli/adapter-advice';
import { inspectProject } from '#src/cli/draft/inspect';
import { projectLines } from '#src/cli/draft/text';
import { clientTemplate } from '#src/cli/init-client';
import { resultsFolder } from '#src/cli/results-folder';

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

const uvWorkspace: Files = {
  'pyproject.toml': '[tool.uv.workspace]\nmembers = ["packages/*"]\n',
  'packages/kv/pyproject.toml': '[project]\nname = "kv"\nscripts.kv = "kv:main"\n',
  'packages/kv/src/kv/__init__.py': '',
};
const callsMain = "-c 'import sys, kv as m; sys.exit(m.main())'";

const member = (name: string, dependencies = {}, scripts: object = { build: 'tsc' }): string =>
  JSON.stringify({ name, dependencies, scripts });
const emits = (more = {}): string =>
  JSON.stringify({ compilerOptions: { outDir: 'dist' }, ...more });

const npmWorkspace: Files = {
  'package.json': '{"workspaces": ["./p/*"]}',
  'p/app/package.json': member('app', { core: '*' }),
  'p/app/tsconfig.json': emits(),
  'p/app/src/server.ts': 'process.argv',
  'p/core/package.json': member('core', { log: '*' }),
  'p/log/package.json': member('log', { core: '*' }),
  'p/site/package.json': member('site'),
};
const pnpmWorkspace = {
  ...npmWorkspace,
  'package.json': '{}',
  'pnpm-workspace.yaml': 'packages:\n  - p/**\n',
};

const typescript = (scripts: object, files: Files): Files => ({
  'package.json': member('kv', {}, { build: 'tsc', ...scripts }),
  'tsconfig.json': emits(),
  'src/server.ts': 'process.argv',
  ...files,
});

const cases: readonly (readonly [title: string, Files, expected: object, folder?: string])[] = [
  [
    'a Cargo workspace',
    workspace,
    {
      build:
        'rm -f target/debug/appd && cargo build --bin appd --manifest-path crates/app/Cargo.toml --features net --target-dir target',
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
        "java -ea -XX:TieredStopAtLevel=1 -cp 'app/target/classes:app/target/dependency/*' a.build.KvServer",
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
    'a crate with a configured target',
    {
      'Cargo.toml': 'package.name = "kv"',
      '.cargo/config.toml': 'build.target = ["a-b-c"]',
      'src/main.rs': '',
    },
    {
      program: 'target/a-b-c/debug/kv',
      build:
        'rm -f target/a-b-c/debug/kv && cargo build --bin kv --target a-b-c --target-dir target',
    },
  ],
  [
    'a Go module that cannot run as WebAssembly',
    {
      'go.mod': 'module kv\nrequire github.com/dgraph-io/badger/v4 v4.7.0\n',
      'cmd/kv/main.go': goMain,
    },
    { go: undefined, program: 'build/dissent/kv' },
  ],
  [
    'a uv workspace',
    uvWorkspace,
    {
      build: 'uv sync --inexact --compile-bytecode --package kv',
      program: `.venv/bin/python ${callsMain}`,
    },
  ],
  [
    'its member',
    uvWorkspace,
    {
      build: 'uv sync --inexact --compile-bytecode --project ../.. --package kv',
      program: `../../.venv/bin/python ${callsMain}`,
    },
    'packages/kv',
  ],
  [
    'a server whose dependencies are an extra',
    {
      'pyproject.toml':
        '[project]\ndependencies = ["httpx"]\n[project.optional-dependencies]\ntest = ["httpx"]\nweb = ["Flask>=3"]\nall = ["flask"]\n',
      'uv.lock': '',
      'main.py': 'import httpx\nfrom flask import Flask\n',
    },
    { build: 'uv sync --inexact --compile-bytecode --extra web' },
  ],
  [
    "Poetry's source folder",
    {
      'pyproject.toml':
        '[tool.poetry]\npackages = [{ include = "kv", from = "lib" }]\nscripts.kv = "kv:main"\n',
      'lib/kv.py': '',
    },
    { program: `.venv/bin/python ${callsMain}`, env: { PYTHONPATH: '{home}/lib' } },
  ],
  [
    'a Gradle subproject in Kotlin',
    {
      'settings.gradle.kts': 'rootProject.name = "kv"',
      'app/src/main/kotlin/server.kt': 'package a\nfun main() {}\n',
    },
    {
      name: 'kv',
      build: 'gradle -q -I "$PWD"/dissent.gradle -p app dissent',
      program:
        "app/build/dissent/java -ea -XX:TieredStopAtLevel=1 -cp 'app/build/dissent/classes:app/build/dissent/*' a.ServerKt",
    },
  ],
  [
    'a CMake project',
    {
      'CMakeLists.txt':
        'PROJECT(ledger CXX)\n# add_executable(server a.cc)\nadd_executable(client a.cc)\n',
      'src/CMakeLists.txt': `add_executable(\n  \${PROJECT_NAME}_node b.cc)\nset_target_properties(ledger_node PROPERTIES OUTPUT_NAME "ld")`,
      'third_party/x/CMakeLists.txt': 'add_executable(kv_server a.cc)',
    },
    { name: 'ledger', program: 'build/dissent/bin/ld', others: 1 },
  ],
  [
    'a Redis module with unit tests',
    {
      'CMakeLists.txt':
        'add_library(kv MODULE kv.c)\nset_target_properties(kv PROPERTIES PREFIX "" VERSION 1)\nadd_library(util SHARED util.c)\nadd_executable(main kv.c tests/main.c)',
      'kv.c': 'int RedisModule_OnLoad(RedisModuleCtx *ctx) {}',
      'util.c': '',
    },
    {
      command:
        'redis-server --bind {client.host} --port {client.port} --protected-mode no --dir {dir} --loadmodule {home}/build/dissent/bin/kv.so',
      others: 0,
    },
  ],
  [
    'an ASGI application from a factory',
    {
      'requirements.txt': 'fastapi',
      'src/kv/main.py': 'from src.kv.web import build_app\napp = build_app()\n',
      'cli.py': 'app = typer.Typer()\n',
    },
    {
      command: 'python3 -m uvicorn src.kv.main:app --host {client.host} --port {client.port}',
      env: { PYTHONPATH: '{home}' },
      peerPorts: ['client'],
      others: 0,
    },
  ],
  [
    'a factory that only the web server calls',
    {
      'requirements.txt': '',
      'kv/__init__.py': '',
      'kv/web.py': 'def create_app(config: Config | None = None) -> FastAPI:\n  pass\n',
      'kv/admin.py': 'def admin_app(store, port=1) -> FastAPI:\n  pass\n',
      'tests/fixtures.py': 'client = Client(create_app())\n',
    },
    {
      command:
        'python3 -m uvicorn --factory kv.web:create_app --host {client.host} --port {client.port}',
      others: 0,
    },
  ],
  [
    'a factory that the program calls',
    {
      'requirements.txt': '',
      'server.py': 'def make_app():\n  return Flask(__name__)\n',
      'run.py': 'make_app().run()\n',
    },
    { program: 'python3 run.py', others: 0 },
  ],
  [
    'a Flask application',
    { 'requirements.txt': '', 'kv/web.py': 'app = Flask(__name__)\n' },
    {
      command: 'python3 -m flask --app web:app run --host {client.host} --port {client.port}',
      env: { PYTHONPATH: '{home}/kv' },
    },
  ],
  [
    'one that runs itself',
    { 'requirements.txt': '', 'main.py': 'app = Flask(__name__)\napp.run()\n' },
    { program: 'python3 main.py', peerPorts: undefined },
  ],
  [
    'a TypeScript package',
    {
      'package.json':
        '{"name": "@a/kv", "scripts": {"build": "tsc", "start": "node ./out/app.js"}}',
      'tsconfig.json': '{"compilerOptions": {\n// "outDir": "./",\n"outDir": "./out"}}',
      'src/app.ts': '',
      'src/server.ts': '',
      'out/app.js': '',
    },
    {
      name: 'kv',
      program: 'node out/app.js',
      build: '(test -d node_modules || npm install) && rm -f out/app.js && npm run build',
      others: 0,
    },
  ],
  [
    'one without a build script',
    { 'package.json': '{}', 'tsconfig.json': '{}', 'src/app.ts': 'process.argv' },
    { program: 'node build/dissent/src/app.js' },
  ],
  [
    'one that runs with tsx',
    { 'package.json': '{"devDependencies": {"tsx": "4"}}', 'http/index.ts': 'util.parseArgs({})' },
    { program: 'node --import tsx http/index.ts', build: '(test -d node_modules || npm install)' },
  ],
  [
    'one that runs with tsx, whose settings tsc cannot emit as CommonJS',
    {
      'package.json': '{"devDependencies": {"tsx": "4", "typescript": "5"}}',
      'tsconfig.json': '{"compilerOptions": {"module": "ESNext", "moduleResolution": "bundler"}}',
      'src/app.ts': 'process.argv',
    },
    { program: 'node --import tsx src/app.ts', build: '(test -d node_modules || npm install)' },
  ],
  [
    'a member of an npm workspace',
    npmWorkspace,
    {
      build:
        '(cd ../.. && (test -d node_modules || npm install)) && (cd ../log && npm run build) && (cd ../core && npm run build) && rm -f dist/server.js && npm run build',
    },
    'p/app',
  ],
  [
    'an undeclared import of a sibling',
    { ...npmWorkspace, 'p/app/src/a.ts': "import 'site/x';" },
    { build: /cd \.\.\/site / },
    'p/app',
  ],
  [
    'a sibling that the root builds',
    {
      ...npmWorkspace,
      'package.json': '{"workspaces": {"packages": ["p/*"]}, "scripts": {"build": "tsc -b"}}',
      'yarn.lock': '',
      'p/core/package.json': '{"name": "core"}',
    },
    { build: /\(cd \.\.\/\.\. && yarn run build\)/ },
    'p/app',
  ],
  [
    'a dependency in a folder',
    {
      'a/package.json': member('a', { b: 'file:../b' }),
      'a/a.js': 'process.argv',
      'b/package.json': member('b'),
    },
    { build: /\(cd \.\.\/b && npm run build\)/ },
    'a',
  ],
  [
    'a pnpm workspace',
    pnpmWorkspace,
    { program: 'node p/app/dist/server.js', build: /cd p\/core && pnpm run build.*cd p\/app / },
  ],
  ['a member of that', pnpmWorkspace, { build: /^\(cd \.\.\/\.\. .*pnpm install/ }, 'p/app'],
  [
    'a tsconfig for builds',
    typescript(
      { build: 'tsc -p tsconfig.build.json' },
      {
        'tsconfig.json': '{"compilerOptions": {"noEmit": true, "outDir": "lib"}}',
        'tsconfig.build.json':
          '{"extends": "./tsconfig", "compilerOptions": {"noEmit": false}, "exclude": ["test"]}',
        'test/a.ts': '',
      },
    ),
    { program: 'node lib/server.js' },
  ],
  [
    'tests that are compiled too',
    typescript({}, { 'tsconfig.json': emits({ include: ['src', 'test/**/*'] }), 'test/a.ts': '' }),
    { program: 'node dist/src/server.js' },
  ],
  [
    'the output that `start` names',
    typescript({ build: 'tsup', start: 'node out/server.cjs' }, {}),
    { program: 'node out/server.cjs', others: 0 },
  ],
  [
    'a launcher that is no output',
    typescript({ start: 'node bin/server.js' }, { 'bin/server.js': '' }),
    { program: 'node bin/server.js', build: /install\) && npm run build$/ },
  ],
  [
    'an incremental build',
    typescript({ build: 'tsc -b' }, {}),
    { build: /install\) && npm run build$/ },
  ],
  [
    'a server behind CMake options',
    {
      'CMakeLists.txt':
        'option(APPS "The (two) apps" OFF)\noption(DOCS "")\noption(NET "")\noption(KV "")\nif(DOCS)\nendif()\nif((APPS) AND NOT DOCS)\nadd_subdirectory(apps)\nendif()',
      'apps/CMakeLists.txt':
        'if(NOT NET)\nreturn()\nendif()\nif(DOCS)\nelseif(KV)\nadd_executable(kv a.c)\nendif()',
    },
    { build: /Debug -DAPPS=ON -DNET=ON -DKV=ON -DCMAKE/ },
  ],
  [
    'an output directory for debug builds',
    {
      'CMakeLists.txt': 'include(dirs.cmake)\nadd_executable(kv a.c)',
      'dirs.cmake': 'set(CMAKE_RUNTIME_OUTPUT_DIRECTORY_DEBUG out)',
    },
    { build: /dissent\.cmake -DDISSENT_TARGET=kv / },
  ],
  [
    'a Kotlin companion with JVM arguments',
    {
      'build.gradle.kts':
        'application {\n// applicationDefaultJvmArgs = listOf("-Dold")\napplicationDefaultJvmArgs = listOf(\n"--add-opens", "java.base/java.nio=ALL-UNNAMED", "-Dhome=$projectDir")\n}',
      'src/main/kotlin/a.kt':
        'package a\nclass Log\ninternal class Kv {\n  class Entry\n  companion object {\n    @JvmStatic\n    fun main(args: Array<String>) {}\n  }\n}',
    },
    { program: /=1 --add-opens '?java.base\/java.nio=ALL-UNNAMED'? -cp \S+ a\.Kv$/ },
  ],
  [
    'uv without a lockfile',
    { 'pyproject.toml': '[tool.uv]', 'main.py': '' },
    { build: /^uv sync/ },
  ],
  [
    'a Poetry package',
    { 'pyproject.toml': '[tool.poetry]\nname = "My-KV"', 'src/my_kv/__main__.py': '' },
    { build: /poetry run python -m venv .*install --compile$/ },
  ],
  [
    'Poetry without a package',
    { 'pyproject.toml': '[tool.poetry]\nname = "kv"', 'main.py': '' },
    { build: /--no-root/ },
  ],
  [
    'an entry point in setup.py',
    { 'setup.py': 'setup(entry_points={"console_scripts": ["kv = kv:main"]})', 'kv.py': '' },
    { program: `python3 ${callsMain}` },
  ],
  [
    'another build system',
    { Makefile: '', 'package.json': '{}' },
    { program: './server', build: 'make' },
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

  it('takes the plainest gRPC methods, through nested types and imports, and lists the others', () => {
    const { grpc } = inspectProject(
      written({
        'setup.py': '',
        'main.py': '',
        'kv.proto': `syntax = "proto3"; package kv; import "types.proto";
          service KV {
            /* rpc Read(K) returns (V); */
            rpc GetStale(K) returns (V); rpc PutIfAbsent(P) returns (K);
            rpc Get(kv.K) returns (V); rpc Put(P) returns (K); rpc Set(stream P) returns (K);
          }`,
        'types.proto': `syntax = "proto3"; package kv;
          message K { string key = 1; }
          message P { string key = 1; bytes value = 2; }
          message V { enum Code { OK = 0; } string value = 1; bool key_exists = 2; }`,
      }),
    );
    const missing = { field: 'key_exists', is: false };
    assert.deepEqual(grpc, {
      read: { rpc: 'KV/Get', body: { key: '{key}' }, field: 'value', missing },
      write: { rpc: 'KV/Put', body: { key: '{key}', value: '{value}' } },
      others: ['KV/GetStale', 'KV/PutIfAbsent'],
    });
  });

  for (const [title, files, expected, folder = '.'] of cases) {
    it(`fits ${title}, also as Windows saves it`, () => {
      for (const encoding of [undefined, 'utf8'] as const) {
        const project = inspectProject(join(written(files, encoding), folder));
        const fields = parse(projectLines(project, {}).join('\n'));
        const [program] = fields.command.split(' {number}');
        const found = {
          ...fields,
          program,
          preset: project.server.preset,
          others: project.others.length,
        };
        for (const [key, value] of Object.entries(expected)) {
          if (value instanceof RegExp) assert.match(found[key], value);
          else assert.deepEqual(found[key], value);
        }
      }
    });
  }

  it('defines {cluster} for a command that has it', () => {
    const lines = projectLines(inspectProject(written({ 'kv.c': '' })), {
      command: 'kv {cluster}',
    });
    assert.deepEqual(Object.keys(parse(lines.join('\n')).lists), ['cluster']);
  });

  it("keeps its results out of the project's own `store`", () => {
    const files = ['store', 'store/store.go', 'store/bolt/db.go', 'store/hunt/1.repro.json'];
    const isMoved = (file: string) =>
      resultsFolder(written({ [file]: '' })).endsWith('dissent-store');
    assert.deepEqual(files.map(isMoved), [true, true, true, false]);
  });

  it('needs a manifest that can be parsed', () => {
    assert.equal(
      inspectProject(written({ 'package.json': '{}', 'kv.ts': "import 'dissent/system';" })),
      undefined,
    );
    assert.throws(
      () => inspectProject(written({ 'Cargo.toml': '[package]\nname = kv\n' })),
      /cannot read the manifest .*Cargo.toml.*2: +name = kv/s,
    );
  });
});

describe('a failed adapter check', () => {
  it('has exactly one next step', () => {
    const step = (problem?: string, code?, next?: string) =>
      nextStep([{ name: 'a' }, { name: 'b', problem, code, next }]);
    assert.match(step('any words', 'unserved-clients'), /leaderOnly/);
    assert.match(step('the node responded {"next: ": 1}'), /^next: /);
    assert.deepEqual([step(), step('wrong', undefined, 'this')], [undefined, undefined]);
  });

  it('names the remedy for what a node printed before it exited', () => {
    const advice = (log: string) => startAdvice(`n1 exited: exit code 1\n    ${log}`);
    assert.match(advice("ModuleNotFoundError: No module named 'grpc'"), /dependencies/);
    assert.match(advice('java.lang.UnsupportedClassVersionError: a/Main'), /JDK/);
    assert.match(advice('java.lang.NoClassDefFoundError: a/Log'), /class path/);
    assert.match(advice('Usage of kv:'), /arguments/);
    assert.match(startAdvice('seen: it exited with code 0'), /foreground/);
    assert.equal(advice('disk usage: 100 %'), undefined);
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
