/** Raft's rules: each excuse for a correct system, beside a bug that looks alike. */

import assert from 'node:assert/strict';
import { LogInvariants } from '#checkers/invariants/log-invariants';
import { eventProblems } from '#src/system-kind/events/schema';
import { contrastFor } from './support/scripted-cluster.ts';
import { commitOldEntry, paired, raft } from './support/scripted-raft.ts';

const term = 'term';

describe('the rule election-quorum', () => {
  const contrast = contrastFor('election-quorum', raft);

  contrast('counts only the votes of the term', ({ elect }, isBug) => {
    elect('n2', 2, '1', ['n3']);
    elect('n2', 3, '1', isBug ? [] : ['n3'])('n3', '1', 1);
  });

  contrast(
    'counts a repeated vote once',
    ({ elect }, isBug) => {
      elect('n2', 2, '1', ['n3']);
      elect('n2', 2, '1', [isBug ? 'n3' : 'n4'])('n3', '1', 1);
    },
    { size: 5 },
  );

  contrast(
    'needs more than half of the votes',
    ({ elect }, isBug) => {
      elect('n2', 2, '1', isBug ? ['n3'] : ['n3', 'n4'])('n3', '1', 1);
    },
    { size: 4 },
  );

  it('cites an earlier vote only if the candidate did not lead with it', () => {
    for (const hasLed of [false, true]) {
      const { elect, result } = raft();
      const first = elect('n2', 2, '1', ['n3']);
      if (hasLed) first('n3', '1', 1);
      elect('n2', 3, '1', [])('n3', '1', 1);
      assert.equal(/last vote was for term 2/.test(result().anomalies[0].explanation), !hasLed);
    }
  });

  it('cites a late vote for an earlier term', () => {
    const { ask, elect, result } = raft();
    const respond = ask('n2', 'n3', 2, '1');
    const n2 = elect('n2', 3, '1', []);
    respond({ granted: true });
    n2('n3', '1', 1);
    assert.match(
      result().anomalies[0].explanation,
      /last vote was for term 2.*n3 sent to n2: vote term=2/s,
    );
  });

  contrast('counts a vote only once it has arrived', ({ ask, elect }, isBug) => {
    ask('n2', 'n3', 2, '1')({ granted: true }, isBug);
    elect('n2', 2, '1', [])('n3', '1', 1);
  });

  contrast('counts a grant that could not be paired', ({ ask, send, elect }, isBug) => {
    ask('n2', 'n3', 2, '1');
    send('n3', 'n2', 'reply', { granted: !isBug });
    elect('n2', 2, '1', [])('n3', '1', 1);
  });

  contrast(
    'leaves out learners, which nobody asks',
    ({ elect, nodes }, isBug) => {
      elect('n1', 1, '', ['n2'], isBug ? nodes : ['n2', 'n3'])('n5', '1', 0);
    },
    { size: 5, isFounded: false },
  );

  contrast(
    'lets a founder lead alone',
    ({ elect }, isBug) => {
      elect('n1', 1, '', [], [])('n2', '11', 0, 2)();
      elect('n2', 2, '11', ['n3']);
      elect('n2', 3, '11', isBug ? [] : ['n3'])('n3', '11', 2);
    },
    { isFounded: false },
  );

  contrast(
    'allows for each removed node',
    ({ elect, recorder }, isBug) => {
      for (const node of isBug ? ['n5'] : ['n4', 'n5']) recorder.reconfigure(node);
      elect('n2', 2, '1', ['n3'])('n3', '1', 1);
    },
    { size: 5 },
  );
});

