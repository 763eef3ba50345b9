/** The invariants over logged events, against an oracle that compares every pair of events. */

import assert from 'node:assert/strict';
import type { Disturbance } from '#checkers/invariants/disturbances';
import type { LogEvent } from '#checkers/invariants/log-event';
import { LogInvariants } from '#checkers/invariants/log-invariants';
import { addFault, pause, shippedKinds, storageEffectOf, z } from '#nemesis/index';
import { pick, type Random, stream } from '#packages/core/random/random';

/** Each in ascending order. */
const ballotScales = [
  ['-1', '9', '10'],
  ['9007199254740992', '9007199254740993', '18446744073709551616'],
  ['(9, n9)', '(9, n10)', '(10, n1)'],
  ['(9, node-b)', '(10, node-a)', '(11, c)'],
  ['9/91bc3c39', '10/8e9e05c5', '11/fd422379'],
  ['0x9', '0x1a', '0x20'],
  ['1-2', '1-3', '2-1'],
];
const persistMs = 2;
const nodes = ['n1', 'n2'];
const families = [
  ['becomeLeader'],
  ['voteGranted'],
  ['apply', 'chosen'],
  ['promised', 'accepted'],
  ['unique'],
  ['monotonic'],
];

function generate(random: Random) {
  const [scale, family] = [pick(random, ballotScales), pick(random, families)];
  const per = pick(random, ['cluster', 'node', 'process']);
  const events: LogEvent[] = [];
  for (let seq = 0, count = 2 + random.below(8); seq < count; seq += 1) {
    const node = pick(random, ['n1', ...nodes]);
    const ev = random.below(3) === 0 ? 'started' : pick(random, family);
    const starts = events.filter((one) => one.node === node && one.ev === 'started').length;
    events.push({
      ev,
      node,
      seq,
      timeNs: seq * 1e6,
      incarnation: starts + Number(ev === 'started'),
      persistMs,
      lateNs: pick(random, [0, 2e6]),
      sent: [random.below(8)],
      isDurable: random.below(5) === 0,
      ballot: pick(random, scale),
      value: pick(random, scale),
      candidate: pick(random, nodes),
      index: pick(random, ['1', '1', '2', undefined]),
      key: pick(random, ['a', 'a', 'b']),
      group: pick(random, ['g', 'g', 'g', 'h']),
      ...(['unique', 'monotonic'].includes(ev) && { rule: ev, per }),
    } as LogEvent);
  }
  const faults = Array.from({ length: random.below(3) }, (): Disturbance => {
    const fromNs = random.below(8) * 1e6;
    const effect = pick(random, ['none', 'delays', 'delays', 'delays-all', 'erases'] as const);
    return {
      kind: effect,
      effect,
      nodes: [pick(random, nodes)],
      fromNs,
      untilNs: fromNs + (1 + random.below(3)) * 1e6,
    };
  }).sort((a, b) => a.fromNs - b.fromNs);
  return { scale, events, faults };
}

type Case = ReturnType<typeof generate>;

/** Whether the node of `b` must still honour `a`. */
function binds(a: LogEvent, b: LogEvent, { events, faults }: Case): boolean {
  const own = faults.filter(
    ({ effect, nodes }) => effect === 'delays-all' || (effect !== 'none' && nodes.includes(a.node)),
  );
  if (a.node !== b.node || own.some((one) => one.effect === 'erases' && one.fromNs <= b.timeNs))
    return false;
  const restart = events
    .slice(a.seq, b.seq)
    .find((one) => one.node === a.node && one.ev === 'started');
  if (restart === undefined || a.isDurable || restart.sent?.includes(a.seq)) return true;
  for (let ns = a.timeNs; ns + persistMs * 1e6 <= restart.timeNs; ns += 1e6) {
    if (own.every((one) => one.untilNs <= ns || one.fromNs >= ns + persistMs * 1e6)) return true;
  }
  return false;
}

