/** Invariants from messages: each excuse for a correct system, beside a bug that looks alike. */

import assert from 'node:assert/strict';
import { checkEvents } from '#checkers/invariants/check-events';
import { logMonitor } from '#checkers/invariants/log-monitor';
import { patternsOf } from '#src/system-kind/events/patterns';
import { EventRecorder } from '#src/system-kind/events/recorder';
import { eventProblems } from '#src/system-kind/events/schema';
import { mappedIn } from '#src/system-kind/messages/mapping';

const raft = {
  requestVote: { type: 'ask', when: { 'pre?': false }, group: 'shard?', term: 'term' },
  vote: { when: { granted: true } },
  appendEntries: {
    type: 'append',
    group: 'shard?',
    term: 'term',
    prevIndex: 'prev',
    prevTerm: 'prevTerm?',
    commit: 'commit?',
    entries: 'entries?',
    entryTerm: 'term',
    entryValue: 'command',
  },
  appended: { term: 'term' },
};
const place = { ballot: ['round', 'node?'], slot: 'slot' };
const paxos = {
  prepare: { type: 'prepare', ...place },
  promise: { type: 'promise', ...place },
  accept: { type: 'accept', ...place, value: 'value', commit: 'commit?' },
  accepted: { type: 'accepted', ...place },
  decide: { type: 'decide', ...place, value: 'value' },
};

function cluster(messages: object, logged = {}) {
  assert.deepEqual(eventProblems({ messages }), []);
  const events = [];
  const recorder = new EventRecorder({
    patterns: patternsOf(logged),
    mapped: mappedIn({ messages }),
    persistMs: 1000,
    openTrace: (node, incarnation) => ({
      event: (fields) =>
        events.push({ node, incarnation, seq: events.length, timeNs: events.length, ...fields }),
      close: () => undefined,
    }),
  });
  const sink = recorder.readMessages();
  for (const node of ['n1', 'n2', 'n3']) recorder.started(node);
  /** Delivers the message, and returns a function that responds to it. */
  function send(from, to, label, fields) {
    const request = sink({ from, to, label, fields });
    request.arrive('now');
    return (response) => sink({ from: to, to: from, label: 'reply', fields: response, request });
  }
  function result(undecoded = []) {
    recorder.endMessages(undecoded);
    return checkEvents(
      events,
      logMonitor([], 0, () => 'none'),
      Infinity,
    );
  }
  return { send, recorder, result, events };
}

/** The scenario violates the invariant first if `isBug`, and otherwise none. */
function contrast(title: string, invariant: string, messages: object, scenario) {
  it(title, () => {
    const firsts = [false, true].map((isBug) => {
      const { result, ...rest } = cluster(messages);
      scenario(rest, isBug);
      return result().anomalies?.[0].name.split(' ')[1];
    });
    assert.deepEqual(firsts, [undefined, invariant]);
  });
}

const granted = { granted: true };
const entry = (term, command: unknown = 'x') => ({ prev: 4, entries: [{ term, command }] });

