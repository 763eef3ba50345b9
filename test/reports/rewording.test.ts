/** Reports select evidence by fields. Only what earlier releases stored is read by its text. */

import assert from 'node:assert/strict';
import { anomalyOf } from '#checkers/invariants/explain';
import { attemptsOf } from '#packages/core/metrics/attempts';
import { foundLines } from '#reports/hunt/failure-lines';
import { eventsInHistory } from '#reports/run/history-events';
import { outagesIn } from '#reports/state/outages';
import { unsyncedAt } from '#reports/state/unsynced';
import { contradictionIn, operationOf } from '#reports/verdict/evidence';
import { sceneOf } from '#reports/verdict/scene';
import { stepsOf } from '#reports/verdict/steps';
import { failureOf } from '#src/batch/hunt/repro/save-failure';
import { migratedEvent } from '#src/run/folder/migrate/events';

/** Lines of `events.jsonl` as 0.10.0 wrote them, and the changes that they describe. */
const stored = [
  ['process', 'started', { kind: 'start' }],
  ['disk', 'write to a (1 024 bytes at offset 0)', { kind: 'write', path: 'a', bytes: 1024 }],
  ['disk', 'write to b (1 byte at offset 7)', { kind: 'write', path: 'b', bytes: 1 }],
  ['disk', 'rename of a to c', { kind: 'rename', path: 'a', to: 'c' }],
  ['disk', 'fdatasync of b', { kind: 'sync', path: 'b' }],
  ['disk', 'removal of b', { kind: 'removal', path: 'b' }],
  ['disk', 'creation of d', undefined],
  ['disk', 'write wal', { kind: 'wal-write' }],
  ['disk', 'fsync wal', { kind: 'wal-sync' }],
  ['process', 'paused', { kind: 'pause' }],
  ['process', 'resumed', { kind: 'resume' }],
  ['process', 'got SIGTERM', undefined],
  ['process', 'exited with code 0 after 3 ms', { kind: 'exit' }],
  ['process', 'killed after the grace period of 9 ms', { kind: 'kill' }],
  ['process', 'lost power (torn)', { kind: 'power-loss' }],
  ['disk', 'everything written had been synced', { kind: 'nothing-discarded' }],
  ['discarded', 'not synced and discarded: 1 write to c (5 bytes)', { kind: 'discard' }],
  ['stderr', 'killed', undefined],
];

const logged = stored.slice(0, -2).map(([kind, text], i) => ({
  timeMs: 100 + i,
  node: 'n1',
  kind,
  text,
  change: migratedEvent({ kind, text }).change,
}));

const remark = (ms, f, node, more) => ({ time: ms * 1e6, type: 'info', f, node, ...more });
const remarks = [
  remark(200, 'outage', 'n3', { value: 'isolated' }),
  remark(300, 'outage', 'n3', { value: 'reconnected' }),
  remark(400, 'outage', 'n4', { value: 'killed' }),
  remark(500, 'node-exit', 'n2', { error: 'it ended with exit code 1; boom' }),
].map((one, index) => ({ ...one, index, process: 'nemesis' }));

const call = (ms, f, value, result) => [
  { time: ms * 1e6, type: 'invoke', f, value },
  { time: (ms + 10) * 1e6, type: 'ok', f, value: result },
];
const history = [call(50, 'write', 1, 1), call(600, 'read', null, null), call(700, 'read', null, 2)]
  .flat()
  .map((one, index) => ({ ...one, index, process: 0, node: 'n2', key: 'k' }));

/** What the reports select, without the texts that they print. */
function selection(word) {
  const reworded = (one) => ({ ...one, text: word(one.text) });
  const events = [...logged, ...eventsInHistory(remarks, [])].map(reworded);
  const duplicate = { timeMs: 90, node: 'n1', kind: 'protocol', duplicateFrom: 'n3', text: 'id=k' };
  const operations = [...attemptsOf(history)].map((one, i) => reworded(operationOf(one, i === 1)));
  const leaderships = [{ node: 'n1', term: 1, startMs: 0, endMs: 900 }];
  const list = [duplicate, ...events];
  const facts = { faults: [], leaderships, events: { list }, endMs: 900 };
  const steps = (harm) => stepsOf(harm, facts).map(({ kind, timeMs }) => `${kind} ${timeMs}`);
  const { before, observed } = contradictionIn(operations);
  return {
    operations: [before.index, observed.index],
    scene: sceneOf(operations, {}, facts).circumstances,
    ofRead: steps({ kind: 'stale-read', before, observed }),
    ofCrash: steps({ kind: 'other', crash: { node: 'n2', timeMs: 500, lines: [1], message: 'x' } }),
    outages: outagesIn(events).map((one) => Object.values(one).join(' ')),
    unsynced: [102, 103, 104, 114].map((ms) => [...unsyncedAt(events, ms).keys()].join('')),
  };
}

describe('the selection of evidence', () => {
  it('is the same after every text of ours has been reworded', () => {
    const selected = selection((text) => text);
    const { scene, ...rest } = selected;
    assert.match(scene.join(), /n2.*follower|follower.*n2/);
    assert.deepEqual(rest, {
      operations: [0, 2],
      ofRead: [
        'operation 60',
        'protocol 90',
        'disk 115',
        'process 200',
        'process 500',
        'operation 610',
      ],
      ofCrash: ['process 400', 'log 500'],
      outages: [
        'n1 paused 109 110',
        'n1 down 112 Infinity',
        'n3 isolated 200 300 true',
        'n4 down 400 Infinity true',
        'n2 down 500 Infinity',
      ],
      unsynced: ['ab', 'bc', 'c', ''],
    });
    const reworded = (text) => text.replace(/[a-z]/g, (letter) => `${letter}o`).replace('→', '=');
    assert.deepEqual(selection(reworded), selected);
  });

  it('keeps the proof of a new violation, without its advice and its earliest context', () => {
    const events = [0, 9].map((s) => ({ node: 'n1', timeNs: s * 1e9, line: `vote ${s}` }));
    const kills = [1, 2, 3, 4].map((s) => ({
      kind: `kill${s}`,
      nodes: ['n1'],
      fromNs: s * 1e9,
      untilNs: 9e9,
    }));
    const conflict = { name: 'one-vote', explanation: 'n1 voted twice', events };
    const { brief } = anomalyOf(
      { ...conflict, causes: ['Check the mapping.'] },
      { context: [], disturbances: kills, originNs: 0 },
    );
    const failure = { by: 'invariant', name: 'one-vote', explanation: 'Reworded.', brief };
    const repro = { origin: { seed: 1 }, spec: { schedule: [] }, failure };
    assert.deepEqual(
      foundLines(failureOf(repro, { path: 'r' }))
        .slice(1)
        .map((line) => /voted twice|vote \d|kill\d/.exec(line)?.[0]),
      ['voted twice', 'vote 0', 'kill2', 'kill3', 'kill4', 'vote 9'],
    );
    assert.equal(
      anomalyOf(
        { ...conflict, causes: ['Check the mapping.'] },
        { context: [], disturbances: [], originNs: 0 },
      ).brief.length,
      3,
    );
  });

  it('reads the texts of a stored event only if it has no field', () => {
    assert.deepEqual(
      stored.map(([kind, text]) => migratedEvent({ kind, text }).change),
      stored.map(([, , change]) => change),
    );
    const change = { kind: 'pause' };
    assert.equal(
      migratedEvent({ kind: 'process', text: 'started to wait', change }).change,
      change,
    );
  });
});
