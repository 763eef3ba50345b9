import assert from 'node:assert/strict';
import { costIn } from '#packages/core/metrics/episode-cost';
import { TrafficTally, trafficOfSamples } from '#packages/core/metrics/traffic';
import { messageTypeOf } from '#src/adapter/stepped/message-types';
import { Payload } from '#src/adapter/stepped/payload';
import { LogTraffic, trafficWitness } from '#src/run/folder/traffic-file';

const ms = 1e6;

const message = (atMs, label, size) => ({
  timeNs: atMs * ms,
  node: 'n1',
  to: 'n2',
  kind: 'message',
  text: '',
  latencyNs: ms,
  bytes: Buffer.alloc(size).toString('base64'),
  ...(label && { decoded: [{ label }] }),
});
const disk = (atMs, kind) => ({ timeNs: atMs * ms, node: 'n2', kind: 'disk', change: { kind } });

const trafficOfLog = (events) => new LogTraffic().add(events).finish();

describe('cost by cause', () => {
  const log = [
    message(10, 'Append', 100),
    disk(11.001, 'wal-write'),
    // It arrives during the fsync, and did not cause it.
    message(11.5, 'Heartbeat', 20),
    disk(13, 'wal-sync'),
    disk(13, 'wal-write'),
    disk(14, 'wal-sync'),
    disk(50, 'wal-write'),
    disk(51, 'wal-sync'),
  ];
  const costOf = (events, samples = []) =>
    costIn({ samples, traffic: trafficOfLog(events).bins() }, [{ fromNs: 0, toNs: 100 * ms }], 2);

  it('counts the same wherever the log is split into batches', () => {
    for (const at of log.keys()) {
      const split = new LogTraffic().add(log.slice(0, at)).add(log.slice(at)).finish();
      assert.deepEqual(split.bins(), trafficOfLog(log).bins());
    }
  });

  it('attributes an fsync to the input that preceded its write', () => {
    assert.deepEqual(trafficOfLog(log).bins(), [
      {
        timeNs: 0,
        messages: { Append: 1, Heartbeat: 1 },
        bytes: { Append: 100, Heartbeat: 20 },
        fsyncs: { Append: 1, 'another fsync': 1, 'no message': 1 },
      },
    ]);
  });

  it("does not take the seal of a built-in node's log for the cause of its next fsync", () => {
    const tally = new TrafficTally();
    const link = { id: 1, from: 'n1', to: 'n2' };
    [
      { timeNs: 0, kind: 'write', node: 'n2', records: 0 },
      { timeNs: ms, kind: 'sent', ...link, message: 'append' },
      { timeNs: 2 * ms, kind: 'delivered', ...link },
      { timeNs: 2 * ms, kind: 'write', node: 'n2', records: 1 },
      { timeNs: 3 * ms, kind: 'fsync', node: 'n2' },
    ].forEach(trafficWitness(tally));
    assert.deepEqual(tally.bins()[0].fsyncs, { append: 1 });
  });

  it('calls the bytes beyond those of the messages unexplained', () => {
    const samples = [0, 1].map((i) => ({
      timeNs: i * 100 * ms,
      node: 'n1',
      pid: 1,
      counters: { messagesSent: 2 * i, bytesSent: 200 * i, fsyncs: 3 * i },
    }));
    const { figures, parts } = costOf(log, samples);
    assert.deepEqual(figures, { messagesPerOp: 1, bytesPerOp: 100, fsyncsPerOp: 1.5 });
    assert.deepEqual(parts.bytesPerOp, { Append: 50, Heartbeat: 10, unexplained: 40 });
  });

  it('does not spread a burst between two samples into a span after it', () => {
    const traffic = trafficOfLog([message(10, 'Append', 5000), message(410, 'Append', 100)]).bins();
    const usage = [0, 1].map((i) => ({
      timeNs: i * 500 * ms,
      nodes: { n1: { peerBytes: i * 5100 } },
    }));
    const { figures, parts } = costIn(
      { samples: [], usage, traffic },
      [{ fromNs: 300 * ms, toNs: 500 * ms }],
      1,
    );
    assert.deepEqual([figures.bytesPerOp, parts.bytesPerOp], [100, { Append: 100 }]);
  });

  it('comes from the samples of real nodes, whose new processes count from zero', () => {
    const sample = (atMs, pid, sentByType) => ({
      timeNs: atMs * ms,
      node: 'n1',
      pid,
      counters: { sentByType },
    });
    const bins = trafficOfSamples([
      sample(0, 1, { vote: [4, 40] }),
      sample(200, 1, { vote: [4, 40], append: [6, 600] }),
      sample(300, 2, { vote: [1, 10] }),
    ]);
    const half = [{ append: 3 }, { append: 300 }];
    assert.deepEqual(
      bins.map(({ messages, bytes }) => [messages, bytes]),
      [half, half, [{ vote: 1 }, { vote: 10 }]],
    );
  });

  it("names a real stepped node's messages in JSON and in a library's protobuf", () => {
    const typeOf = (value, library?) =>
      messageTypeOf(
        { kind: 'algorithm', message: new Payload(JSON.stringify(value), value) },
        library,
      );
    const heartbeat = Buffer.from([8, 8, 16, 2, 24, 1, 32, 5]).toString('base64');
    assert.deepEqual(
      [
        typeOf({ type: 'Append' }),
        typeOf({ Prepare: { n: 1 } }),
        typeOf(heartbeat, 'etcd'),
        typeOf(heartbeat),
      ],
      ['Append', 'Prepare', 'MsgHeartbeat', 'undecoded'],
    );
  });

  it('counts the messages of a program without counters only if all are decoded', () => {
    assert.equal(costOf(log).figures.messagesPerOp, 1);
    assert.equal(costOf([...log, message(60, undefined, 9)]).figures.messagesPerOp, null);
  });
});
