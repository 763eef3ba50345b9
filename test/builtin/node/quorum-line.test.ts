/** The BFT client, which waits for f + 1 matching replies. */

import assert from 'node:assert/strict';
import type { ClientRequest, ClientResponse } from '#packages/core/kv/command';
import { belowFloor } from '#src/builtin/consensus/request-floor';
import { clientsKey, isRequest, plainSignatures } from '#src/builtin/consensus/signatures';
import type { Answer, Transport } from '#src/builtin/node/line';
import { QuorumTransport } from '#src/builtin/node/quorum-line';

/** A connection whose replies the test controls. */
class FakeLine implements Transport {
  asked: ClientRequest | undefined;
  #settle: ((answer: Answer) => void) | undefined;

  ask(body: ClientRequest, _: number, settle: (answer: Answer) => void): void {
    assert.equal(this.#settle, undefined, 'one request at a time');
    this.asked = body;
    this.#settle = settle;
  }

  say(answer: Answer): void {
    const settle = this.#settle;
    this.#settle = undefined;
    settle?.(answer);
  }

  answer(response: ClientResponse): void {
    this.say({ kind: 'answered', response });
  }

  close(): void {
    this.say({ kind: 'no-answer', error: 'closed' });
  }
}

const ok = (result: unknown): ClientResponse => ({ kind: 'ok', result });
const refused: ClientResponse = { kind: 'error', code: 'overloaded' };

function connected() {
  const lines = [new FakeLine(), new FakeLine(), new FakeLine(), new FakeLine()] as const;
  const answers: Answer[] = [];
  const line = new QuorumTransport({
    lines,
    agreeing: 2,
    client: 'c1',
    keys: plainSignatures(clientsKey),
    time: { nowMs: () => 0, sleep: () => new Promise(() => {}) },
  });
  const ask = (): void => line.ask({ kind: 'open-session' }, 100, (answer) => answers.push(answer));
  ask();
  return { lines, answers, ask };
}

describe('the quorum client', () => {
  it('signs a request again above the floor that two nodes report, whatever one of them claims', () => {
    const { lines, answers } = connected();
    lines[0].answer(belowFloor(2 ** 52));
    assert.equal(lines[0].asked?.signed?.number, 1);
    lines[1].answer(belowFloor(5000));
    lines[2].answer(belowFloor(5000));
    for (const { asked } of lines.slice(0, 3)) {
      assert.equal(asked.signed.number, 6024);
      assert.ok(isRequest(plainSignatures('n1'), asked));
    }
    lines[1].answer(ok(7));
    lines[2].answer(ok(7));
    assert.deepEqual(answers, [{ kind: 'answered', response: ok(7) }]);
  });

  it('accepts a result once two of four replies match', () => {
    const { lines, answers } = connected();
    lines[0].answer(ok('a lie'));
    lines[1].answer(ok(7));
    assert.deepEqual(answers, []);
    lines[2].answer(ok(7));
    assert.deepEqual(answers, [{ kind: 'answered', response: ok(7) }]);
  });

  it('multicasts signed requests with increasing numbers', () => {
    const { lines, ask } = connected();
    for (const { asked } of lines) assert.ok(asked && isRequest(plainSignatures('n1'), asked));
    for (const line of lines) line.answer(ok(1));
    ask();
    assert.deepEqual(
      lines.map(({ asked }) => asked?.signed?.number),
      [2, 2, 2, 2],
    );
  });

  it('treats rejections as indeterminate, since another node may have accepted the request', () => {
    const { lines, answers } = connected();
    for (const line of lines) line.answer(refused);
    assert.deepEqual(answers, [{ kind: 'no-answer', error: 'overloaded' }]);
  });

  it('reports not-sent only if no node can have received the request', () => {
    const { lines, answers, ask } = connected();
    for (const line of lines) line.say({ kind: 'not-sent', error: 'nobody listens' });
    ask();
    lines[0].say({ kind: 'no-answer', error: 'late' });
    for (const line of lines.slice(1)) line.say({ kind: 'not-sent', error: 'nobody listens' });
    assert.deepEqual(
      answers.map(({ kind }) => kind),
      ['not-sent', 'no-answer'],
    );
  });

  it('reports a timeout as indeterminate if any node may have the request', () => {
    const lines = [new FakeLine(), new FakeLine()];
    const answers: Answer[] = [];
    const wake: (() => void)[] = [];
    const line = new QuorumTransport({
      lines,
      agreeing: 1,
      client: 'c1',
      keys: plainSignatures(clientsKey),
      time: { nowMs: () => 0, sleep: () => new Promise((resolve) => wake.push(resolve)) },
    });
    const ask = (ms: number): void =>
      line.ask({ kind: 'open-session' }, ms, (answer) => answers.push(answer));
    ask(1000);
    lines[0]?.answer(ok(1));
    // The other node is still busy with the first request.
    ask(100);
    for (const up of wake) up();
    return new Promise((resolve) => setImmediate(resolve)).then(() =>
      assert.deepEqual(
        answers.map(({ kind }) => kind),
        ['answered', 'no-answer'],
      ),
    );
  });

  it("ignores a slow node's stale reply, and then sends it the current request", () => {
    const { lines, answers, ask } = connected();
    lines[0].answer(ok(1));
    lines[1].answer(ok(1));
    ask();
    lines[2].answer(ok(1));
    lines[3].answer(ok(1));
    assert.equal(answers.length, 1);
    assert.equal(lines[3].asked?.signed?.number, 2);
    lines[3].answer(ok(2));
    lines[0].answer(ok(2));
    assert.equal(answers.length, 2);
  });
});