describe('the rule up-to-date-vote', () => {
  const contrast = contrastFor('up-to-date-vote', raft);

  contrast(
    'binds a voter to what it acknowledged, not to what it received',
    ({ n1, elect, recorder }, isBug) => {
      const respond = n1('n3', '11', 1);
      if (isBug) respond(true, true);
      recorder.started('n3');
      elect('n2', 2, '1', ['n3']);
    },
  );

  contrast('compares terms before lengths', ({ n1, elect }, isBug) => {
    n1('n2', '111', 1);
    elect('n2', 2, '1', ['n3'])('n3', '12', 1)();
    elect(isBug ? 'n1' : 'n2', 3, isBug ? '111' : '12', ['n3']);
  });

  contrast(
    'allows for a later leader that truncated the log',
    ({ n1, elect }, isBug) => {
      n1('n3', '111', 1)();
      elect('n2', 2, '1', ['n4', 'n5'])(isBug ? 'n1' : 'n3', '12', 1);
      elect('n4', 3, '1', ['n3']);
    },
    { size: 5 },
  );

  contrast(
    'allows a vote to leave after the acknowledgements of its term',
    ({ n1, ask, elect }, isBug) => {
      const respond = ask('n2', 'n3', 2, '1');
      (isBug ? n1('n3', '11', 1) : elect('n2', 2, '1', ['n1'])('n3', '12', 1))();
      respond({ granted: true });
    },
  );
});

describe('the rule candidate-log', () => {
  const contrast = contrastFor('candidate-log', raft);

  contrast('allows an entry that was received', ({ n1, elect }, isBug) => {
    n1(isBug ? 'n3' : 'n2', '11', 1);
    elect('n2', 2, '11', []);
  });

  contrast('allows the entries that a winner never sent', ({ elect }, isBug) => {
    elect('n2', 2, '1', isBug ? [] : ['n3']);
    elect('n2', 3, '122', []);
  });

  contrast("rejects the candidate's term in place of its last entry's", ({ elect }, isBug) => {
    elect('n2', 2, isBug ? '2' : '1', []);
  });

  contrast(
    'allows the entries that precede the first leader',
    ({ elect }, isBug) => {
      elect('n1', 2, '111', ['n2'])('n2', '1112', 3, 3)();
      elect('n3', 3, isBug ? '1112' : '111', []);
    },
    { isFounded: false },
  );

  contrast('counts no refusal for the term of such entries', ({ ask, elect }, isBug) => {
    ask('n2', 'n3', 2, '1')({ granted: !isBug });
    elect('n2', 3, '122', []);
  });

  for (const [place, log] of [
    ['end', '123'],
    ['start', '13'],
  ]) {
    contrast(
      `compares the term at the ${place} of a snapshot`,
      ({ elect, send }, isBug) => {
        const n1 = elect('n1', 2, '1', ['n3']);
        n1('n3', '122', 1)();
        n1('n3', '122', 3, 3);
        send('n1', 'n2', 'snapshot', { term: 2, index: 3, lastTerm: 2 });
        elect('n2', 4, isBug ? log : log.replace('3', '2'), []);
      },
      { messages: { installSnapshot: { ...paired.installSnapshot, lastTerm: 'lastTerm' } } },
    );
  }

  it('is checked although the first candidate has a bootstrapped entry of its own term', () => {
    const { elect, result } = raft({ isFounded: false });
    elect('n1', 1, '1', ['n2'])('n2', '11', 1)();
    elect('n2', 2, '11', []);
    assert.equal(Object(result()).observations['candidate-log'].kind, 'observed');
  });
});

describe('a previous index that every append omits', () => {
  it('is blamed on the mapping only once the log has entries', () => {
    const appendEntries = { ...paired.appendEntries[0], prevIndex: 'before.index ?? -1' };
    const problems = ['', '1'].map((log) => {
      const { elect, result } = raft({ messages: { appendEntries }, isFounded: false });
      elect('n1', 1, '', ['n2'])('n2', log, 0);
      return Object(result()).messages.mappings['messages.appendEntries'].problems.length;
    });
    assert.deepEqual(problems, [0, 1]);
  });
});

