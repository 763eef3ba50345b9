import assert from 'node:assert/strict';
import { quotedMessages } from '#reports/source/exchange';
import { Heartbeats } from '#reports/trace/heartbeats';
import { missingVoteSteps } from '#reports/verdict/elections/missing-votes';
import { lostMessageStep, stallMessageSteps } from '#reports/verdict/stall-messages';

/** One message every 100 ms. */
const sends = (node, to, text, fromMs = 0, toMs = 2000) =>
  Array.from({ length: Math.ceil((toMs - fromMs) / 100) }, (_, i) => {
    const timeMs = fromMs + 100 * i;
    return {
      kind: 'message',
      node,
      to,
      label: text.split(' ')[0],
      text,
      timeMs,
      endMs: timeMs + 1,
    };
  });

const healthy = (node, untilMs = 2000) => [
  ...sends('a', node, 'Append entries=[]'),
  ...sends(node, 'a', 'Ack reject=false', 2, untilMs),
];

function told(events, hasEveryMessage = true): string {
  const list = [...healthy('b'), ...events].sort((a, b) => a.timeMs - b.timeMs);
  const stall = { fromMs: 1000, toMs: 2000, isHealed: true, nodes: [], repeated: [] };
  const steps = stallMessageSteps(stall, { list, isPartial: false, hasEveryMessage });
  return steps.map(({ text }) => text).join('\n');
}

describe('a lost message in a stall', () => {
  const [lost] = sends('a', 'c', 'Append entries=[7]', 850).map((one) => ({
    ...one,
    endMs: undefined,
  }));
  const silent = [...sends('a', 'c', 'Append', 0, 800), lost];
  const leads = [{ node: 'a', startMs: 0 }];
  function named(events, leaderships = leads, hasEveryMessage = true) {
    const list = events.toSorted((a, b) => a.timeMs - b.timeMs);
    const stall = { fromMs: 1000, toMs: 2000 };
    return lostMessageStep(stall, { list, hasEveryMessage }, leaderships)?.text;
  }

  it("is named if it was the last on a link of the leader, apart from the peer's campaigns", () => {
    const text = named([...healthy('b'), ...silent, ...sends('c', 'a', 'RequestVote', 1200)]);
    assert.match(text, /from a to c was lost.* 1.15 s: “Append entries=\[7\]”/);
    assert.equal(named(silent, []), text);
  });

  it('is not blamed if it was resent, or if its link has a reason to be silent', () => {
    const paused = { kind: 'process', node: 'c', change: { kind: 'pause' }, timeMs: 790 };
    assert.deepEqual(
      [
        named([...silent, ...sends('a', 'c', 'Append', 900, 1000)]),
        named([...silent, paused]),
        named(silent, [...leads, { node: 'c', startMs: 900 }]),
        named([...silent, ...healthy('b')], []),
        named(silent, leads, false),
      ],
      Array(5).fill(undefined),
    );
  });
});

