import assert from 'node:assert/strict';
import { createContext, runInContext } from 'node:vm';
import { momentsOf } from '#reports/source/blame';
import { fieldChanges } from '#reports/source/changes';
import { quotedMessages } from '#reports/source/exchange';
import { sourceLines } from '#reports/source/lines';
import { Payload } from '#src/adapter/stepped/payload';
import { ModuleTracer } from '#src/adapter/stepped/trace/module/tracer';
import { traceRecorder } from '#src/adapter/stepped/trace/recorder';

/** `code` defines `start`, which returns an object with `tick`. Returns the trace of one tick. */
async function traceOf(code: string) {
  const global = createContext({});
  const tracer = new ModuleTracer(global);
  runInContext(tracer.instrument(code, '/app/node.js'), global, '/app/node.js');
  const node = {};
  const step = tracer.traced(([{ type }]) => {
    if (type === 'start') node.running = global.start();
    else node.result = node.running.tick();
    return [];
  });
  await step([{ node: 'n1', type: 'start' }]);
  const effects = await step([{ node: 'n1', type: 'tick' }]);
  const lines = (places) => places.map(({ line }) => line);
  return {
    result: node.result,
    blocks: lines(effects.pop().blocks),
    changes: effects.map(({ changes, stack }) => [changes, ...lines(stack)]),
  };
}

describe('a message in the step of a restart', () => {
  const start = { node: 'n1', type: 'start' };
  const message = (body) => ({ node: 'n1', type: 'message', body });

  async function assertSeparate(step) {
    const { steps, record } = traceRecorder({ DISSENT_TRACE: 'all' }, () => 0);
    for (const inputs of [[start], [message(5)], [start, message(7)]])
      record(await step(inputs), inputs);
    assert.deepEqual(
      fieldChanges(steps).map(
        ({ from, to, recovery }) => `${from} ${recovery ? 'restart' : 'set'} ${to}`,
      ),
      ['1 set 5', '5 restart 1', '1 set 7'],
    );
  }

  it('follows the first state of a program', () =>
    assertSeparate((inputs) =>
      inputs.map(({ node, body = 1 }) => ({ node, type: 'state', changes: { term: `${body}` } })),
    ));

  it('follows the whole recovery of a module', () => {
    const global = createContext({});
    const tracer = new ModuleTracer(global);
    const code = `class Raft { constructor() { this.term = 0; this.term = 1 } }
      let raft
      function step(inputs) {
        for (const { body } of inputs) if (body) raft.term = body; else raft = new Raft()
        return [] }`;
    runInContext(tracer.instrument(code, '/app/node.js'), global, '/app/node.js');
    return assertSeparate(tracer.traced(global.step));
  });
});

describe('a traced module', () => {
  it('locates changes of private fields and through aliases, with their callers', async () => {
    const { changes, blocks } = await traceOf(`class Raft { #vote = 'n2'; log = [7];
      forget() { this.#vote = null }
      tick() { const { log } = this
        if (log.length > 1) return
        else log.pop()
        this.forget() } }
      function start() { return new Raft() }`);
    assert.deepEqual(changes, [
      [{ 'Raft.log.length': '0', 'Raft.log[0]': null }, 5],
      [{ 'Raft.#vote': 'null' }, 2, 6],
    ]);
    assert.deepEqual(blocks, [3, 5, 6, 2]);
  });

  it('finds state in closures and in objects of constructor functions', async () => {
    const { changes } = await traceOf(`function Log() { this.last = 1 }
      function start() { let term = 1; const all = [new Log()]
        return { tick: () => (term++, all[0].last = 5) } }`);
    assert.deepEqual(changes, [[{ term: '2', 'Log.last': '5' }, 3]]);
  });

  it('cuts large and cyclic state, and runs no getter', async () => {
    const { changes } = await traceOf(`function start() {
      const s = { get boom() { throw new Error() } }; s.self = s
      return { tick() { s.log = Array(1e5).fill('x'.repeat(99)) } } }`);
    const values = Object.values(changes[0][0]);
    assert.deepEqual(values, ['100000', ...Array(8).fill(`"${'x'.repeat(40)}…"`)]);
  });

  it('locates changes that keep the size of a collection or an object', async () => {
    const { changes } = await traceOf(`function start() {
      const s = { map: new Map([['a', 1]]), set: new Set([1]), log: Array(20).fill(0), old: NaN }
      return { tick() { s.map.set('a', 2)
        s.set.delete(1), s.set.add(2)
        s.log[10] = 1
        s.log[19] = 1
        delete s.old, s.new = NaN } } }`);
    assert.deepEqual(changes, [
      [{ 's.map[a]': '2' }, 3],
      [{ 's.set[0]': '2' }, 4],
      [{ 's.log[19]': '1' }, 6],
      [{ 's.new': 'NaN', 's.old': null }, 7],
    ]);
  });

  it('behaves as without the trace', async () => {
    const code = `function start() { return { tick() { 'use strict'
      const out = [], named = () => out.push(1); class A {} class B extends A { constructor() { super() } }
      outer: for (let i = out.push(0); i < 4; i++) { if (i == 2) continue outer; else if (i) named() }
      switch (out.length) { case 3: let x = out.pop(); case 4: out.push(x, new B() instanceof A) }
      if (!out) if (out) out.pop(); else out.shift()
      return[...(function* () { yield out.join() })(), named.name, (function () { return this })()].join() } } }`;
    assert.equal(
      (await traceOf(code)).result,
      runInContext(`${code}; start().tick()`, createContext({})),
    );
  });
});

