import assert from 'node:assert/strict';
import { cpSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { shareCrates, useProjects } from '../support.ts';
import { clusterCases } from './cluster-cases.ts';
import { conforms } from './runner.ts';
import { openPipes } from './session.ts';
import { openThreads } from './threads-session.ts';
import type { Variant } from './variant.ts';

const source = 'probe.rs';
const jsonLimits: Variant['limits'] = {
  'tuple key': ['call', /cannot encode .*BTreeMap.*key must be a string.* at <?\w+::probe::/],
  u128: ['call', /lost a number.*u128/],
  infinity: ['call', /lost a number.*f64/],
};
const asyncLimits: Variant['limits'] = {
  ...jsonLimits,
  socket: ['socket', / at <?\w+::probe::/],
  nested: ['call', /within the closure of `io`/],
};

const trace: Variant['trace'] = {
  library: [
    ['send(to);', 'request_vote("n2", send);'],
    ['send(to);', 'request_vote("n3", send);'],
  ],
  changes: [
    [{ 'state.peers[n2]': '"a\\", }: é"', 'state.vote': 'Some(2)' }],
    [{ 'state.log.len': '99', 'state.log[95]': '95', 'state.log[99]': null, 'state.vote': 'None' }],
  ],
};

const realClock = 'it has the clocks and random numbers of its process';

describe('the SDK for Rust', () => {
  const create = useProjects();
  let binaries: string;
  before(async function () {
    const project = create();
    const cwd = join(project.cwd, 'dissent-node');
    cpSync(join(import.meta.dirname, 'probes/rust'), cwd, { recursive: true });
    cpSync(join(import.meta.dirname, 'probes/library.rs'), join(project.cwd, 'library.rs'));
    const filter = (path: string) => !path.endsWith('lib.rs');
    cpSync('sdk/rust/src', join(cwd, 'src'), { recursive: true, filter });
    shareCrates(this, project);
    binaries = join(cwd, 'target/debug');
    await execa({ cwd })`cargo build --target-dir target --bin stepped --features full`;
    renameSync(join(binaries, 'stepped'), join(binaries, 'full'));
    await execa({ cwd })`cargo build --target-dir target`;
  });
  const build =
    (binary: string, ...args: string[]): Variant['build'] =>
    (cwd) => ({
      cwd,
      command: [join(binaries, binary), ...args],
      idioms: [join(binaries, binary), 'idioms'],
    });

  conforms({
    name: 'rust-sync',
    kind: 'sync',
    source,
    build: build('stepped', 'sync'),
    hasClient: true,
    trace,
    limits: jsonLimits,
  });

  conforms(
    {
      name: 'rust-tokio',
      kind: 'async',
      source,
      build: build('stepped', 'tokio'),
      hasClient: true,
      trace,
      limits: {
        ...asyncLimits,
        file: ['file', /^wal at stepped::act/],
        thread: ['thread', /spawn_blocking.* at stepped::act/],
        spin: ['call', /busy wait at stepped::act/],
        yield: ['call', /`yield_now` in a busy wait/],
        condvar: ['call', /`Condvar`.* at stepped::act/],
        recv: ['call', /blocking `recv`.* at stepped::act/],
      },
    },
    (probe) => {
      it('lets a node open the file of its assertions', async () => {
        const { start, texts, act } = probe();
        await start();
        assert.match(await texts(0, act('assertions')), /^[^,]*sdk\.jsonl$/);
      });

      it('gives nodes different nanoseconds, which programs use as a seed', async () => {
        const { start, texts, act } = probe();
        for (const seed of [1, 2]) await start(0, { node: `n${seed}`, seed, timers: true });
        assert.notEqual(
          await texts(0, act('nanoseconds')),
          await texts(0, act('nanoseconds', 'n2')),
        );
      });
    },
  );

  conforms({
    name: 'rust-tokio with an I/O driver',
    kind: 'async',
    source,
    build: build('full', 'tokio'),
    limits: { block_in_place: ['call', /block_in_place at stepped::act/] },
  });

  conforms(
    {
      name: 'rust-threads',
      kind: 'async',
      source,
      build: build('threads'),
      open: openThreads,
      envelope: {
        message: (message) => ({ message }),
        response: (call, response) => ({ in_reply_to: call.msg_id, response }),
      },
      limits: asyncLimits,
      notApplicable: {
        ...Object.fromEntries(
          [
            'random',
            'sleep',
            'date',
            'clockFaults',
            'wake',
            'earlierTimer',
            'timeout',
            'idioms',
          ].map((key) => [key, realClock]),
        ),
        ...Object.fromEntries(
          Object.keys(clusterCases).map((key) => [key, 'each node is a process of its own']),
        ),
        updates: "Maelstrom's lin-kv has only read, write and cas",
        crash: 'a crash ends its process',
        events: 'its events are log lines',
        refuse: "Maelstrom's errors name no leader",
        store: 'it writes its own file',
        write: 'it syncs its own file',
      },
    },
    (probe) => {
      it('logs events, replaces records, times out and refuses', async () => {
        const { start, step, texts, act } = probe();
        await start();
        assert.equal(
          await texts(0, act('events')),
          'event: leader in term 2,event: applied 3 "x",event: installed snapshot 4',
        );
        assert.deepEqual(await step(0, act('store')), [{ type: 'write', record: 2 }]);
        assert.equal(await texts(0, act('timeout')), 'send,timeout');
        const read = { type: 'request', body: { id: 1, f: 'read', key: '1' } };
        assert.equal(await texts(0, act('refuse'), read), 'refuse');
      });

      it('says that it needs a disk', async () => {
        const { write, read, close } = openPipes(probe().built);
        write({ body: { type: 'init' } });
        const line = await read();
        await close();
        assert.match(JSON.parse(line).text, /needs `durable: true`/);
      });
    },
  );
});
