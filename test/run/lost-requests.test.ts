/** The probe behind `requests-are-answered`, on a scripted cluster. */

import assert from 'node:assert/strict';
import { clientTimeout } from '#packages/core/client/connection';
import { probeAnswers } from '#src/run/recovery/answers';
import { evidenceIn } from '#src/run/rules/all';
import { calmRequestsIn, requestsAreAnswered } from '#src/run/rules/answers';
import { finalClaims } from '#src/run/rules/claims';
import { probeSchema } from '#src/run/rules/probes';
import { buildSpec } from '#src/run/spec/build-spec';

const nodes = ['n1', 'n2', 'n3'];
const spec = buildSpec({ system: 'etcd', nodes: 3, schedule: [] }, 1);

/** A request from second `s` until half a second later. */
const request = (s, type = 'ok', rest = {}) => {
  const op = { process: s, f: 'write', key: 'k', value: 1, node: 'n1', ...rest };
  return [
    { ...op, time: s * 1e9, type: 'invoke' },
    { ...op, time: (s + 0.5) * 1e9, type },
  ];
};

function pause(fromS, untilS) {
  const value = { index: 0, resolved: ['n2'], outcome: { kind: 'installed' } };
  const op = { process: 'nemesis', f: 'pause', value, time: fromS * 1e9, type: 'info' };
  return [{ ...op, type: 'invoke' }, op, { ...op, f: 'heal-pause', time: untilS * 1e9 }];
}

const historyOf = (...parts) =>
  parts
    .flat()
    .toSorted((a, b) => a.time - b.time)
    .map((one, index) => ({ ...one, index }));

type Fate = 'served' | 'silent' | 'dropped' | 'gives up' | 'slow' | 'refused';

/** `fateOf` gets the number of each request. `dropped` and `gives up` respond as indeterminate. */
async function probed(
  fateOf: (count: number) => Fate,
  { electsAtLoss = false, running = nodes, history = [request(1), request(2, 'info')] } = {},
) {
  let [nowNs, count, term, stored] = [0, 0, 1, 0];
  async function call({ f, value }, timeoutMs) {
    const fate = fateOf(++count);
    const ms = { silent: Infinity, slow: 10_000 }[fate] ?? 1;
    nowNs += 1e6 * Math.min(ms, timeoutMs);
    if (fate === 'silent' && electsAtLoss) term += 1;
    if (ms > timeoutMs) return { kind: 'unknown', error: clientTimeout };
    if (fate === 'refused') return { kind: 'fail', error: 'busy' };
    if (f === 'write' && fate !== 'dropped') stored = value;
    return ['dropped', 'gives up'].includes(fate)
      ? { kind: 'unknown', error: 'gave up' }
      : { kind: 'ok', result: stored };
  }
  const first = { kind: 'request', step: 'first', node: 'n1', outcome: 'served' };
  const probes: object[] = [false, true].map((isRead) => ({ ...first, isRead }));
  const evidence = evidenceIn(Object({ spec, history: historyOf(...history), probes }));
  const marker = {
    write: (value) => ({ f: 'write', value }),
    read: { f: 'read' },
    shows: (result, value) => result === value,
  };
  const goesOn = await probeAnswers(
    Object({
      core: {
        nodes,
        signal: new AbortController().signal,
        clock: { nowNs: () => nowNs, sleepUntil: async (ns) => (nowNs = ns) },
        statuses: async () => [{ node: 'n1', role: 'leader', term }],
        connect: () => ({ call, close: () => undefined }),
      },
      running,
      evidence,
      run: { spec, stage: { system: { world: { nodes }, marker } } },
      electionTimeoutMs: 100,
      plan: { requests: [marker.write(1), marker.read], evidence: ['read-back'] },
      own: { substitutesFor: () => [], lastAcknowledged: () => undefined },
      record: (one) => probes.push(probeSchema.parse(one)),
    }),
  );
  const isViolated = requestsAreAnswered.check(evidence).length > 0;
  assert.equal(goesOn, !isViolated);
  return { isViolated, count };
}

