#!/usr/bin/env node
/**
 * Workload consensus: a single-decree Paxos for each key. It stores nothing, so it cannot restart.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { ask, node, on, Refused } from './node.js';

const acceptors = new Map();
let round = 0;

/** Returns the acceptor of the key, once it has promised the ballot. */
function promising({ key, ballot }) {
  const acceptor = acceptors.get(key) ?? { promised: 0, accepted: null };
  if (ballot < acceptor.promised) throw new Refused(14, 'the ballot was preempted');
  acceptor.promised = ballot;
  acceptors.set(key, acceptor);
  return acceptor;
}

on('prepare', (body) => ({ type: 'promise', accepted: promising(body).accepted }));

on('accept', (body) => {
  promising(body).accepted = { ballot: body.ballot, value: body.value };
  return { type: 'accepted' };
});

/** Resolves with the responses of a majority, or with undefined once there can be none. */
function quorum(nodes, body) {
  const responses = [];
  return new Promise((resolve) => {
    const calls = nodes.map(async (one) => {
      if (2 * responses.push(await ask(one, body, 200)) > nodes.length) resolve(responses);
    });
    void Promise.allSettled(calls).then(() => resolve(undefined));
  });
}

on('decide', async ({ key, value: proposed }) => {
  const nodes = [node.id, ...node.others].sort((a, b) => a.localeCompare(b));
  for (let attempt = 0; attempt < 5; attempt++) {
    // A random delay keeps two proposers from preempting each other for ever.
    await sleep(attempt * 50 * Math.random());
    round = 1 + Math.max(round, Math.floor((acceptors.get(key)?.promised ?? 0) / nodes.length));
    const ballot = round * nodes.length + nodes.indexOf(node.id);
    const promises = await quorum(nodes, { type: 'prepare', key, ballot });
    if (promises === undefined) continue;
    const accepted = promises.flatMap((one) => one.accepted ?? []);
    const value = accepted.sort((a, b) => b.ballot - a.ballot)[0]?.value ?? proposed;
    if (await quorum(nodes, { type: 'accept', key, ballot, value }))
      return { type: 'decide_ok', value };
  }
  throw new Refused(0, 'no quorum has accepted a ballot');
});
