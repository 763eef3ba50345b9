/** Authentication and replay of client requests at one node. */

import assert from 'node:assert/strict';
import type { ClientRequest } from '#packages/core/kv/command';
import { stream } from '#packages/core/random/random';
import type { ReplicaInput } from '#src/builtin/consensus/replica';
import { clientsKey, plainSignatures, signRequest } from '#src/builtin/consensus/signatures';
import type { PbftMessage } from '#study/algorithms/pbft/messages';
import { createPbftReplica } from '#study/algorithms/pbft/replica';
import { callOf, committedOf, config, keys } from './one-replica.ts';

describe('a node of PBFT', () => {
  const node = () => {
    const replica = createPbftReplica({
      algorithm: 'pbft',
      config,
      options: {},
      durable: [],
      random: stream(1, 'node'),
      nowMs: 0,
      incarnation: 1,
      signatures: keys,
    });
    const responses: unknown[] = [];
    const step = (input: ReplicaInput) => {
      for (const effect of replica.step(input)) {
        if (effect.kind === 'reply') responses.push([effect.request, effect.response.kind]);
      }
    };
    const ask = (request: number, body: ClientRequest) =>
      step({ kind: 'client', nowMs: 0, request, body });
    const receive = (message: PbftMessage) =>
      step({ kind: 'peer', nowMs: 0, from: 'n1', message: { kind: 'algorithm', message } });
    return { ask, hear: receive, responses };
  };

  it('rejects malformed signatures', () => {
    const { ask, responses } = node();
    const { signed } = callOf('c1');
    const half = signRequest(plainSignatures(clientsKey), 'c1', 1.5, { kind: 'open-session' });
    const wrong = [null, 1, {}, { ...signed, signature: 1 }, half.signed];
    for (const [request, one] of wrong.entries()) {
      ask(request, { kind: 'open-session', signed: one } as ClientRequest);
    }
    assert.deepEqual(
      responses,
      wrong.map((_, request) => [request, 'error']),
    );
  });

  it('replies to the client even if a third party replays its request', () => {
    const { ask, hear: receive, responses } = node();
    ask(1, callOf('c1', 2));
    ask(2, callOf('c1', 2));
    ask(3, callOf('c1', 1));
    assert.deepEqual(responses, [[3, 'error']]);
    receive({ kind: 'committed', orders: [committedOf(1, [callOf('c1', 2)])] });
    assert.deepEqual(responses.slice(1), [
      [1, 'ok'],
      [2, 'ok'],
    ]);
  });
});
