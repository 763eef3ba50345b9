import assert from 'node:assert/strict';
import { clearingOf } from '#packages/core/metrics/backlog';
import { bracketOf, capacityOf, outcomeOfStep } from '#packages/core/metrics/capacity';
import { capacityDifferences, pooledCapacity } from '#packages/core/metrics/capacity-rounds';
import { clientPool } from '#src/run/load/client-pool';
import { steadySteps } from '#src/run/load/steady';
import { Step } from '#src/run/load/step';
import { drive, queue, search, stalling } from './queue-models.ts';

const assertNear = (actual, expected) =>
  assert.ok(Math.abs(actual / expected - 1) < 0.1, `${actual} is not within 10 % of ${expected}`);

describe('a capacity search', () => {
  for (const [name, server, perSecond] of [
    ['one worker', queue(5), 200],
    ['a slow server', queue(100), 10],
    ['40 workers', queue(100, { workers: 40 }), 400],
    ['random service times', queue(4, { jitter: 1 }), 250],
    ['a distant server', queue(5, { roundTripMs: 200 }), 200],
    ['a server that sheds load', queue(5, { limitMs: 60 }), 200],
  ] as const) {
    it(`is within 10 % for ${name}`, () => {
      const found = capacityOf(search(server));
      assertNear(found.perSecond, perSecond);
      assert.equal(found.bottleneck, 'system');
    });
  }

  for (const shape of [
    { stallMs: 1000, every: 200 },
    { stallMs: 3000, every: 1000, jitter: 1 },
    { stallMs: 200, periodMs: 500, jitter: 1 },
    { stallMs: 2000, periodMs: 9000 },
    { stallMs: 4200, periodMs: 6000, phase: 0.04 },
    { stallMs: 1000, periodMs: 3000, phase: 0.2, roundTripMs: 400 },
  ]) {
    it(`is within 10 % for a server that stalls: ${JSON.stringify(shape)}`, () => {
      const { server, perSecond } = stalling({ serviceMs: 10, ...shape });
      const found = pooledCapacity([search(server)]);
      assertNear(found.perSecond, perSecond);
      assert.equal(found.bottleneck, 'system');
      assert.ok(
        found.curve.every((point) => !point.isSustained || point.offered < 1.15 * perSecond),
      );
    });
  }

  it('lowers the rate until it holds, if a server rejects requests once its buffer is full', () => {
    // The buffer hides an overload from a short step.
    let [tokens, lastMs] = [100, 0];
    const fast = queue(5);
    const server = (nowMs, random) => {
      [tokens, lastMs] = [Math.min(100, tokens + (nowMs - lastMs) / 10), nowMs];
      if (tokens < 1) return undefined;
      tokens -= 1;
      return fast(nowMs, random);
    };
    assertNear(capacityOf(search(server)).perSecond, 100);
  });

  it('does not meet a latency objective between two stalls', () => {
    const { server } = stalling({ serviceMs: 20, stallMs: 500, periodMs: 5000 });
    assert.equal(capacityOf(search(server, { maxP99Ms: 100 }), 100).perSecond, 0);
  });

  it('adds clients for a server that becomes faster after the probes', () => {
    const [cold, warm] = [queue(20, { roundTripMs: 100 }), queue(4, { roundTripMs: 150 })];
    const found = capacityOf(
      search((nowMs, random) => (nowMs < 15_000 ? cold : warm)(nowMs, random)),
    );
    assertNear(found.perSecond, 250);
  });

  it('is not ended by new clients whose first request fails', () => {
    const withColdClients = () => {
      const server = queue(100, { workers: 40 });
      let [pending, warm] = [[], 0];
      return (nowMs, random) => {
        pending = pending.filter((endMs) => endMs > nowMs + 1e-3);
        if (pending.length >= warm) {
          warm += 1;
          return undefined;
        }
        pending.push(server(nowMs, random));
        return pending.at(-1);
      };
    };
    const found = capacityOf(search(withColdClients()));
    assertNear(found.perSecond, 400);
    assert.equal(found.bottleneck, 'system');
    assert.equal(capacityOf(search(withColdClients(), { clients: 32 })).bottleneck, 'clients');
  });

  it('warms up with many clients before a throttle, also after a late first election', () => {
    const server = queue(5);
    const steps = search((nowMs, random) => server(Math.max(nowMs, 2000), random), {
      throttle: () => undefined,
    });
    assertNear(steps.findLast(({ phase }) => phase === 'warm-up').clients, 100);
  });

  it('counts the wait for a client as latency', () => {
    const steps = function* () {
      yield { phase: 'rise', clients: 1, offered: 125, ms: 2000 };
    };
    const [step] = drive(queue(10), steps, 1);
    assertNear(step.serviceMs, 10);
    assertNear(step.p99Ms, 500);
    assertNear(step.throughput, 100);
    assert.equal(step.lagP99Ms, 0);
    assert.equal(outcomeOfStep(step), 'backlog');
  });

  it('finds the highest rate within a latency objective', () => {
    // Latency is 1 ms for each request of the last 200 ms.
    let arrivals = [];
    const limited = queue(2.5);
    const server = (nowMs, random) => {
      arrivals = [...arrivals.filter((ms) => ms > nowMs - 200), nowMs];
      return Math.max(limited(nowMs, random), nowMs + arrivals.length);
    };
    assertNear(capacityOf(search(server, { maxP99Ms: 50 }), 50).perSecond, 250);
  });

  it('finds no capacity for a server that rejects everything, or an impossible objective', () => {
    assert.equal(capacityOf(search(() => undefined, { clients: 1 })).perSecond, 0);
    assert.equal(capacityOf(search(queue(10), { maxP99Ms: 5 }), 5).perSecond, 0);
  });

  it('blames the clients if there are too few', () => {
    for (const clients of [1, 16]) {
      assert.equal(
        capacityOf(search(queue(100, { workers: 40 }), { clients })).bottleneck,
        'clients',
      );
    }
  });

  it('blames a saturated harness, proxy or shared host', () => {
    const steps = search(queue(10));
    const idle = {
      seconds: 1,
      cores: 2,
      cpuSeconds: 0.2,
      proxyCpuSeconds: 0,
      eventLoopUtilization: 0.2,
      proxyUtilization: 0,
      hostUtilization: 0.5,
    };
    const blamed = (load) =>
      capacityOf(steps.map((step) => ({ ...step, harness: { ...idle, ...load } }))).bottleneck;
    const { sustained, failed } = bracketOf(steps);
    const busyBelow = { ...sustained, harness: { ...idle, eventLoopUtilization: 0.95 } };
    assert.equal(capacityOf([busyBelow, { ...failed, harness: idle }]).bottleneck, 'harness');
    assert.equal(blamed({ hostUtilization: 1 }), 'system');
    assert.equal(blamed({ eventLoopUtilization: 0.95 }), 'harness');
    assert.equal(blamed({ proxyUtilization: 0.95 }), 'proxies');
    assert.equal(blamed({ hostUtilization: 1, cpuSeconds: 0.5, proxyCpuSeconds: 0.7 }), 'proxies');
  });

  it('blames the harness for requests that it sends late to an idle server', () => {
    const { sustained } = bracketOf(search(queue(10)));
    const step = new Step({ phase: 'rise', clients: 64, offered: 125, ms: 1000 }, 0);
    for (let ns = 0; step.dueNs(ns) !== undefined; ns += 10e6) {
      step.sent(0, step.dueNs(ns), ns);
      step.completed(0, { type: 'ok', time: ns + 1e6 });
    }
    assertNear(step.measured().lagP99Ms, 250);
    assert.equal(capacityOf([sustained, step.measured()]).bottleneck, 'harness');
  });

  it('spreads a client pool over the servers and over both halves of the threads', () => {
    const threads = [...clientPool(30, 512, 5).threads];
    assert.deepEqual(
      [...Map.groupBy(threads, (thread) => thread % 5).values()].map(({ length }) => length),
      [6, 6, 6, 6, 6],
    );
    assert.ok(Math.abs(threads.filter((thread) => thread < 256).length - 15) <= 5);
  });
});

