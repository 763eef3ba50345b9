import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fatalKindOf, isDisconnect } from '#packages/core/fatal-lines';
import { copyOf, withNeeded } from '#src/adapter/sdk/files';
import { splitAtMarks } from '#src/adapter/stepped/output-marks';
import { hasOwnEntropy } from './entropy.ts';
import { conforms } from './runner.ts';
import type { Variant } from './variant.ts';

const python = (file: string) => ['python3', '-B', join(import.meta.dirname, 'probes', file)];
const at = (call: string) => new RegExp(`^${call} at .*async_probe\\.py:\\d+$`);
const tick = { type: 'tick' };

const variantOf = (kind: Variant['kind'], glue: string, limits?: Variant['limits']): Variant => ({
  name: `python-${kind}`,
  kind,
  source: `${kind}_probe.py`,
  survivesLimits: true,
  hasClient: true,
  limits: { set: ['call', /^io\.send .*the type set.* at .*actions\.py:\d+$/], ...limits },
  trace: {
    changes: [
      [{ 'raft.vote': 'None' }, 'self.raft.vote = None'],
      [{ 'raft.log.length': '99', 'raft.log[95]': '95', 'raft.log[99]': null }, 'log.pop()'],
      [{ 'raft.peers[n2]': `"${'x'.repeat(40)}…"` }, 'self.raft.peers.update(n2="x" * 99)'],
      [{ 'raft.advance.term': '2' }, 'term += 1'],
      ...(kind === 'sync' ? [[{ flush_count: '2' }, 'self.flush_count += 1'] as const] : []),
    ],
    blocks: [
      'self.raft.vote = None',
      'log.pop()',
      'self.raft.peers.update(n2="x" * 99)',
      'term += 1',
    ],
  },
  build(cwd) {
    for (const name of withNeeded(glue)) writeFileSync(join(cwd, name), copyOf(name));
    const [command, idioms] = [`${kind}_probe.py`, 'idioms.py'].map(python);
    return { cwd, command, idioms, env: { PYTHONPATH: cwd } };
  },
});

conforms(variantOf('sync', 'dissent.py'), (probe) => {
  it('marks what the __del__ of a crashed node prints, even if that node has a cycle', async () => {
    const { start, step, act, printed } = probe();
    await start();
    await step(0, act('finalizer'));
    for (let i = 0; i < 300; i += 1) await start();
    assert.match(printed(), /deleted/);
    assert.doesNotMatch(JSON.stringify(splitAtMarks(printed())), /deleted/);
  });
});

const asyncLimits: Variant['limits'] = {
  socket: ['socket', at('socket.socket')],
  file: ['file', at("open\\('wal'\\)")],
  sqlite: ['file', at("sqlite3.connect\\('n1.db'\\)")],
  mkdir: ['file', at("os.mkdir\\('data'\\)")],
  rename: ['file', at("os.rename\\('a'\\)")],
  thread: ['thread', at('threading.Thread')],
  process: ['thread', at('loop.subprocess_exec')],
  run: ['call', at('loop.run_until_complete')],
  wait: ['call', at('a blocking wait for a thread')],
  executor: ['call', at('time.sleep in an executor')],
  spin: ['call', at('time.monotonic in a busy wait')],
  loop_spin: ['call', at('loop.time in a busy wait')],
  lock: ['call', at('a contended lock of threading in an executor')],
  rlock: ['call', at('a contended lock of threading in an executor')],
};

conforms(variantOf('async', 'dissent_async.py', asyncLimits), (probe) => {
  it('does not interrupt a loop that merely reads the clock, so an endless one fails', async () => {
    const { start, step, act, printed } = probe();
    await start();
    await step(0, act('endless'));
    assert.match(printed(), /still looping/);
  });

  it("gives the node's date to every source of today", async () => {
    const { start, texts, act } = probe();
    await start();
    assert.match(await texts(0, act('years')), /^\{2023\}$/);
  });

  it('allows the calls on files that change none', async () => {
    const { start, texts, act } = probe();
    await start();
    assert.equal(await texts(0, act('harmless')), 'allowed');
  });

  hasOwnEntropy(probe);

  it("keeps the library's own seed from batch to batch, until a restart", async () => {
    const { start, texts, act } = probe();
    await start();
    const unseeded = await texts(0, act('draw'));
    await texts(0, act('seeded'));
    // Python's second number after the seed 42.
    assert.equal(await texts(0, act('draw')), '0.025010755222666936');
    await start();
    assert.equal(await texts(0, act('draw')), unseeded);
  });

  it('lets tasks and executors take free locks', async () => {
    const { start, texts, act } = probe();
    await start();
    assert.equal(await texts(0, act('uncontended')), 'locked');
  });

  it('wakes a task that sleeps for nanoseconds once per millisecond', async () => {
    const { start, texts, act } = probe();
    await start(0, { timers: true });
    await texts(0, act('nap'));
    assert.equal(await texts(100, tick), '5');
  });

  it('holds effects and inputs back during time.sleep', async () => {
    const { start, step, texts, act } = probe();
    await start(0, { timers: true });
    assert.deepEqual(await step(0, act('block')), [{ type: 'timer', node: 'n1', at: 30 }]);
    assert.equal(await texts(29, act('send')), '');
    assert.equal(await texts(30, { type: 'wake' }), 'slept,send');
  });

  for (const action of ['dropped', 'cycle', 'callback'])
    it(`logs a fatal line for an exception that nothing can await: ${action}`, async () => {
      const { start, texts, act } = probe();
      await start();
      const lines = ((await texts(0, act(action))) + (await texts(600, tick))).split('\n');
      assert.deepEqual([fatalKindOf(lines[0]), isDisconnect(lines)], ['thread', false]);
    });

  it('only notes a failed task, until it can no longer be awaited', async () => {
    const { start, texts, act, printed } = probe();
    await start();
    assert.equal((await texts(0, act('kept'))) + (await texts(600, tick)), '');
    const [note] = /.*not awaited yet raised LookupError at .*idioms\.py.*/.exec(printed());
    assert.equal(fatalKindOf(note), undefined);
    await texts(600, act('kept'));
    assert.match(await texts(1200, tick), /^Task exception was never retrieved\n/);
  });

  it('has a task that a network error ended excused', async () => {
    const { start, texts, act, printed } = probe();
    await start();
    assert.equal(await texts(0, act('disconnected')), '');
    const [line] = /.*ConnectionError at .*/.exec(printed());
    assert.deepEqual([fatalKindOf(line), isDisconnect([line])], ['thread', true]);
  });
});
