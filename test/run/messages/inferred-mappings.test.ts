/** The proposal finds fields by what they do, and proves each rule on an edited copy of the run. */

import assert from 'node:assert/strict';
import { earlySnapshots } from '#src/adapter/snapshot-options';
import { allRules, checksOf, paxosRules, plain, propose, raft, type Sent } from './streams.ts';

describe('a mapping that is inferred from behaviour', () => {
  const withIds = (request: string, response: string, more = {}) => ({
    ask: (facts) => ({ ...plain.ask(facts), [request]: facts.id, ...Object(more).ask?.(facts) }),
    vote: (facts) => ({ ...plain.vote(facts), [response]: facts.id }),
    append: (facts) => ({ ...plain.append(facts), [request]: facts.id }),
    appended: ({ term, ok, id }) => ({ type: 'Appended', term, success: ok, [response]: id }),
  });

  for (const [request, response] of [
    ['tag', 'tag'],
    ['nonce', 'echo'],
  ]) {
    it(`pairs responses by ${request} and ${response}`, () => {
      const { pairing, rejected, headline } = propose(raft(withIds(request, response)));
      assert.deepEqual([pairing, rejected.when], [{ request, response }, { success: false }]);
      assert.match(headline, allRules);
    });
  }

  it('needs no declaration for the IDs of the labrpc wrapper, and takes no index for an ID', () => {
    const { pairing, headline } = propose(raft(withIds('call', 're')));
    assert.deepEqual([pairing, propose(raft()).pairing], [undefined, undefined]);
    assert.match(headline, allRules);
  });

  it('reports a violation in the recorded run on its own, after the proposal', () => {
    const unelected = plain.append({ term: 3, prev: 12, prevTerm: 3, commit: 11, entries: [] });
    const [proposed, conflict] = checksOf([...raft(), ['n1', 'n2', unelected]]);
    assert.ok(proposed.proposal);
    assert.match(conflict.name, /would already fail/);
    assert.match(conflict.details[0], /n1.*term 3|term 3.*n1/);
  });

  it('excludes pre-votes by a flag of any name and polarity', () => {
    const of = (ask, vote = (_facts) => ({})) => {
      const spelling = {
        ask: (facts) => ({ ...plain.ask(facts), ...ask(facts) }),
        vote: (facts) => ({ ...plain.vote(facts), ...vote(facts) }),
      };
      return propose(raft(spelling, { hasPreVotes: true }));
    };
    const binding = ({ isPre }) => ({ binding: !isPre });
    assert.deepEqual(of(binding, binding).vote.when, { granted: true, binding: true });
    const unmarked = of(({ isPre }) => (isPre ? { trial: true } : {}));
    assert.deepEqual([unmarked.requestVote.when, unmarked.vote], [{ 'trial?': false }, undefined]);
    assert.match(unmarked.text, /^omitted vote: .*pre-votes/m);
    const ask = ({ isPre }) => ({ is_test: isPre });
    const paired = propose(raft(withIds('id', 'id', { ask }), { hasPreVotes: true }));
    assert.deepEqual(paired.requestVote.when, { is_test: false });
    assert.match(paired.headline, allRules);
  });

  it('maps the pre-votes of a type or a flag, if they state a log', () => {
    const of = (ofPreVote) => {
      const ask = (facts) => ({ ...plain.ask(facts), ...(facts.isPre && ofPreVote) });
      const vote = (facts) => ({ ...plain.vote(facts), ...(facts.isPre && { type: 'PreVoted' }) });
      return propose(raft({ ask, vote }, { hasPreVotes: true })).preVote;
    };
    const fields = { term: 'term', lastIndex: 'lastIndex', lastTerm: 'lastTerm' };
    assert.deepEqual(of({ type: 'PreVote' }), { type: 'PreVote', ...fields });
    assert.deepEqual(of({ trial: true }), {
      type: 'RequestVote',
      when: { 'trial?': true },
      ...fields,
    });
    assert.equal(of({ type: 'PreVote', lastIndex: 0, lastTerm: 0 }), undefined);
  });

  it('finds a match index that is a sum, and the index of a rejected append', () => {
    const { appended, rejected, headline } = propose(
      raft({
        appended: ({ term, ok, prev, entries }) => ({
          type: 'Appended',
          term,
          success: ok,
          a: prev,
          b: entries.length,
        }),
      }),
    );
    assert.deepEqual([appended.index, rejected.prevIndex], ['a + b', 'a']);
    assert.match(headline, allRules);
  });

  it('finds an append by its entries, and its success among other flags', () => {
    const { appendEntries, appended, headline } = propose(
      raft({
        ...withIds('call', 're'),
        append: ({ term, entries, commit, id }) => ({
          type: 'Sync',
          call: id,
          term,
          commit,
          items: entries,
        }),
        appended: ({ term, ok, id }) => ({ type: 'Synced', re: id, term, fine: ok, stale: false }),
      }),
    );
    assert.deepEqual([appendEntries.type, appended.when], ['Sync', { fine: true }]);
    assert.match(headline, allRules);
  });

  it('finds a rejection that has a type of its own', () => {
    const paired = propose(
      raft({
        ...withIds('call', 're'),
        appended: ({ term, ok, id }) => ({ type: ok ? 'Yes' : 'No', term, re: id }),
      }),
    );
    assert.deepEqual([paired.appended.type, paired.rejected.type], ['Yes', 'No']);
    assert.match(paired.headline, allRules);
    const separate = propose(
      raft({
        appended: ({ term, ok, prev, entries }) =>
          ok
            ? { type: 'AppendAck', term, upTo: prev + entries.length }
            : { type: 'Behind', term, prevIndex: prev },
      }),
    );
    assert.deepEqual(separate.rejected, { type: 'Behind', term: 'term', prevIndex: 'prevIndex' });
    assert.match(separate.headline, allRules);
  });

  it("reads openraft's log IDs, and its responses without a term", () => {
    const idOf = (index, term) => (index > 0 ? { leader_id: term, index: index - 1 } : null);
    const { requestVote, appendEntries, appended, rejected, headline } = propose(
      raft({
        ask: ({ term, last, lastTerm, id }) => ({
          type: 'Vote',
          msg_id: id,
          request: { vote: { leader_id: { term } }, last_log_id: idOf(last, lastTerm) },
        }),
        vote: ({ id }) => ({ type: 'Response', in_reply_to: id, response: { vote_granted: true } }),
        append: ({ term, prev, prevTerm, entries, commit, id }) => ({
          type: 'Append',
          msg_id: id,
          request: {
            vote: { leader_id: { term } },
            prev_log_id: idOf(prev, prevTerm),
            leader_commit: idOf(commit, term),
            entries: entries.map((one) => ({
              log_id: idOf(one.index, one.term),
              payload: `c${one.index}`,
            })),
          },
        }),
        appended: ({ ok, id }) => ({
          type: 'Response',
          in_reply_to: id,
          response: ok ? 'Success' : 'Conflict',
        }),
      }),
    );
    assert.deepEqual(
      [requestVote.lastTerm, appendEntries.prevTerm, appendEntries.entryTerm],
      ['request.last_log_id.leader_id?', 'request.prev_log_id.leader_id?', 'log_id.leader_id'],
    );
    assert.deepEqual(
      [appended, rejected],
      [{ when: { response: 'Success' } }, { when: { response: 'Conflict' } }],
    );
    assert.match(headline, allRules);
  });

  it('takes an absent previous index for -1 if the first batch begins at index 0', () => {
    const append = (prev, indexes): Sent => [
      'n1',
      'n2',
      { type: 'Append', term: 1, prev, entries: indexes.map((index) => ({ index, term: 1 })) },
    ];
    const { appendEntries } = propose([append(null, [0, 1]), append({ index: 1 }, [2])]);
    assert.equal(appendEntries.prevIndex, 'prev.index ?? -1');
  });

  it('takes the term of the request for a success that sets none', () => {
    const appended = ({ ok, id }) => ({ type: 'Appended', term: 0, success: ok, re: id });
    assert.match(propose(raft({ ...withIds('call', 're'), appended })).headline, allRules);
  });

  it('has a snapshot that names its leader', () => {
    const snapshot = { type: 'Snapshot', term: 3, leaderId: 3, lastIndex: 9, lastTerm: 3 };
    assert.equal(propose([...raft(), ['n3', 'n2', snapshot]]).installSnapshot.type, 'Snapshot');
  });

  it("finds a snapshot's position under any name, and takes it for no append", () => {
    const proposed = (fields) =>
      propose([...raft(), ['n3', 'n2', { type: 'Snapshot', term: 3, ...fields }]]);
    const nested = proposed({ base: { index: 9, term: 3, config: { index: 1 } } });
    assert.equal(nested.installSnapshot.lastIndex, 'base.index');
    assert.deepEqual(nested.appendEntries, propose(raft()).appendEntries);
    assert.equal(proposed({ cutIdx: 9, cutTerm: 3 }).installSnapshot.lastTerm, 'cutTerm');
    assert.match(proposed({ upTo: 9 }).text, /omitted installSnapshot: no field/);
  });

  it('lowers the declared thresholds of snapshots for its run', () => {
    const options = { snapshotEvery: [0, 20, 5], batch: [1], snappy: ['on'] };
    const defaults = { snapshotEvery: 1000, batch: 64, snappy: 'off' };
    const limits = { 'snapshot-count': [2] };
    assert.deepEqual(earlySnapshots({ options, limits }, defaults), { snapshotEvery: 5 });
  });

  it('lists forwarded client requests as stateless, but nothing that has a position', () => {
    const { stateless } = propose([
      ...raft(),
      ['n1', 'n2', { type: 'Relay', op: { key: 'k' } }],
      ['n1', 'n2', { type: 'Transfer', index: 3, data: { key: 'k' } }],
    ]);
    assert.deepEqual(stateless, ['Relay']);
  });
});

