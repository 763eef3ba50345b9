/** The decisions and the report of a throttled comparison, on modelled load steps. */

import assert from 'node:assert/strict';
import { capacityOf } from '#packages/core/metrics/capacity';
import { costsAt } from '#packages/core/metrics/common-load';
import { nodeCpuOf } from '#packages/core/metrics/node-cpu';
import { capacityCsv } from '#reports/curves/csv';
import { agendaOf } from '#src/batch/compare/capacity/agenda';
import { measurementsOf, missingRuns } from '#src/batch/compare/capacity/conclude';
import { longerTimeoutsOf, withLongerTimeout } from '#src/batch/compare/capacity/election-timeouts';
import { planCapacity } from '#src/batch/compare/capacity/plan';
import { commonRate } from '#src/batch/compare/capacity/runs';
import { unequalWorkIn } from '#src/batch/compare/capacity/unequal-work';
import { summaryOf } from '#src/batch/compare/modes';
import { exceededAllowances, unlessThrottled } from '#src/run/analyze/node-cpu';
import { hostShare, withAllowance } from '#src/run/load/node-cpu';
import { searchSteps } from '#src/run/load/search';
import { buildSpec } from '#src/run/spec/build-spec';

/**
 * The real search, on a leader that spends `costMs` per request, and a follower that spends half.
 */
function search(
  { costMs, harnessRate = 5000, diskRate = Infinity, elections = 0, otherCores = 0 },
  options = {},
) {
  let nodeCpu: number | undefined;
  const throttle = () => {
    nodeCpu = options.nodeCpu;
  };
  const plans = searchSteps({
    stepMs: 1000,
    maxClients: 64,
    opTimeoutMs: 5000,
    isReady: () => true,
    throttle: options.nodeCpu && throttle,
    ...options,
  });
  const steps = [];
  for (let plan = plans.next().value; plan; plan = plans.next(steps.at(-1)).value) {
    const limit = Math.min((1000 * (nodeCpu ?? 1)) / costMs, harnessRate, diskRate);
    const throughput = Math.min(plan.offered ?? limit, limit);
    const cores = (throughput * costMs) / 1000;
    const latencyMs = nodeCpu ? 77 : 3;
    steps.push({
      ...plan,
      span: { fromNs: 0, toNs: plan.ms * 1e6 },
      throughput,
      responses: throughput,
      errors: 0,
      unsent: 0,
      queued: 0,
      p50Ms: latencyMs,
      p99Ms: latencyMs,
      serviceMs: 1,
      lagP99Ms: 0,
      lagGrowth: 0,
      growth: (plan.offered ?? throughput) / throughput - 1,
      harness: {
        eventLoopUtilization: throughput / harnessRate,
        hostUtilization: (0.2 + 1.5 * cores + otherCores) / 2,
        cores: 2,
        cpuSeconds: 0.2,
        seconds: 1,
      },
      cost: { cpuMsPerOp: 1.5 * costMs },
      nodeCores: { n1: cores / 2, n2: cores },
      leader: 'n2',
      ...(nodeCpu && { nodeCpu, elections }),
    });
  }
  return steps;
}

/** `modelOf(job)` overrides the model of a run. */
function compared(modelOf = (_job) => ({}), more = {}) {
  const labels = ['light', 'heavy'];
  const scope = { labels, rounds: 3, faults: 0, hostShare: 0.45, ...more };
  const runs = [];
  for (let [job] = agendaOf(scope, runs); job; job = agendaOf(scope, runs)[runs.length]) {
    const model = { costMs: job.system === 'light' ? 0.05 : 0.15, ...modelOf(job) };
    const steps = search(model, { nodeCpu: job.nodeCpu, referenceRate: commonRate(runs) });
    runs.push({ ...job, steps, valid: model.valid ?? true, verdict: 'linearizable', reasons: [] });
  }
  const request = { ...scope, capacity: { labels, faults: [], withTimeoutOption: labels } };
  const result = {
    ...scope,
    systems: labels,
    nodes: 2,
    environment: [],
    report: '',
    ...measurementsOf(request, runs),
  };
  return { ...result, all: runs, scope, request, text: summaryOf(result).replace(/\s+/g, ' ') };
}

