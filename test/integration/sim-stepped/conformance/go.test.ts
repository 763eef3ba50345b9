import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { goBuildVariables } from '#src/adapter/stepped/go/build';
import { summaryOf } from '#src/adapter/stepped/panic';
import { needGo } from '../../sim-go/support.ts';
import { useProjects } from '../support.ts';
import type { Probe } from './cases.ts';
import { conforms } from './runner.ts';
import { openStepped } from './session.ts';
import type { Built, Session, Variant } from './variant.ts';

const tick = { type: 'tick' };
const delivery = (body: unknown) => ({ type: 'message', from: 'n2', body });

const jsonLimits: Variant['limits'] = {
  'binary string': ['call', /not UTF-8 \(use \[\]byte\) at \w+\.go:\d+/],
  'binary key': ['call', /not UTF-8/],
  'binary text': ['call', /not UTF-8/],
  'struct key': ['call', /unsupported .* at \w+\.go:\d+/],
  infinity: ['call', /\+Inf at probe\.go:\d+/],
  interface: ['call', /Err of type error at probe\.go:\d+/],
};
const runtimeLimits: Variant['limits'] = {
  socket: ['socket', /tcp at main\.actInRuntime \(async\.go:\d+\)/],
  file: ['file', /state at main\.actInRuntime/],
  process: ['call', /os\.StartProcess of .* at main\.actInRuntime/],
  stdin: ['call', /os\.Stdin\.Read at main\.actInRuntime/],
};

const common = { source: 'probe.go', survivesLimits: true };
const withGoroutines: Omit<Variant, 'name' | 'build'> = {
  ...common,
  kind: 'async',
  handlesCallsOnce: true,
  sleeps: { setBack: '50 50', paused: '10040 10040' },
  envelope: {
    message: (_value) => ({ type: 'Raft.Act', _value }),
    response: (call, _value) => ({ in_reply_to: call.msg_id, type: `${call.type}Reply`, _value }),
  },
};

/** The lab's glue takes snapshots and reports roles by itself. */
function openLab(built: Built): Session {
  const session = openStepped(built);
  const options = { snapshotEvery: 1 };
  return {
    ...session,
    async step(now, ...inputs) {
      const given = inputs.map((one) => (one.type === 'start' ? { ...one, options } : one));
      return (await session.step(now, ...given)).filter(({ type }) => type !== 'role');
    },
  };
}

function schedulingTests(probe: () => Probe): void {
  beforeEach(() => probe().start());

  it('blocks whoever needs the mutex of a writer', async () => {
    const { texts, act } = probe();
    assert.equal(await texts(0, act('write'), act('write')), 'write');
    assert.equal(await texts(0, { type: 'synced' }), 'durable,write');
  });

  it('lets a node open the file of its assertions', async () => {
    const { texts, act } = probe();
    assert.match(await texts(0, act('assertions')), /^[^,]*sdk\.jsonl$/);
  });

  it('takes the order of goroutines, select, maps and math/rand from the seed', async () => {
    const { start, texts, act } = probe();
    const draw = async (seed: number) =>
      ((await start(0, { seed })) + (await texts(0, act('choices')))).split(' ');
    const [first, other, again] = [await draw(5), await draw(6), await draw(5)];
    assert.deepEqual(again, first);
    for (const i of [0, 1, 2, 3]) assert.notEqual(other[i], first[i]);
  });

  it('fires a ticker in every period, but once after a pause', async () => {
    const { step, act } = probe();
    await step(0, act('tick'));
    assert.equal((await step(100, tick)).length, 10);
    assert.equal((await step(60_000, tick, tick)).length, 1);
  });

  it('lets time pass for a goroutine that polls', async () => {
    const { texts, act } = probe();
    assert.equal(await texts(0, act('poll'), act('yield')), '');
    assert.deepEqual((await texts(100, tick)).split(',').sort(), ['poll', 'yield']);
  });

  it('wakes a goroutine that sleeps for nanoseconds once per millisecond', async () => {
    const { start, texts, act } = probe();
    await start(0, { timers: true });
    assert.equal(await texts(0, act('nap')), 'timer');
    assert.equal(await texts(100, tick), '5');
  });

  it('reports no timer that is stopped or abandoned, and serves an input of its first batch', async () => {
    const { texts, act } = probe();
    assert.equal(
      await texts(0, { type: 'start', version: 1, seed: 1, timers: true }, act('abandon')),
      'abandon',
    );
  });

  it('frees the goroutines of a crashed node', async () => {
    const { start, texts, act } = probe();
    const before = await texts(0, act('goroutines'));
    const waits = ['write', 'write', 'write', 'tick', 'call', 'wait globally'];
    await texts(0, ...waits.map((one) => act(one)));
    await start();
    assert.equal(await texts(0, act('goroutines')), before);
  });
}

