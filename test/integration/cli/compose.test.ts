/** What `dissent init` takes from Compose files and Dockerfiles. */

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parse } from 'yaml';
import { dissentInProcess } from '#test/support/command';
import { needCompose } from './need-compose.ts';

type Files = Readonly<Record<string, string>>;

const goMain = 'package main\nfunc main() { flag.Parse(); net.Listen() }\n';
const goProject: Files = {
  'go.mod': 'module ledger',
  'cmd/server/main.go': goMain,
  'cmd/replicate/main.go': goMain,
  Dockerfile: `ARG GO=1.24
FROM golang:\${GO} AS Build
WORKDIR /src
COPY . .
# The binary is renamed below.
RUN go mod download && \\
    CGO_ENABLED=0 go build -o /out/bin ./cmd/replicate
FROM scratch
ENV PATH=/opt MODE="very fast"
COPY --from=build /out/bin /opt/app
ENTRYPOINT ["/opt/app"]
CMD ["--help"]`,
};
const pythonProject: Files = {
  'app/node.py': 'import socket, sys\nsys.argv',
  'app/Dockerfile': 'FROM python\nWORKDIR /srv\nCOPY *.py ./\nCMD python -u node.py',
};

/** Three services, from their number and the numbers of the others. */
const services = (each: (n: number, others: number[]) => string): string =>
  `services:\n${[1, 2, 3]
    .map((n) => `  kv${n}: ${each(n, [1, 2, 3].toSpliced(n - 1, 1))}\n`)
    .join('')}`;
const listen = ['kv1:7000', 'kv2:7000', 'kv3:7000'];

