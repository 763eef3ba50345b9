import assert from 'node:assert/strict';
import type { Operation } from '#packages/core/history/operation';
import type { PlayedFault } from '#packages/core/metrics/connectivity';
import { standstills } from '#packages/core/metrics/standstills';

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];

const fault = (
  fromMs: number,
  untilMs: number,
  resolved: readonly string[],
  detail: unknown = { killed: resolved },
): PlayedFault => ({
  resolved,
  detail,
  startNs: fromMs * 1e6,
  endNs: untilMs * 1e6,
  outcome: { kind: 'installed' },
});

/** One request per node every 100 ms, which succeeds unless `isDown` is true. */
function requestsUntil(endMs: number, isDown: (node: string, ms: number) => boolean): Operation[] {
  const lines: Omit<Operation, 'index'>[] = [];
  for (let ms = 0; ms < endMs; ms += 100) {
    for (const [process, node] of nodes.entries()) {
      const common = { process, f: 'read', node } as const;
      lines.push({ ...common, time: ms * 1e6, type: 'invoke' });
      lines.push({ ...common, time: (ms + 50) * 1e6, type: isDown(node, ms) ? 'fail' : 'ok' });
    }
  }
  return lines.toSorted((a, b) => a.time - b.time).map((line, index) => ({ ...line, index }));
}

const options = { nodes, limitMs: 2000, endNs: 10_000e6, attemptMs: 100 };

describe('stalls of only the writes', () => {
  /** The clients of n1 and n2 write, and fail at these times. */
  function found(isDown: (ms: number) => boolean, faults: PlayedFault[] = [], failure = {}) {
    const history = requestsUntil(10_000, (node, ms) => node < 'n3' && isDown(ms)).map((op) =>
      Number(op.process) < 2 ? { ...op, f: 'write', ...(op.type === 'fail' && failure) } : op,
    );
    return standstills(history, faults, { ...options, separatesWrites: true });
  }
  const stalled = (ms: number): boolean => ms >= 4000 && ms < 7000;

  it('are found at any time of a fault, although reads are served', () => {
    assert.deepEqual(found(stalled, [fault(1000, 9000, ['n5'])], { error: 'full' }), [
      {
        core: nodes.slice(0, 4),
        fromNs: 4000e6,
        untilNs: 6950e6,
        asked: 60,
        error: 'full',
        only: 'writes',
      },
    ]);
  });

  it('need the whole limit, stable faults and a healthy quorum', () => {
    assert.deepEqual(
      found((ms) => stalled(ms) && ms !== 5500),
      [],
    );
    assert.deepEqual(found(stalled, [fault(5500, 9000, ['n5'])]), []);
    assert.deepEqual(found(stalled, [fault(1000, 9000, ['n3', 'n4', 'n5'])]), []);
    assert.deepEqual(found(stalled, [fault(1000, 9000, ['n1', 'n2'])]), []);
  });

  it('are not shown by rejections, or by redirects to a faulty node', () => {
    for (const failure of [{ error: 'precondition' }, { error: 'aborted: x' }, { node: 'n5' }]) {
      assert.deepEqual(found(stalled, [fault(1000, 9000, ['n5'])], failure), []);
    }
  });

  it('are not shown by two short outages without a request in between', () => {
    const history = requestsUntil(10_000, (_, ms) => stalled(ms))
      .map((op) => ({ ...op, f: 'write' }))
      .filter(({ time }) => time < 4500e6 || time >= 6500e6);
    assert.deepEqual(standstills(history, [], { ...options, separatesWrites: true }), []);
  });
});