describe("Raft's messages", () => {
  for (const [what, request, response] of [
    ['a pre-vote', { pre: true }, granted],
    ['a refusal', {}, { granted: false }],
    ['an omitted grant', {}, {}],
    ['a vote in another group', { shard: 2 }, granted],
  ] as const) {
    contrast(
      `${what} is no second vote`,
      'promise-respected',
      raft,
      ({ send, recorder }, isBug) => {
        send('n1', 'n3', 'ask', { term: 2 })(granted);
        recorder.started('n3');
        send('n2', 'n3', 'ask', { term: 2, ...(!isBug && request) })(isBug ? granted : response);
      },
    );
  }

  contrast(
    'a ping with a negative term shows no leader',
    'election-safety',
    raft,
    ({ send }, isBug) => {
      for (const node of ['n1', 'n2'])
        send(node, 'n3', 'append', { term: isBug ? 1 : -1, ...entry(1) });
    },
  );

  const separate = { ...raft, vote: { type: 'vote', group: 'shard?', term: 'term' } };
  contrast(
    'a separate response needs a real request',
    'promise-respected',
    separate,
    ({ send }, isBug) => {
      for (const node of ['n1', 'n2']) {
        send(node, 'n3', 'ask', { term: 2, pre: !isBug });
        send('n3', node, 'vote', { term: 2 });
      }
    },
  );

  contrast(
    'a candidate may crash before its own vote is durable',
    'promise-respected',
    raft,
    ({ send, recorder }, isBug) => {
      send('n3', 'n1', 'ask', { term: 2 });
      if (!isBug) recorder.started('n3');
      send('n2', 'n3', 'ask', { term: 2 })(granted);
    },
  );

  for (const type of ['ask', 'append']) {
    contrast(
      `the response to an ${type} may leave late`,
      'monotone-term',
      raft,
      ({ send }, isBug) => {
        const request = () => send('n1', 'n3', type, { term: 2 });
        const early = isBug ? undefined : request();
        send('n2', 'n3', 'ask', { term: 3 })(granted);
        (early ?? request())({ term: 2, ...granted });
      },
    );
  }

  contrast(
    'a request may leave late, but not after a restart',
    'monotone-term',
    raft,
    ({ send, recorder }, isBug) => {
      send('n2', 'n3', 'ask', { term: 3 })(granted);
      if (isBug) recorder.started('n3');
      send('n3', 'n1', 'ask', { term: 2 });
    },
  );

  contrast('a term of zero was not set', 'monotone-term', raft, ({ send }, isBug) => {
    for (const term of [3, Number(isBug)]) send('n1', 'n3', 'append', { term: 3 })({ term });
  });

  contrast(
    'an ID that a restart reuses pairs nothing',
    'promise-respected',
    raft,
    ({ send }, isBug) => {
      send('n1', 'n3', 'ask', { term: 2, msg_id: isBug ? 9 : 1 });
      send('n2', 'n3', 'ask', { term: 3 })(granted);
      send('n1', 'n3', 'ask', { term: 3, msg_id: 1 });
      send('n3', 'n1', 'ask_ok', { in_reply_to: 1, ...granted });
    },
  );

  contrast('each group has its own leaders', 'election-safety', raft, ({ send }, isBug) => {
    send('n1', 'n3', 'append', { term: 2 });
    send('n2', 'n3', 'append', { term: 2, shard: Number(!isBug) });
  });

  contrast('an entry may be encoded anew', 'log-matching', raft, ({ send }, isBug) => {
    const long = 'x'.repeat(5000);
    send('n1', 'n3', 'append', { term: 2, ...entry(2, { a: long, b: 1, c: [] }) });
    const again = JSON.stringify({ b: 1, a: isBug ? `${long}y` : long, c: null });
    send('n2', 'n3', 'append', { term: 3, ...entry(2, again) });
  });

  contrast(
    "a commit index covers only its leader's entries",
    'leader-completeness',
    raft,
    ({ send }, isBug) => {
      send('n1', 'n3', 'append', { term: 2, commit: 4, ...entry(2) });
      send('n1', 'n3', 'append', { term: isBug ? 2 : 4, commit: 9, prev: 9 });
      send('n2', 'n3', 'append', { term: 5, prev: 5, prevTerm: 3 });
    },
  );

  contrast(
    'a deposed leader may send other entries, but not commit them',
    'state-machine-safety',
    raft,
    ({ send }, isBug) => {
      send('n2', 'n3', 'append', { term: 3, commit: 5 });
      send('n2', 'n3', 'append', { term: 3, ...entry(3) });
      send('n1', 'n3', 'append', { term: 2, commit: isBug ? 5 : 4, ...entry(2) });
    },
  );

  contrast(
    'the term before a snapshot may be unknown',
    'leader-completeness',
    raft,
    ({ send }, isBug) => {
      send('n1', 'n3', 'append', { term: 2, commit: 5, ...entry(2) });
      send('n2', 'n3', 'append', { term: 3, prev: 5, prevTerm: isBug ? 1 : -1 });
    },
  );

  contrast(
    "a deposed leader may have its successor's commit index",
    'state-machine-safety',
    raft,
    ({ send }, isBug) => {
      send('n1', 'n3', 'append', { term: 2, ...entry(2) });
      send('n2', isBug ? 'n3' : 'n1', 'append', { term: 3, commit: 5, ...entry(3) });
      send('n1', 'n3', 'append', { term: 2, commit: 5 });
    },
  );

  it('are not compared with log lines, which name nodes differently', () => {
    const { send, recorder, result } = cluster(raft, { vote: '(?<candidate>\\d) in (?<term>\\d)' });
    recorder.line('n3', '1 in 2');
    send('n1', 'n3', 'ask', { term: 2 })(granted);
    assert.equal(result().valid, true);
  });

  it('give no further events when they repeat', () => {
    const { send, events, recorder } = cluster(raft);
    const counts = [1, 2].map(() => {
      send('n1', 'n3', 'append', { term: 2, commit: 5, ...entry(2) })({ term: 2 });
      return events.length;
    });
    assert.deepEqual([counts, recorder.leaders()], [[7, 7], ['n1']]);
  });
});

