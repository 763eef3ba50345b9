/** The glue that `dissent init` chooses for a library. */

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parse } from 'smol-toml';
import { dissentInProcess } from '#test/support/command';

const crate = { 'Cargo.toml': '[package]\nname = "my-paxos"\n' };
const spawns = 'fn acceptor() { std::thread::spawn(|| inbox.recv()); }';
const listens = `${spawns} TcpListener env::args()`;

const choices: readonly (readonly [string, Record<string, string>, RegExp])[] = [
  [
    'tokio before threads',
    { ...crate, 'src/lib.rs': `${spawns}\nuse tokio::time;` },
    /on tokio, because src.lib.rs:2 has `tokio::time`/,
  ],
  [
    'threads for a program without a network',
    { ...crate, 'src/main.rs': spawns },
    /threads and channels, because.*slower.*wrote dissent.yaml/s,
  ],
  [
    'no threads for those of comments, tests and examples',
    {
      ...crate,
      'src/lib.rs': `// ${spawns}\n#[cfg(test)]\nmod tests {\n${spawns}`,
      'examples/five.rs': spawns,
    },
    /glue for a stepped node/,
  ],
  [
    'glue for sockets that follow a test module',
    {
      ...crate,
      'src/lib.rs': `#[cfg(test)]\nmod tests {\n  fn a() {\n  }\n}\n${spawns} TcpListener`,
    },
    /own sockets, because src.lib.rs:6 has `TcpListener`/,
  ],
  [
    'no threads for one that a convenience function spawns',
    {
      ...crate,
      'src/lib.rs': 'pub fn start(acceptor: Node) { thread::spawn(|| acceptor.run()); }',
    },
    /glue for a stepped node/,
  ],
  [
    'tokio for timeouts on the real clock',
    { ...crate, 'src/lib.rs': 'Instant::now() > deadline' },
    /on tokio, because src.lib.rs:1 has `Instant::now`/,
  ],
  [
    'threads before the clock',
    { ...crate, 'src/lib.rs': `Instant::now();\n${spawns}` },
    /threads and channels, because/,
  ],
  ['asyncio', { 'pyproject.toml': '', 'raft/core.py': 'import asyncio' }, /glue for .* asyncio/],
  [
    'a warning for threads in Python',
    { 'setup.py': '', 'raft/core.py': 'threading.Timer(1, vote)' },
    /note: raft.core.py:1 .* Maelstrom/,
  ],
  ['timers', { 'package.json': '{}', 'lib/raft.js': 'setTimeout(vote)' }, /glue for .* timers/],
  [
    'a server if the program serves reads over HTTP',
    { ...crate, 'src/main.rs': `${listens} axum::route("/kv/{key}")` },
    /--stepped rust`\n.*rm dissent.yaml && npx dissent init --stepped rust-sockets\nfound Cargo.toml and the server/,
  ],
  [
    'a server if the program serves reads over gRPC',
    { ...crate, 'src/main.rs': listens, 'kv.proto': 'service Kv { rpc Read(A) returns (B); }' },
    /found Cargo.toml and the server/,
  ],
  [
    'glue for a program with its own protocol',
    { ...crate, 'src/main.rs': `${listens} "GET" => store.get(key)` },
    /no server that serves reads.*init dissent.yaml --client rust.*glue for .* own sockets.*first build/s,
  ],
  [
    'glue for a program whose HTTP and gRPC serve no reads',
    {
      ...crate,
      'src/main.rs': `${listens} axum::route("/get_status")`,
      'raft.proto':
        'service Raft { rpc ClientRequest(A) returns (B); rpc GetPeers(A) returns (B); }',
    },
    /glue for .* own sockets/,
  ],
  [
    'links to the files of a package main',
    {
      'go.mod': 'module raft',
      'raft.go': 'package main\nfunc RequestVote() { net.Listen() }',
      'main.go': 'package main\nfunc main() { run(os.Args) }',
    },
    /ln -s ..\/raft.go dissent-node\n.* of main.go, without its func main/,
  ],
  [
    'an adapter with `decide` for a Paxos without a log',
    { ...crate, 'src/main.rs': `${listens} Prepare` },
    /decides one value.*wrote adapter.mjs/s,
  ],
  [
    'the same for one whose proposals have a `seq`, and whose program runs all nodes',
    { ...crate, 'src/main.rs': 'mod paxos; TcpListener Prepare { seq }' },
    /decides one value.*--stepped rust\n.*wrote adapter.mjs/s,
  ],
  [
    'glue for a program that is no server, whatever its names are',
    { ...crate, 'src/main.rs': 'fn main() { TcpListener::bind(PORT); Summon { era } }' },
    /no server.*no use of an argument.*glue for .* own sockets/s,
  ],
  [
    'glue for a Paxos with slots',
    { ...crate, 'src/main.rs': `${listens} Prepare { slot }` },
    /glue for .* own sockets/,
  ],
  [
    'glue if the only program is an example without clients',
    { ...crate, 'src/lib.rs': `${spawns} UdpSocket`, 'examples/server.rs': 'fn main() {}' },
    /its own sockets, because src.lib.rs:1 has `UdpSocket`/,
  ],
  [
    'own sockets in Go',
    { 'go.mod': 'module raft', 'raft.go': 'go run()\nnet.Listen("tcp", at)' },
    /its own sockets, because raft.go:2/,
  ],
  [
    'own sockets in Python, with no warning for threads',
    { 'setup.py': '', 'raft/core.py': 'threading.Timer(1, vote)\nsocket.socket()' },
    /^(?!.*Maelstrom).*its own sockets, because/s,
  ],
  [
    'a server if an example takes arguments and serves clients',
    { ...crate, 'src/lib.rs': spawns, 'examples/server.rs': 'env::args(); axum::route("/get")' },
    /found Cargo.toml and the server/,
  ],
  [
    'no example that only talks to its peers',
    { ...crate, 'src/lib.rs': spawns, 'examples/chat.rs': 'env::args(); TcpListener' },
    /and no server.*examples.chat.rs .* serves no clients/s,
  ],
  [
    'no program that reads only its log level',
    { ...crate, 'src/main.rs': `${spawns} TcpListener\nenv::var("RUST_LOG")\n// env::args()` },
    /and no server.*no use of an argument, variable or configuration was found/s,
  ],
  [
    'no demo of a whole cluster',
    {
      'go.mod': 'module raft',
      'raft/rpc.go': 'func RequestVote() { net.Listen() }',
      'main.go':
        'package main\nfunc main() {\n n := flag.Int("nodes", 3, "")\n for i := range *n {\n  go raft.NewNode(i).Run()\n }\n}',
    },
    /and no server.*whole cluster in one process/s,
  ],
  [
    'a server that describes its peers in a loop',
    {
      'setup.py': '',
      'run.py': 'from raft import Node\nport = sys.argv[1]\nfor p in peers:\n  add(Node(p))',
      'raft.py': 'import socket, flask\ndef request_vote(): route("/<key>")',
    },
    /found setup.py and the server run.py/,
  ],
  [
    'no module that only a compiler names',
    {
      'package.json': '{"scripts": {"build": "babel index.js log.js -d lib"}}',
      'index.js': 'requestVote(socket, process.env.PORT)',
      'log.js': "require('./index')",
    },
    /found package.json and no server/,
  ],
  [
    'the program that reads arguments, and not a storage class with a better name',
    {
      'setup.py': '',
      'kv_server_store.py': "if __name__ == '__main__': Store()",
      'launch.py':
        'import config, flask\ndef request_vote(): route("/kv")\nif __name__ == "__main__": pass',
      'config.py': 'def load(): return os.environ',
    },
    /the server launch.py/,
  ],
];

