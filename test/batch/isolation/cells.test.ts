/** From a history to a column of the isolation table. */

import assert from 'node:assert/strict';
import { cellText, sqlLines } from '#reports/isolation/text';
import { columnOf } from '#src/batch/isolation/cells';
import { mariadbDialect } from '#src/systems/mariadb/dialect';
import { postgresDialect } from '#src/systems/postgres/dialect';

/** All transactions are concurrent. Each is its steps, or `{ steps, error }` if it aborted. */
function historyOf(...transactions) {
  const all = transactions.map((one) => (Array.isArray(one) ? { steps: one } : one));
  const invocations = all.map(({ steps }, process) => ({
    process,
    type: 'invoke',
    value: steps.map(([f, key, value]) => [f, key, f === 'r' ? null : value]),
  }));
  const completions = all.map(({ steps, error }, process) =>
    error ? { process, type: 'fail', value: steps, error } : { process, type: 'ok', value: steps },
  );
  return [...invocations, ...completions].map((op, index) => ({
    ...op,
    f: 'txn',
    index,
    time: index,
  }));
}

const r = (key, ...list) => ['r', key, list.length === 0 ? null : list];
const append = (key, value) => ['append', key, value];

const column = (history, guarantee = 'snapshot-isolation', dialect = postgresDialect) =>
  columnOf(history, { dialect, level: 'repeatable-read', guarantee: [guarantee] }, 30_000);

const writeSkew = [
  [r('x'), append('y', 1)],
  [r('y'), append('x', 1)],
  [r('x', 1), r('y', 1)],
];

describe('isolation: a column of the table', () => {
  it('gives write skew a witness with its SQL, and counts the transactions of the other cells', async () => {
    const { cell } = await column(historyOf(...writeSkew));
    const { witness } = cell('G2-item');
    assert.equal(cellText(cell('G2-item')), 'observed');
    assert.deepEqual(
      witness.transactions.map(({ name }) => name),
      ['T1', 'T2'],
    );
    assert.deepEqual(sqlLines(witness.transactions[0]), [
      'BEGIN ISOLATION LEVEL REPEATABLE READ;',
      "SELECT v FROM t WHERE k = 'x'; -- no row",
      "INSERT INTO t VALUES ('y', '1') ON CONFLICT (k) DO UPDATE SET v = t.v || ',' || '1';",
      'COMMIT;',
    ]);
    assert.match(witness.explanation, /^T1 comes before T2/);
    assert.equal(cellText(cell('G-single')), 'not observed in 3 transactions');
  });

  it('marks what the guarantee forbids', async () => {
    const { cell } = await column(historyOf(...writeSkew), 'serializable');
    assert.equal(cellText(cell('G2-item')), 'VIOLATION');
  });

  it('finds write skew among transactions that also show read skew', async () => {
    const [first, second, last] = writeSkew;
    const history = historyOf([...first, r('x', 1)], second, last, [r('y', 1)]);
    const { cell } = await column(history);
    assert.equal(cell('G-single').status, 'observed');
    assert.equal(cell('G2-item').witness.transactions[0].statements.length, 5);
  });

  it('does not call an anomaly unobserved that the checker did not search for', async () => {
    const skew = await column(
      historyOf([r('x'), r('y', 1)], [append('x', 1), append('y', 1)], [r('x', 1)]),
    );
    assert.equal(cellText(skew.cell('G2-item')), 'masked by G-single');
    const aborted = { steps: [append('x', 1)], error: 'aborted: deadlock' };
    const { cell } = await column(
      historyOf(aborted, [r('x', 1)]),
      'read-uncommitted',
      mariadbDialect,
    );
    assert.equal(cellText(cell('OTV')), 'masked by G1a');
    const lines = cell('G1a').witness.transactions.flatMap(sqlLines);
    assert.ok(lines.includes('-- aborted: deadlock'), lines.join('\n'));
    assert.ok(lines.includes("SELECT v FROM t WHERE k = 'x'; -- '1'"), lines.join('\n'));
  });

  it('is inconclusive if nothing committed', async () => {
    const { cell } = await column(historyOf({ steps: [append('x', 1)], error: 'unsupported' }));
    assert.deepEqual(cell('G0'), { status: 'inconclusive', reason: 'no transaction committed' });
  });
});