describe('stall detection', () => {
  it('accepts steady progress, and stalls below the limit', () => {
    const faults = [fault(1000, 3000, ['n1'])];
    assert.deepEqual(
      standstills(
        requestsUntil(10_000, () => false),
        faults,
        options,
      ),
      [],
    );
    const short = requestsUntil(10_000, (_, ms) => ms >= 3000 && ms < 4800);
    assert.deepEqual(standstills(short, faults, options), []);
  });

  it('counts a failed precondition as progress, but not an error', () => {
    const failingWith = (error: string) =>
      requestsUntil(10_000, () => true).map((line) =>
        line.type === 'fail' ? { ...line, error } : line,
      );
    assert.deepEqual(
      standstills(failingWith('precondition: another value was there'), [], options),
      [],
    );
    assert.equal(standstills(failingWith('no-leader'), [], options).length, 1);
  });

  it('finds a healed cluster that never serves again', () => {
    const dead = requestsUntil(10_000, (_, ms) => ms >= 1000);
    const found = standstills(dead, [fault(1000, 3000, ['n1'])], options);
    assert.deepEqual(
      found.map(({ fromNs, core }) => [fromNs / 1e6, core.length]),
      [
        [1000, 4],
        [3000, 5],
      ],
    );
    assert.ok((found[0]?.asked ?? 0) > 10);
  });

  it('requires no progress under partial or one-way connectivity to the majority', () => {
    const dead = requestsUntil(10_000, (_, ms) => ms >= 1000);
    // n3 bridges two sides that cannot reach each other.
    const sides = ['n1', 'n2'].flatMap((a) => ['n4', 'n5'].map((b) => [a, b] as const));
    const cut = sides.flatMap(([a, b]) => [`${a}->${b}`, `${b}->${a}`]);
    const bridge = [fault(1000, 10_000, ['n3'], { cut })];
    assert.deepEqual(standstills(dead, bridge, options), []);
    const down = [...bridge, fault(900, 10_000, ['n4', 'n5'])];
    assert.deepEqual(standstills(dead, down, options)[0]?.core, ['n1', 'n2', 'n3']);
    const out = ['n4', 'n5'].flatMap((a) => ['n1', 'n2', 'n3'].map((b) => `${a}->${b}`));
    const both = [...out, ...out.map((link) => link.split('->').toReversed().join('->'))];
    assert.deepEqual(standstills(dead, [fault(1000, 10_000, ['n4'], { cut: out })], options), []);
    assert.equal(
      standstills(dead, [fault(1000, 10_000, ['n4'], { cut: both })], options).length,
      1,
    );
  });

  it('requires no progress under clock faults or slow links', () => {
    const dead = requestsUntil(10_000, (_, ms) => ms >= 1000);
    const found = (kind: string, detail?: object) =>
      standstills(dead, [{ ...fault(1000, 10_000, ['n5'], detail), kind }], options).length;
    assert.equal(found('kill'), 1);
    assert.equal(found('pause'), 1);
    assert.equal(found('clock'), 0);
    assert.equal(found('slow-link', { links: ['n5->n1'] }), 0);
  });

  it('needs fewestAttempts unserved requests', () => {
    const dead = requestsUntil(2000, () => true).filter(({ process }) => process === 0);
    const found = (fewestAttempts: number) =>
      standstills(dead, [], { ...options, endNs: 2000e6, fewestAttempts });
    assert.equal(found(10).length, 1);
    assert.deepEqual(found(11), []);
  });

  it('ignores a request invoked shortly before the end', () => {
    const line = (ms: number, type: 'invoke' | 'ok'): Operation => ({
      index: 0,
      time: ms * 1e6,
      type,
      process: 0,
      f: 'read',
      node: 'n1',
    });
    const until = { ...options, endNs: 2000e6 };
    assert.deepEqual(standstills([line(1900, 'invoke'), line(2100, 'ok')], [], until), []);
    assert.equal(standstills([line(900, 'invoke'), line(2100, 'ok')], [], until).length, 1);
    assert.equal(standstills([line(1450, 'invoke'), line(2100, 'ok')], [], until).length, 1);
    assert.deepEqual(
      standstills([line(1550, 'invoke'), line(2100, 'ok')], [], { ...until, attemptMs: 50 }),
      [],
    );
    const slow = { ...until, attemptMs: 750 };
    assert.deepEqual(standstills([line(900, 'invoke'), line(2100, 'ok')], [], slow), []);
  });

  it('needs enough failed attempts in the second half of the stable period', () => {
    const attemptsAt = (times: readonly number[]): Operation[] =>
      requestsUntil(10_000, () => true).filter(
        ({ process, time }) => process === 0 && times.includes(Math.floor(time / 100e6)),
      );
    const stable = { ...options, endNs: 2000e6 };
    assert.deepEqual(standstills(attemptsAt([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]), [], stable), []);
    assert.deepEqual(standstills(attemptsAt([0, 10, 12, 14, 16]), [], stable), []);
    assert.equal(standstills(attemptsAt([10, 12, 14, 16, 18]), [], stable)[0]?.asked, 5);
  });

  it('requires no progress without a quorum, or from nodes outside it', () => {
    const faults = [fault(1000, 9000, ['n1', 'n2', 'n3'])];
    assert.deepEqual(
      standstills(
        requestsUntil(9000, (_, ms) => ms >= 1000),
        faults,
        options,
      ),
      [],
    );
    const outside = [fault(1000, 9000, ['n1', 'n2'])];
    const served = requestsUntil(9000, (node, ms) => ms >= 1000 && node <= 'n2');
    assert.deepEqual(standstills(served, outside, options), []);
    const unserved = requestsUntil(9000, (node, ms) => ms >= 1000 && node > 'n2');
    assert.equal(standstills(unserved, outside, options).length, 1);
  });

  it("derives the quorum from a partition's links, not from its targets", () => {
    const others = nodes.slice(1);
    const cut = others.flatMap((node) => [`n1->${node}`, `${node}->n1`]);
    const faults = [fault(1000, 9000, others, { style: 'hold', cut })];
    const dead = requestsUntil(9000, (_, ms) => ms >= 1000);
    assert.deepEqual(standstills(dead, faults, options)[0]?.core, others);
    const ring = nodes.flatMap((a, i) => [
      `${a}->${nodes[(i + 2) % 5]}`,
      `${nodes[(i + 2) % 5]}->${a}`,
    ]);
    assert.deepEqual(standstills(dead, [fault(1000, 9000, nodes, { cut: ring })], options), []);
  });

  it('lets a skipped fault interrupt a stable period only if it had targets', () => {
    const dead = requestsUntil(4000, () => true);
    const stable = { ...options, endNs: 3500e6 };
    const skippedOn = (resolved: readonly string[]): PlayedFault => ({
      ...fault(1800, 1800, resolved),
      outcome: { kind: 'skipped' },
    });
    assert.equal(standstills(dead, [skippedOn([])], stable).length, 1);
    assert.deepEqual(standstills(dead, [skippedOn(['n1'])], stable), []);
  });

  it("scales the limit by the caller's factor for the quorum size", () => {
    const faults = [fault(1000, 9000, ['n1', 'n2'])];
    const dead = requestsUntil(9000, (_, ms) => ms >= 1000);
    const found = (factor: number) =>
      standstills(dead, faults, { ...options, patience: (size) => (size === 3 ? factor : 1) });
    assert.equal(found(1).length, 1);
    assert.deepEqual(
      found(3.5).map(({ fromNs, untilNs }) => (untilNs - fromNs) / 1e6),
      [7000],
    );
    assert.deepEqual(found(4.5), []);
  });

  it('requires no progress while faults keep changing, or without requests', () => {
    const faults = Array.from({ length: 9 }, (_, i) =>
      fault(1000 * i + 500, 1000 * i + 900, ['n1']),
    );
    const dead = requestsUntil(9000, () => true);
    assert.deepEqual(standstills(dead, faults, { ...options, endNs: 9000e6 }), []);
    assert.deepEqual(standstills([], [], options), []);
    assert.equal(standstills(dead, [], { ...options, endNs: 9000e6 }).length, 1);
  });
});
