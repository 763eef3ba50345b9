import assert from 'node:assert/strict';
import { groupStacks } from '#reports/threads/groups';
import { threadSteps } from '#reports/threads/steps';
import { briefEvidence } from '#reports/verdict/brief';
import { threadsOf } from '#src/adapter/stepped/go/stacks';
import { nodeThreads, noStacks } from '#src/sim/runtime/threads/read';

const lock = { name: 'sync.(*Mutex).Lock', place: 'mutex.go:46', origin: 'runtime' };
const waiting = (count: number, name: string, line: number) =>
  Array.from({ length: count }, () => ({
    kind: 'goroutine',
    frames: [lock, { name, place: `kv.go:${line}`, origin: 'application' }],
  }));

describe('the threads in the evidence of a stall', () => {
  it('say why stacks are unreadable, but not that a node was down', () => {
    const unsupported = () => {
      throw new Error('Java 99 is not supported');
    };
    const nodes = [
      nodeThreads('n1', [unsupported]),
      nodeThreads('n2', []),
      nodeThreads('n3', [() => noStacks]),
    ];
    assert.deepEqual(
      threadSteps({ timeMs: 0, phase: 'recovery', nodes }).map(({ text }) => text),
      ['The stacks of a process were not read: Java 99 is not supported.'],
    );
  });

  it('include the one that got a line further than the many behind it', () => {
    const queues = [1, 2, 3, 4, 5, 6, 7].flatMap((i) => waiting(10 * i, `f${i}`, 10 * i));
    const groups = groupStacks([...queues, ...waiting(1, 'f2', 21)]);
    const nodes = [{ node: 'n1', groups, notes: [] }];
    const texts = threadSteps({ timeMs: 0, phase: 'recovery', nodes }).map(({ text }) => text);
    assert.deepEqual(texts.slice(0, 3), [
      'n1 (20 goroutines) waiting for a lock at f2 (kv.go:20)',
      'n1 (1 goroutine) waiting for a lock at f2 (kv.go:21)',
      'n1 (70 goroutines) waiting for a lock at f7 (kv.go:70)',
    ]);
    assert.equal(texts.at(-1), 'The tab Threads has 2 more blocked groups.');
  });
});

describe("the threads in a hunt's summary", () => {
  const at = (call: string, name: string) =>
    `${call}()\n\t/go/a.go:1\nmain.${name}()\n\t/app/kv.go:7\n`;
  const held = 'holds a lock from /my app/kv.go:5\n';
  const queues = { [at(lock.name, 'put')]: 500, [at(lock.name, 'snapshot')]: 1 };

  /** The lines that remain beside more earlier steps than a summary has room for. */
  function summary(...stacks: Record<string, number>[]): string[] {
    const nodes = stacks.map((counts, i) => threadsOf(`n${i + 1}`, counts));
    const earlier = Array.from({ length: 9 }, () => ({ kind: 'operation', timeMs: 0, text: '' }));
    const steps = [...earlier, ...threadSteps({ timeMs: 1, phase: 'recovery', nodes })];
    const results = { evidence: { harm: {}, steps }, failure: { explanation: '' } };
    return briefEvidence(Object({ results, anomalies: [] })).flatMap(
      (line) => line.split(' s  ')[1] || [],
    );
  }

  it('show the stack that one node has, and not its larger groups of idle readers', () => {
    const readers = Object.fromEntries(
      ['a', 'b', 'c'].map((name) => [at('internal/poll.(*FD).Read', name), 9]),
    );
    const common = { [at('sync.(*Cond).Wait', 'apply')]: 4 };
    const leader = { ...common, ...readers, [at('sync.(*Cond).Wait', 'propose')]: 1 };
    assert.deepEqual(summary(common, leader, common), [
      'Only n2 (1 goroutine) calling sync.(*Cond).Wait at main.propose (kv.go:7)',
    ]);
  });

  it('show the holder of a contended lock, and its waiters in one line', () => {
    const harmless = { [held + at('time.Sleep', 'save')]: 1 };
    assert.deepEqual(
      summary({ ...queues, [held + at('runtime.chansend1', 'apply')]: 1 }, harmless),
      [
        'n1 (1 goroutine) holding the lock taken at kv.go:5, sending on a channel at main.apply (kv.go:7)',
        'n1 (501 goroutines) waiting for a lock at main.snapshot (kv.go:7) and main.put (kv.go:7)',
      ],
    );
  });

  it('show a holder that has ended', () => {
    assert.equal(
      summary({ ...queues, [held]: 1 })[0],
      'n1 (1 goroutine) ended without releasing the lock taken at kv.go:5',
    );
  });
});

describe('the threads of a library with its own sockets', () => {
  const frame = (name, place, origin = 'application') => ({ name, place, origin });
  const thread = (call, ...frames) => ({
    kind: 'thread',
    frames: [frame(call, 'libc.so+0x1', 'runtime'), ...frames],
  });
  const languages = [
    ['dissent_server.rs', 'rs', 'recv'],
    ['dissent_server.go', 'go', 'net.(*conn).Read'],
    ['dissent_server.py', 'py', 'socket.connect'],
  ];
  for (const [glue, suffix, call] of languages) {
    it(`are the one that waits for a peer, not the idle ones of ${glue}`, () => {
      const groups = groupStacks([
        thread('accept', frame('serve', `${glue}:40`), frame('main', `main.${suffix}:9`)),
        ...[1, 2, 3].map(() => thread('recv', frame('client', `${glue}:70`))),
        thread('nanosleep', frame('tick', `raft.${suffix}:12`)),
        thread(call, frame('listen', `raft.${suffix}:88`)),
      ]);
      const nodes = ['n1', 'n2'].map((node) => ({ node, groups, notes: [] }));
      assert.deepEqual(
        threadSteps({ timeMs: 0, phase: 'recovery', nodes }).map(({ text }) => text),
        [`n1 (1 thread) and n2 (1 thread) calling ${call} at listen (raft.${suffix}:88)`],
      );
    });
  }
});
