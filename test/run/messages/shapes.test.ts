/** Proposals for messages whose fields have no telling names, and for fields that have a bug. */

import assert from 'node:assert/strict';
import { namedMessage } from '#reports/trace/message-text';
import { eventProblems } from '#src/system-kind/events/schema';
import { scriptedCluster } from '../../protocol/support/scripted-cluster.ts';
import {
  allRules,
  checksOf,
  duellingPaxos,
  paxosRules,
  plain,
  propose,
  raft,
  type Sent,
} from './streams.ts';

const phases = ['Prepare', 'Promise', 'Accept', 'Accepted', 'Decide'];
const numberOf = ([round, node]): number => 10 * round + node;

function proposePaxos(spell, options = {}) {
  const found = propose(duellingPaxos(spell, options));
  assert.match(found.headline, paxosRules, JSON.stringify(found.messages) + found.text);
  return found;
}

describe('a proposal for Paxos', () => {
  it("reads serde's tuple variants, with a nested tie-breaker and a map of acceptances", () => {
    const ballotOf = ([round, port]) => ({ owner: { host: '10.0.0.1', port }, round });
    const { promise, accept, decide } = proposePaxos(
      (phase, { from, id, ok, ballot, slot, value, log }) => {
        const head = [
          { port: from, thread: id >> 1 },
          ballotOf(ok || phase === 0 ? ballot : [1, 3]),
        ];
        const command = { seq: slot % 2, text: value };
        const held = Object.fromEntries(
          log.map((one) => [one.slot, [ballotOf(one.ballot), one.value]]),
        );
        return {
          message: [
            { P1A: head },
            { P1B: [...head, { held }] },
            { P2A: [...head, slot, command] },
            { P2B: [...head, slot] },
            { Decision: [head[0], slot, command] },
          ][phase],
        };
      },
    );
    assert.deepEqual(accept, {
      type: 'P2A',
      ballot: ['message.1.round', 'message.1.owner.port'],
      slot: 'message.2',
      value: 'message.3',
    });
    assert.deepEqual(
      [promise.entries, promise.entryIndex, decide.slot],
      ['message.2.held', '$key', 'message.1'],
    );
  });

  for (const [field, slotOf, expected] of [
    ['a transport sequence number', ({ id }) => id + 100, undefined],
    ['a slot with another name', ({ slot }) => slot, 'seq'],
  ] as const) {
    it(`tells ${field} in an acceptance by its values`, () => {
      const { accept, accepted } = propose(
        duellingPaxos((phase, facts) => ({
          type: facts.ok || phase === 0 ? phases[phase] : 'Reject',
          ballot: numberOf(facts.ballot),
          ...(phase === 3 && { seq: slotOf(facts) }),
          ...([2, 4].includes(phase) && { slot: facts.slot, value: facts.value }),
        })),
      );
      assert.deepEqual([accept.slot, accepted.slot], ['slot', expected]);
    });
  }

  it('reads a prepare whose whole body is its ballot', () => {
    const { prepare, accept } = proposePaxos((phase, { from, ok, ballot, slot, value, log }) => {
      const held = log.map((one) => [one.slot, one.ballot, one.value]);
      if (phase % 2 === 1 && !ok) return { Reject: [from, ballot] };
      const bodies = [
        ballot,
        [from, ballot, held],
        [ballot, slot, value],
        [from, ballot, slot],
        [slot, value],
      ];
      return { [phases[phase]]: bodies[phase] };
    });
    assert.deepEqual([prepare.ballot.join(), accept.ballot.join()], ['0,1', '0.0,0.1']);
  });

  for (const types of [
    ['1a', '1b', '2a', '2b', 'chosen'],
    ['ask', 'tell', 'store', 'stored', 'done'],
  ]) {
    it(`reads tuples of the types ${types.join()}, whose ballot has the node first`, () => {
      const { promise, accept } = proposePaxos(
        (phase, { from, ok, ballot, slot, value, last }) => {
          const own = ballot.toReversed();
          const report = last ? [last.value, last.ballot.toReversed()] : null;
          return [
            types[phase],
            from,
            slot,
            ...[[own], [own, ok ? 7 : 8, report], [own, value], [own], [value]][phase],
          ];
        },
        { perSlot: true },
      );
      assert.deepEqual(accept, { type: types[2], ballot: ['3.1', '3.0'], slot: '2', value: '4' });
      assert.deepEqual([promise.when, promise.acceptedBallot], [{ 4: 7 }, ['5.1.1?', '5.1.0?']]);
    });
  }

  it('tells an integer ballot from a key, and takes no empty report for a status', () => {
    const { promise, decide } = proposePaxos(
      (phase, { ok, ballot, slot, value, last }) => {
        const [n, report] = [
          numberOf(ballot),
          last ? [numberOf(last.ballot), last.value] : [0, ''],
        ];
        const type = ok || phase === 0 ? phases[phase] : 'Nack';
        return { [type]: [`k${slot}`, ...[[n], [n, ...report], [n, value], [n], [value]][phase]] };
      },
      { perSlot: true },
    );
    assert.deepEqual(promise, { type: 'Promise', group: '0', ballot: '1', acceptedBallot: '2' });
    assert.deepEqual(decide, { type: 'Decide', group: '0', value: '1' });
  });

  const withBallot =
    (fieldsOf) =>
    (phase, { ok, ballot, slot, value, log }) => ({
      type: ['1a', '1b', '2a', '2b', 'Decide'][phase],
      ...fieldsOf(ballot),
      ...(phase > 1 && { slot, value }),
      ...(phase === 1 && {
        mood: ok ? 'Glad' : 'Sorry',
        past: log.map((one) => ({ ...fieldsOf(one.ballot), at: one.slot })),
      }),
    });

  for (const [fieldsOf, ballot] of [
    [([round, node]) => ({ round, node }), ['round', 'node']],
    [([round, node]) => ({ stamp: { node, round } }), ['stamp.round', 'stamp.node']],
    [([y, x]) => ({ ballot: { x, y } }), ['ballot.y', 'ballot.x']],
    [([round, node]) => ({ ballot: [round, 9 - node] }), ['ballot.0', 'ballot.1 desc']],
  ] as const) {
    it(`finds the ballot ${ballot.join()}, an enum, and listed acceptances of any name`, () => {
      assert.deepEqual(proposePaxos(withBallot(fieldsOf)).promise, {
        type: '1b',
        when: { mood: 'Glad' },
        ballot,
        entries: 'past',
        entryIndex: 'at',
        entryBallot: ballot,
      });
    });
  }

  it('takes no counter for a status', () => {
    const spell = (phase, { ballot, slot, value }) => ({
      type: phases[phase],
      n: numberOf(ballot),
      slot,
      value,
      done: slot > 1 ? 96 : 5,
    });
    const sent = duellingPaxos(spell, { perSlot: true }).filter(
      ([, , body]) => Object(body).n !== 11,
    );
    assert.equal(propose(sent).promise.when, undefined);
  });

  it('says so if no tie has shown which node wins', () => {
    const spell = withBallot((ballot) => ({ ballot }));
    const notes = [1, 2].map((round) =>
      propose(
        duellingPaxos(spell, {
          rounds: [
            [1, 1],
            [round, 2],
          ],
        }),
      ).text.includes('assumed that the higher node wins'),
    );
    assert.deepEqual(notes, [false, true]);
  });

  it('compares the node first if the acceptors do', () => {
    const rounds = [
      [1, 1],
      [2, 2],
      [3, 1],
      [3, 2],
      [1, 3],
    ];
    const { accept } = proposePaxos(
      withBallot(([round, node]) => ({ ballot: { node, round } })),
      { rounds },
    );
    assert.deepEqual(accept.ballot, ['ballot.node', 'ballot.round']);
  });

  const perKey =
    (keyOf, reportOf = ({ last }) => last && numberOf(last.ballot)) =>
    (phase, facts) => {
      const { id, ok, ballot, slot, value } = facts;
      if (phase % 2 === 1)
        return { in_reply_to: id, status: ok ? 2 : 1, accepted_n: reportOf(facts) };
      return {
        type: phases[phase],
        msg_id: id,
        key: keyOf(slot),
        n: numberOf(ballot),
        ...(phase > 0 && { value }),
      };
    };

  it('maps one decree per key, but not the values of a register', () => {
    const { accept, promise } = proposePaxos(
      perKey((slot) => slot),
      { perSlot: true },
    );
    assert.deepEqual(
      [accept, promise.when],
      [{ type: 'Accept', group: 'key', ballot: 'n', value: 'value' }, { status: 2 }],
    );
    const [{ proposal }, ...others] = checksOf(
      duellingPaxos(
        perKey((slot) => slot % 2),
        { perSlot: true },
      ),
    );
    assert.doesNotMatch(proposal, /value/);
    assert.match(others[0].name, /^possible bug: value keeps changing.*CASPaxos/);
  });

  it('keeps a report that has the promised ballot, as a possible bug', () => {
    const spell = perKey(String, ({ last, ballot }) => last && numberOf(ballot));
    const [{ proposal }, bug] = checksOf(duellingPaxos(spell, { perSlot: true }));
    assert.match(proposal, /acceptedBallot: accepted_n/);
    assert.match(bug.details[0], /^n1 → n3: .*accepted_n=13/);
  });
});

