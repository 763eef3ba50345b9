import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { attemptsOf } from '#packages/core/metrics/attempts';
import { quorumLosses } from '#packages/core/metrics/connectivity';
import { episodesOf, faultFreeEpisode } from '#packages/core/metrics/episodes';
import { readMilestones } from '#packages/core/metrics/milestone-file';
import { downtimeByPhase } from '#packages/core/metrics/phases';
import { uniformRoles } from '#packages/core/roles';
import { anyHistory } from './histories.ts';

const ms = 1e6;

/** One client's writes, each from its invocation to its response. */
const writes = (spans) =>
  spans
    .flatMap(([from, to]) => [
      { time: from * ms, type: 'invoke', process: 0, f: 'write', node: 'n1' },
      { time: to * ms, type: 'ok', process: 0, f: 'write', node: 'n1' },
    ])
    .map((operation, index) => ({ index, ...operation }));

const milestones = ({ leaders, campaigns, commits, losses = [] }) => ({
  quorumLosses: losses.map(([from, to]) => ({ fromNs: from * ms, toNs: to * ms })),
  leaderships: leaders.map((startMs, term) => ({ node: 'n2', term, startMs, endMs: startMs })),
  campaigns: campaigns.map((at) => ({ node: 'n2', timeNs: at * ms })),
  commitsNs: commits.map((at) => at * ms),
});

describe('downtime by phase', () => {
  const outages = attemptsOf(
    writes([
      [900, 901],
      [1000, 2000],
    ]),
  ).outages();
  const failover = { leaders: [10, 1500], campaigns: [5, 1300, 1450], commits: [901, 1900] };
  const phasesOf = (events, fromMs = 0, toMs = 9000) =>
    downtimeByPhase(
      outages,
      { fromNs: fromMs * ms, toNs: toMs * ms },
      milestones({ ...failover, ...events }),
    );
  const none = { detection: 0, election: 0, commit: 0, return: 0, other: 0, quorum: 0, healed: 0 };

  it('ends the phases at the first campaign, the new leader and its first commit', () => {
    assert.deepEqual(phasesOf({}), {
      detection: 300,
      election: 200,
      commit: 400,
      return: 100,
      other: 0,
      quorum: 0,
      healed: 0,
    });
  });

  it('keeps the phases of a failover that the next fault divides', () => {
    assert.deepEqual(phasesOf({}, 0, 1400), { ...none, detection: 300, election: 100 });
    assert.deepEqual(phasesOf({}, 1400), { ...none, election: 100, commit: 400, return: 100 });
  });

  it('counts a campaign that began before the outage was noticed', () => {
    assert.deepEqual(phasesOf({ campaigns: [5, 950] }), {
      ...none,
      election: 500,
      commit: 400,
      return: 100,
    });
  });

  it('counts the time without a quorum alike, whether or not a node campaigns in it', () => {
    const expected = { ...none, quorum: 450, election: 50, commit: 400, return: 100 };
    for (const campaigns of [[1100, 1450], [1450]])
      assert.deepEqual(phasesOf({ campaigns, losses: [[950, 1450]] }), expected);
  });

  it('loses the quorum only while crashes and partitions together leave none', () => {
    const fault = (kind, resolved, startNs, endNs, links) => ({
      kind,
      resolved,
      startNs,
      endNs,
      outcome: { kind: 'installed' },
      affected: links && { links, isCut: true },
    });
    const faults = [
      fault('kill', ['n1'], 10, 90),
      fault('pause', ['n2'], 20, 30),
      fault('clock', ['n2'], 40, 50),
      fault('partition', ['n2'], 80, 100, ['n2->n3', 'n3->n2']),
    ];
    assert.deepEqual(
      quorumLosses(faults, () => uniformRoles(['n1', 'n2', 'n3'])),
      [
        { fromNs: 20, toNs: 30 },
        { fromNs: 80, toNs: 90 },
      ],
    );
  });

  it('attributes nothing to an election that elected nobody', () => {
    assert.deepEqual(phasesOf({ leaders: [10] }), { ...none, other: 1000 });
  });

  it('has no commit phase without commit events, and no phases without campaigns', () => {
    assert.deepEqual(phasesOf({ commits: [] }), {
      detection: 300,
      election: 200,
      return: 500,
      other: 0,
      quorum: 0,
      healed: 0,
    });
    assert.equal(phasesOf({ campaigns: [] }), undefined);
  });

  it('adds up to the downtime of any span', async () => {
    const times = fc
      .array(fc.nat(6000), { minLength: 1, maxLength: 8 })
      .map((all) => all.sort((a, b) => a - b));
    const losses = times.map((all) => [[all[0], all.at(-1)]]);
    const events = fc.record({ leaders: times, campaigns: times, commits: times, losses });
    await fc.assert(
      fc.property(anyHistory, events, fc.nat(3000), fc.nat(6000), (history, all, from, length) => {
        const span = { fromNs: from * ms, toNs: (from + length) * ms };
        const own = attemptsOf(history).outages();
        const parts = Object.values(downtimeByPhase(own, span, milestones(all)));
        assert.ok(parts.every((part) => part >= 0));
        assert.ok(Math.abs(parts.reduce((a, b) => a + b) - (own.downtimeMs(span) ?? 0)) < 1e-6);
      }),
    );
  });

  it('takes only a new index for a commit, and no text of a node for an event', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'dissent-phases-'));
    const traces = {
      n1: [
        { timeNs: 110, ev: 'apply', index: '1' },
        { timeNs: 115, ev: 'x', line: '"ev":"apply","index":9,' },
      ],
      n2: [
        { timeNs: 120, ev: 'becomeCandidate', isSecondary: true },
        { timeNs: 130, ev: 'apply', index: '1' },
        { timeNs: 140, ev: 'apply', index: '2' },
      ],
    };
    for (const [node, events] of Object.entries(traces)) {
      mkdirSync(join(folder, 'nodes', node), { recursive: true });
      writeFileSync(
        join(folder, 'nodes', node, 'trace.jsonl'),
        events.map((one) => `${JSON.stringify(one)}\n`).join(''),
      );
    }
    const read = await readMilestones(folder, ['n1', 'n2', 'n3'], 100).finally(() =>
      rmSync(folder, { recursive: true }),
    );
    assert.deepEqual(read, {
      campaigns: [{ timeNs: 20, node: 'n2' }],
      commitsNs: [10, 40],
      commitIndices: [1, 2],
    });
  });
});

describe('the time without faults', () => {
  const every = (from, to, latency) =>
    Array.from({ length: (to - from) / 50 }, (_, i) => [from + 50 * i, from + 50 * i + latency]);
  const kill = {
    kind: 'kill',
    target: 'n2',
    resolved: ['n2'],
    strikes: [],
    outcome: { kind: 'installed' },
  };
  const evidence = {
    // The outage outlasts the healing, and a slow second follows it.
    history: writes([
      ...every(0, 500, 2),
      [500, 3000],
      ...every(3000, 4000, 40),
      ...every(4000, 4200, 2),
    ]),
    faults: [{ ...kill, startNs: 500 * ms, endNs: 1000 * ms }],
    workloadEndNs: 4200 * ms,
    leaderships: [],
    electionsNs: [],
    samples: [],
  };

  it('excludes the fault, its outage and the recovery', () => {
    assert.equal(faultFreeEpisode(evidence).figures.latencyP50Ms, 2);
    assert.equal(episodesOf(evidence)[0].figures.latencyDuringP50Ms, 40);
  });

  it('is not repeated for a run without faults', () => {
    assert.equal(faultFreeEpisode({ ...evidence, faults: [] }), undefined);
  });
});
