import assert from 'node:assert/strict';
import { linearizable } from '#checkers/linearizable/linearizable';
import type { StoreCommand } from '#checkers/linearizable/store';
import { clients, limit, simulate } from '#packages/core/generator/index';
import { validateHistory } from '#packages/core/history/index';
import type { History, Invocation, Operation } from '#packages/core/history/operation';
import { createKv } from '#packages/core/kv/kv';
import { perform } from '#src/adapter/kv/requests';
import { storeWorkload } from '#workloads/store';

const options = storeWorkload.options.parse({});
const subject = storeWorkload.create(options, { concurrency: 4, nodes: ['n1'] });

/** The history of a run on a correct store. */
function runWorkload(operations: number): History {
  const kv = createKv();
  const execute = (op: Invocation) => {
    const call = subject.call(op);
    const isQuery = call.f === 'read' || call.f === 'read-many';
    const answer = isQuery ? kv.query(call) : kv.apply(call);
    return answer.kind === 'ok'
      ? subject.completion(op, { kind: 'ok', result: answer.result })
      : subject.completion(op, { kind: 'fail', error: `${answer.code}: ${answer.detail}` });
  };
  const run = simulate(limit(operations, clients(subject.generator)), {
    answer: (op) => ({ completion: execute(op), afterNs: 1e6 }),
  });
  return run.events.map(({ operation }, index) => ({ ...operation, index }));
}

const verdictOf = async (history: History) => {
  const checker = linearizable({ model: 'store' });
  const { valid, reason } = await checker.check({ history, timeLimitMs: 20_000 });
  return valid === 'unknown' ? reason : valid;
};

const all = runWorkload(3000);

const completionsOf = (f: string, history: History = all): Operation[] =>
  history.filter(({ type, value }) => type === 'ok' && (value as StoreCommand).f === f);

const responseOf = ({ value }: Operation): unknown => (value as StoreCommand)['answer'];