describe('init in a library', () => {
  let cwd: string;
  beforeEach(() => {
    cwd = mkdtempSync(join(tmpdir(), 'dissent-library-'));
  });
  afterEach(() => rmSync(cwd, { recursive: true }));

  const read = (file: string): string => readFileSync(join(cwd, file), 'utf8');

  async function dissent(line: string, files: Record<string, string> = {}, expected = 0) {
    for (const [file, text] of Object.entries(files)) {
      mkdirSync(dirname(join(cwd, file)), { recursive: true });
      writeFileSync(join(cwd, file), text);
    }
    const { all, exitCode } = await dissentInProcess(line.split(' '), { cwd });
    assert.equal(exitCode, expected, all);
    return all;
  }

  for (const [title, files, expected] of choices)
    it(`chooses ${title}`, async () => assert.match(await dissent('init', files), expected));

  it('names a build tool that is not installed', async () => {
    const { PATH } = process.env;
    process.env.PATH = cwd;
    const printed = await dissent('init', { ...crate, 'src/lib.rs': spawns }).finally(() => {
      process.env.PATH = PATH;
    });
    assert.match(printed, /`build` needs cargo, which is not on the PATH/);
  });

  it('obeys the name of a glue, depends on the crate, and keeps repros', async () => {
    await dissent('init --stepped rust-sync', { ...crate, 'src/lib.rs': spawns });
    assert.match(read('dissent-node/Cargo.toml'), /^"my-paxos" = \{ path = ".." \}/m);
    assert.match(read('dissent.yaml'), /^repros: repros$/m);
  });

  it('gives a language its stepped glue, even if the library has sockets', async () => {
    const files = { ...crate, 'src/lib.rs': `${spawns} TcpListener` };
    assert.match(await dissent('init --stepped rust', files), /threads and channels, because/);
  });

  for (const [source, hasNamespaces] of [
    ['TcpListener; id: u64', false],
    ['TcpListener; id: SocketAddr', true],
    ['UdpSocket; id: u64', true],
  ] as const)
    it(`declares ${hasNamespaces ? '' : 'no '}namespaces for ${source}`, async () => {
      await dissent('init', { ...crate, 'src/lib.rs': source });
      assert.equal(/^network: namespaces/m.test(read('dissent.yaml')), hasNamespaces);
    });

  it('gives the server around a program its modules and dependencies', async () => {
    await dissent('init --stepped rust-sockets', {
      'Cargo.toml': '[workspace.dependencies]\nserde = "1"\nwire = { path = "wire" }',
      'node/Cargo.toml': `${crate['Cargo.toml']}[dependencies]\nwire.workspace = true\nserde = { workspace = true, features = ["derive"] }`,
      'node/src/main.rs': 'mod raft;\nfn main() {}',
      'node/src/raft/mod.rs': 'fn request_vote() { voted_for }',
    });
    assert.match(
      read('dissent-node/src/main.rs'),
      /"..\/..\/node\/src\/raft\/mod.rs"\]\nmod raft;/,
    );
    assert.match(read('dissent-node/Cargo.toml'), /path = "..\/wire".*version = "1".*"derive"/s);
  });

  for (const glue of ['rust-sync', 'rust-threads', 'rust-tokio'])
    it(`gives the node of ${glue} the modules and dependencies of a program`, async () => {
      await dissent(`init --stepped ${glue}`, {
        'Cargo.toml': `${crate['Cargo.toml']}[dependencies]\nrand = "0.8"\nserde = { version = "1.0.9", features = ["rc"] }`,
        'src/main.rs': 'mod raft;\nfn main() {}',
        'src/raft.rs': 'fn request_vote() { voted_for }',
      });
      assert.match(read('dissent-node/src/main.rs'), /"..\/..\/src\/raft.rs"\]\nmod raft;/);
      const { rand, serde, serde_json } = Object(
        parse(read('dissent-node/Cargo.toml'))['dependencies'],
      );
      assert.deepEqual([rand, serde.features, serde_json], ['0.8', ['rc', 'derive'], '1']);
    });

  for (const glue of ['rust-sockets', 'rust-sync', 'rust-threads'])
    it(`drafts a line for an unfinished Raft with ${glue}`, async () => {
      await dissent(`init --stepped ${glue}`, crate);
      assert.match(read('dissent.yaml'), /^# implemented: elections /m);
    });

  it('includes a program without modules, and runs its build script', async () => {
    await dissent('init', {
      'Cargo.toml': `${crate['Cargo.toml']}[build-dependencies]\ntonic-build = "0.12"`,
      'build.rs': 'fn main() {}',
      'src/main.rs': listens,
    });
    assert.match(read('dissent-node/src/main.rs'), /"..\/..\/src\/main.rs"\]\nmod program;/);
    assert.match(read('dissent-node/build.rs'), /include!\("..\/build.rs"\)/);
    assert.match(read('dissent-node/Cargo.toml'), /build-dependencies\]\ntonic-build/);
  });

  it('lets the crate with the algorithm decide, and depends on it', async () => {
    const output = await dissent('init', {
      'Cargo.toml': '[workspace]\nmembers = ["crates/*"]',
      'crates/api/Cargo.toml': '[package]\nname = "api"',
      'crates/api/src/lib.rs': 'async fn request_vote() {}',
      'crates/core/Cargo.toml': crate['Cargo.toml'],
      'crates/core/src/lib.rs': 'fn request_vote() { voted_for }',
    });
    assert.match(output, /algorithm in crates.core\nchose the glue for a stepped node/);
    assert.match(read('dissent-node/Cargo.toml'), /"my-paxos" = \{ path = "..\/crates\/core"/);
  });

  it('names the subfolder with the algorithm', async () => {
    const files = { 'app/package.json': '{}', 'backend/go.mod': '', 'backend/a.go': 'RequestVote' };
    assert.match(await dissent('init', { ...files, Makefile: '' }), /note: .*cd backend && /);
  });

  for (const [title, files] of Object.entries({
    'an algorithm': { 'backend/go.mod': '', 'backend/a.go': 'RequestVote' },
    'a project, in a repository': { '.git/HEAD': '', 'backend/package.json': '{}' },
    'several projects': { '.git/HEAD': '', 'backend/Cargo.toml': '', 'web/ui/package.json': '{}' },
  }))
    it(`writes the example above a subfolder with ${title}`, async () => {
      assert.match(await dissent('init', files), /note: .*cd backend && .*wrote kv.yaml/s);
      assert.match(read('kv.yaml'), /kv-server/);
    });

  it('follows links, also circular and broken ones, or says that it saw no source', async () => {
    const files = { 'shared/core.py': 'import asyncio', 'app/pyproject.toml': '' };
    assert.match(
      await dissent('init app/go.yaml --stepped go', files),
      /no source in this language/,
    );
    for (const [link, target] of Object.entries({
      raft: '../shared',
      up: '..',
      own: '.',
      gone: 'x',
    }))
      symlinkSync(target, join(cwd, 'app', link));
    assert.match(
      await dissent('init app/dissent.yaml --stepped python'),
      /asyncio, because raft.core.py/,
    );
  });

  for (const [expected, files] of [
    [
      /cargo build.*workload: lin-kv/s,
      { ...crate, 'src/main.rs': 'enum Body { InitOk, EchoOk, CasOk }' },
    ],
    [/python3 node.py\n +workload: echo/, { 'node.py': '"init_ok", "echo_ok"' }],
    [
      /go build.*workload: broadcast/s,
      {
        'go.mod': 'module gossip',
        'main.go':
          'package main\nimport "github.com/jepsen-io/maelstrom/demo/go"\nfunc main() { "broadcast_ok" }',
      },
    ],
  ] as const) {
    it(`drafts the adapter of a Maelstrom node, from ${Object.keys(files)[0]}`, async () => {
      assert.match(await dissent('init', files), /found a Maelstrom node/);
      assert.match(read('dissent.yaml'), expected);
    });
  }

  it("declares the option of the lab's glue", async () => {
    await dissent('init --stepped go-mit-lab', { 'go.mod': 'module lab', 'labrpc/labrpc.go': '' });
    await dissent('test --dry-run --system-options {"snapshotEvery":0}');
  });

  for (const [state, server, expected] of [
    ['a skeleton', '// kv.rf.Start(op)', /glue for MIT's Raft lab/],
    ['implemented', 'kv.rf.StartWithID(id, op)', /glue for MIT's key-value lab/],
  ] as const)
    it(`chooses the layer of MIT's lab if its service is ${state}`, async () => {
      const output = await dissent('init', {
        'go.mod': 'module lab',
        'labrpc/labrpc.go': '',
        'raft/raft.go': 'func Make(peers []*labrpc.ClientEnd)',
        'kvraft/client.go': 'end.Call("KVServer.Get")',
        'kvraft/config.go': 'cfg.Start()',
        'kvraft/server.go': `func StartKVServer() {\n${server}\n}`,
      });
      assert.match(output, expected);
    });

  for (const [parts, code, expected] of [
    [
      'lacks',
      'handleSnapshot(m pb.Message) {\n// pb.MessageType_MsgTimeoutNow\n}',
      /append\].*Every: 0/s,
    ],
    [
      'has',
      'handleSnapshot(m pb.Message) {\nsend(pb.MessageType_MsgTimeoutNow)\n}',
      /transfer\].*Every: -1/s,
    ],
  ] as const)
    it(`declares what a TinyKV can do that ${parts} the later parts`, async () => {
      await dissent('init', {
        'go.mod': 'module tinykv',
        'kv/main.go': 'package main\nfunc main() { go serve(net.Listen()) }',
        'proto/pkg/eraftpb/eraftpb.pb.go': '',
        'raft/rawnode.go': `import pb "tinykv/proto/pkg/eraftpb"\n${code}`,
      });
      assert.match(read('dissent.yaml'), expected);
    });

  for (const glue of [
    'go',
    'python',
    'python-async',
    'rust',
    'rust-threads',
    'rust-tokio',
    'typescript',
    'typescript-async',
  ])
    it(`refuses faults for the unedited starter of ${glue}`, async () => {
      await dissent(`init --stepped ${glue}`);
      assert.match(
        await dissent('test --nemesis kill --skip-build', {}, 254),
        /still the starter.*line \d/s,
      );
    });
});