function violated(a: LogEvent, b: LogEvent, test: Case): string[] {
  const both = (ev: string) => a.ev === ev && b.ev === ev;
  const same = (field: string) => a[field] === b[field];
  const falls = (field: 'ballot' | 'value') =>
    test.scale.indexOf(b[field] ?? '') < test.scale.indexOf(a[field] ?? '');
  const bound = binds(a, b, test);
  const inProcess = bound && same('incarnation');
  const inScope = a.per === 'node' ? bound : inProcess;
  const differ = a.index !== undefined && same('index') && !same('value');
  const covers =
    a.ev === 'promised'
      ? a.index === undefined || same('index')
      : a.ev === 'accepted' && same('index');
  const isEarlier = a.timeNs < b.timeNs - (b.lateNs ?? 0);
  const isOneBatch = a.ev === 'promised' && same('incarnation') && !isEarlier;
  return Object.entries({
    I1: both('becomeLeader') && same('ballot') && !same('node'),
    I5: both('apply') && differ,
    I7: both('apply') && inProcess && Number(b.index) < Number(a.index),
    I24: both('chosen') && differ,
    I27: both('accepted') && differ && same('ballot'),
    I8: bound && falls('ballot') && (both('voteGranted') || (both('promised') && same('index'))),
    I26:
      bound &&
      (both('voteGranted')
        ? same('ballot') && !same('candidate')
        : b.ev === 'accepted' && covers && !isOneBatch && falls('ballot')),
    unique: both('unique') && same('key') && !same('value') && (inScope || a.per === 'cluster'),
    monotonic:
      both('monotonic') &&
      same('key') &&
      falls('value') &&
      (inScope || (a.per === 'cluster' && isEarlier)),
  }).flatMap(([name, holds]) => (holds && same('group') ? name : []));
}

describe('invariants over logged events', () => {
  it('finds exactly the violations of the oracle, each with a conflicting pair', () => {
    const random = stream(Number(process.env['DISSENT_SEED'] ?? 1), 'logged events');
    const seen = new Set<string>();
    for (let run = 0; run < 10_000; run += 1) {
      const test = generate(random);
      const { events } = test;
      const invariants = new LogInvariants(test.faults);
      for (const event of events) invariants.observe(event);
      const found = invariants.conflicts.map(({ name, events: [a, b] }) => {
        const [id = ''] = name.split(' ');
        assert.ok(violated(a, b, test).includes(id), `run ${run}`);
        seen.add(id);
        return id;
      });
      const expected = events.flatMap((b, i) =>
        events.slice(0, i).flatMap((a) => violated(a, b, test)),
      );
      assert.deepEqual(new Set(found), new Set(expected), `run ${run}`);
    }
    assert.equal(seen.size, 9);
  });

  it('exempts the targets of a custom fault only if it may erase state, and says so', () => {
    const votesTwice = (storageEffect?: () => string) => {
      const kind = addFault({ ...pause, kind: 'own', schema: z.object(), storageEffect }).kind;
      const effect = storageEffectOf(kind, {});
      const invariants = new LogInvariants([
        { kind, nodes: ['n1'], fromNs: 0, untilNs: 1, effect },
      ]);
      const vote = { ev: 'voteGranted', node: 'n1', incarnation: 1, timeNs: 2, ballot: '1' };
      for (const seq of [2, 3]) invariants.observe({ ...vote, seq, candidate: `n${seq}` });
      return [invariants.conflicts.length, invariants.checked.size, [...invariants.exempt]];
    };
    assert.deepEqual(
      votesTwice(() => 'delays'),
      [1, 2, []],
    );
    assert.deepEqual(votesTwice(), [0, 0, [['n1', 'own']]]);
    assert.throws(() => votesTwice(() => 'erase'), /storageEffect returns "erase"/);
  });

  it('binds a replaced node to its own votes, but not to those of the old machine', () => {
    const resultOf = (...candidates: string[]) => {
      const erasure = { kind: 'membership', nodes: ['n1'], fromNs: 3, untilNs: 4 } as const;
      const invariants = new LogInvariants([{ ...erasure, effect: 'erases' }]);
      for (const [i, candidate] of candidates.entries()) {
        const common = { node: 'n1', incarnation: i + 1, timeNs: 10 * i };
        invariants.observe({ ...common, ev: 'started', seq: 2 * i });
        const vote = { ev: 'voteGranted', ballot: '1', candidate, isDurable: true };
        invariants.observe({ ...common, ...vote, seq: 2 * i + 1 });
      }
      return [invariants.conflicts.length, invariants.excuses.size];
    };
    assert.deepEqual(resultOf('n2', 'n3'), [0, 0]);
    assert.deepEqual(resultOf('n2', 'n3', 'n2'), [1, 0]);
  });

  it('lets only these shipped faults excuse lost state', () => {
    assert.deepEqual(
      shippedKinds.filter((kind) => storageEffectOf(kind, {}) === 'erases'),
      ['disk', 'damage', 'byzantine'],
    );
  });
});
