import assert from 'node:assert/strict';
import { stagger, timeLimit } from '#packages/core/generator/index';
import { scripted, scriptOf } from '#packages/core/generator/script';
import { simulate } from '#packages/core/generator/simulate';
import { emit, pending } from '#packages/core/generator/source';
import { withAimedRequests } from '#src/run/load/aimed-requests';

const nodeOf = (thread) => `n${1 + (thread % 3)}`;
const concurrency = 24;

const writes = Object({
  next(context) {
    const [thread, { timeNs }] = [context.someFree(), context];
    if (thread === undefined) return pending(writes);
    return emit({ kind: 'invoke', timeNs, thread, op: { f: 'write', key: 'k', value: 1 } }, writes);
  },
  update: () => writes,
});

/** Runs a write per second for 10 s. The first of `leadersAt` acknowledges every operation. */
function run(leadersAt: (ms: number) => string[], bursts = [3]) {
  let nowMs = 0;
  const aimed = withAimedRequests(stagger(1000, writes), {
    leaders: () => leadersAt(nowMs),
    nodeOf,
    bursts,
    read: (key) => ({ f: 'read', key, value: null }),
    pollNs: 100e6,
  });
  const clocked = (inner) => ({
    next(context) {
      nowMs = context.timeNs / 1e6;
      const next = inner.next(context);
      if (next.kind === 'done') return next;
      const then = clocked(next.then);
      return next.kind === 'op' ? emit(next.planned, then) : pending(then, next.untilNs);
    },
    update: (context, event, thread) =>
      clocked(inner.update(context, { ...event, node: leadersAt(nowMs)[0] }, thread)),
  });
  const answer = () => ({ afterNs: 5e6, completion: { type: 'ok' } });
  const { events, invocations } = simulate(
    timeLimit(10_000, clocked(aimed)),
    Object({ concurrency, answer }),
  );
  const sent = invocations.map(({ operation: { f, time }, thread }) => ({
    f,
    ms: time / 1e6,
    node: nodeOf(thread),
  }));
  return { sent, answer, history: events.map(({ operation }) => operation) };
}

const rivalry = (ms: number) => (ms < 4000 ? ['n1'] : ms < 8000 ? ['n2', 'n1'] : ['n2']);

describe('aimed requests', () => {
  it('add nothing while the leader stays', () => {
    const { sent } = run(() => ['n1']);
    assert.ok(sent.length > 5 && sent.every(({ f }) => f === 'write'));
  });

  it('give a new leader and the deposed one the next three operations each', () => {
    const soon = run(rivalry).sent.filter(({ f, ms }) => f === 'write' && ms >= 4000 && ms < 4101);
    assert.deepEqual(
      soon.slice(0, 6).map(({ node }) => node),
      ['n2', 'n2', 'n2', 'n1', 'n1', 'n1'],
    );
  });

  it('leave a client of the deposed leader for reads', () => {
    const soon = run(rivalry, [99]).sent.filter(({ ms }) => ms >= 4000 && ms < 4101);
    const writesAt = (at) => soon.filter(({ f, node }) => f === 'write' && node === at).length;
    assert.deepEqual([writesAt('n2'), writesAt('n1')], [8, 7]);
  });

  it('draw the size of each burst', () => {
    const { sent } = run((ms) => [nodeOf(Math.floor(ms / 500))], [1, 4]);
    const writes = sent.filter(({ f, ms }) => f === 'write' && ms >= 500);
    const sizes = [...Map.groupBy(writes, ({ ms }) => Math.floor(ms / 500)).values()];
    assert.deepEqual(new Set(sizes.slice(3).map(({ length }) => length)), new Set([1, 4]));
  });

  it('read at a rival after each update, while it claims to lead', () => {
    const { sent } = run(rivalry);
    const reads = sent.filter(({ f }) => f === 'read');
    const updates = sent.filter(({ f, ms }) => f === 'write' && ms >= 4000 && ms < 7995);
    assert.deepEqual(
      reads.map(({ node, ms }) => [node, Math.round(ms)]),
      updates.map(({ ms }) => ['n1', Math.round(ms + 5)]),
    );
  });

  it('read once at the previous writer, which need not claim to lead', () => {
    const { sent } = run((ms) => (ms < 4000 ? ['n1'] : ['n2']));
    assert.deepEqual(
      sent.filter(({ f }) => f === 'read').map(({ node }) => node),
      ['n1'],
    );
  });

  it('are repeated in the same order by the script of a repro', () => {
    const { history, answer } = run(rivalry);
    const script = scripted(scriptOf(history, concurrency));
    const again = simulate(script, Object({ concurrency, answer })).events;
    const order = (operations) => operations.map(({ type, f, process }) => [type, f, process]);
    assert.deepEqual(order(again.map(({ operation }) => operation)), order(history));
  });
});
