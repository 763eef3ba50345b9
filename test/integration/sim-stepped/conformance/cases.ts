/** The conformance table: what every variant of the glue must do. variant.ts defines the probes. */

import assert from 'node:assert/strict';
import { execa } from 'execa';
import { clusterCases } from './cluster-cases.ts';
import type { Built, Envelope, Fields, Session, Variant } from './variant.ts';

export interface Probe extends Session {
  readonly variant: Variant;
  readonly built: Built;
  readonly envelope: Envelope;
  /** The input that has the probe perform an action. */
  readonly act: (action: string, node?: string) => Fields;
  /** Like `step`, but returns the text or else the type of each effect, joined by commas. */
  readonly texts: (now: number, ...inputs: Fields[]) => Promise<string>;
  /** Starts an incarnation in a batch of its own, as `texts` would. */
  readonly start: (now?: number, fields?: Fields) => Promise<string>;
}

export interface Case {
  readonly title: string;
  /** Omitted if it applies to both kinds. */
  readonly kind?: Variant['kind'];
  readonly run: (probe: Probe) => Promise<void>;
}

const message = (body: unknown) => ({ type: 'message', from: 'n2', body });
const request = (id: number, fields: Fields) => ({
  type: 'request',
  body: { id, client: 1, key: '1', ...fields },
});
const [tick, wake] = [{ type: 'tick' }, { type: 'wake' }];
const ofN1 = (...effects: Fields[]) => effects.map((one) => ({ node: 'n1', ...one }));
const timersIn = (effects: Fields[]) =>
  effects.filter(({ type }) => type === 'timer').map(({ at }) => at);

/** A case that sends these requests. An undefined response means that any value is valid. */
const requests = (title: string, ...rows: [request: Fields, response?: unknown][]): Case => ({
  title,
  async run({ start, step }) {
    await start();
    for (const [i, [fields, expected]] of rows.entries()) {
      const effects = await step(0, request(i + 1, fields));
      const responses = effects.filter(({ type }) => type === 'respond');
      assert.deepEqual(
        responses.map(({ id }) => id),
        [i + 1],
      );
      if (expected !== undefined) assert.equal(responses[0].value ?? null, expected, `row ${i}`);
    }
  },
});

