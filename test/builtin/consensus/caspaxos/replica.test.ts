import assert from 'node:assert/strict';
import type { ClientRequest, ClientResponse } from '#packages/core/kv/command';
import { stream } from '#packages/core/random/random';
import { defaultLimits, defaultTiming } from '#src/builtin/consensus/algorithm';
import { createReplica } from '#src/builtin/consensus/create-replica';
import type { Ballot } from '#src/builtin/consensus/paxos/ballot';
import type { Replica, ReplicaEffect, ReplicaInput } from '#src/builtin/consensus/replica';
import { nodesMax } from '#study/algorithms/caspaxos/limits';
import type { CasPaxosMessage } from '#study/algorithms/caspaxos/messages';

const replica = (durable: readonly unknown[] = [], members = ['a']): Replica =>
  createReplica({
    algorithm: 'caspaxos',
    config: { self: 'a', members, timing: defaultTiming, limits: defaultLimits, trace: false },
    options: {},
    durable,
    random: stream(1, 'a'),
    nowMs: 0,
    incarnation: 1,
  });

/** Sends a client request, and completes every write immediately. */
function ask(node: Replica, body: ClientRequest, disk: unknown[] = []): ClientResponse | undefined {
  let effects: readonly ReplicaEffect[] = node.step({ kind: 'client', nowMs: 1, request: 1, body });
  for (;;) {
    const reply = effects.find((effect) => effect.kind === 'reply');
    const write = effects.find((effect) => effect.kind === 'persist');
    if (write !== undefined) disk.push(...write.records);
    if (write === undefined || reply !== undefined) return reply?.response;
    effects = node.step({ kind: 'durable', nowMs: 1, sequence: write.sequence });
  }
}

const add = (session: number): ClientRequest => ({
  kind: 'command',
  session,
  sequence: 1,
  command: { f: 'add', key: 'x', delta: 1 },
});

/** Node a of two, whose writes complete immediately. The test acts as node b. */
function withB() {
  const node = replica([], ['a', 'b']);
  const sent: CasPaxosMessage[] = [];
  const replies: ClientResponse[] = [];
  let nowMs = 1;
  const put = (input: ReplicaInput): void => {
    for (const effect of node.step(input)) {
      if (effect.kind === 'reply') replies.push(effect.response);
      if (effect.kind === 'persist') put({ kind: 'durable', nowMs, sequence: effect.sequence });
      if (effect.kind !== 'send' || effect.message.kind !== 'algorithm') continue;
      sent.push(effect.message.message as CasPaxosMessage);
    }
  };
  const last = (): CasPaxosMessage => sent.at(-1) ?? assert.fail('nothing sent');
  return {
    replies,
    last,
    ask: (body: ClientRequest) => put({ kind: 'client', nowMs, request: 1, body }),
    fromB: (message: CasPaxosMessage) =>
      put({ kind: 'peer', nowMs, from: 'b', message: { kind: 'algorithm', message } }),
    tickUntil: (kind: CasPaxosMessage['kind'], meanwhile = (): void => undefined) => {
      for (let ticks = 0; last().kind !== kind; ticks += 1) {
        assert.ok(ticks < 1000, `${kind} is never sent`);
        meanwhile();
        nowMs += 10;
        put({ kind: 'tick', nowMs });
      }
    },
  };
}

describe('the CASPaxos replica', () => {
  it('numbers sessions per node, and does not reuse a number after a restart', () => {
    const disk: unknown[] = [];
    const first = ask(replica(disk), { kind: 'open-session' }, disk);
    const second = ask(replica(disk), { kind: 'open-session' }, disk);
    assert.deepEqual(first, { kind: 'ok', result: nodesMax });
    assert.deepEqual(second, { kind: 'ok', result: 2 * nodesMax });
  });

  it('recovers the same registers, promises and sessions from a compacted log', () => {
    const disk: unknown[] = [];
    const node = replica(disk);
    ask(node, { kind: 'open-session' }, disk);
    for (let session = 1; session <= 20; session += 1) ask(node, add(session), disk);
    const [generation] = node.step({ kind: 'compact', nowMs: 2 });
    assert.ok(generation?.kind === 'persist' && generation.supersedes === 'compacted');
    assert.ok(generation.records.length < 5 && disk.length > 40);
    const [long, short] = [replica(disk), replica(generation.records)];
    assert.deepEqual(ask(short, add(21)), { kind: 'ok', result: 21 });
    assert.deepEqual(ask(short, add(3)), { kind: 'ok', result: 3 });
    const restarted = [long, replica(generation.records)].map((one) =>
      one.step({ kind: 'client', nowMs: 1, request: 1, body: add(22) }),
    );
    assert.deepEqual(restarted[0], restarted[1]);
  });

  it('rejects multi-key requests and membership changes', () => {
    const bodies: readonly ClientRequest[] = [
      { kind: 'query', query: { f: 'read-many', keys: ['x', 'y'] } },
      { kind: 'command', session: 1, sequence: 1, command: { f: 'txn', steps: [] } },
      { kind: 'change-members', members: ['a', 'b'] },
    ];
    for (const body of bodies) {
      const response = ask(replica(), body);
      assert.ok(response?.kind === 'error' && response.code === 'bad-command');
    }
  });

  it('reports a change as indeterminate if it may have been chosen before its session was evicted', () => {
    const { replies, last, ask, fromB, tickUntil } = withB();
    ask(add(nodesMax));
    fromB({ kind: 'promise', key: 'x', ballot: last().ballot });
    assert.equal(last().kind, 'accept');
    const other: Ballot = { round: 5, node: 'b' };
    fromB({ kind: 'nack', key: 'x', ballot: last().ballot, promised: other });
    tickUntil('prepare');
    const value = { version: 3, value: 1, answers: [], forgotten: { 0: nodesMax } };
    const accepted = { ballot: other, value };
    fromB({ kind: 'promise', key: 'x', ballot: last().ballot, accepted });
    fromB({ kind: 'accepted', key: 'x', ballot: last().ballot });
    assert.deepEqual(replies, [{ kind: 'error', code: 'answer-forgotten' }]);
  });

  it("is not starved by another node's continuous reads", () => {
    const { ask, fromB, tickUntil } = withB();
    ask(add(nodesMax));
    let round = 1;
    const read = (): void => {
      round += 1;
      fromB({ kind: 'prepare', key: 'x', ballot: { round, node: 'b' }, isRead: true });
    };
    read();
    tickUntil('prepare', read);
  });

  it('is not preempted by its own piggybacked next ballot', () => {
    const { replies, last, ask, fromB } = withB();
    ask(add(nodesMax));
    const { ballot } = last();
    fromB({ kind: 'promise', key: 'x', ballot });
    const accept = last();
    const promised = accept.kind === 'accept' ? accept.next : undefined;
    assert.ok(promised !== undefined);
    // The response to a delayed duplicate of the prepare.
    fromB({ kind: 'nack', key: 'x', ballot, promised });
    fromB({ kind: 'accepted', key: 'x', ballot });
    assert.deepEqual(replies, [{ kind: 'ok', result: 1 }]);
  });
});
