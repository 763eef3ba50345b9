/** Where names suggest a wrong reading of Raft's messages, their behaviour decides. */

import assert from 'node:assert/strict';
import { proposalForBoth } from '#src/run/messages/propose/propose';
import { allRules, plain, proposalOf, propose, raft } from './streams.ts';

const withPreVotes = (ofRequest, ofResponse, ofReal = (_isResponse) => ({})) =>
  raft(
    {
      ask: (facts) => ({
        ...plain.ask(facts),
        ...(facts.isPre ? ofRequest(facts) : ofReal(false)),
      }),
      vote: (facts) => ({
        ...plain.vote(facts),
        ...(facts.isPre ? ofResponse(facts) : ofReal(true)),
      }),
    },
    { hasPreVotes: true },
  );

describe('a pre-vote', () => {
  const typed =
    (type, lag) =>
    ({ term }) => ({ type, term: term - lag });

  for (const [poll, reply, request, vote, lag] of [
    ['Poll', 'PollReply', 'RequestVote', 'Vote', 1],
    ['Canvass', 'Support', 'Stand', 'Elect', 0],
    ['StrawVote', 'StrawVoteReply', 'Campaign', 'CampaignReply', 0],
  ] as const) {
    it(`is recognized as ${poll}, which precedes ${request}`, () => {
      const ofReal = (isResponse) => ({ type: isResponse ? vote : request });
      const found = propose(withPreVotes(typed(poll, lag), typed(reply, lag), ofReal));
      assert.deepEqual(
        [found.preVote.type, found.stateless, found.requestVote.type, found.vote.type],
        [poll, [reply], request, vote],
      );
      assert.match(found.headline, allRules);
    });
  }

  it('is mapped although a field selects its type', () => {
    const ask = ({ term, last, lastTerm, isPre }) => ({
      type: isPre ? 'Poll' : 'RequestVote',
      term,
      lastLogIndex: last,
      lastTerm,
    });
    const vote = (facts) => ({ ...plain.vote(facts), ...(facts.isPre && { type: 'Polled' }) });
    const { preVote } = propose(raft({ ask, vote }, { hasPreVotes: true }));
    assert.deepEqual([preVote.type, preVote.lastIndex], ['Poll', 'lastLogIndex']);
  });

  it('is told from a vote by a word', () => {
    const [probe, election] = ['probe', 'election'].map((phase) => () => ({ phase }));
    const { preVote, vote } = propose(withPreVotes(probe, probe, election));
    assert.deepEqual(
      [preVote.when, vote.when],
      [{ phase: 'probe' }, { granted: true, phase: 'election' }],
    );
  });

  it('leaves a type that also has the votes unmapped, unless a flag tells which', () => {
    const voteWith = (mark) => propose(withPreVotes(typed('Poll', 0), () => mark)).vote;
    assert.deepEqual(voteWith({ tentative: true }).when, { granted: true, 'tentative?': false });
    assert.equal(voteWith({}), undefined);
  });

  it('is not the request that an announcement of the leader follows', () => {
    const announced = raft().flatMap((one, i, all) => {
      const [from, to, { type, term }] = Object(one);
      const isFirstAppend = type === 'Append' && Object(all[i - 1][2]).type === 'Vote';
      const announcement = { type: 'Elected', term, lastIndex: 0, lastTerm: 0 };
      return isFirstAppend ? [[from, to, announcement] as const, one] : [one];
    });
    assert.equal(propose(announced).requestVote.type, 'RequestVote');
  });
});

describe('a vote', () => {
  it('is not mapped if it goes to every peer', () => {
    const told = raft().flatMap((one) => {
      const [from, to, body] = one;
      const bystander = ['n1', 'n2', 'n3'].find((node) => node !== from && node !== to);
      return Object(body).type === 'Vote' ? [one, [from, bystander, body] as const] : [one];
    });
    const { vote, text } = propose(told);
    assert.equal(vote, undefined);
    assert.match(text, /omitted vote: .*asked for no vote/);
  });
});

describe('a match index', () => {
  for (const name of ['lastLogIndex', 'nextIndex', 'index']) {
    it(`is a sum that repeats the append, rather than ${name}`, () => {
      const appended = ({ term, ok, prev, entries: { length } }) => ({
        type: 'Appended',
        term,
        success: ok,
        after: prev,
        count: length,
        [name]: prev + length + Number(name === 'nextIndex'),
      });
      assert.equal(propose(raft({ appended })).appended.index, 'after + count');
    });
  }
});

describe('the mapping of two builds', () => {
  const ofBoth = (second) =>
    Object(proposalForBoth(proposalOf(raft()), proposalOf(second)).mappings);

  it("is the second one's, if that reads the first one's messages too", () => {
    const trial = () => ({ trial: true });
    const { requestVote, vote, preVote } = ofBoth(withPreVotes(trial, trial));
    assert.deepEqual(
      [requestVote.when, vote.when, preVote.when],
      [{ 'trial?': false }, { granted: true, 'trial?': false }, { 'trial?': true }],
    );
  });

  it('has a variant for each, if a field tells them apart', () => {
    const appended = (facts) => {
      const { index, ...others } = Object(plain.appended(facts));
      return { ...others, next: index + 1 };
    };
    assert.deepEqual(
      ofBoth(raft({ appended })).appended.map(({ when, index }) => [when, index]),
      [
        [{ success: true, index: '*' }, 'index'],
        [{ success: true, next: '*' }, 'next - 1'],
      ],
    );
  });

  it('omits what they mean differently by the same fields', () => {
    const ask = (facts) => ({ ...plain.ask(facts), lastIndex: facts.last + 1 });
    assert.deepEqual(ofBoth(raft({ ask })).requestVote, { type: 'RequestVote', term: 'term' });
  });
});

describe('the acceptance of Paxos', () => {
  /** Rounds in which the proposer reads between both phases, and gets `response`. */
  const withReads = (response) =>
    [1, 2, 3, 4, 5, 6].flatMap((ballot) => {
      const last = { ballot: ballot - 1, value: 'x' };
      return [
        [{ type: 'Prepare' }, { type: 'Promise', accepted: last }],
        [{ type: 'Query' }, response(last)],
        [{ type: 'Accept', value: 'x' }, { type: 'Accepted' }],
      ].flatMap(([request, reply]) => [
        ...['n2', 'n3'].map((node) => ['n1', node, { ...request, key: 'k', ballot }] as const),
        ...['n2', 'n3'].map((node) => [node, 'n1', { ...reply, key: 'k', ballot }] as const),
      ]);
    });

  for (const [type, field] of [
    ['Value', 'accepted'],
    ['State', 'lastAccepted'],
    ['LastAccepted', 'last'],
  ]) {
    it(`is the response to an accept request, and not ${type} with the field ${field}`, () => {
      const { mappings } = proposalOf(withReads((last) => ({ type, [field]: last })));
      assert.equal(Object(mappings.accepted).type, 'Accepted');
    });
  }
});