const cases: readonly (readonly [title: string, Files, expected: object, folder?: string])[] = [
  [
    'the program of a multi-stage build, with anchors and a list of the other nodes',
    {
      ...goProject,
      'compose.yaml': `x-node: &node { build: ., volumes: ['/var/kv'] }\n${services(
        (n, others) =>
          `{ <<: *node, command: '--id ${n} --http :80 --metrics :90 --wal /var/kv/wal --election-timeout 1.5s --peers=${others.map((m) => `${m}@kv${m}:7000`).join()}' }`,
      )}  db: { image: postgres }`,
    },
    {
      go: './cmd/replicate',
      command:
        'replicate --id {number} --http :80 --metrics :90 --wal {dir}/wal --election-timeout 1.5s --peers={others}',
      lists: { others: { each: '{number}@{hostname}:7000', of: 'others' } },
      env: { MODE: 'very fast' },
      listen: { client: 80, peer: listen },
      electionTimeoutMs: 1500,
      cwd: undefined,
    },
  ],
  [
    'a dot folder, with `extends`, env files, interpolation, an override and static addresses',
    {
      ...goProject,
      '.ops/.env': 'PORT=7000',
      '.ops/base/node.env': 'A=file\nB=file',
      '.ops/base/common.yml': `services:\n  node: { image: me/ledger:1, env_file: node.env, command: [], environment: { B: base, C: '\${UNSET:-$PORT}$$' } }`,
      '.ops/docker-compose.yml': services(
        (n) =>
          `{ extends: { file: base/common.yml, service: node }, networks: { default: { ipv4_address: 10.5.0.${n} } }, environment: ['ID=${n - 1}', SECRET, 'ALL=10.5.0.1:\${PORT},10.5.0.2:\${PORT},10.5.0.3:\${PORT}'] }`,
      ),
      '.ops/docker-compose.override.yml': services(() => '{ environment: { MODE: "{slow}" } }'),
    },
    {
      command: 'replicate',
      env: {
        MODE: '{lbrace}slow}',
        A: 'file',
        B: 'base',
        C: '7000$',
        ID: '{index}',
        ALL: '10.5.0.1:7000,10.5.0.2:7000,10.5.0.3:7000',
      },
      listen: ['10.5.0.1:7000', '10.5.0.2:7000', '10.5.0.3:7000'],
      cwd: '{dir}',
    },
  ],
  [
    'scripts without a manifest, with repeated flags',
    {
      ...pythonProject,
      'docker-compose.yml': services(
        (n, others) =>
          `{ build: app, command: 'python node.py --port 700${n} ${others.map((m) => `--peer kv${m}:700${m}`).join(' ')}' }`,
      ),
    },
    {
      command: 'python3 app/node.py --port {peer.port} {peers}',
      peers: '--peer {hostname}:{peer.port}',
      listen: ['kv1:7001', 'kv2:7002', 'kv3:7003'],
    },
  ],
  [
    'the file of the repository, a start script and the network of the host',
    {
      ...pythonProject,
      '.git/HEAD': '',
      'app/requirements.txt': '',
      'app/start.sh': `#!/bin/sh\nset -e\nP=\${BASE:-70}0$ID\nexport Q=1\nexec python3 node.py "$P" "$@" >> log 2>&1`,
      'compose.yml': services(
        (n, others) =>
          `{ build: app, network_mode: host, volumes: ['./app:/srv'], entrypoint: ./start.sh, environment: { ID: ${n} }, command: [${others.map((m) => `'localhost:700${m}'`).join()}] }`,
      ),
    },
    {
      command: 'python3 node.py {peer.port} {peers}',
      env: { ID: '{number}', Q: '1' },
      listen: ['localhost:7001', 'localhost:7002', 'localhost:7003'],
    },
    'app',
  ],
  [
    'a configuration file for each node that names its volume',
    {
      ...goProject,
      ...Object.fromEntries(
        [1, 2, 3].map((n) => [
          `conf/${n}.toml`,
          `id = ${n}\ndir = "/data"\n[api]\nport = 80\n[raft]\nall = "${listen.join()}"\n`,
        ]),
      ),
      'compose.yaml': services(
        (n) =>
          `{ build: ., command: [-c, /etc/kv.toml], volumes: ['./conf/${n}.toml:/etc/kv.toml:ro', { type: volume, target: /data }] }`,
      ),
    },
    {
      command: 'replicate -c {dir}/config.toml',
      config: {
        'config.toml': `id = {number}\ndir = "{dir}"\n[api]\nport = 80\n[raft]\nall = "${listen.join()}"\n`,
      },
      listen: { client: 80, peer: listen },
    },
  ],
  [
    'nodes whose commands have no common template',
    {
      ...goProject,
      'compose.yaml': services(
        (n) => `{ build: ., expose: [7000], command: ${n === 1 ? '-new' : '-join kv1:7000'} }`,
      ),
    },
    {
      command: undefined,
      groups: {
        node1: { count: 1, command: 'replicate -new' },
        node2: { count: 1, command: 'replicate -join kv1:7000' },
        node3: { count: 1, command: 'replicate -join kv1:7000' },
      },
      listen,
    },
  ],
  [
    'a Dockerfile alone',
    { ...goProject, Dockerfile: `${goProject['Dockerfile']}\nCMD ["-addr=:80", "-data", "/d"]` },
    { command: 'replicate -addr=:80 -data {dir}', listen: 80 },
  ],
  [
    "no cluster of another project's image",
    {
      'go.mod': 'module ledger',
      'ledger/main.go': goMain,
      Dockerfile: 'FROM golang\nCOPY . .\nCMD ["go", "run", "./ledger"]',
      'compose.yaml': services(() => '{ image: bitnami/etcd, expose: [7000] }'),
    },
    { command: 'ledger {number} {dir} {client} {peer} {peers}', listen: undefined },
  ],
  [
    'the gRPC port, if the requests use it',
    {
      ...goProject,
      'kv.proto':
        'syntax = "proto3";\nservice KV { rpc Get(K) returns (V); rpc Put(P) returns (K); }\nmessage K { string key = 1; }\nmessage V { string value = 1; bool found = 2; }\nmessage P { string key = 1; bytes val = 2; }',
      'compose.yaml': services(
        () => `{ build: ., command: '-http :80 -grpc :7000 -all ${listen.join()}' }`,
      ),
    },
    {
      listen,
      proto: ['kv.proto'],
      client: {
        read: {
          rpc: 'KV/Get',
          body: { key: '{key}' },
          field: 'value',
          missing: { field: 'found', is: false },
        },
        write: { rpc: 'KV/Put', body: { key: '{key}', val: '{value}' } },
        refused: [],
      },
    },
  ],
];

const cluster = (settings: (n: number) => string): string =>
  services((n) => `{ build: ., expose: [7000], ${settings(n)} }`);
