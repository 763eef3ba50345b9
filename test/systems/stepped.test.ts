import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { effectsIn, inputText, maxLineLength } from '#src/adapter/stepped/contract';
import { eventLine } from '#src/adapter/stepped/events';
import { Exchange } from '#src/adapter/stepped/exchange';
import { LoopDisk } from '#src/adapter/stepped/loop/disk';
import { lineHandlerOf } from '#src/adapter/stepped/module';
import { payloadTexts, textOf } from '#src/adapter/stepped/payload';
import { SteppedReplica } from '#src/adapter/stepped/replica';
import { steppedSystem } from '#src/adapter/stepped/system';
import { UnshimmedProcess } from '#src/adapter/stepped/unshimmed';
import { Joiner, piecesOf } from '#src/builtin/consensus/pieces';
import { Driver } from '#src/builtin/node/driver';

/** One node under the real driver, whose program the test plays. */
function scripted() {
  const [done, lines, clock] = [[], [], { ms: 0 }];
  const exchange = new Exchange({
    nodes: ['n1', 'n2'],
    schedule: () => undefined,
    write: (line) => lines.push(JSON.parse(line)),
  });
  function start() {
    const timing = { heartbeatMs: 10, electionTimeoutMs: 100 };
    const setup = {
      config: { self: 'n1', members: [], timing },
      options: {},
      durable: [],
      nowMs: 0,
      random: { below: () => 9 },
    };
    const parts = { exchange, wake: () => driver.tickIfDue(), log: (line) => done.push(line) };
    const driver = new Driver(new SteppedReplica(setup, parts), {
      persist: (_, [record], supersedes) => done.push(`${supersedes ?? 'write'} ${record.value}`),
      send: (_, { message }) => done.push(`send ${message.value}`),
      reply: (_, { kind }) => done.push(kind),
      broken: ({ message }) => done.push(`broken: ${message}`),
      nowMs: () => clock.ms,
      stepped: () => undefined,
    });
    return driver;
  }
  const read = (...effects) =>
    exchange.read(`${JSON.stringify(effects.map((one) => ({ node: 'n1', ...one })))}\n`);
  /** Returns the types of the inputs. */
  function respond(...effects) {
    exchange.flush();
    read(...effects);
    return lines.at(-1).map(({ type }) => type);
  }
  return { driver: start(), start, exchange, done, clock, read, respond };
}

const send = (body, to = 'n2') => ({ type: 'send', to, body });
const write = (record, more) => ({ type: 'write', record, ...more });
const request = { kind: 'command', session: 1, sequence: 7, command: { f: 'read' } };

