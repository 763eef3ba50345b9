/** The evidence names what a node received and logged before it failed. */

import assert from 'node:assert/strict';
import { messageReader } from '#reports/trace/message-events';
import { briefEvidence } from '#reports/verdict/brief';
import { stepsOf } from '#reports/verdict/steps';
import { withBackgroundFaults } from '#src/run/analyze/background-faults';
import { outliersIn } from '#src/run/analyze/liveness';

const sent = (timeMs, endMs, text, node = 'n1', to = 'n2') => ({
  kind: 'message',
  timeMs,
  endMs,
  node,
  to,
  text,
  label: text.split(' ')[0],
});
const logged = (timeMs, text, more = {}) => ({ kind: 'log', timeMs, node: 'n2', text, ...more });
const state = (timeMs, change) => ({ timeMs, node: 'n2', ...change });
const crashOf = (message, more = {}) => ({ crash: { node: 'n2', message, timeMs: 90, ...more } });

/** As a hunt prints it, without the times. */
function shown(own, list, changes = [], probes = []): string[] {
  const harm = { kind: 'other', betweenMs: [90, 90], ...own };
  const events = { list, states: { changes } };
  const steps = stepsOf(harm, {
    faults: [],
    leaderships: [],
    events,
    endMs: 100,
    outliers: outliersIn({ probes }),
  });
  const results = { evidence: { harm, steps }, failure: { explanation: '' } };
  return briefEvidence({ results, anomalies: [] }).flatMap((line) => line.slice(11) || []);
}

describe('the lead-up to a failure', () => {
  it('has the last delivered message and the last lines before a crash', () => {
    const list = [
      sent(1, 80, 'Append prev=1'),
      sent(10, 11, 'Append prev=7'),
      sent(12, 13, 'Appended', 'n2', 'n1'),
      logged(20, 'compacted to 5'),
      sent(82, undefined, 'Append lost'),
      sent(83, 95, 'Append late'),
      logged(85, 'reading 1'),
      logged(90.5, 'reading 2'),
      logged(90.5, 'panic: no entry'),
      logged(90.5, 'goroutine 1 [running]:'),
    ];
    assert.deepEqual(shown(crashOf('panic: no entry at main.get (log.go:9)'), list), [
      'n1 sent to n2 (received at 0.080 s, its last message before the crash): “Append prev=1”',
      'n2 logged: compacted to 5',
      'n2 logged: reading 2',
    ]);
  });

  it("omits an earlier process, and the start of the crash's own report", () => {
    const list = [
      sent(1, 2, 'Append prev=1'),
      logged(3, 'serving'),
      logged(50, 'started', { kind: 'process', change: { kind: 'start' } }),
      ...['replaying', '/kv/wal.js:3', 'throw bad;', 'Error: bad'].map((text, i) =>
        logged(85 + i, text, { line: i + 2 }),
      ),
    ];
    assert.deepEqual(shown(crashOf('Error: bad', { lines: [5, 5] }), list), [
      'n2 logged: replaying',
    ]);
  });

  const views = { n1: ['n1', 'n2'], n2: ['n1'], n3: ['n2', 'n1'] };
  const members = [{ kind: 'members', views }];
  const rollback = [state(30, { applied: 17 }), state(60, { snapshot: 6 })];
  const rolledBack = 'n2 installed a snapshot of index 6, although it had reached index 17.';

  it('has the outdated snapshot of the replica that differs', () => {
    const list = [sent(5, 50, 'Snapshot index=6'), sent(51, 52, 'Snapshot index=60')];
    assert.deepEqual(shown({}, [...list, logged(61, 'members n1')], rollback, members), [
      'n1 sent to n2 (received at 0.050 s): “Snapshot index=6”',
      rolledBack,
      'n2 logged: members n1',
    ]);
  });

  it('does not blame a snapshot after a restart, of another group, or of another node', () => {
    for (const changes of [
      rollback.toSpliced(1, 0, state(40, { isStart: true })),
      rollback.with(0, state(30, { applied: 17, group: 'b' })),
      rollback.map((one) => ({ ...one, node: 'n1' })),
    ])
      assert.deepEqual(shown({}, [], changes, members), []);
  });

  it('names late duplicates only if one was delivered', () => {
    const text = '{"type":"Snapshot","index":6}';
    const list = messageReader()({ kind: 'duplicate', timeNs: 50e6, node: 'n1', to: 'n2', text });
    assert.deepEqual(shown(crashOf('panic'), list, rollback), [
      'n2 received a late duplicate from n1: “Snapshot index=6”',
      rolledBack,
    ]);
    const sim = { stepLoop: {}, network: { lateDuplicates: 1, stragglerMs: { mean: 1 } } };
    assert.deepEqual(
      [list, []].map((events) => withBackgroundFaults([], { sim }, { list: events }).length),
      [1, 0],
    );
  });

  it('has the late duplicates that may have affected a wrong response', () => {
    const observed = {
      node: 'n2',
      text: 'read k1 → 0',
      subject: 'k1',
      outcome: 'ok',
      startMs: 80,
      endMs: 90,
    };
    const again = (ms, key) =>
      messageReader()({
        kind: 'duplicate',
        timeNs: ms * 1e6,
        node: 'n1',
        to: 'n2',
        text: JSON.stringify({ type: 'Put', key }),
      });
    const counts = [again(85, 'k2'), again(5, 'k1'), again(5, 'k10'), again(95, 'k1')].map(
      (list) => shown({ observed }, list).filter((line) => line.includes('duplicate')).length,
    );
    assert.deepEqual(counts, [1, 1, 0, 0]);
  });

  it('has the last progress of a replica that lags', () => {
    const probes = [{ kind: 'applied', node: 'n2', index: 17, goal: 20 }];
    assert.deepEqual(shown({}, [], rollback.slice(0, 1), probes), [
      'n2 applied index 17, and applied nothing in the next 60 ms.',
    ]);
  });

  it('has the input of the step that violated an invariant', () => {
    const witness = logged(90, 'logged “term 3”', { kind: 'protocol', isWitness: true });
    assert.match(
      shown({}, [sent(5, 89, 'Heartbeat term=3'), witness])[0],
      /violation\): “Heartbeat/,
    );
  });
});
