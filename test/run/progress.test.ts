/** The liveness check, on scripted nodes and on simulated clusters with injected bugs. */

import assert from 'node:assert/strict';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import type { NodeStatus } from '#src/builtin/node/protocol';
import type { SimCluster } from '#src/builtin/sim/index';
import { stalls } from '#src/run/analyze/rule-findings';
import { simulate } from '#src/run/execute/simulate';
import { probeConvergence, probeService } from '#src/run/recovery/progress';
import { evidenceIn, rules } from '#src/run/rules/all';
import { buildSpec } from '#src/run/spec/build-spec';
import { nodeTurns } from '#src/sim/node-turns';
import { SimTimeline } from '#src/sim/timeline';
import type { Core, Stall } from '#src/system-kind/stall';

const electionTimeoutMs = 100;
const request = {
  electionTimeoutMs,
  requests: [
    { f: 'write', key: 'x', value: 1 },
    { f: 'read', key: 'x' },
  ],
  patience: { opTimeoutMs: 100, recoveryTimeoutMs: 5000 },
  substitutesFor: () => [],
} as const;

interface Behaviour {
  /** Response latency in ms; Infinity for no response. */
  readonly latencyMs?: (node: string, f: string) => number;
  readonly commitIndex?: (node: string, ms: number) => number;
  /** Whether the node reports its status. */
  readonly reportsStatus?: (node: string, ms: number) => boolean;
  readonly owing?: readonly string[];
  /** A node that turns out to have left the configuration. */
  readonly left?: string;
}

/** Runs the liveness check on three scripted nodes. Returns any stall and the end time. */
async function checkLiveness(
  {
    latencyMs = () => 5,
    commitIndex = () => 7,
    reportsStatus = () => true,
    owing = [],
    left,
  }: Behaviour,
  wakesOnResponse = false,
  isStrict = true,
): Promise<{ readonly stall: Stall | undefined; readonly endMs: number }> {
  const timeline = new SimTimeline(nodeTurns);
  const nowMs = (): number => timeline.nowNs() / 1e6;
  const { signal } = new AbortController();
  let nodes = ['n1', 'n2', 'n3'];
  const statusOf = (node: string): NodeStatus => ({
    node,
    pid: 1,
    role: node === 'n1' ? 'leader' : 'follower',
    term: 1,
    leader: undefined,
    commitIndex: commitIndex(node, nowMs()),
    lastIndex: 7,
    counters: { bytesSent: 0, fsyncs: 0, bytesPersisted: 0 },
  });
  const core: Core = {
    get nodes() {
      return nodes;
    },
    learnMembers: async () => {
      nodes = nodes.filter((node) => node !== left);
    },
    connect: (node) => ({
      call: async ({ f }, timeoutMs) => {
        const ms = latencyMs(node, f);
        await timeline.sleepUntil(timeline.nowNs() + Math.min(ms, timeoutMs) * 1e6, signal);
        return ms > timeoutMs ? { kind: 'info', error: 'timeout' } : { kind: 'ok', result: null };
      },
      close: () => undefined,
    }),
    statuses: async () => nodes.filter((node) => reportsStatus(node, nowMs())).map(statusOf),
    owing: () => owing,
    clock: timeline,
    signal,
  };
  const probes = [];
  const limits = isStrict ? 'strict' : 'lenient';
  const plan = { requests: request.requests, wakesOnResponse, limits };
  const prober = { ...request, core, plan, record: (one) => probes.push(one) };
  const probe = async () =>
    (await probeService(prober)) && (await probeService(prober, true)) && probeConvergence(prober);
  const isServed = await timeline.until(probe(), 1e12);
  const evidence = evidenceIn({ spec: buildSpec({ system: 'raft' }, 1), history: [], probes });
  const [stall] = rules
    .filter(({ otherwise }) => otherwise === 'liveness failure')
    .flatMap((rule) => rule.check(evidence).map((one) => ({ ...one, rule: rule.name })));
  assert.equal(isServed, stall === undefined);
  return { stall, endMs: nowMs() };
}

