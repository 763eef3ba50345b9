/** The headline and the evidence of small histories with known causes. */

import assert from 'node:assert/strict';
import { linearizable } from '#checkers/linearizable/linearizable';
import { log } from '#checkers/log/log';
import { lostWrites } from '#checkers/lost-writes/lost-writes';
import { setFull } from '#checkers/set-full';
import { discardKindOf, nothingDiscarded } from '#nemesis/world/discarded';
import { circumstancesOf, followerRead } from '#reports/verdict/circumstances';
import { harmOf, harmOfStall } from '#reports/verdict/harm';
import { headlineText, stallHeadline, violationHeadline } from '#reports/verdict/headline';
import { lostInCrash } from '#reports/verdict/lost-in-crash';
import { stepsOf } from '#reports/verdict/steps';

/** One line every 100 ms. */
const historyOf = (...lines) =>
  lines.flat().map((line, index) => ({ index, time: index * 1e8, ...line }));

const call = (node, f, value, result = value, end = {}) => {
  const common = { process: node, node: `n${node}`, f, key: 'k' };
  return [
    { ...common, type: 'invoke', value },
    { ...common, type: 'ok', value: result, ...end },
  ];
};
const phase = (value) => ({ process: 'nemesis', type: 'info', f: 'phase', value });
/** Lets 300 ms pass. */
const idle = [phase('a'), phase('b'), phase('c')];
const fault = (kind, startMs, endMs) => ({
  kind,
  target: 'n1',
  resolved: ['n1'],
  startMs,
  endMs,
  outcome: { kind: 'installed' },
});

const factsOf = (faults, list, endMs, more = {}) => ({
  faults,
  leaderships: [],
  events: { list },
  endMs,
  ...more,
});

async function explained(history, checkers, faults, events = [], more = {}) {
  const results = {};
  for (const one of checkers) results[one.name] = await one.check({ history, timeLimitMs: 30_000 });
  const harm = harmOf(results, history);
  const steps = stepsOf(harm, factsOf(faults, events, history.at(-1).time / 1e6, more)).map(
    ({ text }) => text,
  );
  return { harm, steps, headline: headlineText(violationHeadline(results, faults, harm)) };
}