describe('the rule contiguous-entries', () => {
  const appendEntries = { ...paired.appendEntries[0], entryIndex: 'index' };
  const contrast = contrastFor('contiguous-entries', () =>
    raft({ messages: { appendEntries }, isFounded: false }),
  );
  const append = ({ send }, prev, indexes) => {
    const entries = indexes.map((index) => ({ index, term: 1 }));
    send('n1', 'n2', 'append', { term: 1, prev, prevTerm: 1, commit: 0, entries });
  };

  contrast('needs the first entry to follow the previous index', (cluster, isBug) =>
    append(cluster, isBug ? 1 : 2, [3, 4]),
  );

  contrast('needs each entry to follow the one before', (cluster, isBug) =>
    append(cluster, 2, [3, isBug ? 5 : 4]),
  );

  contrast('allows a design that always repeats the previous entry', (cluster, isBug) => {
    append(cluster, 1, isBug ? [2] : [1, 2]);
    append(cluster, 2, [2, 3]);
  });
});

describe('an acknowledgement that is a message of its own', () => {
  const appended = { type: 'ack', when: { ok: true }, term };
  /** n2 acknowledges entry 3, and has entry 2 only without the bug. */
  const acknowledge =
    (request, response) =>
    ({ send }, isBug) => {
      const append = (prev, more) =>
        send('n1', 'n2', 'append', {
          term: 1,
          prev,
          prevTerm: Math.min(prev, 1),
          commit: 0,
          entries: [{ term: 1 }],
          ...more,
        });
      if (!isBug) append(1, {});
      append(2, request);
      // The other node may count its own requests alike.
      send('n2', 'n1', 'read', request);
      send('n2', 'n1', 'ack', { term: 1, ok: true, ...response });
    };
  const contrast = contrastFor('acknowledged-match', (settings, more) =>
    raft({ ...settings, messages: { appended: [paired.appended[0], { ...appended, ...more }] } }),
  );

  contrast(
    'is paired by the IDs of the labrpc wrapper',
    acknowledge({ call: 'a' }, { re: 'a' }),
    {},
  );

  for (const response of ['seq', 'to.seq']) {
    contrast(
      `is paired by a declared field ${response}`,
      acknowledge({ seq: 7 }, { seq: 7, to: { seq: 7 } }),
      { pairing: { request: 'seq', response } },
    );
  }

  contrast(
    'may inherit its term',
    acknowledge({ msg_id: 1 }, { in_reply_to: 1, term: undefined }),
    {},
    { term: undefined },
  );

  for (const [index, fields] of Object.entries({
    'prev + count': { prev: 2, count: 1 },
    'prev ?? -1 + count?': { prev: 2, count: 1 },
    'first + count - 1': { first: 3, count: 1 },
  }))
    contrast(`may state its index as ${index}`, acknowledge({}, fields), {}, { index });

  it('leaves three rules unchecked without a request or an index, and says so', () => {
    const cluster = raft({ messages: { appended } });
    acknowledge({}, {})(cluster, true);
    const blind = Object.entries(Object(cluster.result()).observations).filter(([, one]) =>
      /no `appended` had an index/.test(Object(one).cause),
    );
    assert.deepEqual(
      blind.map(([name]) => name),
      ['up-to-date-vote', 'acknowledged-match', 'acknowledged-durable'],
    );
  });

  it('needs its term unless a higher one cannot have caused it', () => {
    const problems = (responses) => eventProblems({ messages: { ...paired, ...responses } }).join();
    assert.equal(
      problems({
        appended: { when: { result: 'Success' } },
        rejected: { when: { result: 'Conflict' } },
      }),
      '',
    );
    assert.match(problems({ rejected: { when: { ok: false } } }), /rejected lacks `term`/);
    assert.match(problems({ appended: {} }), /appended lacks `term`/);
  });
});

