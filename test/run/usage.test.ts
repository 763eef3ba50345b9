import assert from 'node:assert/strict';
import { harnessLoadIn, resourcesIn } from '#packages/core/metrics/usage';
import { resourceRows } from '#reports/run/resource-text';
import { buildSpec } from '#src/run/spec/build-spec';
import { bypassesProxies } from '#src/run/spec/network-of';

describe('resource usage over a span', () => {
  const span = { fromNs: 0.5e9, toNs: 2e9 };
  const samples = [0, 1, 2, 3].map((s) => ({
    timeNs: s * 1e9,
    nodes: {
      n1: { cpuMs: 1000 + 100 * s, peakMemoryBytes: 1e6 * s, peerBytes: 200 * s, diskBytes: s },
      ...(s >= 2 && { n2: { cpuMs: 300, peakMemoryBytes: 1e6, peerBytes: 100 } }),
    },
    harness: { cores: 4, cpuMs: 600 * s, eventLoopBusyMs: 500 * s, hostBusyMs: 1000 * s },
  }));

  it('interpolates, includes nodes that join, and has no total of a partly missing figure', () => {
    assert.deepEqual(resourceRows(resourcesIn(samples, span, 10)), [
      ['all nodes', '45 ms', '3.0 MB', 'not measured', '40 B'],
      ['busiest node', '30 ms (n2)', '2.0 MB (n1)', 'not measured', '30 B (n1)'],
    ]);
    assert.equal(resourcesIn(samples, span, 0).total.cpuMsPerOp, null);
  });

  it('reports the harness, and unobserved proxies as missing', () => {
    assert.deepEqual(harnessLoadIn(samples, span), {
      seconds: 1.5,
      cores: 4,
      cpuSeconds: 0.9,
      eventLoopUtilization: 0.5,
      proxyCpuSeconds: null,
      proxyUtilization: null,
      hostUtilization: 0.25,
    });
  });
});

describe('bypassing the proxies', () => {
  const bypasses = (request) => bypassesProxies(buildSpec({ system: 'raft', ...request }, 1));

  it('is ruled out by a final check that cuts links', () => {
    const withCheck = (name) => bypasses({ closedLoop: true, schedule: [], finalChecks: [name] });
    assert.deepEqual(['failover', 'isolation'].map(withCheck), [true, false]);
  });

  it('is for closed loops without network faults', () => {
    assert.equal(bypasses({}), false);
    assert.equal(bypasses({ closedLoop: true, nemesis: ['kill'] }), true);
    for (const kind of ['partition', 'slow-link', 'loss', 'client-cut']) {
      assert.equal(
        bypasses({ closedLoop: true, bypassProxies: true, nemesis: [kind] }),
        false,
        kind,
      );
    }
  });
});
