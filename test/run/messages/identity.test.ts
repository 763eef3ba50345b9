/** A message is identified within its batch, by its outer variant, and by its direction. */

import assert from 'node:assert/strict';
import { namedMessage } from '#reports/trace/message-text';
import { scriptedCluster } from '../../protocol/support/scripted-cluster.ts';
import { allRules, checksOf, duellingPaxos, paxosRules, plain, propose, raft } from './streams.ts';

const eachBody = (sent, change) => sent.map(([from, to, body]) => [from, to, change(body, from)]);

describe('a list of typed messages', () => {
  const ping = { type: 'Ping' };
  for (const [batch, wrap] of [
    ['batch', (body, sender) => ({ sender, batch: [ping, body] })],
    ['frame.parts', (body) => ({ type: 'Bundle', frame: { parts: [body] } })],
    ['$', ({ type, ...fields }) => ({ Many: [{ [type]: fields }] })],
  ] as const) {
    it(`is a batch at ${batch}`, () => {
      const found = propose(eachBody(raft(), wrap));
      assert.deepEqual([found.batch, found.messages], [batch, propose(raft()).messages]);
      assert.match(found.headline, /candidate-log/);
    });
  }

  it('is no batch if it holds entries or commands', () => {
    const typed = ({ term, index }) => ({ type: index % 2 ? 'append' : 'vote', term, key: 'k' });
    const append = (facts) => ({ ...plain.append(facts), entries: facts.entries.map(typed) });
    const commands = [1, 2].map((index) => typed({ term: 1, index }));
    const found = propose([['n2', 'n1', { type: 'Forward', commands }], ...raft({ append })]);
    assert.equal(found.batch, undefined);
    assert.match(found.headline, allRules);
  });

  it('is checked message by message', () => {
    const requestVote = { type: 'Ask', term: 'term' };
    const vote = { type: 'Yes', term: 'term' };
    const { send, result } = scriptedCluster({ messages: { requestVote, vote }, batch: 'all' });
    for (const candidate of ['n1', 'n2']) {
      send(candidate, 'n3', 'message', { all: [ping, { type: 'Ask', term: 1 }] });
      send('n3', candidate, 'message', { all: [ping, { type: 'Yes', term: 1 }] });
    }
    assert.match(result().reason, /n3 voted for/);
  });
});

describe('a request and a response with one name', () => {
  const phases = ['Prepare', 'Prepare', 'Accept', 'Accept', 'Learn'];
  const fieldsOf = (phase, { ballot: [round, node], slot, value, last }) => ({
    ballot: 10 * round + node,
    slot,
    ...(phase === 1 && { acceptedBallot: last ? 10 * last.ballot[0] + last.ballot[1] : 0 }),
    ...([2, 4].includes(phase) && { value }),
  });
  const paxos = (wrap) =>
    duellingPaxos(
      (phase, facts) =>
        (facts.ok || phase === 0) && wrap(phases[phase], phase % 2 === 1, fieldsOf(phase, facts)),
      { perSlot: true },
    );

  for (const [there, back] of [
    ['Request', 'Response'],
    ['ToAcceptor', 'ToProposer'],
  ]) {
    it(`differ by the outer variants ${there} and ${back}`, () => {
      const { accept, accepted, headline } = propose(
        paxos((type, isResponse, fields) => ({ [isResponse ? back : there]: { [type]: fields } })),
      );
      assert.deepEqual([accept.type, accepted.type], [`${there}::Accept`, `${back}::Accept`]);
      assert.match(headline, paxosRules);
    });
  }

  it('differ by a tag', () => {
    const { accept, accepted, headline } = propose(
      paxos((type, isResponse, fields) => ({ type, way: isResponse ? 'back' : 'out', ...fields })),
    );
    assert.deepEqual([accept.when, accepted.when], [{ way: 'out' }, { way: 'back' }]);
    assert.match(headline, paxosRules);
  });

  it('differ by their fields', () => {
    const names = { Vote: 'RequestVote', Appended: 'Append' };
    const renamed = (body) => ({ ...body, type: names[body.type] ?? body.type });
    const { vote, appended, headline } = propose(eachBody(raft(), renamed));
    assert.deepEqual([vote.type, appended.type], ['RequestVote', 'Append']);
    assert.match(headline, allRules);
  });

  const ask = { term: 1, candidate: 'x' };
  for (const [how, vote, request, response, isPaired] of [
    [
      'its outcome',
      { type: 'Vote', when: { ok: true } },
      { Vote: ask },
      (ok) => ({ Vote: { term: 1, ok } }),
      false,
    ],
    [
      'its transport',
      { when: { ok: true } },
      { Vote: ask },
      (ok) => ({ Vote: { term: 1, ok } }),
      true,
    ],
    [
      'its variant',
      { type: 'Out::Vote' },
      { In: { Vote: ask } },
      (ok) => ({ Out: { [ok ? 'Vote' : 'Refusal']: { term: 1 } } }),
      false,
    ],
  ] as const) {
    it(`are told apart in a written mapping by ${how}`, () => {
      const violated = [false, true].map((votesTwice) => {
        const messages = {
          requestVote: { type: 'Vote', term: 'term' },
          vote: { ...vote, term: 'term' },
        };
        const { post, result } = scriptedCluster({ messages });
        const send = (from, to, body, more = {}) => {
          const named = namedMessage(body);
          const receipt = post(from, to, named.label, named.fields, { ...named, ...more });
          receipt.arrive('now');
          return receipt;
        };
        for (const [candidate, ok] of [
          ['n1', true],
          ['n2', votesTwice],
        ]) {
          const asked = send(candidate, 'n3', request);
          send('n3', candidate, response(ok), isPaired ? { request: asked } : {});
        }
        return result().anomalies?.map(({ name }) => name) ?? [];
      });
      assert.deepEqual(violated, [[], ['I26 promise-respected']]);
    });
  }
});

describe('a promise without a ballot', () => {
  const numberOf = ([round, node]) => 10 * round + node;
  for (const [what, reportOf] of [
    [
      'a nested acceptance',
      (last) => ({ proposal: last ? { ballot: numberOf(last.ballot) } : null }),
    ],
    ['an acceptance named like a ballot', (last) => ({ ballot: last ? numberOf(last.ballot) : 0 })],
    ['only a value', (last) => ({ value: last?.value ?? null })],
  ] as const) {
    it(`is a possible bug if it has ${what}`, () => {
      const types = ['Prepare', 'Promise', 'Accept', 'Accepted', 'Decide'];
      const spell = (phase, { ok, ballot, slot, value, last }) =>
        (ok || phase === 0) && {
          type: types[phase],
          slot,
          ...(phase === 1 ? reportOf(last) : { ballot: numberOf(ballot) }),
          ...([2, 4].includes(phase) && { value }),
        };
      const [{ proposal }, bug] = checksOf(duellingPaxos(spell, { perSlot: true }));
      assert.doesNotMatch(proposal, /promise:/);
      assert.match(bug.name, /^possible bug: Promise does not repeat the ballot/);
    });
  }
});
