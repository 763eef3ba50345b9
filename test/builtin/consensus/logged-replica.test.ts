/** Request handling in a replica: forwarding to the leader, and exactly one response. */

import assert from 'node:assert/strict';
import type { ClientRequest } from '#packages/core/kv/command';
import { createReplica } from '#src/builtin/consensus/create-replica';
import type { PeerMessage, ReplicaEffect } from '#src/builtin/consensus/replica';
import { Cluster, testTiming } from './support/cluster.ts';

const read: ClientRequest = { kind: 'query', query: { f: 'read', key: 'x' } };
const write = (session: number, sequence: number, value: unknown): ClientRequest => ({
  kind: 'command',
  session,
  sequence,
  command: { f: 'write', key: 'x', value },
});
const openSession: ClientRequest = { kind: 'open-session' };

function calmCluster(size: number) {
  const cluster = new Cluster({ algorithm: 'raft', size, seed: 4 });
  const leader = cluster.awaitLeader();
  const follower = cluster.ids.find((id) => id !== leader) ?? leader;
  return { cluster, leader, follower };
}

/** Replica n1 of three, driven directly by the test. */
function singleReplica({
  options = {},
  gathersCommands = false,
  members = ['n1', 'n2', 'n3'],
} = {}) {
  const replica = createReplica({
    algorithm: 'raft',
    config: {
      self: 'n1',
      members,
      timing: testTiming,
      limits: { maxBatchEntries: 9, maxInflight: 9, maxUncommitted: 9, maxPendingReads: 9 },
      trace: false,
      gathersCommands,
    },
    options,
    durable: [],
    random: { below: () => 0 },
    nowMs: 0,
    incarnation: 3,
  });
  const follow = { kind: 'heartbeat', term: 1, commit: 0, round: 1 };
  return {
    replica,
    followN2: () => peer(0, { kind: 'algorithm', message: follow }),
    client: (nowMs: number, request: number, body: ClientRequest) =>
      replica.step({ kind: 'client', nowMs, request, body }),
    tick: (nowMs: number) => replica.step({ kind: 'tick', nowMs }),
    peer,
  };
  function peer(nowMs: number, message: PeerMessage): readonly ReplicaEffect[] {
    return replica.step({ kind: 'peer', nowMs, from: 'n2', message });
  }
}

const replies = (effects: readonly ReplicaEffect[]) => effects.filter((e) => e.kind === 'reply');