const every = (period: number, fate: Fate) => (count) => (count % period === 0 ? fate : 'served');

describe('a healthy cluster', () => {
  for (const [bug, fateOf] of Object.entries({
    'ignores every tenth request': every(10, 'silent'),
    'ignores every 29th request': every(29, 'silent'),
    'drops writes, and gives up on them itself': every(5, 'dropped'),
  })) {
    it(`fails if it ${bug}`, async () => assert.ok((await probed(fateOf)).isViolated));
  }

  for (const [design, [fateOf, options]] of Object.entries<Parameters<typeof probed>>({
    'is sometimes slow': [every(5, 'slow')],
    'gives up on writes that still commit': [every(5, 'gives up')],
    'refuses some requests': [every(5, 'refused')],
    'loses a request in each election': [every(10, 'silent'), { electsAtLoss: true }],
    'loses one request on each broken connection': [
      (count) => ([4, 8, 12].includes(count) ? 'silent' : 'served'),
    ],
    'serves nothing for a while': [(count) => (count > 3 && count < 8 ? 'silent' : 'served')],
  })) {
    it(`passes if it ${design}`, async () => {
      const { isViolated, count } = await probed(fateOf, options);
      assert.ok(!isViolated && count > 10, `${count} requests`);
    });
  }

  it('gets no probe without a suspicion, or while a member is down', async () => {
    for (const options of [{ history: [request(1), request(2)] }, { running: ['n1', 'n2'] }])
      assert.equal((await probed(every(2, 'silent'), options)).count, 0);
  });
});

describe('an unanswered request of the history', () => {
  const suspectsIn = (...parts) =>
    calmRequestsIn(evidenceIn({ spec, history: historyOf(...parts) })).unanswered;

  it('is suspect if it is indeterminate, or a read that timed out', () => {
    const read = (error) => request(2, 'fail', { f: 'read', error });
    assert.deepEqual(suspectsIn(request(1), request(2, 'info')), ['n1']);
    const served = request(1, 'ok', { f: 'read' });
    assert.deepEqual(suspectsIn(served, read(clientTimeout)), ['n1']);
    assert.deepEqual(suspectsIn(served, read('not the leader')), []);
  });

  it('is not suspect if it is a write to a node that serves only reads', () => {
    const history = historyOf(request(1, 'ok', { f: 'read' }), request(2, 'info'));
    const { unanswered, declines } = calmRequestsIn(evidenceIn({ spec, history }));
    assert.deepEqual([unanswered, declines('n1', false), declines('n1', true)], [[], true, false]);
  });

  it('is not suspect during a fault, or until its node has served again', () => {
    for (const fault of [pause(3, 6), pause(4.2, 6), pause(2, 3)])
      assert.deepEqual(suspectsIn(request(1), fault, request(4, 'info'), request(7)), []);
    assert.deepEqual(suspectsIn(pause(1, 2), request(3), request(4, 'info')), ['n1']);
  });
});

describe('a rule that lacks its evidence', () => {
  const missesWith = (...evidence) =>
    Object.fromEntries(
      finalClaims({
        spec,
        history: historyOf(request(1)),
        probes: [{ kind: 'start', nodes, declared: { reportsCommits: false }, evidence }],
      }).flatMap(({ name, observation }) =>
        observation.kind === 'missed' && observation.isOptional ? [[name, observation.remedy]] : [],
      ),
    );

  it('is not reached, and says what would give it', () => {
    assert.deepEqual(missesWith('applied indices', 'reliable links'), {});
    assert.match(missesWith('reliable links')['nodes-end-alike'], /`committed`.*`events.apply`/);
    assert.match(missesWith('commit indices')['requests-are-answered'], /network\.loss/);
  });
});
