/** The glue that `dissent init` chooses for a library. */

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { dissentInProcess } from '#test/support/command';

const crate = { 'Cargo.toml': '[package]\nname = "my-paxos"\n' };
const spawns = 'fn acceptor() { std::thread::spawn(run); }';

const choices: readonly (readonly [string, Record<string, string>, RegExp])[] = [
  [
    'tokio before threads',
    { ...crate, 'src/lib.rs': `${spawns}\nuse tokio::time;` },
    /on tokio, because src.lib.rs:2 has `tokio::time`/,
  ],
  [
    'threads for a program without a network',
    { ...crate, 'src/main.rs': spawns },
    /threads and channels, because.*slower.*hunt maelstrom/s,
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
  ['asyncio', { 'pyproject.toml': '', 'raft/core.py': 'import asyncio' }, /glue for .* asyncio/],
  [
    'a warning for threads in Python',
    { 'setup.py': '', 'raft/core.py': 'threading.Timer(1, vote)' },
    /note: raft.core.py:1 .* Maelstrom/,
  ],
  ['timers', { 'package.json': '{}', 'lib/raft.js': 'setTimeout(vote)' }, /glue for .* timers/],
  [
    'a server if the program listens',
    { ...crate, 'src/main.rs': `${spawns} TcpListener` },
    /--stepped rust`\nfound Cargo.toml and the server/,
  ],
  [
    'glue if the only program is an example without clients',
    { ...crate, 'src/lib.rs': `${spawns} UdpSocket`, 'examples/server.rs': 'fn main() {}' },
    /threads and channels, because/,
  ],
  [
    'a server if an example listens',
    { ...crate, 'src/lib.rs': spawns, 'examples/server.rs': 'fn main() { TcpListener }' },
    /found Cargo.toml and the server/,
  ],
];

describe('init in a library', () => {
  let cwd: string;
  beforeEach(() => {
    cwd = mkdtempSync(join(tmpdir(), 'dissent-library-'));
  });
  afterEach(() => rmSync(cwd, { recursive: true }));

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

  it('obeys the name of a glue, depends on the crate, and keeps repros', async () => {
    await dissent('init --stepped rust-sync', { ...crate, 'src/lib.rs': spawns });
    const read = (file: string): string => readFileSync(join(cwd, file), 'utf8');
    assert.match(read('dissent-node/Cargo.toml'), /^"my-paxos" = \{ path = ".." \}/m);
    assert.match(read('dissent.yaml'), /^repros: repros$/m);
  });

  for (const glue of [
    'go',
    'python',
    'python-async',
    'rust',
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