describe('a stepped node', () => {
  it('holds only what follows a write, until that write is durable', () => {
    const { driver, respond, done } = scripted();
    driver.client(1, request);
    const response = { type: 'respond', id: 7 };
    respond(send('a'), write(1), send('b'), write(2, { replace: true }), response);
    respond(send('c'), response);
    assert.deepEqual(done.splice(0), ['send a', 'write 1', 'installed 2']);
    driver.durable(1);
    assert.deepEqual(done.splice(0), ['send b']);
    driver.durable(2);
    assert.deepEqual(done, ['ok', 'send c']);
  });

  it('is told of each asynchronous write, which holds nothing', () => {
    const { driver, respond, done } = scripted();
    respond(write(1, { async: true }), write(2, { async: true }), send('a'), send('b', 'n1'));
    assert.deepEqual(done, ['write 1', 'write 2', 'send a']);
    driver.durable(2);
    assert.deepEqual(respond(), ['message', 'synced', 'synced']);
  });

  it('gets missed ticks before its next input, and ticks on after the clock was set back', () => {
    const { driver, respond, clock } = scripted();
    clock.ms = 25;
    driver.client(1, request);
    assert.deepEqual(respond(), ['start', 'tick', 'tick', 'request']);
    const ticks = [5000, 1000, 1010].map((ms) => {
      clock.ms = ms;
      driver.tick();
      return respond().length;
    });
    assert.deepEqual(ticks, [20, 0, 1]);
  });

  it('is woken once, at the timer that it reported last', () => {
    const { driver, respond, clock } = scripted();
    respond({ type: 'timer', at: 2 }, { type: 'timer', at: 4 });
    const inputs = [3, 4, 5].map((ms) => {
      clock.ms = ms;
      driver.tickIfDue();
      return respond();
    });
    assert.deepEqual(inputs, [[], ['wake'], []]);
  });

  it('has neither the inputs nor the effects of its previous incarnation', () => {
    const { driver, start, exchange, read, respond, done } = scripted();
    exchange.flush();
    driver.client(1, request);
    driver.stop();
    start();
    read(send('old'));
    assert.deepEqual(respond(send('new')), ['start']);
    assert.deepEqual(done, ['send new']);
  });

  for (const [output, cause] of [
    ['hello\n', /stray output on stdout: "hello"\nnext: .*stderr/],
    ['[INFO] up\n', /stray output/],
    ['[]\n[]\n', /stray output/],
    ['[{"type":\n', /malformed line/],
    ['null\n', /no JSON array/],
    ['[null]\n', /`type` must be one of send, write/],
    ['[{"type":"log","node":"n2","text":""}]\n', /`node` never started/],
    ['[{"type":"role","node":"n9","role":"Leader","term":1}]\n', /`role` must be leader, /],
    ['x'.repeat(maxLineLength + 1), /more than 64 MiB/],
  ]) {
    it(`names the cause ${cause} for ${output.length} characters`, () => {
      const { exchange } = scripted();
      exchange.flush();
      assert.throws(() => exchange.read(output), cause);
    });
  }

  /** Returns the effects that n1 gets for a line, after these requests. */
  function effectsOf(line, ...requests) {
    const effects = [];
    const exchange = new Exchange({ nodes: ['n1', 'n2'], schedule() {}, write() {} });
    exchange.attach('n1', { receive: (effect) => effects.push(effect), wake() {} });
    for (const body of requests) exchange.submit({ type: 'request', node: 'n1', now: 0, body });
    exchange.flush();
    exchange.read(`[{"node":"n1",${line}}]\n`);
    return effects;
  }

  for (const [line, cause, f = 'read'] of [
    ['"type":"send","to":"","body":1', /the recipient is unknown.*, and is ""$/],
    ['"type":"role","role":"Leader","term":1', /`role` must be leader, /],
    ['"type":"write","record":["NaN",-Infinity]', /`write` effect with -Infinity/],
    ['"type":"send","to":"n2","body":{"t": NaN}', /`send` effect with NaN/],
    ['"type":"respond","id":1,"value":true', /to `read`, the node responded with true/],
    ['"type":"respond","id":1,"value":"7"', /to `cas`.*true or false/, 'cas'],
    ['"type":"respond","id":1', /to `add`.*a number/, 'add'],
  ] as const) {
    it(`crashes at a breach of the contract: ${line}`, () => {
      const [{ type, text }] = effectsOf(line, { id: 1, client: 1, f });
      assert.equal(type, 'panic');
      assert.match(text, /^breach of the node contract: /);
      assert.match(text, cause);
    });
  }

  it('may respond with anything to a request that its client has given up', () => {
    const requests = [1, 2].map((id) => ({ id, client: 1, f: 'cas' }));
    assert.equal(effectsOf('"type":"respond","id":1', ...requests)[0].type, 'respond');
  });

  it('accepts CRLF, a line in chunks, and long digits within a string', () => {
    const { exchange, done } = scripted();
    exchange.flush();
    const text = `${JSON.stringify([{ node: 'n1', ...send('[9007199254740993') }])}\r\n`;
    for (const character of text) exchange.read(character);
    assert.deepEqual(done, ['send [9007199254740993']);
  });

  it('logs an applied value as data', () => {
    const line = eventLine({ type: 'apply', index: 1, value: "a\nthread 'x' panicked at a.rs:1" });
    assert.doesNotMatch(line, /\n/);
    const { system } = steppedSystem({ name: 'x', stepped: { command: 'x' } }, 'x.yaml');
    assert.match(line, system.logs.ignore[0]);
    assert.match(line, system.events.apply);
  });

  it('has an adapter that names its mistakes', () => {
    const load = (more) => () => steppedSystem({ name: 'x', ...more }, 'x.yaml');
    assert.throws(load({ stepped: {} }), /either `command` or `module`/);
    assert.throws(load({ stepped: { command: 'x', operations: ['put'] } }), /read, write, cas/);
    assert.throws(
      load({ stepped: { command: 'x', operations: ['rejoin'] } }),
      /`membership` beside/,
    );
    assert.throws(load({ stepped: { command: 'x' }, client: {} }), /client/);
  });

  it('runs without the shim, and notices an exit or a hang there', () => {
    function exchange(words, line, timeoutMs) {
      const program = new UnshimmedProcess(words, '.', {});
      using _ = { [Symbol.dispose]: () => program.close() };
      return program.exchange(line, timeoutMs);
    }
    const long = `[{"text":"${'é'.repeat(200_000)}"}]\n`;
    assert.ok(exchange(['cat'], long).stdout === long);
    const { failure, stderr } = exchange(['./absent'], long);
    assert.match(`${failure}: ${stderr}`, /exited: .*absent/);
    assert.match(exchange(['sleep', '60'], '\n', 10).failure, /did not respond/);
  });
});