function messageAndFailureTests(probe: () => Probe): void {
  it('carries any body in a call, and an error in its response', async () => {
    const { step, texts, act } = probe();
    for (const json of ['{"Type":7}', '[1]', '{}', '{"_value":1}', '"bad"']) {
      const [call] = await step(0, act(`echo ${json}`));
      const [{ body }] = await step(0, delivery(call.body));
      assert.equal(await texts(0, delivery(body)), json === '"bad"' ? 'bad call' : json);
    }
    assert.equal(await texts(0, act('unicode')), 'send');
  });

  it('blames a panic, a fatal error and an exit only on their node', async () => {
    const { start, step, act } = probe();
    for (const action of ['panic', 'fatal', 'unlock']) {
      await start(0, { node: 'n2' });
      const effects = await step(0, act(action, 'n2'), act('send'));
      const { node, text } = effects.find(({ type }) => type === 'panic');
      assert.deepEqual([node, effects.at(-1).type], ['n2', 'send']);
      assert.match(summaryOf(text), /^panic: (boom|sync: unlock.*) at main\.act.*\.go:\d+/);
    }
  });

  it('refuses a channel between nodes', async () => {
    const { start, texts, act } = probe();
    await start(0, { node: 'n2' });
    assert.match(await texts(0, act('thread'), act('thread', 'n2')), /shares a channel/);
  });
}

describe('the SDK for Go', () => {
  const create = useProjects();
  let folder: string;
  before(async function () {
    needGo(this);
    folder = create().cwd;
    cpSync(join(import.meta.dirname, 'probes/go'), folder, { recursive: true });
    const copy = (name: string) => cpSync(`sdk/go/${name}.go`, join(folder, `${name}.go`));
    for (const name of ['dissent', 'dissent_async']) copy(name);
    const overlay = await goBuildVariables(folder, assert.fail);
    // The lab's glue comes last, because the probe has no files of the course to overlay.
    copy('dissent_lab');
    for (const [name, env] of Object.entries({ overlay, plain: {} }))
      await execa(`go build -ldflags=-s -o ${name} *.go`, { cwd: folder, env, shell: true });
  });
  const build =
    (binary: string, mode: string): Variant['build'] =>
    (cwd) => ({
      cwd,
      command: [join(folder, binary), mode],
      idioms: [join(folder, 'plain'), 'idioms'],
    });

  conforms(
    {
      ...common,
      name: 'go-sync',
      hasClient: true,
      kind: 'sync',
      build: build('overlay', 'sync'),
      limits: jsonLimits,
    },
    (probe) => {
      it('takes the order of maps and math/rand from the seed, but no temporary names', async () => {
        const { start, texts, act } = probe();
        const draw = async (seed: number) =>
          ((await start(0, { seed })) + (await texts(0, act('choices')))).split(' ');
        const [first, other, again] = [await draw(5), await draw(6), await draw(5)];
        const equalIn = (draws: string[]) => first.map((one, i) => one === draws[i]);
        assert.deepEqual(equalIn(again), [true, true, false]);
        assert.deepEqual(equalIn(other), [false, false, false]);
      });
    },
  );

  it('builds a stepped node with the overlay', async () => {
    const { cwd } = create();
    cpSync('sdk/go/dissent.go', join(cwd, 'dissent.go'));
    assert.match((await goBuildVariables(cwd, assert.fail)).GOFLAGS, /-overlay=/);
  });

  conforms(
    {
      ...withGoroutines,
      name: 'go-async',
      hasClient: true,
      build: build('overlay', 'async'),
      limits: { ...jsonLimits, ...runtimeLimits },
    },
    (probe) => {
      schedulingTests(probe);
      messageAndFailureTests(probe);
    },
  );

  const exempt = (reason: string, ...keys: string[]) =>
    Object.fromEntries(keys.map((key) => [key, reason]));

  conforms({
    ...withGoroutines,
    name: 'go-mit-lab',
    build: build('overlay', 'lab'),
    open: openLab,
    limits: runtimeLimits,
    notApplicable: {
      ...exempt(
        "the lab's interface has no such call",
        'start',
        'send',
        'events',
        'store',
        'write',
        'refuse',
      ),
      ...exempt('its calls always time out after a second', 'timeout', 'earlierTimer'),
    },
  });

  conforms(
    {
      ...withGoroutines,
      name: 'go-async without the overlay',
      build: build('plain', 'async'),
      limits: { thread: ['thread', /overlay/] },
      notApplicable: exempt(
        'it needs the overlay',
        'write',
        'panic',
        'clockFaults',
        'wake',
        'earlierTimer',
        'idioms',
        'handshake',
        'clusters',
        'clusterRandom',
      ),
    },
    (probe) => {
      it('does not offer clusters, because its runs do not repeat', async () => {
        assert.equal(await probe().start(0, { cluster: 1 }), '');
      });

      it('holds back the effects after a write, instead of its caller', async () => {
        const { start, step, act } = probe();
        await start();
        const [write, { text }] = await step(0, act('write'));
        assert.deepEqual([write.async, text], [undefined, 'durable']);
      });
    },
  );
});