describe('a capacity comparison in which Dissent saturates', () => {
  it('keeps its lower bounds, and ranks by a throttled measurement', () => {
    const result = compared();
    const { capacity, differences, runs, throttled, text } = result;
    assert.deepEqual([runs.length, capacity.light.isLowerBound], [2, true]);
    assert.equal(differences[0].reason, 'lower-bound');
    assert.deepEqual([throttled.runs.length, throttled.differences[0].better], [6, 'light']);
    const { light, heavy } = throttled.capacity;
    assert.ok(Math.abs(light.perSecond / heavy.perSecond - 3) < 0.1);
    assert.match(text, /Capacity with 0\.096 cores per node: light \d/);
    assert.match(
      text,
      /heavy is CPU-bound: the leader \(n2\) used 100 % of its allowance, the others 50 %/,
    );
    assert.match(text, /Cost per operation at 2.500\/s.*light 67 % less/);
    assert.doesNotMatch(text, /77 ms/);
    assert.match(capacityCsv(result), /outcome,nodeCpu\r\n.*sustained,0\.096/s);
  });

  it('does not throttle systems that it can rank, or if told not to', () => {
    const { throttled, runs, text } = compared(() => ({ harnessRate: 1e5 }));
    assert.deepEqual([throttled, runs.length], [undefined, 6]);
    assert.match(text, /light 67 % less/);
    assert.equal(compared(undefined, { nodeCpu: 'none' }).throttled, undefined);
    const choice = (request) => planCapacity({ rounds: 1, seed: 1, ...request }).nodeCpu;
    assert.equal(choice({ systems: ['raft', 'paxos'], world: 'sim' }), 'none');
    assert.equal(choice({ systems: ['raft'] }), 'none');
  });

  it('throttles after a later round too', () => {
    const { runs, throttled } = compared(({ round }) => (round === 1 ? { harnessRate: 1e5 } : {}));
    assert.deepEqual([runs.length, throttled.runs.length], [4, 6]);
  });

  it('lowers an automatic allowance that was too large, but not a given one', () => {
    const slower = ({ nodeCpu }) => (nodeCpu ? { harnessRate: 2000 } : {});
    const { nodeCpu, discarded, differences } = compared(slower).throttled;
    assert.ok(discarded.length === 1 && nodeCpu < discarded[0].nodeCpu);
    assert.equal(differences[0].better, 'light');
    const given = compared(slower, { nodeCpu: 0.2 }).throttled;
    assert.deepEqual([given.nodeCpu, given.differences[0].reason], [0.2, 'lower-bound']);
    assert.equal(compared(() => ({ costMs: 1e-4 })).throttled.differences[0].reason, 'lower-bound');
  });

  it('repeats a disturbed run, whose violation still counts', () => {
    const disturbed = (valid) => (job) =>
      job.round === 3 && job.system === 'light' && !job.isRepeat ? { harnessRate: 900, valid } : {};
    const { runs, discarded, differences } = compared(disturbed(true)).throttled;
    assert.deepEqual([runs.length, discarded.length, differences[0].better], [6, 1, 'light']);
    assert.equal(compared(disturbed(false)).throttled.differences[0].reason, 'invalid');
  });

  it('is incomplete after any interruption, and resumes with the same runs', () => {
    const { all, scope, request } = compared(({ nodeCpu }) =>
      nodeCpu ? { harnessRate: 2000 } : {},
    );
    for (let done = 1; done <= all.length; done += 1) {
      const runs = all.slice(0, done);
      assert.equal(missingRuns(request, measurementsOf(request, runs)) > 0, done < all.length);
      assert.partialDeepStrictEqual(
        all.slice(0, done + 1),
        agendaOf(scope, runs).slice(0, done + 1),
      );
    }
  });

  it('does not rank after an election', () => {
    const { throttled, text } = compared(({ system }) => ({
      elections: Number(system === 'heavy'),
    }));
    assert.equal(throttled.differences[0].reason, 'elections');
    assert.match(text, /heavy: \d+ elections while throttled/);
    assert.match(text, /per node: no result for light and heavy/);
  });

  it('repeats a round with an election, with longer timeouts for all systems', () => {
    const longerTimeouts = { systems: ['light', 'heavy'], factors: [5, 15] };
    const needing =
      (factor) =>
      ({ system, round, timeoutFactor = 1 }) => ({
        elections: Number(system === 'heavy' && round > 1 && timeoutFactor < factor),
      });
    const { throttled, text } = compared(needing(5), { longerTimeouts });
    assert.deepEqual(
      throttled.runs.map((run) => run.timeoutFactor ?? 1),
      [1, 1, 5, 5, 5, 5],
    );
    assert.deepEqual([throttled.discarded.length, throttled.differences[0].better], [2, 'light']);
    assert.match(text, /light and heavy ran with 5 times the election timeout from round 2 on/);
    const inVain = compared(needing(99), { longerTimeouts }).throttled;
    assert.deepEqual([inVain.discarded.length, inVain.differences[0].reason], [4, 'elections']);
    const unable = compared(needing(5), {
      longerTimeouts: { ...longerTimeouts, systems: ['light'] },
    });
    assert.deepEqual(unable.throttled.discarded, []);
    const cut = search({ costMs: 1, elections: 1 }, { nodeCpu: 0.1, endsAtElection: true });
    assert.equal(cut.filter((step) => step.nodeCpu).length, 1);
  });

  it('lengthens only the timeouts that an option sets', () => {
    const specs = new Map([
      ['raft', buildSpec({ system: 'raft', systemOptions: { electionTimeoutMs: 1000 } }, 1)],
      ['etcd', buildSpec({ system: 'etcd' }, 1)],
      ['nats', buildSpec({ system: 'nats' }, 1)],
    ]);
    assert.deepEqual(longerTimeoutsOf(specs), { systems: ['raft', 'etcd'], factors: [5] });
    assert.equal(withLongerTimeout(specs.get('etcd'), 5).systemOptions.electionTimeoutMs, 1500);
  });

  it('prints no capacity whose interval includes zero', () => {
    const { text, throttled } = compared(({ round, nodeCpu }) =>
      nodeCpu ? { costMs: 0.1 * round ** 2 } : {},
    );
    assert.equal(throttled.differences[0].reason, 'noise');
    assert.match(text, /no result for light and heavy.*too noisy, with rounds from/);
    assert.doesNotMatch(text, /± [\d\s]+\/s/);
  });

  it('says that the machine is too noisy beside a busy loop', () => {
    const beside = (otherCores) => compared(() => ({ otherCores })).text;
    assert.match(beside(1), /machine is too noisy.*other processes used up to 1 core/);
    assert.doesNotMatch(beside(0.2), /noisy/);
  });

  it('chooses the same allowance after slightly different measurements', () => {
    const [a, b] = [0.055, 0.065].map((costMs) => compared(() => ({ costMs })).throttled.nodeCpu);
    // About a third of the 0.275 and 0.325 cores that the leader used.
    assert.deepEqual([a, b], [0.096, 0.096]);
  });

  it('says that a system that waits for its disk saturated no CPU', () => {
    const { text } = compared(({ system }) => (system === 'heavy' ? { diskRate: 200 } : {}));
    assert.match(text, /light is CPU-bound.*heavy saturated no CPU/);
  });

  it('applies a latency objective only without the throttle', () => {
    const { throttled, text } = compared(undefined, { maxP99Ms: 10 });
    assert.equal(throttled.differences[0].better, 'light');
    assert.match(text, /objective applies only to unthrottled runs/);
  });

  it('blames a host that withholds the allowance', () => {
    const onFullHost = (model) =>
      search(model, { nodeCpu: 0.1 }).map((step) => ({ ...step, harness: { hostUtilization: 1 } }));
    assert.equal(capacityOf(onFullHost({ costMs: 1, diskRate: 50 })).bottleneck, 'host');
    assert.equal(capacityOf(onFullHost({ costMs: 1 })).bottleneck, 'system');
  });

  it('does not refine a lower bound', () => {
    const lastPhase = (costMs) => search({ costMs }, { endsAtLowerBound: true }).at(-1).phase;
    assert.deepEqual([0.05, 1].map(lastPhase), ['rise', 'confirm']);
  });

  it('finds no difference in cost within the noise, and does not extrapolate', () => {
    const rounds = (...costs) => costs.map((costMs) => search({ costMs }));
    const both = { a: rounds(1, 1.2, 1.4), b: rounds(1.2, 1.4, 1.6) };
    assert.deepEqual(costsAt(300, both, 0.05).costs[0].differences, []);
    assert.equal(costsAt(3000, both, 0.05), undefined);
  });

  it('warns of unequal replication and guarantees', () => {
    const run = (system, peerBytesPerOp, model = 'linearizable') => ({
      system,
      spec: { consistencyModels: [model] },
      results: { valid: true, exitCode: 0, checkers: {}, resources: { total: { peerBytesPerOp } } },
    });
    assert.deepEqual(unequalWorkIn([run('a', 90), run('b', 30), run('c', null)]), []);
    assert.match(
      unequalWorkIn([run('a', 90), run('b', 0, 'sequential')]).join(),
      /Replication may differ.* of b\..*Guarantees differ/,
    );
  });
});