describe('capacities of several rounds', () => {
  const rounds = (serviceMs, first) =>
    pooledCapacity(
      [0, 1, 2].map((i) => search(queue(serviceMs, { jitter: 1 }), { seed: first + i })),
    );
  const between = (a, b, invalid = []) => capacityDifferences({ a, b }, invalid, 0.05)[0];

  it('do not differ for equal servers', () => {
    for (const seed of [10, 20, 30])
      assert.equal(between(rounds(15, seed), rounds(15, seed + 3)).kind, 'within-noise');
  });

  it('have no winner if the CPU time of the clients explains the difference', () => {
    const onHost = (serviceMs, cpuSeconds, hostUtilization = 1) => {
      const harness = {
        seconds: 1,
        cores: 2,
        cpuSeconds,
        eventLoopUtilization: 0.2,
        hostUtilization,
      };
      const steps = search(queue(serviceMs)).map((step) => ({ ...step, harness }));
      return pooledCapacity([steps, steps, steps]);
    };
    const fast = onHost(10, 0.2);
    assert.equal(between(onHost(15, 0.9), fast).reason, 'overhead');
    assert.equal(between(onHost(15, 0.3), fast).better, 'b');
    assert.equal(between(onHost(15, 0.9, 0.6), fast).better, 'b');
  });

  it('have a winner, unless one is a lower bound, is invalid or has too few rounds', () => {
    const [slow, fast] = [rounds(15, 1), rounds(10, 4)];
    assert.ok(fast.interval.from < 100 && fast.interval.to > 100);
    assert.equal(between(slow, fast).better, 'b');
    assert.equal(between({ ...slow, isLowerBound: true }, fast).reason, 'lower-bound');
    assert.equal(between(slow, fast, ['b']).reason, 'invalid');
    assert.equal(between(slow, { ...fast, byRound: [100] }).kind, 'too-few');
  });
});

describe('the backlog after an outage of 2 s at 80 requests per second', () => {
  function clearing(after, before = queue(10)) {
    const traces = [];
    const server = (nowMs, random) =>
      nowMs < 4000 ? before(nowMs, random) : after(Math.max(nowMs, 6000), random);
    const options = {
      offered: 80,
      clients: 8,
      faultMs: 4000,
      waitMs: 15_000,
      onTrace: (one) => traces.push(one),
    };
    drive(server, (now) => steadySteps({ ...options, isHealed: () => now() >= 6000 }), 8);
    return clearingOf(traces[0]);
  }

  it('clears in 8 s at a capacity of 100 per second', () => {
    const { outcome, ms, peak } = clearing(queue(10));
    assert.equal(outcome, 'cleared');
    assertNear(ms, 8000);
    assertNear(peak, 160);
  });

  it('is still draining with little headroom, and never clears with none', () => {
    assert.equal(clearing(queue(12)).outcome, 'draining');
    assert.equal(clearing(queue(14)).outcome, 'never');
  });

  it('has not cleared while requests are rejected', () => {
    assert.equal(clearing(() => undefined).outcome, 'never');
  });

  it('is inconclusive if the server was overloaded before', () => {
    assert.equal(clearing(queue(20), queue(20)).outcome, 'overloaded');
  });
});