describe('a proposal for Raft', () => {
  it('reads tuples', () => {
    const { appendEntries, headline } = propose(
      raft({
        ask: ({ term, last, lastTerm }) => ({ RequestVote: [term, last, lastTerm] }),
        vote: ({ term }) => ({ Vote: [term, true] }),
        append: ({ term, prev, prevTerm, entries, commit }) => ({
          Append: [
            term,
            1 + ((term - 1) % 3),
            prev,
            prevTerm,
            entries.map((one) => [one.term, `c${one.index}`]),
            commit,
          ],
        }),
        appended: ({ term, ok, prev, entries }) => ({
          Appended: [term, ok, ok ? prev + entries.length : 0],
        }),
      }),
    );
    assert.deepEqual(appendEntries, {
      type: 'Append',
      term: '0',
      prevIndex: '2',
      prevTerm: '3',
      commit: '5',
      entries: '4',
      entryTerm: '0',
      entryValue: '1',
    });
    assert.match(headline, allRules);
  });

  for (const [yes, no, success, rejection] of [
    [3, 2, { how: 3 }, { how: 2 }],
    [{ Fine: {} }, { Behind: { by: 1 } }, { 'how.Fine': '*' }, { 'how.Behind': '*' }],
  ]) {
    it(`finds the status ${JSON.stringify(yes)}, and forwarded requests of a numeric type`, () => {
      const forwarded = ['c1', 'c2'].map((job): Sent => ['n2', 'n1', { type: 0, job }]);
      const found = propose([
        ...forwarded,
        ...raft({
          ask: (facts) => ({ ...plain.ask(facts), type: 3, call: facts.id }),
          vote: ({ term, id }) => ({ re: id, term, version: 1, status: 5 }),
          append: (facts) => ({ ...plain.append(facts), type: 1, call: facts.id }),
          appended: ({ term, ok, id }) => ({ re: id, term, version: 1, how: ok ? yes : no }),
        }),
      ]);
      assert.deepEqual(
        [found.vote.when, found.appended.when, found.rejected.when],
        [{ status: 5 }, success, rejection],
      );
      assert.deepEqual(found.stateless, [{ type: 'message', when: { type: 0 } }]);
      assert.match(found.headline, allRules);
    });
  }

  it('finds the match index while several appends are in flight', () => {
    const all = [0, 1, 2].map((prev) => ({
      term: 1,
      ok: true,
      prev,
      prevTerm: Math.min(prev, 1),
      commit: 0,
      entries: [{ term: 1, index: prev + 1 }],
    }));
    const { appended } = propose([
      ...all.map((facts): Sent => ['n1', 'n2', plain.append(facts)]),
      ...all.map((facts): Sent => ['n2', 'n1', plain.appended(facts)]),
    ]);
    assert.equal(appended.index, 'index');
  });

  it('finds the previous entry and the commit index under any name', () => {
    const append = (facts) => ({
      ...plain.append(facts),
      prevIndex: undefined,
      prevTerm: undefined,
      commit: undefined,
      IndexBeforeNewEntries: facts.prev,
      TermBefore: facts.prevTerm,
      Safe: facts.commit,
      Serial: facts.id,
    });
    const { prevIndex, prevTerm, commit } = propose(raft({ append })).appendEntries;
    assert.deepEqual(
      [prevIndex, prevTerm, commit],
      ['IndexBeforeNewEntries', 'TermBefore', 'Safe'],
    );
  });

  for (const [message, field, wrong, shown, violation] of [
    [
      'ask',
      'lastTerm',
      ({ term }) => term,
      /RequestVote term=1 lastIndex=0 lastTerm=1|RequestVote term=2/,
      /never received/,
    ],
    ['ask', 'lastIndex', () => 1, /RequestVote term=2 lastIndex=1/, /acknowledged/],
    ['append', 'commit', ({ commit }) => commit && commit + 1, /commit=2/, undefined],
    [
      'appended',
      'match',
      ({ prev, entries }) => prev + entries.length + Number(prev === 5),
      /match=7/,
      /acknowledged index 7/,
    ],
  ] as const) {
    it(`keeps a wrong ${field}, and shows its messages as a possible bug`, () => {
      const spell = (facts) => ({
        ...plain[message](facts),
        index: undefined,
        [field]: wrong(facts),
      });
      const [{ proposal }, bug, conflict] = checksOf(raft({ [message]: spell }));
      assert.match(proposal, new RegExp(`: ${field}\\b`));
      assert.match(bug.name, new RegExp(`^possible bug: .*${field}`));
      assert.match(bug.details.join('\n'), shown);
      if (violation) assert.match(conflict.details[0], violation);
    });
  }
});

