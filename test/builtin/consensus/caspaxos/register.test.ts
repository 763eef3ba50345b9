import assert from 'node:assert/strict';
import type { Command } from '#packages/core/kv/command';
import { answersMax, nodesMax } from '#study/algorithms/caspaxos/limits';
import { change, emptyRegister, type RegisterRequest } from '#study/algorithms/caspaxos/register';

const by = (session: number, sequence: number, command: Command): RegisterRequest => ({
  kind: 'command',
  session,
  sequence,
  command,
});
const read: RegisterRequest = { kind: 'query', query: { f: 'read', key: 'x' } };
const add = (session: number, sequence = 1) =>
  by(session, sequence, { f: 'add', key: 'x', delta: 1 });

const apply = (requests: readonly RegisterRequest[], before = emptyRegister, most = answersMax) =>
  change('x', before, requests, most);

describe('the state of a register', () => {
  it('applies a batch in order, and is unchanged by reads', () => {
    const { state, responses } = apply([add(1), read, add(2)]);
    assert.deepEqual(
      responses.map((response) => response.kind === 'ok' && response.result),
      [1, 1, 2],
    );
    assert.equal(state.version, 2);
    assert.equal(apply([read], state).state, state);
  });

  it('returns the cached response to a duplicate, and rejects stale sequence numbers', () => {
    const { state } = apply([add(1), add(1, 2)]);
    const again = apply([add(1, 2), add(1, 1)], state);
    assert.equal(again.state, state);
    assert.deepEqual(again.responses, [
      { kind: 'ok', result: 2 },
      { kind: 'error', code: 'sequence-stale' },
    ]);
  });

  it('caches errors too, so that a rejected command cannot succeed on retry', () => {
    const append = by(1, 1, { f: 'append', key: 'x', value: 1 });
    const { state, responses } = apply([by(2, 1, { f: 'write', key: 'x', value: 5 }), append]);
    assert.equal(responses[1]?.kind, 'error');
    const empty = apply([by(2, 2, { f: 'write', key: 'x', value: null })], state).state;
    assert.deepEqual(apply([append], empty).responses, [responses[1]]);
  });

  it('evicts the least recently used session, and then rejects its commands', () => {
    const sessions = [1, 2, 3].map((count) => count * nodesMax);
    const { state } = apply(
      sessions.map((session) => add(session)),
      emptyRegister,
      2,
    );
    assert.deepEqual(
      state.answers.map(({ session }) => session),
      sessions.slice(1),
    );
    const [late] = apply([add(sessions[0] ?? 0)], state, 2).responses;
    assert.deepEqual(late, { kind: 'error', code: 'session-unknown' });
    // Session numbers are tracked per node.
    assert.deepEqual(apply([add(nodesMax + 1)], state, 2).responses, [{ kind: 'ok', result: 4 }]);
  });
});