describe('the rule acknowledged-match', () => {
  const contrast = contrastFor('acknowledged-match', raft);

  contrast('holds however many appends wait for a missing entry', ({ n1 }, isBug) => {
    const responses = Array.from({ length: 40 }, (_, i) => n1('n2', '1'.repeat(i + 3), i + 2));
    if (!isBug) n1('n2', '11', 1);
    for (const respond of responses) respond();
  });

  contrast('allows appends to be handled out of order', ({ n1 }, isBug) => {
    const respond = n1('n2', '111', 2);
    if (!isBug) n1('n2', '11', 1);
    respond();
  });

  contrast('compares the term of the previous entry', ({ n1, elect }, isBug) => {
    n1('n3', '11', 1)();
    elect('n2', 2, '1', ['n1'])('n3', '122', 2)(isBug);
  });

  contrast('rejects a match index that includes an old tail', ({ n1, elect, send }, isBug) => {
    n1('n3', '111', 1)(true, true);
    elect('n2', 2, '1', ['n1'])('n3', '1', 1);
    send('n3', 'n2', 'ack', { term: 2, index: isBug ? 3 : 1 });
  });

  contrast('forgets the entries of a rejected append', ({ n1 }, isBug) => {
    const respond = n1('n2', '111', 2);
    if (isBug) respond(false);
    n1('n2', '11', 1);
    n1('n2', '1111', 3)();
  });

  for (const type of ['snapshot', 'unmapped']) {
    contrast(`allows the committed entries of a message of type ${type}`, ({ n1, send }, isBug) => {
      n1('n3', '111', 1)();
      n1('n3', '1111', 3, 3);
      send('n1', 'n2', type, { term: 1, index: 3 });
      n1('n2', '11111', isBug ? 4 : 3)();
    });
  }

  contrast('takes no response to a forwarded read for a snapshot', ({ n1, send }, isBug) => {
    n1('n3', '111', 1)();
    send('n2', 'n1', isBug ? 'read' : 'fetch', {})({});
    n1('n2', '1111', 3, 3)();
  });

  it('is unchecked with a mapping that also matches rejections', () => {
    const { n1, result } = raft({ messages: { appended: { term } } });
    n1('n2', '111', 2)(false);
    const { valid, observations } = Object(result());
    assert.equal(valid, true);
    assert.equal(observations['acknowledged-match'].cause, 'events.messages lacks appended.when');
  });
});

describe('the rule acknowledged-durable', () => {
  const contrast = contrastFor('acknowledged-durable', raft);

  contrast(
    'holds across a restart, unless the node was removed',
    ({ n1, elect, recorder }, isBug) => {
      n1('n2', '11', 1)();
      recorder.reconfigure(isBug ? 'n3' : 'n2');
      recorder.started('n2');
      elect('n2', 2, '1', []);
    },
  );

  contrast('requires only the entry that a deposed leader sent first', ({ n1, elect }, isBug) => {
    n1('n2', '11', 1)();
    n1('n3', '12', 1);
    elect('n2', 3, isBug ? '1' : '11', []);
  });

  contrast('allows a rejection that leaves late', ({ n1 }, isBug) => {
    const early = isBug ? undefined : n1('n2', '111', 2);
    n1('n2', '11', 1)();
    (early ?? n1('n2', '111', 2))(false);
  });

  contrast('allows the rejection of a stale append, but no truncation by it', ({ n1 }, isBug) => {
    n1('n2', '111', 1)();
    n1('n2', '11', 1)(isBug);
    n1('n2', '1111', 3)(!isBug);
  });

  for (const [title, log, prev] of [
    ['the same entries', '111', 2],
    ['further entries', '1111', 2],
    ['earlier entries too', '111', 1],
  ]) {
    contrast(`allows a later append of ${title} to be compacted first`, ({ n1 }, isBug) => {
      n1('n2', '11', 1)();
      const respond = n1('n2', '111', 2);
      n1('n3', '111', 1)();
      n1('n2', ...(isBug ? ['1111', 3] : [log, prev]), 3);
      respond(false);
    });
  }

  it('cites the stale append that may have truncated the log', () => {
    const { n1, result } = raft();
    n1('n2', '111', 1)();
    n1('n2', '11', 1)();
    n1('n2', '1111', 3)(false);
    assert.match(result().anomalies[0].explanation, /prevIndex=1 prevTerm=1 entries=1/);
  });

  contrast('allows the rejection of an unknown previous term', ({ n1 }, isBug) => {
    n1('n2', isBug ? '11' : '01', 1)(false);
  });

  contrast('allows a rejection for the term', ({ n1, ask }, isBug) => {
    if (!isBug) ask('n3', 'n2', 2, '1');
    n1('n2', '11', 1)(false);
  });

  contrast(
    'allows a follower to be busy with a snapshot, but not to lose entries by it',
    ({ n1, send }, isBug) => {
      n1('n2', '111', 1)();
      send('n1', 'n2', 'snapshot', { term: 1, index: 2 });
      n1('n2', '1111', 3)(false);
      send('n2', 'n1', 'nack', { term: 1, prev: 3, last: isBug ? 2 : 3 });
    },
  );
});