describe('a proposal', () => {
  it('calls a rule checkable only if it fires on an edited copy of the run', () => {
    const { headline, text } = propose(raft({}, { terms: 1 }));
    assert.match(headline, /election-quorum, acknowledged-match, commit-quorum$/);
    assert.match(text, /not shown to catch a violation: commit-own-term; .* a second leader/);
  });

  it('names the unmapped type that would excuse every violation', () => {
    const chatty = raft().flatMap((one): Sent[] => [one, [one[0], one[1], { type: 'Ping' }]]);
    const { headline, text } = propose(chatty);
    assert.doesNotMatch(headline, /election-quorum/);
    assert.match(text, /violation: election-quorum; unmapped-message: .*\(Ping\)/);
  });

  it('names what an acknowledgement without a request or an index lacks', () => {
    const appended = ({ term, ok }) => ({ type: 'Appended', term, success: ok });
    const { headline, text } = propose(raft({ appended }));
    assert.doesNotMatch(headline, /acknowledged|up-to-date/);
    assert.match(text, /^unchecked, since no `appended` had an index.*: up-to-date-vote, /m);
  });
});

describe('a mapping of Multi-Paxos', () => {
  /** Two leaders propose four slots each. The second repeats the last slot of the first. */
  function paxos(names: readonly (string | number)[], more = {}): Sent[] {
    return [1, 2].flatMap((ballot) => {
      const [leader, first] = [`n${ballot}`, 3 * ballot - 2];
      const peers = ['n1', 'n2', 'n3'].filter((one) => one !== leader);
      const phase = (at: number, request: object, response?: object) => [
        ...peers.map((to): Sent => [leader, to, { type: names[at], ...more, ballot, ...request }]),
        ...peers.flatMap((from): Sent[] =>
          response ? [[from, leader, { type: names[at + 1], ...more, ballot, ...response }]] : [],
        ),
      ];
      const accepted = ballot > 1 ? [{ slot: first, ballot: 1, value: `v${first}` }] : [];
      return [
        ...phase(0, { slot: first }, { slot: first, accepted }),
        ...[0, 1, 2, 3].flatMap((i) => {
          const proposal = { slot: first + i, value: `v${first + i}` };
          return [...phase(2, proposal, { slot: first + i }), ...(i < 3 ? phase(4, proposal) : [])];
        }),
      ];
    });
  }

  it('has a prepare for all slots, if later slots have none of their own', () => {
    const { prepare, promise, headline } = propose(
      paxos(['Prepare', 'Promise', 'Accept', 'Accepted', 'Decide']),
    );
    assert.deepEqual(
      [prepare.slot, promise.slot, promise.entries],
      [undefined, undefined, 'accepted'],
    );
    assert.match(headline, paxosRules);
  });

  it('orders the nodes of one round as the acceptors do', () => {
    const orderOf = (nodes: readonly number[]) =>
      propose(
        nodes.flatMap((node): Sent[] => {
          const common = { ballot: { round: 1, node }, slot: 1 };
          return [
            [`n${node}`, 'n3', { type: 'Prepare', ...common }],
            ['n3', `n${node}`, { type: 'Promise', ...common }],
            [`n${node}`, 'n3', { type: 'Accept', ...common, value: 'v' }],
          ];
        }),
      ).accept.ballot[1];
    assert.deepEqual([orderOf([1, 2]), orderOf([2, 1])], ['ballot.node', 'ballot.node desc']);
  });

  it('finds a misspelt phase whose responses have only a status', () => {
    const found = propose(
      [1, 2, 3].flatMap((seq) =>
        ['Prepare', 'Accpet'].flatMap((type, i): Sent[] => [
          ['n1', 'n2', { type, msg_id: 2 * seq + i, seq, n: 1, ...(i > 0 && { value: 'v' }) }],
          ['n2', 'n1', { type: `${type}Reply`, in_reply_to: 2 * seq + i, reply: 1 }],
        ]),
      ),
    );
    assert.deepEqual([found.accept.type, found.accepted.when], ['Accpet', { reply: 1 }]);
  });

  for (const names of [
    [4, 2, 0, 3, 1],
    ['Ask', 'Tell', 'Store', 'Stored', 'Done'],
  ]) {
    it(`finds the phases of one structure with the types ${names.join()}`, () => {
      const found = propose(paxos(names, { value: null, slot: 0 }));
      const types = ['prepare', 'promise', 'accept', 'accepted', 'decide'].map(
        (kind) => found[kind].when?.type ?? found[kind].type,
      );
      assert.deepEqual(types, names);
      assert.match(found.headline, paxosRules);
    });
  }
});