describe('the store workload', () => {
  it('records an oversized request as failed, because the store has not seen it', () => {
    const op = all.find(({ type, f }) => type === 'invoke' && f === 'apply') as Invocation;
    const error = 'bad-command: the request is too large';
    assert.equal(subject.completion(op, { kind: 'fail', error }).type, 'fail');
  });

  it('agrees with the built-in store on every command, including rejected ones', async () => {
    assert.equal(await verdictOf(all), true);
    const commands = ['read', 'read-many', 'write', 'cas', 'append', 'add', 'insert', 'remove'];
    for (const f of [...commands, 'dequeue', 'acquire', 'release', 'decide', 'txn']) {
      assert.ok(completionsOf(f).length > 20, `${f}: ${completionsOf(f).length}`);
    }
    const responsesTo = (f: string): Set<string> =>
      new Set(completionsOf(f).map((op) => JSON.stringify(responseOf(op))));
    const no = '{"refused":true}';
    for (const f of ['cas', 'insert', 'remove', 'release']) {
      assert.ok(responsesTo(f).has('true') && responsesTo(f).has('false'), f);
    }
    assert.ok(responsesTo('acquire').has('null') && responsesTo('acquire').has('2'), 'acquire');
    assert.ok(responsesTo('txn').has('null') && responsesTo('txn').has(no), 'txn');
    assert.ok(responsesTo('append').has(no) && responsesTo('add').has(no), 'append, add');
  });

  /** Checks sequential commands on one lock. A row without a response is indeterminate. */
  const onLock = (...rows: readonly (readonly [string, unknown?, unknown?])[]) =>
    verdictOf(
      rows
        .flatMap(([f, answer, token], process) => {
          const value = { f, name: 'lock', token };
          const op = { f: 'apply', key: 'o1', process, value };
          const end = answer === undefined ? { type: 'info' } : { value: { ...value, answer } };
          return [
            { ...op, type: 'invoke' },
            { ...op, type: 'ok', ...end },
          ];
        })
        .map((op, index) => ({ ...op, index, time: index })) as History,
    );

  it('accepts any increasing fencing tokens, and no others', async () => {
    const first = [
      ['acquire', 7],
      ['release', true, 7],
    ] as const;
    assert.equal(await onLock(...first, ['acquire', 12], ['read', [12, true]]), true);
    for (const token of [7, 3]) assert.equal(await onLock(...first, ['acquire', token]), false);
    assert.equal(await onLock(['acquire', 7], ['acquire', 12]), false);
  });

  it('learns the token of an indeterminate acquire from reads and releases', async () => {
    const lost = [['acquire', 7], ['release', true, 7], ['acquire']] as const;
    assert.equal(await onLock(...lost, ['release', false, 8], ['read', [12, true]]), true);
    assert.equal(await onLock(...lost, ['release', true, 12], ['acquire', 13]), true);
    assert.equal(await onLock(...lost, ['release', true, 12], ['acquire', 9]), false);
    assert.equal(await onLock(...lost, ['read', [7, true]]), false);
    assert.equal(await onLock(...lost, ['read', [9, true]], ['read', [12, true]]), false);
    assert.equal(await onLock(...lost, ['read', [9, true]], ['release', false, 9]), false);
    const held = [...lost, ['acquire', null]] as const;
    assert.equal(await onLock(...held, ['release', false, 9], ['read', [9, true]]), false);
  });

  it('keeps its locks as values in a system that has native locks', async () => {
    const values = new Map<string, unknown>();
    const client = {
      read: async (key) => values.get(key),
      cas: async (key, _, to) => values.set(key, to).has(key),
      acquire: async () => 41,
    };
    const send = (f: string) =>
      perform(client, subject.call({ f, key: 'o1', value: { f, name: 'lock' } }));
    assert.equal(await send('acquire'), 1);
    assert.deepEqual(await send('read'), [1, true]);
    assert.equal(await perform(client, { f: 'acquire', key: 'other' }), 41);
  });

  it('records well-formed histories', () => {
    assert.doesNotThrow(() => validateHistory(all));
  });

  it('detects a wrong response to any command', async () => {
    for (const f of new Set(all.map(({ value }) => (value as StoreCommand).f))) {
      const [, , , wrong] = completionsOf(f);
      assert.ok(wrong, f);
      const history = all.map((op) =>
        op === wrong ? { ...op, value: { ...(op.value as StoreCommand), answer: 'else' } } : op,
      );
      assert.equal(await verdictOf(history), false, f);
    }
  });

  it('allows either outcome of an indeterminate command, and checks stores independently', async () => {
    const lines = (...rows: readonly (readonly [Operation['type'], string, unknown])[]): History =>
      rows.map(([type, key, value], index) => ({
        index,
        time: index,
        type,
        process: type === 'info' ? 9 : key === 'o1' ? 1 : 2,
        f: 'x',
        key,
        value,
      }));
    const add = { f: 'add', name: 'number', delta: 2 };
    const read = { f: 'read', name: 'number' };
    const seen = (key: string, answer: unknown) =>
      [
        ['invoke', key, read],
        ['ok', key, { ...read, answer }],
      ] as const;
    const unknown = [{ ...lines(['invoke', 'o1', add])[0], process: 9 } as Operation];
    const then = (answer: unknown, key = 'o1') =>
      [...unknown, ...lines(...seen(key, answer))].map((op, index) => ({ ...op, index }));
    assert.equal(await verdictOf(then(2)), true);
    assert.equal(await verdictOf(then(null)), true);
    assert.equal(await verdictOf(then(4)), false);
    assert.equal(await verdictOf(then(2, 'o2')), false);
  });

  it("records timeouts as info and errors as fail, and rejects other workloads' histories", async () => {
    const op: Invocation = { f: 'add', key: 'o1', value: { f: 'add', name: 'number', delta: 1 } };
    assert.equal(subject.completion(op, { kind: 'unknown', error: 'late' }).type, 'info');
    assert.equal(subject.completion(op, { kind: 'fail', error: 'overloaded' }).type, 'fail');
    const alien = [
      { index: 0, time: 0, type: 'invoke', process: 1, f: 'write', value: 3 } as const,
    ];
    await assert.rejects(verdictOf(alien), /operation 0: write 3 is not a store command/);
  });
});