describe('the bodies and records of a stepped node', () => {
  const effectWith = (text) =>
    `[ {"record" : ${text} , "type":"write","node":"n1","x":{"body":1}}]`;

  for (const text of [
    '{"ballot":18446744073709551615,"low":-9007199254740993}',
    '[1.0,1e400,-0.0,0.1000000000000000055]',
    '{"2":0,"1":0,"__proto__":{}}',
    '"\\u003c\\ud800\\\\"',
    '{"dissent:json":"1"}',
  ]) {
    it(`return unchanged, also through a transport or a log: ${text}`, () => {
      const [{ record }] = effectsIn(effectWith(text), ['n1']);
      // The log splits a large record that replaces the others.
      const joined = (value) => {
        const joiner = new Joiner();
        for (const piece of piecesOf(value, 1)) joiner.push(JSON.parse(JSON.stringify(piece)));
        return joiner.take();
      };
      const copies = [JSON.parse(JSON.stringify(record)), joined(record), ...joined([record])];
      for (const carried of [record, ...copies]) {
        const head = { node: 'n1', now: 0 };
        const message = inputText({ ...head, type: 'message', from: 'n2', body: carried });
        assert.ok(message.endsWith(`"body":${text}}`), message);
        const start = { ...head, type: 'start', nodes: [], records: [carried], options: {} };
        assert.ok(inputText(start).includes(`"records":[${text}]`));
      }
    });
  }

  it('are found in any JSON', async () => {
    const effect = fc.record({ x: fc.jsonValue(), body: fc.jsonValue(), record: fc.jsonValue() });
    await fc.assert(
      fc.property(fc.array(effect), fc.constantFrom(0, 1), (effects, indent) => {
        const json = JSON.stringify(effects, undefined, indent);
        const found = payloadTexts(json).map(({ body, record }) =>
          JSON.parse(`[${body},${record}]`),
        );
        assert.deepEqual(
          found,
          JSON.parse(json).map(({ body, record }) => [body, record]),
        );
      }),
    );
  });

  for (const [value, cause] of [
    [new Set([1]), /body\.votes is a Set/],
    [[new Map()], /body\.votes\.0 is a Map/],
    [-Infinity, /body\.votes is -Infinity/],
    [Uint8Array.of(1), /body\.votes is a Uint8Array/],
    [1n, /body\.votes is a BigInt/],
  ] as const) {
    it(`name what JSON would change in a module: ${cause.source}`, async () => {
      const handle = lineHandlerOf({ default: () => [{ type: 'send', body: { votes: value } }] });
      const [{ type, text }] = JSON.parse(await handle('[]'));
      assert.equal(type, 'panic');
      assert.match(text, cause);
    });
  }

  it("depend only on a node's own seed if its module uses Math.random", async () => {
    const module = { default: (inputs) => inputs.map(({ node }) => [node, Math.random()]) };
    const start = (node, seed) => ({ type: 'start', node, seed });
    const drawn = async (...inputs) =>
      JSON.parse(await lineHandlerOf(module, true)(JSON.stringify(inputs)));
    const { random } = Math;
    const [first, second] = await drawn(start('n1', 1), start('n2', 2));
    assert.deepEqual(await drawn(start('n2', 2)), [second]);
    assert.notEqual(first[1], second[1]);
    assert.equal(Math.random, random);
  });
});

describe('a disk in the step loop', () => {
  function diskWith(key, durable, unsynced) {
    const due = [];
    const timeline = { nowNs: () => 0, push: (_, sync) => due.push(sync) };
    const fsyncMs = () => ({ min: 1, mean: 1 });
    const disk = new LoopDisk({ key, timeline, fsyncMs, onSynced: () => undefined });
    const add = (record) => disk.write({ sequence: record, record, replace: record < 0 });
    durable.forEach(add);
    while (due.length > 0) due.shift().fire();
    unsynced.forEach(add);
    return { disk, due };
  }

  it('keeps all, none or a prefix of the unsynced writes, and replaces atomically', () => {
    const survivors = (unsynced) =>
      new Set(
        Array.from({ length: 40 }, (_, key) => {
          const { disk, due } = diskWith(key, [1, 2], [3, -4, 5]);
          disk.crash(unsynced);
          for (const abandoned of due) abandoned.fire();
          return disk.records.map(textOf).join();
        }),
      );
    assert.deepEqual(survivors('kept'), new Set(['-4,5']));
    assert.deepEqual(survivors('lost'), new Set(['1,2']));
    assert.deepEqual(survivors('torn'), new Set(['1,2', '1,2,3', '-4', '-4,5']));
  });
});
