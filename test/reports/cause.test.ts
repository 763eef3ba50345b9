import assert from 'node:assert/strict';
import type { FaultFigures, Leadership } from '#packages/core/metrics/types';
import type { EvidenceOperation, ReportAnomaly } from '#reports/run/types';
import { groupsOf } from '#reports/verdict/anomaly-groups';
import { causeOf } from '#reports/verdict/cause';
import { circumstancesOf } from '#reports/verdict/circumstances';
import { spanOf } from '#reports/verdict/scene';

const fault = (fields: Partial<FaultFigures>): FaultFigures => ({
  kind: 'partition',
  target: 'leader',
  resolved: ['n1'],
  startMs: 1000,
  endMs: 3000,
  outcome: { kind: 'installed' },
  timeToFirstOkMs: 1,
  recoveryMs: 1,
  unavailableMs: 1,
  ...fields,
});

const cut = (node: string) => ({ kind: 'cut', node, startMs: 1000, endMs: 3000 });
const leaderships: readonly Leadership[] = [
  { node: 'n1', term: 1, startMs: 0, endMs: 3000 },
  { node: 'n3', term: 2, startMs: 1500, endMs: 9000 },
];

const operation = ({
  text = 'read k0 → 1',
  ...fields
}: Partial<EvidenceOperation>): EvidenceOperation => ({
  index: 0,
  process: '0',
  node: 'n1',
  text,
  f: text.replace(/ .*/, ''),
  ...(text.includes('→') && { response: 'value' }),
  outcome: 'ok',
  startMs: 2000,
  endMs: 2010,
  impossible: false,
  ...fields,
});

const proof: ReportAnomaly = {
  scene: { fromMs: 2000, toMs: 2010, circumstances: [] },
  checker: 'linearizable',
  name: 'nonlinearizable',
  explanation: '',
  left: 0,
  operations: [
    operation({ text: 'write k0 1', startMs: 100, endMs: 110 }),
    operation({ text: 'write k0 2', startMs: 1900, endMs: 1990 }),
    operation({ text: 'write k0 3', startMs: 1995, endMs: 2500 }),
    operation({ impossible: true }),
  ],
};