describe('the rule commit-quorum', () => {
  const contrast = contrastFor('commit-quorum', raft);

  contrast(
    'counts an acknowledgement once any message may have told of it',
    ({ n1, send }, isBug) => {
      n1('n2', '11', 1)(true, true);
      send(isBug ? 'n3' : 'n2', 'n1', 'unmapped', {});
      n1('n3', '11', 1, 2);
    },
  );

  contrast(
    'counts a follower that has applied the entry on receipt, but not the leader',
    ({ n1, elect, recorder }, isBug) => {
      n1('n2', '11', 1)(true, true);
      recorder.line(isBug ? 'n1' : 'n2', 'applied 2 a');
      elect('n1', 2, '11', ['n2'])('n3', '11', 1, 2);
    },
    { apply: 'applied (?<index>\\d+) (?<value>.+)' },
  );

  contrast('counts an acknowledgement that could not be paired', ({ n1, send }, isBug) => {
    n1('n2', '11', 1);
    send('n2', 'n1', 'reply', { term: 1, ok: !isBug });
    n1('n3', '11', 1, 2);
  });

  contrast('does not count a heartbeat that was accepted unchecked', ({ n1 }, isBug) => {
    n1('n2', '11', isBug ? 2 : 1)();
    n1('n3', '11', 1, 2);
  });

  contrast(
    'does not count the match indexes of an earlier term',
    ({ n1, elect }, isBug) => {
      n1('n2', '1111', 1)();
      elect('n3', 2, '1', ['n4', 'n5'])('n1', '12', 1)();
      const again = elect('n1', 3, '12', ['n3', 'n4']);
      for (const peer of isBug ? ['n3'] : ['n3', 'n4']) again(peer, '123', 1)();
      again('n3', '123', 3, 3);
    },
    { size: 5 },
  );

  contrast('lets a follower count its own log before it acknowledges', ({ n1, elect }, isBug) => {
    n1('n2', '11', 1);
    if (isBug) elect('n1', 2, '11', ['n3'])('n3', '11', 2, 2);
    else elect('n2', 2, '11', ['n3'])('n3', '11', 2, 2);
  });

  contrast('allows a commit that the previous leader never announced', ({ n1, elect }, isBug) => {
    const respond = n1('n2', '11', 1);
    if (!isBug) respond();
    elect('n1', 2, '11', ['n3'])('n3', '11', 2, 2);
  });

  const commitOnTwo = ({ elect }, isBug) => {
    const n1 = elect('n1', 1, '', isBug ? ['n2', 'n3'] : ['n2', 'n3', 'n4']);
    n1('n2', '1', 0)();
    n1('n2', '1', 1, 1);
  };
  const fresh = { size: 5, isFounded: false };
  contrast('allows flexible quorums that intersect', commitOnTwo, fresh);

  it('allows none that a system which tolerates a minority cannot have', () => {
    const cluster = raft({ ...fresh, toleratesMinority: true });
    commitOnTwo(cluster, false);
    assert.match(cluster.result().reason, /only 2 of 5 voters \(n1, n2\)/);
  });

  it('lets a new configuration have other quorums, unless the system tolerates a minority', () => {
    const verdicts = [false, true].map((toleratesMinority) => {
      const cluster = raft({ ...fresh, toleratesMinority });
      cluster.recorder.reconfigure('n6');
      commitOnTwo(cluster, true);
      return cluster.result().valid;
    });
    assert.deepEqual(verdicts, [true, false]);
  });

  it('is unchecked with flexible quorums', () => {
    const cluster = raft(fresh);
    commitOnTwo(cluster, false);
    assert.match(Object(cluster.result()).observations['commit-quorum'].cause, /flexible/);
  });
});

