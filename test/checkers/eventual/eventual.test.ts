import assert from 'node:assert/strict';
import { eventual, linearizable } from '#checkers/index';
import { pick, stream } from '#packages/core/random/random';
import { buildSpec } from '#src/run/spec/build-spec';
import { isEventual } from './oracle.ts';

const fuzz = Number(process.env['DISSENT_FUZZ'] ?? 1);

const historyOf = (...lines) => lines.flat().map((op, index) => ({ ...op, index, time: index }));
const check = (history, options = {}) => eventual(options).check({ history, timeLimitMs: 60_000 });
const call = (op, type = 'ok') => [
  { ...op, type: 'invoke' },
  { ...op, type },
];
const write = (value, type = 'ok') => call({ process: 0, node: 'n1', f: 'write', value }, type);
const read = (node, value, isFinal = true) => call({ process: 9, node, f: 'read', value, isFinal });

function randomHistory(random) {
  const [lines, open, values] = [[], new Map(), [null]];
  for (let left = 1 + random.below(6); left > 0 || open.size > 0;) {
    const process = random.below(3);
    if (open.has(process)) {
      lines.push({
        ...open.get(process),
        type: pick(random, ['ok', 'ok', 'ok', 'ok', 'info', 'fail']),
      });
      open.delete(process);
    } else if (left-- > 0) {
      const f = pick(random, ['read', 'write', 'write', 'cas']);
      const next = 1 + random.below(6);
      const old = random.below(12) === 0 ? next : pick(random, values);
      if (f !== 'read') values.push(next);
      open.set(process, { process, f, value: { read: old, write: next, cas: [old, next] }[f] });
      lines.push({ ...open.get(process), type: 'invoke' });
    }
  }
  const last = pick(random, values);
  return historyOf(
    lines,
    read('n1', last),
    read('n2', random.below(8) ? last : pick(random, values)),
  );
}

describe('eventual consistency', () => {
  it('agrees with a brute-force oracle', () => {
    const tally = { true: 0, false: 0, unknown: 0 };
    for (let seed = 0; seed < 1500 * fuzz; seed += 1) {
      const history = randomHistory(stream(seed, 'eventual'));
      const expected = isEventual(history, false) && (isEventual(history, true) || 'unknown');
      tally[expected] += 1;
      const verdicts = [false, true].map((anyWriteOrder) => {
        const { valid, provesNothing } = check(history, { anyWriteOrder });
        return provesNothing ?? valid;
      });
      assert.deepEqual(verdicts, [expected, expected !== false], JSON.stringify(history));
    }
    assert.ok(Math.min(...Object.values(tally)) > 20, JSON.stringify(tally));
  });

  it('distinguishes a loss from a divergence and from a value that was never written', () => {
    const found = (a, b) =>
      check(historyOf(write(1), write(2), read('n1', a), read('n2', b))).anomalyCounts;
    assert.deepEqual(found(1, 1), { 'lost-write': 1 });
    assert.deepEqual(found(2, 1), { 'divergent-replicas': 1 });
    assert.deepEqual(found(2, 3), { 'garbage-read': 1 });
  });

  it('is inconclusive without evidence', () => {
    for (const [lines, reason, options] of [
      [[write(1)], /nothing was checked/],
      [[read('n1', null), write(1)], /no final read on n1/],
      [[write(1), read('n2', 1)], /no final read on n1/],
      [[write(1, 'info'), read('n1', null)], /no write was acknowledged/],
      [[write(1), read('n1', null, false)], /"final\?"/],
      [[write(1), read('n1', 1)], /--clients 3/, { test: { nodes: 3, clients: 1 } }],
    ]) {
      const result = check(historyOf(...lines), options);
      assert.equal(result.valid, 'unknown');
      assert.match(result.reason, reason);
    }
  });

  it('is suggested after a stale read, but not after an invented value', () => {
    const explain = (value, reads = 1) => {
      const history = historyOf(write(1), write(2), ...Array(reads).fill(read('n2', value)));
      return (
        linearizable({ model: 'register' }).check({ history, timeLimitMs: 60_000 }).advice ?? ''
      );
    };
    assert.match(explain(1), /--consistency-model eventual/);
    assert.match(explain(1, 3), /--consistency-model eventual/);
    assert.doesNotMatch(explain(3), /--consistency-model/);
  });

  it('refuses the workloads that assume more', () => {
    for (const workload of ['causal', 'list-append', 'set-full', 'bank']) {
      const request = { system: 'etcd', workload, consistencyModels: ['eventual'] };
      assert.throws(() => buildSpec(request, 1), /another --workload \(register\)/);
    }
  });
});