describe('the liveness check', () => {
  it('passes if all nodes respond and converge', async () => {
    const { stall, endMs } = await checkLiveness({});
    assert.equal(stall, undefined);
    assert.ok(endMs < 5 * electionTimeoutMs);
  });

  it('wakes only at the last response to its probes', async () => {
    assert.ok((await checkLiveness({}, true)).endMs < (await checkLiveness({})).endMs);
    const latencyMs = (node: string) => (node === 'n3' ? Infinity : 5);
    assert.equal((await checkLiveness({ latencyMs }, true)).stall?.rule, 'healed-cluster-serves');
  });

  it('excuses one lost request of an external system, but not a node that hangs', async () => {
    const stallWith = async (losses) => {
      const latencyMs = (node, f) => (f === 'write' && losses[node]-- > 0 ? Infinity : 5);
      return (await checkLiveness({ latencyMs }, true, false)).stall?.explanation;
    };
    assert.equal(await stallWith({ n1: 1, n3: 1 }), undefined);
    assert.equal(await stallWith({ n1: 1, n3: Infinity }), 'there was no response to write at n3');
  });

  it('requires a response to every request type on every node within 30 election timeouts', async () => {
    const late = (ms: number) => (node: string, f: string) =>
      node === 'n3' && f === 'write' ? ms : 5;
    const { stall, endMs } = await checkLiveness({ latencyMs: late(Number.POSITIVE_INFINITY) });
    assert.equal(stall?.rule, 'healed-cluster-serves');
    assert.match(stall.explanation, / write at n3$/);
    assert.ok(endMs >= 3000 && endMs < 3100, String(endMs));
  });

  it('extends the deadline while commit indexes advance, up to a cap and only in the first round', async () => {
    let requestCount = 0;
    const latencyMs = (late: number) => (): number => {
      requestCount += 1;
      return requestCount <= 6 ? late : 5;
    };
    const commitIndex = (_: string, ms: number): number => Math.floor(ms / 1000);
    assert.equal(
      (await checkLiveness({ latencyMs: latencyMs(9000), commitIndex })).stall,
      undefined,
    );
    requestCount = 0;
    assert.equal(
      (await checkLiveness({ latencyMs: latencyMs(9000) })).stall?.rule,
      'healed-cluster-serves',
    );
    requestCount = 0;
    const never = await checkLiveness({
      latencyMs: latencyMs(Number.POSITIVE_INFINITY),
      commitIndex,
    });
    assert.equal(never.stall?.rule, 'healed-cluster-serves');
    assert.ok(never.endMs >= 60_000 && never.endMs < 60_100, String(never.endMs));
    requestCount = 0;
    const soonThenLate = (): number => 2005 - latencyMs(2000)();
    const again = await checkLiveness({ latencyMs: soonThenLate });
    assert.equal(again.stall?.rule, 'healed-cluster-serves');
    assert.ok(again.endMs < 1200, String(again.endMs));
  });

  it('extends the deadline while nodes respond one after another', async () => {
    const inTurns = (node: string): number => 2500 * Number(node.slice(1));
    let requestCount = 0;
    const latencyMs = (node: string): number => {
      requestCount += 1;
      return requestCount <= 6 ? inTurns(node) : 5;
    };
    const { stall, endMs } = await checkLiveness({ latencyMs });
    assert.equal(stall, undefined);
    assert.ok(endMs > 7500, String(endMs));
  });

  it('ignores a node that left the configuration', async () => {
    const latencyMs = (node: string): number => (node === 'n3' ? Number.POSITIVE_INFINITY : 5);
    assert.match((await checkLiveness({ latencyMs })).stall?.explanation ?? '', /at n3/);
    assert.equal((await checkLiveness({ latencyMs, left: 'n3' })).stall, undefined);
    const commitIndex = (node: string): number => (node === 'n3' ? 6 : 7);
    assert.equal((await checkLiveness({ commitIndex, left: 'n3' })).stall, undefined);
  });

  it('detects a lagging replica and a request without a response', async () => {
    const behind = await checkLiveness({ commitIndex: (node) => (node === 'n2' ? 6 : 7) });
    assert.equal(behind.stall?.rule, 'nodes-end-alike');
    assert.match(behind.stall.explanation, /^n2 /);
    const catchingUp = (node: string, ms: number): number =>
      node === 'n2' ? Math.min(7, Math.floor(ms / 2000)) : 7;
    assert.equal((await checkLiveness({ commitIndex: catchingUp })).stall, undefined);
    const { stall } = await checkLiveness({ owing: ['n3'] });
    assert.equal(stall?.rule, 'requests-are-answered');
    assert.match(stall.explanation, /^n3 /);
  });

  it('fails if a node never reports its status, but tolerates a late report', async () => {
    const silent = await checkLiveness({ reportsStatus: (node) => node !== 'n3' });
    assert.equal(silent.stall?.rule, 'nodes-end-alike');
    assert.match(silent.stall.explanation, /^n3 did not/);
    const none = await checkLiveness({ reportsStatus: () => false });
    assert.match(none.stall?.explanation ?? '', /^n1, n2, n3 did not/);
    assert.equal((await checkLiveness({ reportsStatus: (_, ms) => ms > 2000 })).stall, undefined);
  });

  it('does not extend the deadline while some node reports no status', async () => {
    const { stall, endMs } = await checkLiveness({
      latencyMs: () => Number.POSITIVE_INFINITY,
      reportsStatus: (node) => node !== 'n3',
      commitIndex: (_, ms) => ms,
    });
    assert.equal(stall?.rule, 'healed-cluster-serves');
    assert.ok(endMs >= 3000 && endMs < 3100, String(endMs));
  });
});

