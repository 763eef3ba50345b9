import assert from 'node:assert/strict';
import { groupsOf } from '#checkers/predicate/groups';
import { predicate } from '#checkers/predicate/predicate';
import { provesSerializable } from '#checkers/predicate/serial';
import { isWrite } from '#checkers/predicate/steps';
import { BadInput } from '#packages/core/errors';
import { clients, limit } from '#packages/core/generator/index';
import { simulate } from '#packages/core/generator/simulate';
import { pairs } from '#packages/core/history/pairs';
import { stream } from '#packages/core/random/random';
import { renumbered, workloadNamed } from '../claims/valid.ts';
import { apply } from './table.ts';

const check = (history, model) =>
  predicate({ consistencyModels: [model] }).check({ history, timeLimitMs: 60_000 });

/** Which of the committed states a transaction's next read sees, given the one that it saw last. */
const levels = {
  serial: (_, latest) => latest,
  snapshot: (previous, latest, random) => previous ?? Math.max(0, latest - random.below(3)),
  statement: (previous, latest, random) =>
    Math.min(latest, (previous ?? Math.max(0, latest - 3)) + random.below(3)),
  arbitrary: (_, latest, random) => Math.max(0, latest - random.below(3)),
};

/** Runs the workload on a multi-version table. `leaks`: the writes of aborted transactions take effect. */
function run(level, seed, operations, leaks = false, windowRows = 6) {
  const states = [new Set()];
  const random = stream(seed, 'predicate');
  const answer = ({ value }) => {
    const own = [];
    let version: number | undefined;
    const results = value.map((step) => {
      version = levels[level](version, states.length - 1, random);
      const view = new Set(states[version]);
      for (const write of own) apply(view, write);
      if (isWrite(step)) own.push(step);
      return apply(view, step);
    });
    const fate = random.below(12);
    const isAborted = fate < 2 || results.includes(undefined);
    if (!isAborted || leaks) {
      const next = new Set(states.at(-1));
      for (const write of own) apply(next, write);
      states.push(next);
    }
    const type = fate === 1 || fate === 2 ? 'info' : isAborted ? 'fail' : 'ok';
    const completion = { type, value: type === 'ok' ? results : value };
    return { afterNs: 1 + random.below(1000), completion };
  };
  const { generator } = workloadNamed('predicate', { windowRows });
  const { events } = simulate(limit(operations, clients(generator)), {
    concurrency: 2,
    random,
    answer,
  });
  return renumbered(events.map(({ operation }) => operation));
}

/** The oracle: some order of the committed transactions, and of any indeterminate ones, gives every result. */
function isSerializable(history, isStrict = false) {
  const isOk = ({ completion }) => completion.type === 'ok';
  const search = (ids, left) =>
    !left.some(isOk) ||
    left.some((pair) => {
      const precedes = (other) => isOk(other) && other.completion.index < pair.invoke.index;
      if (isStrict && left.some(precedes)) return false;
      const next = new Set(ids);
      const fits = (isOk(pair) ? pair.completion : pair.invoke).value.every((step) => {
        const result = apply(next, step);
        return result && (!isOk(pair) || JSON.stringify(result) === JSON.stringify(step));
      });
      return fits && search(next, left.toSpliced(left.indexOf(pair), 1));
    });
  return search(
    new Set(),
    pairs(history).filter(({ completion }) => completion.type !== 'fail'),
  );
}

const namesIn = async (history, model) =>
  new Set((await check(history, model)).anomalies.map(({ name }) => name));

describe('the predicate checker', () => {
  it('agrees with brute force on serializability', async () => {
    const seen = { true: 0, false: 0 };
    for (let seed = 0; seed < 800; seed += 1) {
      const history = run(Object.keys(levels)[seed % 4], seed, 6, seed % 7 === 0);
      const expected = isSerializable(history);
      const { valid } = await check(history, 'serializable');
      assert.equal(valid !== false, expected, `seed ${seed}`);
      seen[expected] += 1;
    }
    assert.ok(seen.true > 100 && seen.false > 100, JSON.stringify(seen));
  });

  it('agrees with brute force on strict serializability, across windows of rows', async () => {
    const seen = { true: 0, false: 0 };
    for (let seed = 0; seed < 400; seed += 1) {
      const history = run(Object.keys(levels)[seed % 4], seed, 7, seed % 7 === 0, 3);
      const expected = isSerializable(history, true);
      assert.equal(
        (await check(history, 'strict-serializable')).valid !== false,
        expected,
        `${seed}`,
      );
      seen[expected] += 1;
    }
    assert.ok(seen.true > 50 && seen.false > 50, JSON.stringify(seen));
  });

  it('finds a serial order directly for each group of rows', () => {
    const groups = [...groupsOf(run('serial', 1, 300))];
    assert.ok(groups.length > 10 && groups.every((group) => provesSerializable(group, true)));
  });

  it('passes a serial table', async () => {
    assert.equal((await check(run('serial', 1, 300), 'strict-serializable')).valid, true);
  });

  it('finds G2 but no phantom in snapshots, which snapshot isolation allows', async () => {
    const history = run('snapshot', 1, 300);
    assert.deepEqual(await namesIn(history, 'serializable'), new Set(['G2']));
    assert.equal((await check(history, 'snapshot-isolation')).valid, true);
  });

  it('finds phantoms with a snapshot per statement, which repeatable read allows', async () => {
    const history = run('statement', 1, 300);
    assert.ok((await namesIn(history, 'snapshot-isolation')).has('PMP'));
    assert.equal((await check(history, 'repeatable-read')).valid, true);
  });

  it('finds rows of aborted transactions', async () => {
    assert.ok((await namesIn(run('serial', 1, 300, true), 'read-committed')).has('G1a'));
  });

  const sequence = (...transactions) =>
    renumbered(
      transactions.flatMap((value, process) =>
        ['invoke', 'ok'].map((type) => ({ process, type, f: 'transact', value })),
      ),
    );
  const select = (...rows) => ['select', [1, 3, 'index'], rows];
  const insert = (row) => ['insert', row, null];

  it('names only the transactions of a write skew, as they were recorded', async () => {
    const history = sequence([select(), insert(1)], [insert(9)], [select(), insert(2)]);
    const [{ name, operations, explanation }] = (await check(history, 'serializable')).anomalies;
    assert.equal(name, 'G2');
    assert.doesNotMatch(explanation, /repeatable-read/);
    assert.deepEqual(new Set(operations), new Set(history.filter(({ process }) => process !== 1)));
  });

  it('follows sessions across groups of rows', async () => {
    const far = ['select', [9, 9, 'index'], []];
    const history = sequence([insert(1)], [far], [insert(9)], [select()]).map((op) => ({
      ...op,
      process: op.process >> 1,
    }));
    assert.equal((await check(history, 'serializable')).valid, true);
    assert.equal((await check(history, 'strong-session-serializable')).valid, false);
  });

  it('rejects a wrong count, a repeated row and a row outside the range', async () => {
    for (const [steps, name] of [
      [[select(1), ['count', [1, 3, 'scan'], 2]], 'PMP'],
      [[select(1, 1)], 'duplicate-elements'],
      [[select(1, 9)], 'garbage-read'],
    ]) {
      const history = sequence([insert(1), insert(9)], steps);
      assert.ok((await namesIn(history, 'serializable')).has(name), name);
    }
  });

  it('refuses a range that is too wide', async () => {
    await assert.rejects(check(sequence([['select', [1, 1e9], []]]), 'serializable'), BadInput);
  });
});
