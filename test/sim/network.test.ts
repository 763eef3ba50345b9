/** The effect of each network fault on messages between simulated nodes. */

import assert from 'node:assert/strict';
import type { PeerMessage } from '#src/builtin/consensus/replica';
import { redialMsMax, redialMsMin } from '#src/builtin/node/limits';
import { labelOf } from '#src/builtin/node/message-label';
import type { SimEvent } from '#src/sim/events';
import { Network } from '#src/sim/network';
import { nodeTurns } from '#src/sim/node-turns';
import { type SimOptions, simOptionsSchema } from '#src/sim/test-options';
import { SimTimeline } from '#src/sim/timeline';

interface Arrival {
  readonly to: number;
  readonly from: string;
  readonly n: number;
  readonly atMs: number;
}

/** Three nodes that record the messages they receive. */
class TestNetwork {
  readonly timeline = new SimTimeline(nodeTurns);
  readonly arrivals: Arrival[] = [];
  readonly events: SimEvent[] = [];
  readonly network: Network;
  readonly down = new Set<number>();

  constructor(network: Partial<SimOptions['network']> = {}, seed = 1) {
    this.network = new Network({
      labelOf,
      redialMs: { min: redialMsMin, max: redialMsMax },
      nodes: ['n1', 'n2', 'n3'],
      seed,
      options: simOptionsSchema.parse({ network }).network,
      timeline: this.timeline,
      deliver: (to, from, message) => {
        const n = Number((message as { readonly message: unknown }).message);
        this.arrivals.push({ to, from, n, atMs: this.timeline.nowNs() / 1e6 });
      },
      isListening: (node) => !this.down.has(node),
      witness: (event) => this.events.push(event),
      hash: undefined,
      serialise: false,
      measure: false,
    });
    for (const node of [0, 1, 2]) this.network.started(node, 1);
  }

  send(from: number, to: string, n: number): void {
    const message: PeerMessage = { kind: 'algorithm', message: n };
    this.network.send(from, to, message);
  }

  async run(ms: number): Promise<void> {
    const { timeline } = this;
    await timeline.until(
      timeline.sleepUntil(timeline.nowNs() + ms * 1e6, new AbortController().signal),
    );
  }

  /** Sends 1..count from n1 to n2, one every `everyMs`. */
  async series(count: number, everyMs = 0.1): Promise<void> {
    for (let n = 1; n <= count; n += 1) {
      this.send(0, 'n2', n);
      await this.run(everyMs);
    }
    await this.run(2_000);
  }

  get numbers(): number[] {
    return this.arrivals.map(({ n }) => n);
  }
}

const upTo = (count: number): number[] => Array.from({ length: count }, (_, i) => i + 1);

async function wires(network: Partial<SimOptions['network']> = {}, seed = 1): Promise<TestNetwork> {
  const out = new TestNetwork(network, seed);
  // Wait for the connections to be established.
  await out.run(100);
  return out;
}

const lossOf = async (loss: number, seed: number): Promise<number[]> => {
  const net = await wires({ transport: 'datagram', loss }, seed);
  await net.series(300);
  const arrived = new Set(net.numbers);
  return upTo(300).filter((n) => !arrived.has(n));
};

describe('sim: streams', () => {
  it('deliver every message in order, no sooner than the minimum latency', async () => {
    const net = await wires({ latencyMs: { min: 2, mean: 10 } });
    const startMs = net.timeline.nowNs() / 1e6;
    await net.series(200, 0);
    assert.deepEqual(net.numbers, upTo(200));
    assert.ok(net.arrivals.every(({ atMs }) => atMs - startMs >= 2));
    assert.ok(net.arrivals.some(({ atMs }) => atMs - startMs > 20));
  });

  it('drop messages sent before connecting, as a real node does', async () => {
    const net = new TestNetwork();
    net.send(0, 'n2', 1);
    await net.run(100);
    assert.deepEqual(net.numbers, []);
    assert.equal(net.network.traffic.lost, 1);
  });

  it('turn packet loss into head-of-line blocking', async () => {
    const net = await wires({ loss: 0.05 });
    await net.series(100);
    assert.deepEqual(net.numbers, upTo(100));
    const last = net.arrivals.at(-1)?.atMs ?? 0;
    assert.ok(last > 200, `the last came at ${last} ms`);
  });

  it('lose in-flight messages on a reset, then reconnect', async () => {
    const net = await wires({ latencyMs: { min: 5, mean: 5 } });
    net.send(0, 'n2', 1);
    net.network.link('n1', 'n2').break();
    net.send(0, 'n2', 2);
    await net.run(500);
    net.send(0, 'n2', 3);
    await net.run(100);
    assert.deepEqual(net.numbers, [3]);
  });

  it('deliver in-flight messages from a crashed node, but not to it', async () => {
    const net = await wires({ latencyMs: { min: 5, mean: 5 } });
    net.send(0, 'n2', 1);
    net.send(1, 'n1', 2);
    net.down.add(0);
    net.network.ended(0);
    await net.run(100);
    assert.deepEqual(net.numbers, [1]);
  });
});