describe('the source lines of a failure', () => {
  const at = (line) => ({ file: '/app/raft.go', line });
  const set = (line, changes) => ({ stack: [at(line)], changes });
  const vote = (to) => ({
    stack: [at(20)],
    effect: { type: 'send', to, text: `sent Vote to ${to}` },
  });
  const step = (timeMs, records, blocks = [], isStart = timeMs === 0) => ({
    node: 'n1',
    timeMs,
    isStart,
    records,
    blocks: blocks.map(at),
  });

  function linesWith(between) {
    const steps = [
      step(0, [set(1, { votedFor: '-1', timer: '9' })]),
      step(1, [set(19, { votedFor: '2' }), vote('n2')], [19]),
      between,
      step(3, [set(19, { votedFor: '3' }), vote('n3')], [19]),
      step(9, [set(99, { votedFor: '-5' })], [99]),
    ];
    const moments = [
      [1.5, 'n2'],
      [3.5, 'n3'],
    ].map(([timeMs, to]) => ({ node: 'n1', timeMs, to, effects: ['send'] }));
    return sourceLines({ name: 'promise-respected', moments, steps }).map(({ text }) => text);
  }

  it('name the change between two conflicting messages', () => {
    const lines = linesWith(
      step(2, [set(30, { timer: '8' }), set(41, { votedFor: '-1' })], [30, 40]),
    );
    assert.deepEqual(lines, [
      'n1: votedFor 2 → -1 at raft.go:41',
      'n1: votedFor -1 → 3 at raft.go:19',
      'n1 sent Vote to n3 at raft.go:20',
    ]);
  });

  it('name the snapshot before a panic, whose logged time is rounded down', () => {
    const effect = (line, type) => ({ stack: [at(line)], effect: { type, text: type } });
    const harm = { crash: { node: 'n1', timeMs: 2 } };
    const moments = momentsOf({ anomalies: [], results: { evidence: { harm } } });
    const textsAfter = (...records) => {
      const steps = [step(1, records), step(2.7, [effect(9, 'panic')])];
      return sourceLines({ name: '', moments, steps }).map(({ text }) => text);
    };
    const [snapshot, panic] = [effect(5, 'snapshot'), 'n1 panic at raft.go:9'];
    assert.deepEqual(textsAfter(snapshot), ['n1 snapshot at raft.go:5', panic]);
    assert.deepEqual(textsAfter(snapshot, effect(7, 'apply')), [panic]);
  });

  it('name the snapshot before a rejected entry of the same step', () => {
    const effect = (line, type) => ({ stack: [at(line)], effect: { type, text: type } });
    const events = ['snapshotInstalled', 'entryRejected'].map((ev) => ({
      ev,
      node: 'n1',
      timeNs: 1e6,
    }));
    const moments = momentsOf({ anomalies: [{ events }], results: {} });
    const steps = [step(1, [effect(5, 'snapshot'), effect(7, 'apply'), effect(9, 'role')])];
    assert.deepEqual(
      sourceLines({ name: '', moments, steps }).map(({ text }) => text),
      ['n1 snapshot at raft.go:5', 'n1 apply at raft.go:7'],
    );
  });

  it('name the entry of the violation among those that one step applied', () => {
    const applied = (index) => ({
      stack: [at(5)],
      effect: { type: 'apply', index, text: `applied ${index}` },
    });
    const events = [{ ev: 'apply', node: 'n1', timeNs: 1e6, index: '7' }];
    const moments = momentsOf({ anomalies: [{ events }], results: {} });
    const [line] = sourceLines({
      name: '',
      moments,
      steps: [step(1, [6, 7, 8].map(applied))],
    });
    assert.equal(line.text, 'n1 applied 7 at raft.go:5');
  });

  it('name only the node whose lock is held and awaited', () => {
    const holder = { frames: [], lockedAt: 'raft.go:3' };
    const waiter = { frames: [{ name: 'sync.(*Mutex).Lock' }, { origin: 'application' }] };
    const nodes = [
      { node: 'n1', groups: [holder] },
      { node: 'n2', groups: [holder, waiter] },
    ];
    const results = { evidence: { steps: [{ node: 'n1' }] } };
    const moments = momentsOf({ anomalies: [], results, events: { threads: { nodes } } });
    const steps = [
      step(0, [set(1, { commit: '1' })]),
      step(1, [set(8, { commit: '0' })], [8]),
      { ...step(0, [set(1, { term: '1' })]), node: 'n2' },
      { ...step(2, [set(4, { term: '2' })]), node: 'n2' },
    ];
    assert.deepEqual(
      sourceLines({ name: '', moments, steps }).map(({ text }) => text),
      ['n2: term 1 → 2 at raft.go:4'],
    );
  });

  it('prefer a library to the short file around it', () => {
    const at = (...places) =>
      places.map((place) => ({ file: place.split(':')[0], line: Number(place.split(':')[1]) }));
    const linesOf = (libraryBlocks: number) => {
      const records = [
        { stack: at('main.go:5', 'main.go:9'), changes: { lastVote: '7' } },
        { stack: at('paxos.go:20', 'main.go:9'), changes: { promised: '3' } },
        {
          stack: at('main.go:2', 'main.go:3', 'paxos.go:30', 'paxos.go:21', 'main.go:9'),
          effect: { type: 'send', to: 'n2', text: 'sent Promise to n2' },
        },
      ];
      const blocks = at(...Array.from({ length: libraryBlocks }, (_, i) => `paxos.go:${50 + i}`));
      const steps = [
        step(0, [set(1, { promised: '1', lastVote: '1' })]),
        { ...step(2, records), blocks },
      ];
      const moments = [{ node: 'n1', timeMs: 9, effects: ['send'], to: 'n2' }];
      return sourceLines({ name: 'promise', moments, steps }).map(({ text }) => text);
    };
    assert.deepEqual(linesOf(20), [
      'n1: promised 1 → 3 at paxos.go:20 ← main.go:9',
      'n1 sent Promise to n2 at paxos.go:30 ← paxos.go:21 ← main.go:9',
    ]);
    // A small helper is no library.
    assert.match(
      linesOf(0).join('\n'),
      /lastVote .*to n2 at main.go:2 ← main.go:3 ← paxos.go:30$/s,
    );
  });

  it('tell files of one name apart, even if only one of them is shown', () => {
    const stack = ['vote/mod.rs', 'log/mod.rs', 'main.rs'].map((file) => ({
      file: `/app/src/${file}`,
      line: 4,
    }));
    const first = (stack, blocks) =>
      linesWith({ ...step(2, [{ stack, changes: { votedFor: '-1' } }]), blocks })[0];
    assert.match(first(stack, []), / at vote\/mod.rs:4 ← log\/mod.rs:4 ← main.rs:4$/);
    assert.match(first(stack.slice(0, 1), stack), / at vote\/mod.rs:4$/);
  });

  it('name where a restart has restored a wrong value', () => {
    const lines = linesWith(step(2, [set(7, { votedFor: '3', timer: '9' })], [], true));
    assert.equal(
      lines[0],
      'n1: votedFor 2 → 3 in a restart at raft.go:7; it was set at raft.go:19',
    );
  });

  it('name where a value was set that a restart has lost', () => {
    const [first] = linesWith(step(2, [set(1, { votedFor: '-1', timer: '9' })], [], true));
    assert.equal(first, 'n1: votedFor 2 → -1 in a restart; it was set at raft.go:19');
  });

  /** The fields that are named after `fields` have gone from 2 to 0. */
  function namedResets(fields: string[], isRestart: boolean): string[] {
    const all = (value: string) => Object.fromEntries(fields.map((field) => [field, value]));
    const steps = [
      step(
        0,
        fields.map((field, i) => set(i, { [field]: '2' })),
      ),
      step(1, [set(9, all('0'))], [], isRestart),
    ];
    const moments = [{ node: 'n1', timeMs: 1, effects: [] }];
    return sourceLines({ name: '', moments, steps }).map(({ text }) => text.split(' ')[1]);
  }

  it('omit the volatile state that a restart resets', () => {
    for (const field of ['Raft.commit', 'rf.lastApplied', 'raft.log.committed', 'Raft.cursor'])
      assert.deepEqual(namedResets([field, 'Raft.log.length'], true), ['Raft.log.length']);
  });

  it('keep a reset while the node runs, and one of state that may be durable', () => {
    assert.deepEqual(namedResets(['Raft.commit'], false), ['Raft.commit']);
    assert.deepEqual(namedResets(['Acceptor.np'], true), ['Acceptor.np']);
  });

  it('omit a restart as a follower, but not one as a leader', () => {
    const textsOf = (role: string) => {
      const steps = [
        step(0, [set(1, { role: 'follower' })]),
        step(1, [set(2, { role: 'candidate' })]),
        step(2, [set(3, { role })], [], true),
      ];
      const moments = [{ node: 'n1', timeMs: 2, effects: [] }];
      return sourceLines({ name: '', moments, steps }).map(({ text }) => text);
    };
    assert.doesNotMatch(textsOf('follower').join(), /restart/);
    assert.match(textsOf('leader').join(), /candidate → leader in a restart/);
  });

  it('omit timers', () => {
    assert.deepEqual(namedResets(['Raft.electionElapsed'], false), []);
    assert.deepEqual(namedResets(['Ticker.term'], false), ['Ticker.term']);
  });
});