describe('the messages of a stall', () => {
  it('show nothing in heartbeats, in one-way messages or in refusals that have ended', () => {
    const others = [...sends('b', 'c', 'Gossip'), ...sends('c', 'a', 'Nack', 1000, 1400)];
    assert.equal(told([...healthy('c'), ...others]), '');
  });

  it('name a node that stopped responding, unless messages are missing', () => {
    const silent = /^c was running, but responded to none of 12 messages from a in 1.2 s/;
    assert.match(told(healthy('c', 800)), silent);
    assert.match(told([...healthy('c', 800), ...sends('c', 'b', 'Gossip')]), silent);
    assert.equal(told(healthy('c', 800), false), '');
  });

  it('do not expect a response to a response', () => {
    for (const text of ['AppendReply ok=false', 'message in_reply_to=7'])
      assert.doesNotMatch(
        told([...healthy('c', 800).filter(({ to }) => to !== 'c'), ...sends('a', 'c', text)]),
        /responded to none/,
      );
    assert.match(told(healthy('c', 800)), /responded to none/);
  });

  it('do not blame a node that is paused, or that nothing reaches', () => {
    const paused = { kind: 'process', node: 'c', change: { kind: 'pause' }, timeMs: 790 };
    assert.match(told([...healthy('c', 800), paused]), /^c was paused, so 12 messages from a/);
    assert.match(told(sends('c', 'a', 'Hello', 0, 100)), /^c was running, but no message reached/);
  });

  it('name the refusal or the request that keeps repeating', () => {
    assert.equal(
      told([...healthy('c', 800), ...sends('c', 'a', 'Ack reject=true', 802)]),
      'c rejected a 10 times since 1 s, last with “Ack reject=true”, after “Append entries=[]”',
    );
    for (const text of ['InstallSnapshot index=5', 'Append entries=[{term=1}]', 'Prepare n=3'])
      assert.equal(
        told(sends('a', 'b', text)),
        `a repeated a request to b 10 times, last as “${text}”`,
      );
  });

  it('say whom the quoted message was for, so that its handler can be named', () => {
    const list = sends('a', 'b', 'Prepare n=3').concat(sends('b', 'a', 'Gossip'));
    const liveness = { fromMs: 1000, toMs: 2000, nodes: [] };
    const steps = stallMessageSteps(liveness, { list });
    assert.partialDeepStrictEqual(quotedMessages({ results: { evidence: { steps, liveness } } }), [
      { node: 'a', to: 'b' },
    ]);
  });

  it('name both sides of a deadlock, and then no node that is down', () => {
    const text = told([
      ...['a', 'b'].flatMap((to) => sends('c', to, 'Nack')),
      ...sends('a', 'c', 'Nack', 1300),
      ...healthy('d', 800),
      { kind: 'process', node: 'd', change: { kind: 'pause' }, timeMs: 790 },
    ]);
    assert.match(text, /^c rejected a .*\na rejected c .*$/);
  });

  it('take no unused flag of a shared struct for a refusal', () => {
    const exchange = (request, response) =>
      told([...sends('a', 'c', request, 1000), ...sends('c', 'a', response, 1002)]);
    const unset = 'granted=false success=false';
    assert.equal(exchange(`Ping ${unset}`, 'Pong granted=false success=true'), '');
    assert.equal(exchange(`Ping ${unset}`, `Pong ${unset}`), '');
    assert.equal(
      exchange(`Message type=1 ${unset}`, 'Message type=2 granted=false success=true'),
      '',
    );
    assert.equal(exchange('Ping log=[{accepted=false}]', 'Pong'), '');
    assert.equal(told([...sends('a', 'c', 'Ping'), ...sends('c', 'a', 'Pong ok=false', 2)]), '');
    assert.match(exchange('Ping', 'Pong success=false'), /^c rejected a 10 times/);
    const turning = [
      ...sends('a', 'c', `Ping ${unset}`),
      ...sends('c', 'a', 'Pong granted=false success=true', 2, 800),
      ...sends('c', 'a', `Pong ${unset}`, 802),
    ];
    assert.match(told(turning), /^c rejected a 10 times.*$/);
  });

  it('fold a repeated append, but no repeated snapshot', () => {
    const heartbeats = new Heartbeats();
    const labels = ['Append', 'Append', 'InstallSnapshot', 'InstallSnapshot'];
    const folded = labels.filter((label) => heartbeats.isHeartbeat('a', 'b', { label }));
    assert.deepEqual(folded, ['Append']);
  });
});

describe('the votes in a stall', () => {
  const round = (request: string, ...responses: [node: string, text: string][]) => [
    ...['b', 'c', 'd', 'e'].flatMap((to) => sends('a', to, request, 1000)),
    ...responses.flatMap(([node, text]) => sends(node, 'a', text, 1002)),
  ];
  const votes = (events, leaderships = []) => {
    const list = events.toSorted((a, b) => a.timeMs - b.timeMs);
    const stall = { fromMs: 1000, toMs: 2000 };
    return missingVoteSteps(stall, { list, hasEveryMessage: true }, leaderships)[0]?.text;
  };

  it('say who granted, refused and did not respond', () => {
    const raft = round('RequestVote', ['b', 'Vote granted=true'], ['c', 'Vote granted=false']);
    assert.match(
      votes(raft),
      /^The best of 10 election rounds: a asked .* b granted it; c refused; d and e did not respond/,
    );
    assert.match(votes(round('Prepare', ['c', 'Promise'])), /c granted it; b, d and e did not/);
  });

  it('show a quorum that the candidate did not count', () => {
    const all = ['b', 'c', 'd', 'e'].map((node) => [node, 'RequestVoteResponse granted=true']);
    assert.match(votes(round('RequestVoteRequest', ...all)), /and b, c, d and e granted it\./);
  });

  it('are omitted if a node led, or the elections have ended', () => {
    assert.equal(votes(round('RequestVote'), [{ endMs: 1900 }]), undefined);
    assert.equal(votes(round('RequestVote').filter(({ timeMs }) => timeMs < 1400)), undefined);
  });
});