export const cases: Readonly<Record<string, Case>> = {
  start: {
    title: 'passes the name, members, records and options',
    async run({ start, texts, act }) {
      await start(0, { records: [4, 5], options: { size: 7 } });
      assert.equal(await texts(0, act('start')), 'n1 n1,n2 4,5 7');
    },
  },
  ticks: {
    title: 'passes ticks and the time, and flushes once per batch',
    kind: 'sync',
    async run({ start, texts, act }) {
      await start();
      assert.equal(await texts(30, tick, tick, act('ticks')), '2 1 30');
      assert.equal(await texts(31, act('ticks')), '2 2 31');
    },
  },
  send: {
    title: 'sends a message in its released envelope',
    async run({ start, step, act, envelope }) {
      await start();
      const body = envelope.message('hello');
      assert.deepEqual(await step(0, act('send')), ofN1({ type: 'send', to: 'n2', body }));
    },
  },
  events: {
    title: 'reports roles, entries, snapshots and members',
    async run({ start, step, act }) {
      await start();
      const expected = ofN1(
        { type: 'role', role: 'leader', term: 2 },
        { type: 'apply', index: 3, value: 'x' },
        { type: 'snapshot', index: 4 },
        { type: 'members', members: ['n1', 'n2'] },
      );
      assert.deepEqual(await step(0, act('events')), expected);
    },
  },
  store: {
    title: 'appends and replaces records',
    async run({ start, step, act }) {
      await start();
      const writes = await step(0, act('store'));
      assert.deepEqual(
        writes.map((one) => `${one.type} ${one.record} ${!!one.replace} ${!!one.async}`),
        ['write 1 false false', 'write 2 true false'],
      );
    },
  },
  write: {
    title: 'handles other inputs until an asynchronous write is synced',
    async run({ start, step, texts, act }) {
      await start();
      const [write, ...rest] = await step(0, act('write'));
      assert.deepEqual([write.record, write.async, rest], [1, true, []]);
      assert.equal(await texts(1, act('send')), 'send');
      assert.equal(await texts(2, { type: 'synced' }), 'durable');
    },
  },
  register: requests(
    'serves read, write and cas',
    [{ f: 'read' }, null],
    [{ f: 'cas', from: '1', value: '2' }, false],
    [{ f: 'write', value: '1' }],
    [{ f: 'cas', from: '3', value: '4' }, false],
    [{ f: 'cas', from: '1', value: '2' }, true],
    [{ f: 'read' }, '2'],
  ),
  updates: requests(
    'serves add, delete and append',
    [{ f: 'add', value: '2' }, '2'],
    [{ f: 'add', value: '-5' }, '-3'],
    [{ f: 'delete' }],
    [{ f: 'read' }, null],
    [{ f: 'append', value: '1' }],
    [{ f: 'append', value: '2' }],
    [{ f: 'read' }, '[1,2]'],
  ),
  decide: requests(
    'keeps the first value that is decided for a key',
    [{ f: 'decide', value: '1' }, '1'],
    [{ f: 'decide', value: '2' }, '1'],
    [{ f: 'decide', key: '2', value: '3' }, '3'],
  ),
  duplicates: {
    title: 'applies a request once, also after a snapshot',
    async run({ start, step, act }) {
      await start();
      const first = request(1, { f: 'write', value: '1' });
      for (const input of [first, request(2, { f: 'write', value: '2' }), act('snapshot'), first])
        await step(0, input);
      const effects = await step(0, request(3, { f: 'read' }));
      assert.equal(effects.find(({ type }) => type === 'respond').value, '2');
    },
  },
  refuse: {
    title: 'refuses a request, and names the leader',
    async run({ start, step, act }) {
      await start();
      await step(0, act('refuse'));
      const effects = await step(0, request(1, { f: 'read' }));
      assert.deepEqual(effects, ofN1({ type: 'refuse', id: 1, leader: 'n2' }));
    },
  },
  random: {
    title: "takes random numbers from the node's own seed",
    async run({ start, texts, act }) {
      await start();
      const first = await texts(0, act('random'));
      await start();
      await start(0, { node: 'n2', seed: 2 });
      assert.notEqual(await texts(0, act('random', 'n2')), first);
      assert.equal(await texts(0, act('random')), first);
    },
  },
  panic: {
    title: 'reports a panic with its place, and restarts the node',
    async run({ start, step, texts, act, variant }) {
      await start();
      const { type, text } = (await step(0, act('panic'))).at(-1);
      assert.equal(type, 'panic');
      assert.ok(text.includes('boom') && text.includes(variant.source), text);
      await start();
      assert.equal(await texts(0, act('send')), 'send');
    },
  },
  print: {
    title: 'moves what the library prints on stdout to stderr',
    async run({ start, texts, act, printed }) {
      await start();
      const output = (await texts(0, act('print'))) + printed();
      for (const source of ['at import', 'from print', 'from descriptor'])
        assert.ok(output.includes(`noise ${source}`), `no noise ${source} in: ${output}`);
    },
  },
  bytes: {
    title: 'preserves bytes in a message',
    async run({ start, step, texts, act }) {
      await start();
      const { body } = (await step(0, act('bytes'))).find(({ type }) => type === 'send');
      assert.equal(await texts(0, message(body)), '00ff0a');
    },
  },
  storedBytes: {
    title: 'preserves bytes in a record',
    async run({ start, step, act }) {
      await start();
      const { record } = (await step(0, act('bytes'))).find(({ type }) => type === 'write');
      assert.equal(await start(0, { records: [record] }), '00ff0a');
    },
  },
  signal: {
    title: 'accepts a signal handler in each incarnation',
    async run({ start, texts, act }) {
      for (const seed of [1, 2]) {
        await start(0, { seed });
        assert.equal(await texts(0, act('signal')), 'installed');
        assert.equal(await texts(100, tick), '');
      }
    },
  },
  sleep: {
    title: "fires each timer at its time on the node's own clock",
    kind: 'async',
    async run({ start, texts, act }) {
      await start(1000);
      assert.equal(await texts(1000, act('sleep')), '');
      assert.equal(await start(9000, { node: 'n2' }), '');
      assert.equal(await texts(1049, tick), '');
      assert.equal(await texts(1100, tick), '50 50');
    },
  },
  date: {
    title: 'gives nodes the same date, whenever they have started',
    kind: 'async',
    async run({ start, texts, act }) {
      await start(1000);
      await start(4000, { node: 'n2', seed: 2 });
      const date = Number(await texts(5000, act('date')));
      assert.ok(date > Date.UTC(2000, 0));
      assert.equal(Number(await texts(5007, act('date', 'n2'))), date + 7);
    },
  },
  clockFaults: {
    title: 'keeps timers when the clock is set back, and skips most of a pause',
    kind: 'async',
    async run({ start, texts, act, variant }) {
      const { setBack, paused } = variant.sleeps ?? { setBack: '50 30', paused: '9840 9840' };
      await start(1000);
      await texts(1000, act('sleep'));
      await texts(980, tick);
      assert.equal(await texts(1080, tick, act('sleep')), setBack);
      assert.equal((await texts(11_080, tick, tick)) + (await texts(11_180, tick)), paused);
    },
  },
  wake: {
    title: 'asks to be woken at each timer',
    kind: 'async',
    async run({ start, step, texts, act }) {
      assert.equal(await start(1000, { timers: true }), '');
      assert.deepEqual(timersIn(await step(1000, act('sleep'))), [1010]);
      for (const now of [1010, 1020, 1030, 1040])
        assert.deepEqual(timersIn(await step(now, wake)), [now + 10]);
      assert.equal(await texts(1050, wake), '50 50');
    },
  },
  earlierTimer: {
    title: 'reports only a timer that precedes the outstanding one',
    kind: 'async',
    async run({ start, step, act }) {
      await start(0, { timers: true });
      const [at] = timersIn(await step(0, act('call')));
      // A timer wheel knows only the beginning of a distant timer's slot.
      assert.ok(at > 50 && at <= 100, String(at));
      assert.deepEqual(timersIn(await step(1, tick, act('call'))), []);
      assert.deepEqual(timersIn(await step(2, act('sleep'))), [12]);
    },
  },
  call: {
    title: 'pairs a call with its first response',
    kind: 'async',
    async run({ start, step, texts, act, envelope }) {
      await start();
      const [call] = await step(0, act('call'));
      const [{ body }] = await step(1, message(call.body));
      assert.deepEqual(body, envelope.response(call.body, 'pong'));
      assert.equal(await texts(99, message(body), message(body)), 'pong');
      assert.equal(await texts(101, tick), '');
    },
  },
  timeout: {
    title: 'lets a call time out, and ignores its late response',
    kind: 'async',
    async run({ start, step, texts, act, envelope }) {
      await start();
      const [{ body }] = await step(0, act('call'));
      assert.equal(await texts(99, tick), '');
      assert.equal(await texts(101, tick), 'timeout');
      assert.equal(await texts(102, message(envelope.response(body, 'late'))), '');
    },
  },
  duplicateCall: {
    title: 'handles a duplicated call as often as its release did',
    kind: 'async',
    async run({ start, step, texts, act, variant }) {
      await start();
      const [{ body }] = await step(0, act('call'));
      const expected = variant.handlesCallsOnce ? 'send' : 'send,send';
      assert.equal(await texts(1, message(body), message(body)), expected);
    },
  },
  crash: {
    title: 'forgets its timers and calls in a crash',
    kind: 'async',
    async run({ start, step, texts, act, envelope }) {
      await start();
      const [{ body }] = await step(0, act('call'), act('sleep'));
      assert.equal(await start(1, { seed: 2 }), '');
      assert.equal(await texts(1, act('call')), 'send');
      assert.equal(await texts(90, message(envelope.response(body, 'old'))), '');
    },
  },
  idioms: {
    title: 'runs common idioms as the real runtime does',
    kind: 'async',
    async run({ start, step, act, built: { idioms, cwd, env } }) {
      const { stdout } = await execa(idioms[0], idioms.slice(1), { cwd, env });
      const expected = stdout.split('\n').filter((line) => !line.startsWith('noise'));
      assert.ok(expected.length > 1 && expected.at(-1) === 'done', stdout);
      await start(0, { timers: true });
      const lines: string[] = [];
      let [now, input, timer] = [0, act('idioms'), Infinity];
      while (now < 60_000 && lines.at(-1) !== 'done') {
        for (const effect of await step(now, input)) {
          if (effect.type === 'timer') timer = effect.at;
          else lines.push(...(effect.text ?? effect.type).trimEnd().split('\n'));
        }
        if (timer <= now + 100) [now, input, timer] = [timer, wake, Infinity];
        else [now, input] = [now + 100, tick];
      }
      assert.deepEqual(lines, expected);
    },
  },
  ...clusterCases,
};