describe('the source lines of a repeated exchange', () => {
  const glueFrom = 100;
  const at = (line: number) => ({ file: line < glueFrom ? '/app/raft.go' : '/app/glue.go', line });

  /** Every step runs line 1, and every message line 2. */
  function linesOf(sender: string, quote: string, replyBlocks = [30, 33], isLocal = false) {
    let timeMs = 0;
    const { steps, record } = traceRecorder({ DISSENT_TRACE: 'all' }, () => ++timeMs * 1e6);
    function run(node: string, received: string, blocks: number[], sent?: string) {
      const peer = node === 'n1' ? 'n2' : 'n1';
      const bodyOf = (type: string) => new Payload(JSON.stringify({ type }), { type });
      const hasGlue = replyBlocks.some((line) => line >= glueFrom);
      const stack = [blocks[0], ...(hasGlue ? [glueFrom] : [])].map(at);
      const send = sent && { type: 'send', to: peer, body: bodyOf(sent), stack };
      const ran = { type: 'blocks', blocks: [1, ...(received ? [2] : []), ...blocks].map(at) };
      const input = received ? { type: 'message', from: peer, body: bodyOf(received) } : {};
      record(
        [send || [], ran].flat().map((effect) => ({ node, ...effect })),
        [{ node, type: 'tick', ...input }],
      );
    }
    run('n2', 'Vote', [40]);
    for (let round = 0; round < 3; round += 1) {
      run('n1', '', [10], 'Append');
      run('n2', 'Append', [20, 22], 'Reply');
      run('n1', 'Reply', replyBlocks);
    }
    const to = sender === 'n1' ? 'n2' : 'n1';
    const cited = { kind: 'liveness', node: sender, to, timeMs, text: `“${quote} term=1”` };
    const evidence = { steps: [cited], liveness: { fromMs: 0, toMs: timeMs } };
    const quoted = quotedMessages({ results: { evidence } });
    const moments = [{ node: sender, timeMs: Infinity, effects: [], isLocal }];
    return sourceLines({ name: '', moments, quoted, steps }).map(({ text }) => text);
  }
  const request = 'n2 handled Append from n1 at raft.go:20, raft.go:22';
  const reply = 'n1 handled Reply from n2 at raft.go:30, raft.go:33';

  it('name the handlers of a rejection and of its request', () =>
    assert.deepEqual(linesOf('n2', 'Reply'), [
      request,
      'n2 sent Reply to n1 at raft.go:20',
      reply,
    ]));

  it('name the handlers of a retried request and of its reply', () =>
    assert.deepEqual(linesOf('n1', 'Append'), [
      'n1 sent Append to n2 at raft.go:10',
      request,
      reply,
    ]));

  it('name where a reply ends that has no handler', () =>
    assert.equal(linesOf('n2', 'Reply', []).at(-1), 'n1 handled Reply from n2 at raft.go:2'));

  it("name the library's part of a handler, and not the glue's", () =>
    assert.equal(linesOf('n2', 'Reply', [101, 30, 33, 102]).at(-1), reply));

  it('name where the library ends a reply that only the glue tells from others', () =>
    assert.equal(linesOf('n2', 'Reply', [101]).at(-1), 'n1 handled Reply from n2 at raft.go:2'));

  it('yield to a held lock', () => assert.deepEqual(linesOf('n2', 'Reply', [30], true), []));
});
