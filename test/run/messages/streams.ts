/** Streams of correct Raft and Paxos messages in any spelling, and the proposals for them. */

import assert from 'node:assert/strict';
import { parse } from 'yaml';
import { proposalFor } from '#src/run/messages/propose/propose';
import { proposalChecks } from '#src/run/validate/message-check';
import { withProposal } from '#src/run/validate/save-mapping';
import { eventProblems } from '#src/system-kind/events/schema';

export type Sent = readonly [from: string, to: string, body: object];

export const writesOf = (messages: readonly Sent[]) =>
  messages.map(([from, to, body]) => ({ from, to, bytes: Buffer.from(JSON.stringify(body)) }));

export const proposalOf = (messages: readonly Sent[]) => proposalFor(writesOf(messages), {});

export const checksOf = (messages: readonly Sent[]) => proposalChecks(proposalOf(messages));

/** As `--save-mapping` would save it. */
export function propose(messages: readonly Sent[]) {
  const [check, ...conflicts] = checksOf(messages);
  const { events } = parse(withProposal('name: a\n', check.proposal));
  assert.deepEqual(eventProblems(events), []);
  const text = check.details.join('\n');
  assert.deepEqual(conflicts, []);
  return { ...events, ...events.messages, headline: check.name, text };
}

/** How a design spells each message. `id` counts the requests of their sender. */
export const plain = {
  ask: ({ term, last, lastTerm }): object => ({
    type: 'RequestVote',
    term,
    lastIndex: last,
    lastTerm,
  }),
  vote: ({ term }): object => ({ type: 'Vote', term, granted: true }),
  append: ({ term, prev, prevTerm, entries, commit }): object => ({
    type: 'Append',
    term,
    prevIndex: prev,
    prevTerm,
    commit,
    entries: entries.map((one) => ({ term: one.term, command: `c${one.index}` })),
  }),
  appended: ({ term, ok, prev, entries }): object => ({
    type: 'Appended',
    term,
    success: ok,
    index: ok ? prev + entries.length : 0,
  }),
};

/** Each of n1, n2 and n3 leads a term of four entries, while the node before it is away. */
export function raft(spelling = {}, { terms = 3, hasPreVotes = false } = {}): Sent[] {
  const spell = { ...plain, ...spelling };
  const [sent, log]: [Sent[], { index: number; term: number }[]] = [[], []];
  const [ids, lengths] = [
    { n1: 0, n2: 0, n3: 0 },
    { n1: 0, n2: 0, n3: 0 },
  ];
  const call = (from, to, request, response, facts) => {
    const all = { ...facts, id: ++ids[from] };
    sent.push([from, to, request(all)], [to, from, response(all)]);
  };
  for (let term = 1; term <= terms; term += 1) {
    const [leader, next, away] = [0, 1, 2].map((i) => `n${1 + ((term - 1 + i) % 3)}`);
    const end = { term, last: log.length, lastTerm: term - 1 };
    for (const isPre of hasPreVotes ? [true, false] : [false])
      for (const voter of [next, away])
        call(leader, voter, spell.ask, spell.vote, { ...end, isPre });
    const append = (to, prev) => {
      const ok = prev <= lengths[to];
      const facts = {
        term,
        prev,
        prevTerm: log[prev - 1]?.term ?? 0,
        entries: log.slice(prev),
        ok,
      };
      call(leader, to, spell.append, spell.appended, {
        ...facts,
        commit: Math.max(0, log.length - 1),
      });
      if (ok) lengths[to] = log.length;
      else append(to, lengths[to]);
    };
    for (let i = 0; i < 4; i += 1) {
      lengths[leader] = log.push({ index: log.length + 1, term });
      for (const to of i < 2 ? [next, away] : [next]) append(to, log.length - 1);
    }
  }
  return sent;
}

export const allRules =
  /election-quorum, up-to-date-vote, candidate-log, (contiguous-entries, )?acknowledged-match, acknowledged-durable, commit-quorum, commit-own-term$/;

/** The round and the proposer of each attempt. The acceptors refuse the third. */
const attempts = [
  [1, 2],
  [1, 3],
  [1, 1],
  [2, 1],
  [3, 2],
  [3, 3],
  [4, 1],
];

/**
 * Each leader repeats the last slot of its predecessor, and adds two. With `perSlot`, each slot has
 * its own first phase. `spell` gets the number of the phase, from 0 for a prepare to 4 for a
 * decision.
 */
export function duellingPaxos(spell, { perSlot = false, rounds = attempts } = {}): Sent[] {
  const sent: Sent[] = [];
  const log = new Map();
  for (const [at, ballot] of rounds.entries()) {
    const [leader, ok] = [ballot[1], at !== 2];
    const peers = [1, 2, 3].filter((one) => one !== leader);
    const phase = (number: number, facts: object) => {
      for (const peer of peers) {
        const [from, to] = number % 2 === 0 ? [leader, peer] : [peer, leader];
        const id = sent.length - 2 * (number % 2);
        sent.push([`n${from}`, `n${to}`, spell(number, { from, to, id, ok, ballot, ...facts })]);
      }
    };
    const first = Math.max(1, log.size);
    for (const slot of ok ? [first, first + 1, first + 2] : [first]) {
      const facts = { slot, value: `v${slot}`, last: log.get(slot), log: [...log.values()] };
      if (perSlot || slot === first) for (const number of [0, 1]) phase(number, facts);
      if (!ok) break;
      for (const number of slot < first + 2 ? [2, 3, 4] : [2, 3]) phase(number, facts);
      log.set(slot, { ballot, slot, value: facts.value });
    }
  }
  return sent.filter(([, , body]) => body);
}

export const paxosRules = /complete-promise, proposal-quorum, highest-value, decision-quorum$/;