describe('the rule commit-own-term', () => {
  const contrast = contrastFor('commit-own-term', raft);

  contrast('allows an old entry below one of the current term', (cluster, isBug) =>
    commitOldEntry(cluster, isBug ? '11' : '112'),
  );

  contrast('allows an old entry that every voter has', (cluster, isBug) =>
    commitOldEntry(cluster, '11', isBug ? ['n3'] : ['n2', 'n3']),
  );
});

describe('the rule commit-within-match', () => {
  contrastFor('commit-within-match', raft)(
    'limits a heartbeat to its receiver',
    ({ n1, send }, isBug) => {
      n1('n2', '11', 1)();
      send('n1', isBug ? 'n3' : 'n2', 'beat', { term: 1, commit: 2 });
    },
  );
});

describe('a violated rule', () => {
  function violated(options = {}, before = (_cluster) => undefined) {
    const cluster = raft(options);
    before(cluster);
    commitOldEntry(cluster);
    const { observations, ...rest } = Object(cluster.result());
    return { ...rest, events: cluster.events, observation: observations['commit-own-term'] };
  }

  it('cites the paper and its messages, and doubts the mapping if there was no fault', () => {
    assert.deepEqual(violated().anomalies[0].explanation.split('\n').slice(0, 5), [
      'n1 committed index 2 in term 2, but that entry is from term 1, and no quorum had an entry of term 2 (Raft, 5.4.2).',
      '   0.011 s  n1 sent to n3: appendEntries term=2 prevIndex=1 prevTerm=1 entries=1 commit=0',
      '   0.012 s  n3 sent to n1: appended term=2 index=2',
      '   0.013 s  n1 sent to n3: appendEntries term=2 prevIndex=2 prevTerm=1 commit=2',
      'No fault preceded this, so the mapping may be wrong. Possible causes:',
    ]);
  });

  it('can be switched off by its name, and is then reported as unchecked', () => {
    const { valid, observation } = violated({ skipRules: ['commit-own-term'] });
    assert.deepEqual([valid, observation.cause], [true, 'events.skipRules lists it']);
    assert.equal(violated({ skipRules: ['commit-quorum'] }).valid, false);
    assert.match(eventProblems({ skipRules: ['own-term'] }).join(), /allowed: .*commit-own-term/);
  });

  it('is unchecked after traffic that was not decoded', () => {
    const { valid, observation } = violated(
      {},
      ({ post }) => void post('n3', 'n2', 'truncated', undefined, { isUndecoded: true }),
    );
    assert.equal(valid, true);
    assert.match(observation.cause, /not decoded/);
  });

  it('gives way to a misspelt field, which makes the run inconclusive', () => {
    const requestVote = { ...paired.requestVote, lastIndex: 'lenght' };
    const { anomalies, observation } = violated({ messages: { requestVote } });
    assert.deepEqual([anomalies, observation.isOptional], [undefined, undefined]);
    assert.match(observation.cause, /field lenght/);
  });

  it('is excused only by earlier damage to a disk of the nodes that it cites', () => {
    const { events } = violated();
    const counts = [
      ['n1', 0],
      ['n1', 1e9],
      ['n2', 0],
    ].map(([node, fromNs]) => {
      const damage = { kind: 'damage', nodes: [node], fromNs, untilNs: Infinity, effect: 'erases' };
      const invariants = new LogInvariants([Object(damage)]);
      for (const event of events) invariants.observe(event);
      return invariants.conflicts.length;
    });
    assert.deepEqual(counts, [0, 1, 1]);
  });
});