const numbered = (n: number): string => `command: '--id ${n}'`;
const scripted = (script: string): Files => ({
  'start.sh': script,
  'compose.yaml': cluster(() => "volumes: ['./start.sh:/start.sh'], entrypoint: [sh, /start.sh]"),
});
const withImage = (lines: string): Files => ({
  Dockerfile: `${goProject['Dockerfile']}\n${lines}`,
  'compose.yaml': cluster((n) => `environment: [ID=${n}]`),
});
const configs = Object.fromEntries([1, 2, 3].map((n) => [`conf/${n}.toml`, `id = ${n}`]));

/** Files beside `goProject`, and what the text of the draft must have. */
const probes: Readonly<Record<string, readonly [Files, RegExp]>> = {
  'a mount that replaces an inherited one': [
    {
      ...configs,
      'compose.yaml': cluster(
        (n) =>
          `${n > 1 ? 'extends: kv1' : 'command: -c /kv.toml'}, volumes: ['./conf/${n}.toml:/kv.toml']`,
      ),
    },
    /command: replicate -c \{home\}.conf.\{number\}.toml/,
  ],
  'configs from files and inline': [
    {
      ...configs,
      'compose.yaml': `${cluster((n) => `command: -c /kv.toml, configs: [{ source: c${n}, target: /kv.toml }, extra]`)}configs: { extra: { content: x }, ${[1, 2, 3].map((n) => `c${n}: { file: conf/${n}.toml }`).join()} }`,
    },
    /TODO: the file .extra.*conf.\{number\}.toml/s,
  ],
  'an override file with another extension': [
    {
      'docker-compose.yml': cluster(numbered),
      'docker-compose.override.yaml': services(() => '{ environment: [MODE=slow] }'),
    },
    /MODE: slow/,
  ],
  'the profile with a cluster': [
    {
      'compose.yaml': `${cluster((n) => `${numbered(n)}, profiles: [all]`)}  solo: { build: ., profiles: [one] }`,
    },
    /services kv1, kv2, kv3 of compose.yaml \(profile all\)/,
  ],
  'the profile of .env, whose variables use each other': [
    {
      '.env': `COMPOSE_PROFILES=more\nA=1\nB=\${A}2`,
      'compose.yaml': cluster((n) => `command: '-b \${B}', profiles: [${n === 3 ? 'more' : ''}]`),
    },
    /services kv1, kv2, kv3 of.*replicate -b 12/s,
  ],
  'services of a test cluster': [
    { 'compose.yaml': cluster(numbered).replaceAll('kv', 'raft-test-') },
    /services raft-test-1, raft-test-2, raft-test-3 of/,
  ],
  'another file with a cluster': [
    { 'compose.yaml': cluster(numbered), 'compose.raft.yaml': cluster(numbered) },
    /TODO: .* not that of compose.raft.yaml/,
  ],
  'unset and inherited variables': [
    { 'compose.yaml': cluster(() => `command: '-t \${T}', environment: [TOKEN]`) },
    /TODO: the value of \$\{T\}.*TODO: .* for TOKEN/s,
  ],
  'a volume that is named only within JSON': [
    {
      'compose.yaml': cluster(
        () => `environment: { S: '{"path":"/kv"}', LOG_DIR: /log }, volumes: [/kv, /log]`,
      ),
    },
    /TODO: .* its volume .kv to/,
  ],
  'substitutions in a script': [
    scripted(`ID=$(hostname | cut -c3)\nexec /opt/app $ID \${HOSTNAME##*-} $((1 + 2))`),
    /for \$\(hostname \| cut -c3\),.*for \$\{HOSTNAME##\*-\},.*for \$\(\(1 \+ 2\)\),/s,
  ],
  'conditions in a script': [
    scripted('if [ -n "$A" ]; then B=1; fi\nexec /opt/app -p a,\\\nb'),
    /TODO: .*conditions.*replicate -p a,b/s,
  ],
  'a configuration that a command generates': [
    {
      'compose.yaml': cluster(
        (n) => `entrypoint: [sh, -c], command: ['./gen.sh a b > c.toml && /opt/app -i ${n}']`,
      ),
    },
    /TODO: .*`.\/gen.sh a b`.*replicate -i/s,
  ],
  'a program that a script runs before the server': [
    scripted('envsubst -i a.in -o a.toml\nexec /opt/app'),
    /TODO: .*`envsubst -i a.in -o a.toml`/,
  ],
  'a script that starts the server to format its disk first': [
    scripted('/opt/app format; exec /opt/app serve'),
    /TODO: .*`.opt.app format`.*replicate serve/s,
  ],
  'continued lines of a Dockerfile': [withImage('ENV PEERS=a,\\\nb,\\\nc'), /PEERS: a,b,c/],
  'a here-document': [withImage('RUN <<EOF\nenv MODE=slow true\nEOF'), /MODE: very fast/],
  'a new entry point, without the arguments of the base stage': [
    withImage('FROM 1\nENTRYPOINT ["/opt/app", "-x"]'),
    /command: replicate -x\n/,
  ],
};

describe('init beside a Compose file', () => {
  const scratch = mkdtempSync(join(tmpdir(), 'dissent-compose-'));
  before(needCompose);
  after(() => rmSync(scratch, { recursive: true }));

  async function drafted(files: Files, folder = '.', saved = (text: string) => text) {
    const root = mkdtempSync(join(scratch, 'project-'));
    for (const [file, text] of Object.entries(files)) {
      mkdirSync(dirname(join(root, file)), { recursive: true });
      writeFileSync(join(root, file), saved(text));
    }
    const cwd = join(root, folder);
    const { all, exitCode } = await dissentInProcess(['init'], { cwd });
    assert.equal(exitCode, 0, all);
    const text = readFileSync(join(cwd, 'dissent.yaml'), 'utf8');
    return { all, text, adapter: parse(text) };
  }

  for (const [title, files, expected, folder] of cases) {
    it(`drafts ${title}, also as Windows saves it`, async () => {
      for (const saved of [undefined, (text: string) => `\ufeff${text.replaceAll('\n', '\r\n')}`]) {
        const { adapter } = await drafted(files, folder, saved);
        const found = Object.fromEntries(Object.keys(expected).map((key) => [key, adapter[key]]));
        assert.deepEqual(found, expected);
      }
    });
  }

  for (const [title, [files, expected]] of Object.entries(probes)) {
    it(`follows Docker, or has a TODO, for ${title}`, async () =>
      assert.match((await drafted({ ...goProject, ...files })).text, expected));
  }

  it('gives a cluster with its own protocol a client program', async () => {
    const { all } = await drafted({
      ...goProject,
      'raft/raft.go': 'package raft\nfunc RequestVote() {}',
      'compose.yaml': cluster((n) => `command: '--id ${n} --peers ${listen.join()}'`),
    });
    assert.match(all, /its own protocol.*compose.yaml.*wrote dissent-client.client.go/s);
  });

  it('drafts from the Dockerfile if Compose is not installed', async () => {
    const { PATH } = process.env;
    process.env.PATH = scratch;
    const { all, adapter } = await drafted({
      ...goProject,
      'compose.yaml': cluster(numbered),
    }).finally(() => {
      process.env.PATH = PATH;
    });
    assert.match(
      all,
      /compose.yaml was not used: Docker Compose, which reads it, is not installed/,
    );
    assert.deepEqual(adapter.env, { MODE: 'very fast' });
  });

  it('refuses a Dockerfile whose variables grow without bound', async () => {
    const Dockerfile = `FROM a\nENV A=x\n${'ENV A=$A$A\n'.repeat(32)}`;
    const { all } = await drafted({ ...goProject, Dockerfile });
    assert.match(all, /Dockerfile was not used: the variable A is longer than the limit/);
  });

  for (const [text, cause] of [
    ['services: [', /config` failed: .*yaml/],
    [services(() => '{ build: ., hostname: kv, expose: [80] }'), /host kv to several nodes/],
    [services(() => '{ build: ., entrypoint: [gone] }'), /no program .* recognized in "gone"/],
    ['services: { a: { extends: b }, b: { extends: a } }', /[cC]ircular/],
    ['services: { a: { extends: { file: gone.yml, service: a } } }', /gone.yml/],
    [services(() => `{ build: ., command: "-t \${T:?set it}" }`), /variable T is missing .*set it/],
    [`${services(() => '{ build: . }')}${'#'.repeat(2 ** 20)}`, /larger than the limit of 1 MiB/],
  ] as const) {
    it(`drafts without a file that it cannot use, and says: ${cause.source}`, async () => {
      const { all } = await drafted({ ...goProject, 'compose.yaml': text });
      assert.match(all, /compose.yaml was not used/);
      assert.match(all, cause);
    });
  }
});