describe('sim: partitions', () => {
  it('hold: buffers messages and delivers them in order on heal', async () => {
    const net = await wires();
    net.network.shape('n1', 'n2', 'hold', {});
    await net.series(20);
    assert.deepEqual(net.numbers, []);
    net.network.shape('n1', 'n2', undefined, {});
    await net.run(100);
    assert.deepEqual(net.numbers, upTo(20));
  });

  it('drop: discards messages, and healing resets the connection', async () => {
    const net = await wires();
    net.network.shape('n1', 'n2', 'drop', {});
    await net.series(5);
    net.network.shape('n1', 'n2', undefined, {});
    assert.equal(net.network.link('n1', 'n2').isConnected, false);
    await net.run(500);
    net.send(0, 'n2', 6);
    await net.run(100);
    assert.deepEqual(net.numbers, [6]);
  });

  it('refuse: disconnects immediately and reconnects only after healing', async () => {
    const net = await wires();
    net.network.shape('n1', 'n2', 'refuse', {});
    assert.equal(net.network.link('n1', 'n2').isConnected, false);
    await net.run(3_000);
    assert.equal(net.network.link('n1', 'n2').isConnected, false);
    net.network.shape('n1', 'n2', undefined, {});
    await net.run(500);
    assert.equal(net.network.link('n1', 'n2').isConnected, true);
  });

  it('affect only one direction of one link', async () => {
    const net = await wires();
    net.network.shape('n1', 'n2', 'drop', {});
    net.send(0, 'n2', 1);
    net.send(1, 'n1', 2);
    net.send(0, 'n3', 3);
    await net.run(100);
    assert.deepEqual(net.numbers.sort(), [2, 3]);
  });
});

describe('sim: degraded links', () => {
  it('latency and jitter are added', async () => {
    const net = await wires();
    net.network.shape('n1', 'n2', undefined, { latencyMs: 50, jitterMs: 20 });
    const startMs = net.timeline.nowNs() / 1e6;
    net.send(0, 'n2', 1);
    await net.run(200);
    const [first] = net.arrivals;
    assert.ok(first !== undefined && first.atMs - startMs >= 50);
  });

  it('a bandwidth limit queues messages', async () => {
    const net = await wires();
    // {"kind":"algorithm","message":1} is 36 bytes with its length prefix.
    net.network.shape('n1', 'n2', undefined, { bytesPerSecond: 360 });
    await net.series(5, 0);
    const [first, , , , last] = net.arrivals;
    assert.ok((last?.atMs ?? 0) - (first?.atMs ?? 0) > 390);
  });
});

describe('sim: datagrams', () => {
  it('are lost, duplicated and reordered at about the configured rates', async () => {
    const net = await wires({ transport: 'datagram', loss: 0.1, duplicates: 0.2, reordered: 0.1 });
    await net.series(1_000);
    const distinct = new Set(net.numbers).size;
    assert.ok(distinct > 860 && distinct < 950, `${distinct} arrived`);
    const twice = net.numbers.length - distinct;
    assert.ok(twice > 130 && twice < 270, `${twice} arrived twice`);
    assert.ok(net.numbers.some((n, i) => n < (net.numbers[i - 1] ?? 0)));
    assert.equal(net.network.traffic.duplicated > 0, true);
  });

  it('queued by a bandwidth limit arrive promptly after healing, even if the sender crashed', async () => {
    const net = await wires({ transport: 'datagram' });
    net.network.shape('n1', 'n2', undefined, { bytesPerSecond: 36 });
    await net.series(20, 0);
    assert.ok(net.arrivals.length < 4);
    net.network.ended(0);
    net.network.shape('n1', 'n2', undefined, {});
    await net.run(500);
    assert.equal(net.arrivals.length, 20);
  });

  it('are delayed individually as stragglers, without blocking the others', async () => {
    const stragglers = 0.05;
    const stragglerMs = { min: 200, mean: 400 };
    const net = await wires({ transport: 'datagram', stragglers, stragglerMs });
    const startMs = net.timeline.nowNs() / 1e6;
    await net.series(1_000);
    await net.run(5_000);
    assert.equal(net.arrivals.length, 1_000);
    // One every 0.1 ms.
    const lateness = net.arrivals.map(({ n, atMs }) => atMs - startMs - (n - 1) / 10);
    const late = lateness.filter((ms) => ms >= 200).length;
    assert.ok(late > 25 && late < 85, `${late} are late`);
    assert.ok(lateness.every((ms) => ms < 10 || ms >= 200));
  });

  it('lost at a low loss rate are also lost at a higher one with the same seed', async () => {
    const few = await lossOf(0.05, 7);
    const many = await lossOf(0.2, 7);
    assert.ok(few.length > 3 && many.length > few.length);
    assert.deepEqual(
      few.filter((n) => !many.includes(n)),
      [],
    );
    assert.notDeepEqual(await lossOf(0.05, 8), few);
  });

  it('are each traced as sent, then as delivered or lost', async () => {
    const net = await wires({ transport: 'datagram', loss: 0.3 });
    await net.series(100);
    const of = (kind: string): number => net.events.filter((event) => event.kind === kind).length;
    assert.equal(of('sent'), 100);
    assert.equal(of('delivered') + of('lost'), 100);
    assert.ok(of('lost') > 10);
  });

  it("share their sender's bandwidth", async () => {
    const wires = new TestNetwork({ bytesPerSecond: 1000, latencyMs: { min: 1, mean: 1 } });
    await wires.run(10);
    const beganMs = wires.timeline.nowNs() / 1e6;
    for (const to of ['n2', 'n3', 'n2']) wires.send(0, to, 7);
    wires.send(1, 'n3', 8);
    await wires.run(1000);
    const bytes = JSON.stringify({ kind: 'algorithm', message: 7 }).length + 4;
    const waited = wires.arrivals.map(({ from, atMs }) => [from, Math.round(atMs - beganMs - 1)]);
    assert.deepEqual(waited, [
      ['n1', bytes],
      ['n2', bytes],
      ['n1', 2 * bytes],
      ['n1', 3 * bytes],
    ]);
  });
});