describe('a run with --node-cpu', () => {
  const historyOf = (cpuMs, stoppedMs) => {
    const process = { node: 'n1', ms: 10_000, cpuMs, stoppedMs, longestStopMs: 40 };
    const value = nodeCpuOf(0.1, { fromNs: 0, toNs: 10e9 }, [process]);
    return [{ process: 'nemesis', type: 'info', f: 'node-cpu', value }];
  };

  it('is inconclusive if the allowance did not hold', () => {
    assert.deepEqual(exceededAllowances(historyOf(1020, 0)), []);
    assert.match(exceededAllowances(historyOf(1300, 0))[0].reason, /n1 used 0.13 cores/);
  });

  it('blames a stall on the system only if its nodes had CPU time to spare', () => {
    const stall = { valid: false, reason: 'stalled', duringNs: [1e9, 6e9] };
    const validity = (stoppedMs) => unlessThrottled(historyOf(500, stoppedMs), [stall])[0].valid;
    assert.deepEqual([200, 4000].map(validity), [false, 'unknown']);
  });

  it('is refused where nodes cannot be throttled', () => {
    const request = { system: 'raft', nodeCpu: 0.1 };
    assert.throws(() => buildSpec({ ...request, world: 'sim' }, 1), /does not model CPU time/);
    assert.throws(() => buildSpec({ ...request, nodeCpu: 0 }, 1), /nodeCpu/);
    const spec = { ...buildSpec({ system: 'raft' }, 1), nodeCpu: 0.1 };
    assert.throws(() => withAllowance(spec, ['a']), /other hosts/);
  });

  it('leaves the harness a core with auto', () => {
    assert.deepEqual([hostShare(5, 2), hostShare(3, 11), hostShare(3, 1)], [0.18, 3, 0.15]);
  });
});