describe('the impact and evidence of a failure', () => {
  const overwritten = historyOf(
    call(1, 'write', 1),
    call(1, 'write', 2),
    idle,
    call(1, 'read', null, 1),
  );
  const register = [linearizable({ model: 'cas-register' })];

  it('names the faults between a write and a stale read, but none before the write', async () => {
    const faults = [
      fault('pause', 0, 50),
      fault('power-loss', 400, 500),
      fault('partition', 650, 900),
      fault('kill', 900, 950),
    ];
    const { headline, harm } = await explained(overwritten, register, faults);
    assert.equal(
      headline,
      'Not linearizable: stale read of k at n1 during a partition, after a power loss',
    );
    assert.equal(harm.kind, 'stale-read');
  });

  it('chains the write, the fault, the discarded data, the most severe unusual log lines and the read', async () => {
    const event = (timeMs, kind, text, isNotable = true) => ({
      timeMs,
      node: 'n1',
      kind,
      text,
      isNotable,
    });
    const events = [
      event(100, 'log', 'fatal, but before the write'),
      event(400, 'disk', 'discarded wal'),
      event(410, 'log', 'error: connection refused'),
      event(420, 'log', 'fatal, but printed all the time', false),
      event(430, 'log', 'opening'),
      event(440, 'log', 'truncating at 7'),
      event(450, 'log', 'truncating at 8'),
      event(460, 'log', 'checksum error'),
    ];
    const { steps } = await explained(
      overwritten,
      register,
      [fault('power-loss', 400, 500)],
      events,
    );
    assert.deepEqual(steps, [
      'n1 acknowledged “write k 1”, the value that was later read.',
      'n1 acknowledged “write k 2”.',
      'Fault until 500 ms: n1 loses power.',
      'Disk of n1: discarded wal.',
      'n1 logged: opening',
      'n1 logged: truncating at 7',
      'n1 logged: checksum error',
      'n1 returned “read k → 1”, which is stale.',
    ]);
  });

  it('names the write that a read returned only if it is the only one, and says if its node was isolated', async () => {
    const faults = [
      {
        ...fault('partition', 0, 150),
        strikes: [{ kind: 'cut', node: 'n1', startMs: 0, endMs: 150 }],
      },
    ];
    const { steps } = await explained(overwritten, register, faults);
    assert.deepEqual(steps.slice(1, 3), [
      'n1 acknowledged “write k 1” while isolated, the value that was later read.',
      'n1 acknowledged “write k 2”.',
    ]);
    const twice = historyOf(
      call(1, 'write', 1),
      call(1, 'cas', [1, 1]),
      call(1, 'write', 2),
      call(1, 'read', null, 1),
    );
    assert.equal((await explained(twice, register, [])).harm.source, undefined);
  });

  it('says if a power loss discarded nothing', async () => {
    const synced = {
      timeMs: 400,
      kind: 'disk',
      text: nothingDiscarded,
      change: { kind: 'nothing-discarded' },
    };
    const { steps } = await explained(
      overwritten,
      register,
      [],
      [
        { ...synced, node: 'n1' },
        { ...synced, node: 'n2' },
      ],
    );
    assert.deepEqual(steps.slice(2, -1), [
      'Disk of n1 and n2: everything written had been synced.',
    ]);
  });

  it('tells the same loss on several disks once, and no clean disk in a stall', () => {
    const texts = [nothingDiscarded, '1 write to pid (12 bytes)', '2 writes to pid (9 bytes)'];
    const list = texts.map(
      (text, i) =>
        ({
          timeMs: 1,
          node: `n${i}`,
          kind: 'disk',
          text,
          change: { kind: discardKindOf(text) },
          isNotable: true,
        }) as const,
    );
    const facts = { faults: [], leaderships: [], events: { list, isPartial: false }, endMs: 9 };
    assert.deepEqual(
      stepsOf({ kind: 'unavailability' }, facts).map(({ text }) => text),
      ['Disk of n1: 1 write to pid (12 bytes). Likewise n2.'],
    );
  });

  it('names a fault whose injection had begun, but not finished, by the read', async () => {
    const faults = [{ ...fault('power-loss', 900, 950), begunMs: 400 }];
    const { headline, steps } = await explained(overwritten, register, faults);
    assert.match(headline, / during a power loss$/);
    assert.equal(steps[2], 'Fault being injected until 900 ms: n1 loses power.');
  });

  it('names a fault that was not confirmed, but none that was skipped', async () => {
    const change = (kind) => ({
      ...fault('membership', 900, 900),
      begunMs: 400,
      outcome: { kind, reason: 'no leader' },
    });
    const ended = (kind) => explained(overwritten, register, [change(kind)]);
    const { headline, steps } = await ended('aborted');
    assert.match(headline, / during a membership change$/);
    assert.match(steps[2], /^Fault attempted until 900 ms, with an indeterminate outcome: /);
    const [meanwhile] = circumstancesOf(
      { faults: [change('aborted')], leaderships: [] },
      { fromMs: 900, toMs: 900 },
    );
    assert.equal(meanwhile, 'Since 400 ms a fault (membership) was being injected.');
    const skipped = await ended('skipped');
    assert.doesNotMatch(skipped.headline + skipped.steps, /membership/);
  });

  it('spans from a blamed write to the read that contradicts it', () => {
    const history = historyOf(call(1, 'write', 7), idle, call(3, 'read', null));
    const anomaly = {
      name: 'nonlinearizable',
      explanation: '',
      operations: [history[1], history[6]],
      impossible: 1,
    };
    const checkers = { linearizable: { valid: false, anomalies: [anomaly] } };
    const harm = harmOf(checkers, history);
    assert.deepEqual([harm.before.text, harm.observed.text], ['write k 7', 'read k → null']);
    assert.match(
      violationHeadline(checkers, [fault('power-loss', 200, 300)], harm).sentence,
      /^stale read of k at n3, after a power loss$/,
    );
  });

  it('names a new leader, and a missing chain of messages only if every message was recorded', async () => {
    const history = historyOf(
      call(1, 'write', 1),
      call(1, 'write', 2),
      idle,
      call(3, 'read', null, 1),
    );
    const leaderships = [
      { node: 'n1', term: 1, startMs: 0 },
      { node: 'n3', term: 2, startMs: 400 },
    ];
    const between = async (events) =>
      (await explained(history, register, [], [], { leaderships, events })).steps.filter(
        (text) => !text.includes('“'),
      );
    const elected = 'n3 becomes leader in term 2.';
    const sent = { kind: 'message', node: 'n1', to: 'n3', timeMs: 250 };
    assert.deepEqual(await between({ list: [sent], hasEveryMessage: true }), [
      elected,
      'No chain of messages led from n1 to n3 since 200 ms.',
    ]);
    assert.deepEqual(await between({ list: [sent] }), [elected]);
    assert.deepEqual(await between({ list: [{ ...sent, endMs: 260 }], hasEveryMessage: true }), [
      elected,
    ]);
  });

  it('counts permanently missing messages as lost, although they were polled', async () => {
    const sends = ['a', 'b'].flatMap((value, offset) => call(1, 'send', value, [offset, value]));
    const polled = call(1, 'poll', 0, [
      [0, 'a'],
      [1, 'b'],
    ]);
    const history = historyOf(
      sends,
      polled,
      idle,
      phase('final'),
      phase('sweep'),
      call(1, 'poll', 0, []),
      phase('settled'),
      call(1, 'poll', 0, []),
      phase('end'),
    );
    const { headline } = await explained(history, [log()], [fault('power-loss', 600, 700)]);
    assert.match(
      headline,
      /^Lost write: acknowledged at 100 ms .*, after a power loss \(2 .*writes lost\)$/,
    );
  });

  const set = (atFirst, atThird) =>
    historyOf(
      call(1, 'add', 47),
      call(1, 'add', 48),
      idle,
      phase('final'),
      call(1, 'read', null, atFirst),
      call(3, 'read', null, atThird),
    );

  it('distinguishes a divergent replica from a write lost on all nodes', async () => {
    const faults = [fault('partition', 250, 500)];
    for (const mayBeStale of [false, true]) {
      const checkers = [setFull({ mayBeStale })];
      const one = await explained(set([47, 48], [47]), checkers, faults);
      assert.equal(
        one.headline,
        'Divergent replicas: n3 lacks a write that n1 has, after a partition (1 of 2 writes)',
      );
      const all = await explained(set([47], [47]), checkers, faults);
      assert.match(
        all.headline,
        /^Lost write: acknowledged at 300 ms .*after a partition \(1 of 2 writes lost\)$/,
      );
    }
  });

  it('quotes only the log of the replica that differs, including how it caught up', async () => {
    const line = (node, text, more) => ({ timeMs: 400, node, kind: 'log', text, ...more });
    const lines = [
      line('n1', 'fatal', { isNotable: true }),
      line('n3', 'tick'),
      line('n3', 'receiving snapshot'),
    ];
    const { steps } = await explained(set([47, 48], [47]), [setFull({})], [], lines);
    assert.deepEqual(
      steps.filter((text) => text.includes('logged')),
      ['n3 logged: receiving snapshot'],
    );
  });

  it('is divergence if the durability check finds a write missing on one node only', async () => {
    const reads = [...call(1, 'read', null, [1, 2]), ...call(3, 'read', null, [2])];
    const history = historyOf(
      call(1, 'add', 1),
      call(1, 'add', 2),
      phase('final'),
      phase('sweep'),
      phase('settled'),
      reads,
      phase('end'),
    );
    const { headline } = await explained(history, [lostWrites({ kind: 'collection' })], []);
    assert.equal(headline, 'Divergent replicas: n3 lacks a write that n1 has (1 of 2 writes)');
  });

  it('does not call a replica divergent that may only be lagging', async () => {
    const history = historyOf(
      call(1, 'write', 1),
      call(1, 'write', 2),
      phase('final'),
      call(1, 'read', null, 2),
      call(3, 'read', null, 1),
    );
    const { headline } = await explained(history, register, []);
    assert.equal(headline, 'Stale replica: the final reads at n3 differ from those at n1');
  });

  it('names only the outage in which a final check stalled', () => {
    const outage = { kind: 'process', text: 'paused', isNotable: true, isOfCheck: true };
    const list = [1, 2, 3].map((i) => ({ ...outage, timeMs: 1000 * i, node: `n${i}` }));
    const steps = stepsOf({ kind: 'other' }, factsOf([], list, 9000));
    assert.deepEqual(
      steps.map(({ node }) => node),
      ['n3'],
    );
  });

  it('is no divergence if the final reads agree', async () => {
    const history = historyOf(
      call(1, 'write', 1),
      call(1, 'write', 2),
      phase('final'),
      call(3, 'read', null, 1),
      call(1, 'read', null, 2),
      call(3, 'read', null, 2),
    );
    assert.equal((await explained(history, register, [])).harm.kind, 'stale-read');
  });

  it('counts the acknowledged writes that an outage makes unreadable, and quotes the error', async () => {
    const refused = call(1, 'read', null, null, { type: 'fail', error: 'stream not found' });
    const history = historyOf(
      call(1, 'add', 1),
      call(1, 'add', 2),
      idle,
      phase('final'),
      refused,
      phase('sweep'),
      phase('end'),
    );
    const checkers = {
      'lost-writes': await lostWrites({ kind: 'collection' }).check({ history, timeLimitMs: 1000 }),
    };
    const harm = harmOfStall(
      { name: 'healed-cluster-serves', duringNs: [7e8, 11e8] },
      checkers,
      history,
    );
    const faults = [fault('kill', 400, 500)];
    assert.equal(
      headlineText(stallHeadline('nats did not recover', harm, faults)),
      'Unavailable: nats did not recover; the outage lasted at least 800 ms, after a process kill (2 of 2 writes acknowledged but unreadable)',
    );
    assert.match(stepsOf(harm, factsOf(faults, [], 1100)).at(-1).text, /stream not found$/);
  });

  it('names an earlier fault that hit the same nodes during a fault of the evidence', () => {
    const reset = fault('reset', 200, 201);
    const textWith = (nested) =>
      stepsOf(
        { kind: 'other', betweenMs: [500, 900] },
        factsOf([fault('pause', 100, 600), nested], [], 1000),
      )
        .map(({ text }) => text)
        .join();
    assert.match(textWith(reset), /^Fault until 600 ms: [^.]*\. At 200 ms, [^.]*reset[^.]*\.$/);
    for (const other of [{ resolved: ['n2'] }, { startMs: 50 }, { outcome: { kind: 'skipped' } }])
      assert.doesNotMatch(textWith({ ...reset, ...other }), /reset/);
  });

  it('counts the acknowledged elements of a set as unreadable only if nothing succeeded later', () => {
    const extentOf = (...later) =>
      harmOfStall(
        { name: 'calm-majority-serves', duringNs: [2e8, 4e8] },
        { 'set-full': { acknowledged: 1 } },
        historyOf(call(1, 'add', 1), idle, ...later),
      ).extent;
    assert.deepEqual(extentOf(), { count: 1, of: 1, unit: 'write' });
    assert.equal(extentOf(call(1, 'read', null, [1])), undefined);
  });

  it('mentions a term only if the system reported one', () => {
    const led = { node: 'n1', term: 1, startMs: 0, endMs: 9 };
    const leaderText = (one) =>
      circumstancesOf({ faults: [], leaderships: [one] }, { fromMs: 1, toMs: 2 })[1];
    assert.equal(leaderText(led), 'n1 was the leader in term 1.');
    assert.equal(leaderText({ ...led, isCounted: true }), 'n1 was the leader.');
  });
});