describe('the liveness check in simulation', () => {
  const lossy = { network: { transport: 'datagram', loss: 0.2, reordered: 0.1 } };
  const spec = (seed: number) =>
    buildSpec({ system: 'raft', nodes: 5, clients: 5, time: 3, world: 'sim', sim: lossy }, seed);

  it('covers all running nodes, or a random majority in half of the tests', async () => {
    const sizes = new Set<number>();
    for (let seed = 1; seed <= 12; seed += 1) {
      const { down, history } = await simulate(spec(seed), { core: 'some' });
      sizes.add(5 - down.length);
      assert.equal(
        history.find(({ f }) => f === 'stall'),
        undefined,
        `seed ${seed}`,
      );
      assert.deepEqual((await simulate(spec(seed), { core: 'all' })).down, []);
    }
    assert.deepEqual([...sizes].toSorted(), [3, 4, 5]);
  });

  it('is skipped if only a minority is running', async () => {
    const onCluster = (cluster: SimCluster): void => {
      cluster.timeline.at(2e9, () => {
        for (const node of ['n1', 'n2', 'n3']) cluster.node(node).kill('kept');
      });
    };
    const { history, down } = await simulate(spec(1), { core: 'some', onCluster });
    assert.equal(down.length, 3);
    assert.equal(
      history.find(({ f }) => f === 'stall'),
      undefined,
    );
  });

  it('does not require crashed nodes to converge', async () => {
    const onCluster = (cluster: SimCluster): void => {
      cluster.timeline.at(2e9, () => cluster.node('n5').kill('kept'));
    };
    const { down, behind } = await simulate(spec(1), { settleMs: 3000, onCluster });
    assert.deepEqual([down, behind], [['n5'], []]);
  });

  it('reports unbounded message traffic and aborts the run', async () => {
    const onCluster = (cluster: SimCluster): void => {
      const { timeline } = cluster;
      const echo = (): void => {
        if (cluster.node('n1').isDown) return;
        timeline.at(timeline.nowNs() + 1e5, echo);
      };
      for (let i = 0; i < 300; i += 1) timeline.at(1e9 + i, echo);
    };
    const { history, ended } = await simulate(spec(1), { core: 'some', onCluster });
    assert.equal(ended, 'aborted');
    const stall = history.find(({ f }) => f === 'stall');
    assert.match(JSON.stringify(stall?.value), /traffic-is-bounded/);
  });

  it('gives up after 30 election timeouts without progress, before the recovery timeout', async () => {
    const onCluster = (cluster: SimCluster): void => {
      cluster.timeline.at(1e9, () => {
        for (const node of cluster.world.nodes) cluster.node(node).client = () => undefined;
      });
    };
    const patient = { ...spec(1), recoveryTimeoutMs: 100_000 };
    const phases = async (core: 'all' | 'some') => {
      const { history } = await simulate(patient, { core, onCluster });
      const at = (phase: string) => history.find(({ value }) => value === phase)?.time ?? 0;
      const found = stalls({ history, spec: patient }).map(({ rule }) => rule);
      assert.deepEqual(found, ['healed-cluster-serves']);
      return Math.round((at('end') - at('final')) / 1e9);
    };
    // The last attempts start within the recovery timeout and take 1 s.
    assert.deepEqual([await phases('some'), await phases('all')], [9, 101]);
  });

  it('passes a healthy cluster', async () => {
    assert.deepEqual((await runSimulated(spec(3))).verdict, { kind: 'passed' });
  });
});
