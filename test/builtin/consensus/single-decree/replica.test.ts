import assert from 'node:assert/strict';
import type { ClientRequest } from '#packages/core/kv/command';
import { stream } from '#packages/core/random/random';
import { defaultLimits, defaultTiming } from '#src/builtin/consensus/algorithm';
import { createReplica } from '#src/builtin/consensus/create-replica';
import type { ReplicaEffect } from '#src/builtin/consensus/replica';

const replica = (
  durable: readonly unknown[] = [],
  members = ['a', 'b', 'c'],
  maxUncommitted = defaultLimits.maxUncommitted,
) =>
  createReplica({
    algorithm: 'single-decree',
    config: {
      self: 'a',
      members,
      timing: defaultTiming,
      limits: { ...defaultLimits, maxUncommitted },
      trace: false,
    },
    options: {},
    durable,
    random: stream(1, 'a'),
    nowMs: 0,
    incarnation: 1,
  });

const decide = (key: string, value: unknown): ClientRequest => ({
  kind: 'command',
  session: 1,
  sequence: 1,
  command: { f: 'decide', key, value },
});
const persists = (effects: readonly ReplicaEffect[]) =>
  effects.filter((effect) => effect.kind === 'persist');

describe('the single-decree replica', () => {
  it('shares one write sequence among all keys, and holds each message until its write is durable', () => {
    const node = replica();
    const first = node.step({ kind: 'client', nowMs: 1, request: 1, body: decide('x', 7) });
    const second = node.step({ kind: 'client', nowMs: 1, request: 2, body: decide('y', 8) });
    assert.deepEqual(
      persists(first).map(({ sequence }) => sequence),
      [1],
    );
    assert.deepEqual(
      persists(second).map(({ sequence }) => sequence),
      [2],
    );
    const sends = second.flatMap((effect) => (effect.kind === 'send' ? [effect.afterDurable] : []));
    assert.deepEqual(sends, [2, 2]);
  });

  it('decides as a single node once its write is durable', () => {
    const node = replica([], ['a']);
    let effects = node.step({ kind: 'client', nowMs: 1, request: 1, body: decide('x', 7) });
    for (let i = 0; i < 10; i += 1) {
      assert.ok(!effects.some(({ kind }) => kind === 'reply'));
      const [persist] = persists(effects);
      if (persist === undefined) break;
      effects = node.step({ kind: 'durable', nowMs: 2, sequence: persist.sequence });
      if (effects.some(({ kind }) => kind === 'reply')) break;
    }
    const reply = effects.find((effect) => effect.kind === 'reply');
    assert.deepEqual(reply?.response, { kind: 'ok', result: 7 });
    const again = node.step({ kind: 'client', nowMs: 3, request: 2, body: decide('x', 9) });
    assert.deepEqual(again, [{ kind: 'reply', request: 2, response: { kind: 'ok', result: 7 } }]);
  });

  it('keeps its accepted value across a restart', () => {
    const node = replica([], ['a']);
    const records: unknown[] = [];
    let effects = node.step({ kind: 'client', nowMs: 1, request: 1, body: decide('x', 7) });
    for (let [persist] = persists(effects); persist !== undefined; [persist] = persists(effects)) {
      records.push(...persist.records);
      effects = node.step({ kind: 'durable', nowMs: 2, sequence: persist.sequence });
    }
    const restarted = replica(records, ['a']);
    effects = restarted.step({ kind: 'client', nowMs: 1, request: 1, body: decide('x', 9) });
    for (let [persist] = persists(effects); persist !== undefined; [persist] = persists(effects)) {
      effects = restarted.step({ kind: 'durable', nowMs: 2, sequence: persist.sequence });
    }
    const reply = effects.find((effect) => effect.kind === 'reply');
    assert.deepEqual(reply?.response, { kind: 'ok', result: 7 });
  });

  it('limits the number of pending requests', () => {
    const node = replica([], ['a'], 2);
    const ask = (request: number, key: string) =>
      node.step({ kind: 'client', nowMs: 1, request, body: decide(key, 7) });
    const refused = [
      { kind: 'reply', request: 3, response: { kind: 'error', code: 'overloaded' } },
    ];
    ask(1, 'x');
    ask(2, 'x');
    assert.deepEqual(ask(3, 'y'), refused);
    // The promise, then the acceptance.
    node.step({ kind: 'durable', nowMs: 2, sequence: 1 });
    const replies = node.step({ kind: 'durable', nowMs: 2, sequence: 2 });
    assert.equal(replies.filter(({ kind }) => kind === 'reply').length, 2);
    assert.equal(persists(ask(4, 'y')).length, 1);
  });

  it('rejects reads and writes', () => {
    const bodies: readonly ClientRequest[] = [
      { kind: 'query', query: { f: 'read', key: 'x' } },
      { kind: 'command', session: 1, sequence: 1, command: { f: 'write', key: 'x', value: 1 } },
    ];
    for (const body of bodies) {
      const [effect] = replica().step({ kind: 'client', nowMs: 1, request: 1, body });
      assert.equal(effect?.kind === 'reply' && effect.response.kind, 'error');
    }
  });
});
