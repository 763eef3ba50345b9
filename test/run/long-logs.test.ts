/** What a long simulation records moves to files as it grows, and reads as if it had not. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LogDecoder } from '#src/run/messages/decode';
import { eventBatches, LatestEvents } from '#src/run/programs/event-log';
import { eventSummary } from '#src/run/programs/protocol-events';
import { running } from '#src/sim/runtime/kernel/running';
import { MessageCapture } from '#src/sim/runtime/net/capture';
import { SimLog } from '#src/sim/runtime/node-log';
import { chunkLength, itemsKept, SpooledList } from '#src/sim/runtime/spooled-list';
import { EventList } from '#src/system-kind/events/event-list';

const count = itemsKept + 4 * chunkLength + 7;
const numbers = Array.from({ length: count }, (_, i) => i);

describe('a long simulation', () => {
  let spool: string;
  beforeEach(() => {
    spool = fs.mkdtempSync(join(tmpdir(), 'dissent-spool-'));
  });
  afterEach(() => fs.rmSync(spool, { recursive: true, force: true }));

  it('holds as many items in memory after many as after few, and all of them without a spool', () => {
    const [spooled, inMemory] = [new SpooledList(spool), new SpooledList()];
    for (const list of [spooled, inMemory]) {
      for (const i of numbers) list.push(i);
      assert.deepEqual([...list], numbers);
      assert.deepEqual([...list.reversed()], numbers.toReversed());
    }
    assert.deepEqual([spooled.latest.length, inMemory.latest.length], [itemsKept + 7, count]);
    for (const list of [spooled, inMemory]) {
      for (let i = 0; i < 20 * chunkLength; i += 1) list.push(count + i);
      list.drop(25 * chunkLength);
      assert.deepEqual(
        [...list],
        numbers.slice(5 * chunkLength).map((i) => i + 20 * chunkLength),
      );
    }
  });

  it('loses no item if its spool cannot be written', () => {
    const list = new SpooledList(join(spool, 'missing'));
    for (const i of numbers) list.push(i);
    assert.deepEqual([...list], numbers);
  });

  it('checks its protocol events where the watchdog sees no process', () => {
    const seen = [];
    function* protocolEvents() {
      seen.push(running.process);
      yield { ev: 'started', node: 'n1', timeNs: 0 };
    }
    running.process = { name: 'client' };
    try {
      eventSummary({ protocolEvents }, [], 0);
    } finally {
      running.process = undefined;
    }
    assert.deepEqual(seen, [undefined]);
  });

  it('keeps few events in memory, and still learns of a late delivery', () => {
    const [log, inMemory] = [new LatestEvents(spool), new LatestEvents()];
    const events = numbers.map((i) => ({ timeNs: i, node: 'n1', kind: 'message', text: `m${i}` }));
    const deliveries = events.map((event) => [log, inMemory].map((one) => one.add({ ...event })));
    const delivered = [0, chunkLength + 1, count - 1];
    for (const i of delivered) for (const deliver of deliveries[i]) deliver(i + 5);
    const expected = events.map((event, i) => ({
      ...event,
      timeNs: i - 10,
      ...(delivered.includes(i) && { latencyNs: i + 5 }),
    }));
    const spooled = log.result(10);
    assert.equal(spooled.spooledEvents.latest.length, itemsKept + 7);
    const batches = [...eventBatches(structuredClone(spooled))];
    assert.deepEqual(batches.flat(), expected);
    assert.deepEqual(inMemory.result(10).events, expected);
  });

  it('holds no datagram beside its event, which decodes as a captured one does', async () => {
    const decoded = (capture: MessageCapture) => {
      const events = ['{"type":"Vote","term":3}', '\x00\x01\x02', ''].map((text) => ({
        timeNs: 0,
        node: 'n1',
        to: 'n2',
        kind: 'message',
        text,
        ...capture.add({ from: 'n1', to: 'n2' }, Buffer.from(text)),
      }));
      return new LogDecoder(capture).decode(events);
    };
    const logging = new MessageCapture(true);
    const events = await decoded(logging);
    assert.equal(events[0].decoded[0].label, 'Vote');
    assert.deepEqual(events, await decoded(new MessageCapture()));
    assert.deepEqual(logging.writes, []);
  });

  it("reads a node's log across its file and its memory", () => {
    const log = new SimLog(() => ({ timeNs: count * 1e6, text: 'unfinished' }), spool);
    const lines = numbers.map((i) => `line ${i}\n`);
    for (const i of numbers) {
      if (i === 100) log.startProcess();
      log.append(lines[i], i * 1e6);
    }
    assert.equal(fs.readdirSync(spool).length, 1);
    const textFrom = (i: number): string => `${lines.slice(i).join('')}unfinished`;
    assert.equal(log.text(), textFrom(0));
    assert.deepEqual([log.since(0), log.since(200e6)], [textFrom(101), textFrom(200)]);
    assert.deepEqual(log.linesOfProcess(), [102, count + 1]);
    assert.equal(log.last().text, `line ${count - 1}`);
    assert.deepEqual(log.lineTimesMs(0), [...numbers, count]);
    assert.equal(
      [...log.stamped(0)].join('').split('\n')[6000],
      '1970-01-01T00:00:06.000Z line 6000',
    );
  });

  it('writes each protocol event once, also over the files of an earlier run', () => {
    const list = new EventList({
      nowNs: () => 9,
      lateNs: () => 0,
      onEvent: () => undefined,
      spool,
    });
    const traces = ['n1', 'n2'].map((node) => list.openTrace(node, 1));
    for (const i of numbers) traces[i % 2].event({ ev: 'apply', index: `${i}` });
    assert.equal(list.all.latest.length, itemsKept + 7);
    const folder = fs.mkdtempSync(join(tmpdir(), 'dissent-traces-'));
    list.write(folder, 0);
    list.write(folder, 0);
    const text = fs.readFileSync(join(folder, 'nodes/n2/trace.jsonl'), 'utf8');
    fs.rmSync(folder, { recursive: true });
    const indices = text
      .trimEnd()
      .split('\n')
      .map((line) => Number(JSON.parse(line).index));
    assert.deepEqual(
      indices,
      numbers.filter((i) => i % 2 === 1),
    );
  });
});