describe('the messages of Paxos', () => {
  const exchange = (send, request, response, fields) => {
    send('n1', 'n3', request, fields);
    send('n3', 'n1', response, fields);
  };

  contrast('a promise covers its own slot', 'monotone-term', paxos, ({ send }, isBug) => {
    exchange(send, 'prepare', 'promise', { round: 10, node: 1, slot: 1 });
    exchange(send, 'prepare', 'promise', { round: 9, node: 2, slot: isBug ? 1 : 0 });
  });

  contrast(
    'an acceptor may repeat its response to an earlier copy',
    'promise-respected',
    paxos,
    ({ send }, isBug) => {
      if (!isBug) send('n1', 'n3', 'accept', { round: 1.2, slot: 1 });
      exchange(send, 'prepare', 'promise', { round: 1.25, slot: 1 });
      exchange(send, 'accept', 'accepted', { round: 1.2, slot: 1 });
    },
  );

  contrast('a ballot includes its owner', 'one-command-per-ballot', paxos, ({ send }, isBug) => {
    send('n1', 'n3', 'accept', { round: 1, node: 1, slot: 1, value: 'a' });
    send('n2', 'n3', 'accept', { round: 1, node: isBug ? 1 : 2, slot: 1, value: 'b' });
  });

  for (const [type, fields] of [
    ['decide', { slot: 1 }],
    ['accept', { slot: 2, commit: 2 }],
  ] as const) {
    contrast(
      `a proposal is chosen only by a later ${type}`,
      'slot-agreement',
      paxos,
      ({ send }, isBug) => {
        send('n1', 'n3', 'accept', { round: 1, slot: 1, value: 'a', commit: 1 });
        send('n1', 'n3', type, { round: isBug ? 1 : 3, ...fields });
        send('n2', 'n3', 'decide', { round: 2, slot: 1, value: 'b' });
      },
    );
  }
});

describe('mappings', () => {
  function claim(vote, undecoded = []) {
    const { send, result } = cluster({ requestVote: raft.requestVote, vote });
    send('n1', 'n3', 'ask', { term: 2 })(granted);
    const { observations, invariants } = Object(result(undecoded));
    const { kind, cause = kind, isOptional } = observations['I26 promise-respected'];
    assert.equal(invariants.includes('promise-respected'), kind === 'observed');
    assert.equal(isOptional, undefined);
    return cause;
  }

  it("leave an invariant untested if they fail, despite the candidates' own votes", () => {
    assert.equal(claim(raft.vote), 'observed');
    assert.match(claim({ when: { rejected: false } }), /field rejected.*there are: granted/);
    assert.match(claim({ ...raft.vote, term: 'trem?' }), /field trem/);
    assert.match(claim({ type: 'vote' }), /no message matched.*are: ask, reply/);
    assert.match(claim({ type: 'vote' }, ['encrypted with TLS']), /traffic.*encrypted/);
  });

  it('are refused if they are malformed or incomplete', () => {
    for (const [messages, expected] of [
      [{ votes: {} }, /votes is not known/],
      [{ vote: null }, /vote is null/],
      [{ vote: [null] }, /vote\[0\] is null/],
      [{ vote: raft.vote }, /needs its request/],
      [{ ...raft, vote: {} }, /would also match a refusal/],
      [{ requestVote: { type: 'a', term: 1 } }, /term is 1/],
      [{ ...raft, requestVote: { type: 'a', term: 't' } }, /lacks `group`/],
      [{ appendEntries: { type: 'a', term: 't', entries: 'e' } }, /needs `entryTerm`/],
    ] as const)
      assert.match(eventProblems({ messages }).join(), expected);
  });
});