describe('reports: the cause of a failure', () => {
  it('lists the active faults and the leaders at the time', () => {
    const faults = [fault({ strikes: [cut('n1')] }), fault({ startMs: 5000, endMs: 6000 })];
    assert.deepEqual(circumstancesOf({ faults, leaderships }, { fromMs: 2000, toMs: 2010 }), [
      'n1 was isolated (partition, since 1 s).',
      'n3 was the leader in term 2; n1 still acted as leader of term 1.',
    ]);
  });

  it("uses the system's own word for a term", () => {
    const around = { faults: [], leaderships: leaderships.slice(1), era: 'ballot round' };
    const [, led] = circumstancesOf(around, { fromMs: 2000, toMs: 2010 });
    assert.equal(led, 'n3 was the leader in ballot round 2.');
  });

  it('names the last installed fault if none was active', () => {
    const skipped = { kind: 'skipped', reason: 'no leader' } as const;
    const faults = [fault({}), fault({ startMs: 3100, endMs: 3900, outcome: skipped })];
    const circumstances = circumstancesOf(
      { faults, leaderships: [] },
      { fromMs: 3500, toMs: 3600 },
    );
    assert.deepEqual(circumstances, ['The last fault (partition) had ended 500 ms before.']);
    const early = circumstancesOf({ faults, leaderships }, { fromMs: 10, toMs: 20 });
    assert.deepEqual(early, ['No fault had been injected yet.', 'n1 was the leader in term 1.']);
  });

  it('names the illegal operation and the last success that preceded it', () => {
    const cause = causeOf('violation', ['1 key is not linearizable'], [proof]);
    assert.equal(
      cause?.seen,
      'At 2.01 s n1 returned “read k0 → 1”, which is illegal after “write k0 2”.',
    );
    assert.deepEqual(cause.also, ['1 key is not linearizable']);
  });

  it('pairs a lost acknowledged write with the later read', () => {
    const lost = operation({ text: 'write k0 18', startMs: 10, endMs: 20, impossible: true });
    const operations = [lost, operation({ text: 'read k0 → 17', startMs: 30, endMs: 40 })];
    const cause = causeOf('violation', [], [{ ...proof, operations }]);
    assert.match(
      cause?.seen ?? '',
      /n1 returned ok for “write k0 18”, which is inconsistent with the later “read k0 → 17”\.$/,
    );
  });

  it("names all concurrent predecessors, and uses the checker's text for long values", () => {
    const [first, second, , read] = proof.operations;
    assert.ok(first !== undefined && second !== undefined && read !== undefined);
    const meanwhile = operation({ text: 'cas k0 [1,2]', startMs: 1950, endMs: 1995 });
    const operations = [first, second, meanwhile, read];
    const both = causeOf('violation', [], [{ ...proof, operations }]);
    assert.match(both?.seen ?? '', /is illegal after “write k0 2” and “cas k0 \[1,2\]”\.$/);
    const long = { ...read, text: `read k0 → [${'1,'.repeat(50)}2]` };
    const explanation = '7 was lost.\nIt was added at 3 ms.';
    const lost = causeOf('violation', [], [{ ...proof, operations: [first, long], explanation }]);
    assert.equal(lost?.seen, '7 was lost.');
  });

  it("describes a transaction cycle, or else quotes the explanation's first line", () => {
    const operations = proof.operations.slice(0, 1);
    const name = (at: number) => ({ name: `T${at}`, operation: at, text: '' });
    const cycle = {
      transactions: [name(1), name(2)],
      dependencies: [
        { from: 0, to: 1, kind: 'wr', label: 'saw 1 in x' },
        { from: 1, to: 0, kind: 'rw', label: 'did not see 1 in y' },
      ],
    } as const;
    const cyclic = causeOf('violation', ['not serializable'], [{ ...proof, operations, cycle }]);
    assert.equal(
      cyclic?.seen,
      'T1 must come before T2 (saw 1 in x), and T2 before T1 (did not see 1 in y): the dependencies form a cycle.',
    );
    const explanation = '7 was lost.\nIt was added at 3 ms.';
    const lost = causeOf('violation', ['7 was lost', 'b'], [{ ...proof, operations, explanation }]);
    assert.deepEqual([lost?.seen, lost?.also], ['7 was lost.', ['b']]);
  });

  it('is the first reason if no operation is blamed, and absent for a valid run', () => {
    const operations = proof.operations.map((one) => ({ ...one, impossible: false }));
    const cause = causeOf('violation', ['two leaders', 'a gap'], [{ ...proof, operations }]);
    assert.deepEqual(cause, { seen: 'two leaders', under: '', also: ['a gap'] });
    assert.equal(causeOf('valid', [], []), undefined);
  });

  it('names a fault that was still being injected', () => {
    const faults = [fault({ kind: 'power-loss', begunMs: 400 })];
    assert.deepEqual(circumstancesOf({ faults, leaderships: [] }, { fromMs: 500, toMs: 600 }), [
      'Since 400 ms a fault (power-loss) was being injected.',
    ]);
  });

  it('names the faults since the contradicted operation if none was in effect', () => {
    const around = { faults: [fault({ kind: 'power-loss' })], leaderships: [] };
    assert.deepEqual(circumstancesOf(around, { fromMs: 3500, toMs: 3600 }, 900), [
      'Faults since 900 ms: the leader (n1) loses power (power-loss, at 1 s).',
    ]);
  });

  it('has the interval of the blamed operation, or else of the last one', () => {
    assert.deepEqual(spanOf(proof.operations), { fromMs: 2000, toMs: 2010 });
    assert.deepEqual(spanOf(proof.operations.slice(0, 3)), { fromMs: 1995, toMs: 2500 });
    assert.equal(spanOf([]), undefined);
  });
});

describe('reports: anomalies', () => {
  it('are grouped by kind, regardless of the active faults', () => {
    const scene = { fromMs: 1, toMs: 2 };
    const stale = ['n1 was isolated.', 'n2 was paused.', 'n1 was isolated.'].map((words) => ({
      ...proof,
      scene: { ...scene, circumstances: [words] },
    }));
    const other = { ...proof, checker: 'invariants' };
    const [first, ...others] = stale;
    assert.ok(first !== undefined);
    assert.deepEqual(groupsOf([first, other, ...others]), [stale, [other]]);
  });
});