describe('a read that misses a write after a crash', () => {
  const other = (lines) => lines.map((line) => ({ ...line, key: 'j' }));
  const miss = call(2, 'read', null, 1);

  async function kindOf(killed, ...later) {
    const history = historyOf(
      other(call(1, 'write', 7)),
      call(1, 'write', 1),
      call(1, 'write', 2),
      idle,
      ...later,
      call(2, 'write', 3),
    );
    const strikes = killed.map((node) => ({ kind: 'killed', node, startMs: 600, endMs: 800 }));
    const faults = [{ ...fault('kill', 600, 800), strikes }];
    const { harm } = await explained(history, [linearizable({ model: 'cas-register' })], faults);
    return (lostInCrash(harm, { history, faults, nodes: ['n1', 'n2', 'n3'] }) ?? harm).kind;
  }
  const all = ['n1', 'n2', 'n3'];

  it('shows a lost write if every node crashed', async () => {
    assert.equal(await kindOf(all, miss), 'lost-write');
  });

  it('is stale if a node still has the write, or another missing write reappears', async () => {
    assert.equal(await kindOf(all, miss, call(1, 'read', null, 2)), 'stale-read');
    assert.equal(
      await kindOf(all, miss, other(call(2, 'read', null)), other(call(2, 'read', null, 7))),
      'stale-read',
    );
  });

  it('is stale if it also misses a write made after the crash', async () => {
    assert.equal(await kindOf(all, call(1, 'write', 4), miss), 'stale-read');
  });

  it('shows a lost write after a failover only at a node that is not behind', async () => {
    const current = other([...call(3, 'write', 8), ...call(2, 'read', null, 8)]);
    assert.equal(await kindOf(['n1'], current, miss), 'lost-write');
    assert.equal(await kindOf(['n1'], miss), 'stale-read');
    assert.equal(await kindOf(['n3'], current, miss), 'stale-read');
  });
});

describe('the leader at a stale read', () => {
  it('may have been seen only by the next poll', () => {
    const around = { faults: [], leaderships: [{ node: 'n2', term: 1, startMs: 250, endMs: 900 }] };
    const span = { fromMs: 10, toMs: 12 };
    assert.equal(circumstancesOf(around, span)[1], 'n2 was next seen as leader, at 250 ms.');
    assert.deepEqual(followerRead(around, 'n1', span), ['n1, a follower, served the read.']);
    assert.deepEqual(followerRead(around, 'n2', span), []);
  });
});