describe('the type of a message', () => {
  it('is any short string, without its control characters', () => {
    const types = ['1a', 'phase 2', '投票', '<b>', '\x1b[2J\n', ' ', 'x'.repeat(61)];
    assert.deepEqual(
      types.map((type) => namedMessage({ type, op: 'write' }).label),
      ['1a', 'phase 2', '投票', '<b>', '\\u001b[2J\\u000a', 'write', 'write'],
    );
  });

  it('is the head of a tuple, and not its command or its sender', () => {
    const tuples = [
      ['accept', 1, { op: 'write' }],
      ['p1', { type: 'accept' }],
    ];
    assert.deepEqual(
      tuples.map((one) => namedMessage(one).label),
      ['accept', 'accept'],
    );
  });
});

describe('a written mapping of Paxos', () => {
  for (const selector of [{ type: '2a' }, { type: 'message', when: { type: '2a' } }]) {
    it(`has one decree per group, in the type ${selector.type}`, () => {
      const accept = { ...selector, ballot: 'n', value: 'value' };
      assert.match(eventProblems({ messages: { accept } }).join(), /needs `slot`, or `group`/);
      const { send, result } = scriptedCluster({
        messages: { accept: { ...accept, group: 'key' } },
      });
      for (const [key, value] of ['ax', 'by', 'bz']) {
        const { label, fields } = namedMessage({ type: '2a', n: 1, key, value });
        send('n1', 'n2', label, fields);
      }
      assert.match(result().reason, /for slot b in ballot 1$/);
    });
  }
});