describe('replica', () => {
  it('serves clients at the leader and, through it, at every follower', () => {
    const { cluster, leader, follower } = calmCluster(3);
    assert.deepEqual(cluster.ask(leader, openSession), { kind: 'ok', result: 1 });
    assert.deepEqual(cluster.ask(follower, openSession), { kind: 'ok', result: 2 });
    assert.deepEqual(cluster.ask(follower, write(1, 1, 'a')), { kind: 'ok', result: null });
    assert.deepEqual(cluster.ask(follower, read), { kind: 'ok', result: 'a' });
    assert.deepEqual(cluster.ask(leader, read), { kind: 'ok', result: 'a' });
  });

  it('serves as a single-node cluster, and keeps its data across a crash', () => {
    const { cluster } = calmCluster(1);
    cluster.ask('n1', openSession);
    cluster.ask('n1', write(1, 1, 'kept'));
    cluster.crash('n1');
    cluster.restart('n1');
    cluster.awaitLeader();
    assert.deepEqual(cluster.ask('n1', read), { kind: 'ok', result: 'kept' });
  });

  it('costs 2(n-1) messages per operation at low load', () => {
    for (const size of [3, 5]) {
      const { cluster, leader } = calmCluster(size);
      cluster.ask(leader, openSession);
      cluster.run(200);
      const count = (kind: string) => cluster.messages.get(kind) ?? 0;
      const before = count('append') + count('appendAccepted');
      for (let sequence = 1; sequence <= 20; sequence += 1) {
        cluster.ask(leader, write(1, sequence, sequence));
        cluster.run(20);
      }
      const cost = (count('append') + count('appendAccepted') - before) / 20;
      assert.equal(cost, 2 * (size - 1));
    }
  });

  it('responds with no-leader when it knows no leader', () => {
    const { client } = singleReplica();
    const error = { kind: 'error', code: 'no-leader' };
    assert.deepEqual(client(0, 1, read), [{ kind: 'reply', request: 1, response: error }]);
    assert.deepEqual(client(0, 2, openSession), [{ kind: 'reply', request: 2, response: error }]);
  });

  it('forwards a request to the leader, and relays the response once', () => {
    const { client, followN2, peer } = singleReplica();
    followN2();
    const forward = { kind: 'forward', request: 7, incarnation: 3, body: read } as const;
    assert.deepEqual(client(0, 7, read), [
      { kind: 'send', to: 'n2', message: forward, afterDurable: 0 },
    ]);
    const response = { kind: 'ok', result: 5 } as const;
    const answer = { kind: 'forwarded', request: 7, incarnation: 3, by: 4, response } as const;
    assert.deepEqual(peer(1, { ...answer, incarnation: 2 }), [], 'meant for an earlier life');
    assert.deepEqual(peer(1, answer), [{ kind: 'reply', request: 7, response }]);
    assert.deepEqual(peer(2, answer), [], 'duplicated on the way');
  });

  it('times out a forwarded request after two election timeouts', () => {
    const { client, followN2, tick, peer } = singleReplica();
    followN2();
    client(0, 7, read);
    const limitMs = 2 * testTiming.electionTimeoutMs;
    assert.deepEqual(replies(tick(limitMs - 1)), []);
    assert.deepEqual(replies(tick(limitMs)), [
      { kind: 'reply', request: 7, response: { kind: 'error', code: 'forward-timeout' } },
    ]);
    const response = { kind: 'ok', result: 5 } as const;
    const late = { kind: 'forwarded', request: 7, incarnation: 3, by: 4, response } as const;
    assert.deepEqual(peer(limitMs, late), []);
  });

  it('abandons forwarded requests as soon as the leader changes', () => {
    for (const reads of ['leader', 'follower'] as const) {
      const { client, followN2, replica } = singleReplica({
        options: reads === 'follower' ? { reads } : {},
      });
      followN2();
      client(0, 7, read);
      client(0, 8, write(1, 1, 'a'));
      const message = { kind: 'heartbeat', term: 2, commit: 0, round: 1 };
      const hear = () =>
        replica.step({
          kind: 'peer',
          nowMs: 1,
          from: 'n3',
          message: { kind: 'algorithm', message },
        });
      const response = { kind: 'error', code: 'forward-timeout' } as const;
      const responses = replies(hear()).toSorted((a, b) => a.request - b.request);
      assert.deepEqual(responses, [
        { kind: 'reply', request: 7, response },
        { kind: 'reply', request: 8, response },
      ]);
      assert.deepEqual(replies(hear()), []);
    }
  });

  it("serves follower reads once it has applied the leader's read index", () => {
    const { client, followN2, peer, tick } = singleReplica({
      options: { reads: 'follower' },
      gathersCommands: true,
    });
    followN2();
    assert.deepEqual([client(0, 7, read), client(0, 8, read)], [[], []], 'one question for both');
    const message = {
      kind: 'forward',
      request: 7,
      incarnation: 3,
      body: { kind: 'read-index' },
    } as const;
    assert.deepEqual(tick(1), [{ kind: 'send', to: 'n2', message, afterDurable: 0 }]);
    client(1, 9, read);
    const responses = { kind: 'forwarded', incarnation: 3, by: 4 } as const;
    const asOf = (request: number, index: number) =>
      peer(2, { ...responses, request, response: { kind: 'ok', result: index } });
    assert.deepEqual(asOf(7, 2), []);
    const log = {
      kind: 'append',
      term: 1,
      prevIndex: 0,
      prevTerm: 0,
      entries: [{ term: 1 }, { term: 1 }],
    };
    const append = (commit: number) =>
      replies(peer(3, { kind: 'algorithm', message: { ...log, commit } }));
    assert.deepEqual(append(1), []);
    const answer = (request: number) => ({
      kind: 'reply',
      request,
      response: { kind: 'ok', result: null },
    });
    assert.deepEqual(append(2), [answer(7), answer(8)], 'not the one that came later');
    assert.deepEqual(asOf(7, 2), [], 'duplicated on the way');
    tick(4);
    assert.deepEqual(asOf(9, 1), [answer(9)]);
  });

  it('fails follower reads when the read-index request is rejected or times out', () => {
    const { client, followN2, peer, tick } = singleReplica({ options: { reads: 'follower' } });
    followN2();
    client(0, 7, read);
    client(0, 8, read);
    const response = { kind: 'error', code: 'no-leader' } as const;
    assert.deepEqual(peer(1, { kind: 'forwarded', request: 7, incarnation: 3, by: 4, response }), [
      { kind: 'reply', request: 7, response },
    ]);
    const late = { kind: 'error', code: 'forward-timeout' };
    const limitMs = 2 * testTiming.electionTimeoutMs;
    assert.deepEqual(replies(tick(limitMs - 1)), []);
    assert.deepEqual(replies(tick(limitMs)), [{ kind: 'reply', request: 8, response: late }]);
  });

  it('does not forward a forwarded request, which could loop without a leader', () => {
    const { followN2, peer } = singleReplica();
    followN2();
    for (const [request, body] of [read, openSession].entries()) {
      const answers = peer(1, { kind: 'forward', request, incarnation: 9, body });
      const response = { kind: 'error', code: 'no-leader' } as const;
      const message = { kind: 'forwarded', request, incarnation: 9, by: 3, response } as const;
      assert.deepEqual(answers, [{ kind: 'send', to: 'n2', message, afterDurable: 0 }]);
    }
  });

  it('ignores duplicates of a forwarded request, whose rejection would misreport the original', () => {
    const bench = singleReplica();
    const forward = (request: number, incarnation = 7) =>
      replies(bench.peer(1, { kind: 'forward', request, incarnation, body: read })).length;
    const sends = (request: number, incarnation = 7) =>
      bench
        .peer(1, { kind: 'forward', request, incarnation, body: read })
        .filter(({ kind }) => kind === 'send').length;
    assert.equal(sends(1), 1);
    assert.equal(sends(1), 0);
    // Reordered requests are not duplicates, and a restarted peer restarts its numbering.
    assert.equal(sends(3), 1);
    assert.equal(sends(2), 1);
    assert.equal(sends(2), 0);
    assert.equal(sends(1, 8), 1);
    assert.equal(sends(4, 7), 0);
    assert.equal(forward(9, 8), 0);
    for (let request = 10; request < 20_000; request += 1) assert.equal(sends(request, 8), 1);
    assert.equal(sends(15_000, 8) + sends(19_999, 8), 0);
  });

  it('reports a definite failure only if no earlier incarnation can have received the command', () => {
    const { peer } = singleReplica();
    const body = write(1, 1, 'x');
    const answerTo = (request: number, to: number | undefined) => {
      const known = to === undefined ? {} : { to };
      const [sent] = peer(1, { kind: 'forward', request, incarnation: 9, ...known, body });
      assert.ok(sent?.kind === 'send' && sent.message.kind === 'forwarded');
      return sent.message.response;
    };
    const indeterminate = { kind: 'error', code: 'refused-later', detail: 'no-leader' };
    assert.deepEqual(answerTo(1, undefined), indeterminate);
    assert.deepEqual(answerTo(2, 2), indeterminate);
    assert.deepEqual(answerTo(3, 3), { kind: 'error', code: 'no-leader' });
  });

  it('does not execute a command addressed to an earlier incarnation, which may have rejected it', () => {
    const { replica, tick, peer } = singleReplica({ members: ['n1'] });
    tick(2 * testTiming.electionTimeoutMs);
    replica.step({ kind: 'durable', nowMs: 400, sequence: 1 });
    assert.equal(replica.status().role, 'leader');
    const written = (request: number, to: number) => {
      const body = write(1, request, 'x');
      const effects = peer(500, { kind: 'forward', request, incarnation: 9, to, body });
      return effects.some(({ kind }) => kind === 'persist');
    };
    assert.equal(written(1, 2), false);
    assert.equal(written(2, 3), true);
  });

  it('rejects a membership change if the configuration has changed since the request', () => {
    const { replica, tick, peer } = singleReplica({ members: ['n1'] });
    tick(2 * testTiming.electionTimeoutMs);
    replica.step({ kind: 'durable', nowMs: 400, sequence: 1 });
    const body: ClientRequest = { kind: 'change-members', members: ['n1', 'n2'] };
    const answersTo = (request: number, members: readonly string[]) =>
      peer(500, { kind: 'forward', request, incarnation: 9, members, body }).flatMap((effect) =>
        effect.kind === 'send' && effect.message.kind === 'forwarded'
          ? [effect.message.response]
          : [],
      );
    assert.deepEqual(answersTo(1, ['n1', 'n3']), [{ kind: 'error', code: 'members-changed' }]);
    // This passes the configuration check, and is rejected for another reason.
    assert.deepEqual(answersTo(2, ['n1']), [{ kind: 'error', code: 'change-under-way' }]);
  });

  it("addresses forwarded requests to the leader's latest known incarnation", () => {
    const { client, followN2, peer } = singleReplica();
    followN2();
    const addressedIncarnation = (request: number) => {
      const [sent] = client(0, request, read);
      assert.ok(sent?.kind === 'send' && sent.message.kind === 'forward');
      return sent.message.to;
    };
    const response = { kind: 'ok', result: 5 } as const;
    assert.equal(addressedIncarnation(1), undefined);
    peer(1, { kind: 'forwarded', request: 1, incarnation: 3, by: 6, response });
    assert.equal(addressedIncarnation(2), 6);
    peer(1, { kind: 'forward', request: 1, incarnation: 5, body: read });
    assert.equal(addressedIncarnation(3), 6, 'a message from the past');
    peer(1, { kind: 'forward', request: 1, incarnation: 7, body: read });
    assert.equal(addressedIncarnation(4), 7);
  });

  it('responds to pending proposals on losing leadership, and never a second time', () => {
    const { cluster, leader } = calmCluster(3);
    cluster.ask(leader, openSession);
    cluster.partition([leader]);
    assert.deepEqual(cluster.ask(leader, write(1, 1, 'x')), {
      kind: 'error',
      code: 'lost-leadership',
    });
    assert.deepEqual(cluster.ask(leader, read), { kind: 'error', code: 'no-leader' });
    cluster.heal();
    cluster.run(3000);
    assert.equal(cluster.unanswered(), 0);
  });

  it('abandons a read that no quorum confirms', () => {
    const { cluster, leader } = calmCluster(5);
    cluster.partition([leader]);
    assert.deepEqual(cluster.ask(leader, read), { kind: 'error', code: 'read-abandoned' });
  });

  it('executes a command once, although it is retried at several nodes', () => {
    const { cluster, leader, follower } = calmCluster(3);
    cluster.ask(leader, openSession);
    const command = { f: 'add', key: 'n', delta: 5 } as const;
    const body = { kind: 'command', session: 1, sequence: 1, command } as const;
    for (const id of [leader, follower, leader]) {
      assert.deepEqual(cluster.ask(id, body), { kind: 'ok', result: 5 });
    }
    assert.deepEqual(cluster.ask(leader, { ...body, session: 9 }), {
      kind: 'error',
      code: 'session-unknown',
    });
  });

  it('refuses malformed requests before they reach the log', () => {
    const { client } = singleReplica();
    const command = { f: 'add', key: 'n', delta: 5 };
    const bad: unknown[] = [
      { kind: 'drop' },
      { kind: 'query' },
      { kind: 'command', session: 0, sequence: 1, command },
      { kind: 'command', session: 1, sequence: 1.5, command },
      { kind: 'command', session: 1, sequence: 1, command: 'add' },
    ];
    for (const body of bad) {
      const [reply] = replies(client(0, 1, body as ClientRequest));
      assert.equal(reply?.response.kind === 'error' && reply.response.code, 'bad-command');
    }
  });

  it('rejects an unknown algorithm, and lists the known ones', () => {
    const cluster = () => new Cluster({ algorithm: 'rafft', size: 3, seed: 1 });
    assert.throws(cluster, /unknown algorithm rafft; allowed are .*raft/);
  });
});
