/** From log lines to what each declared invariant observed. */

import assert from 'node:assert/strict';
import { checkEvents } from '#checkers/invariants/check-events';
import type { LogEvent } from '#checkers/invariants/log-event';
import { logMonitor } from '#checkers/invariants/log-monitor';
import {
  customKinds,
  type Events,
  eventKinds,
  type PresetName,
} from '#src/system-kind/events/events';
import { patternsOf } from '#src/system-kind/events/patterns';
import { EventRecorder } from '#src/system-kind/events/recorder';
import { eventProblems } from '#src/system-kind/events/schema';

/** Each further argument is the log of one node. A line may end with `@FILE`. */
function check(declared: Events | PresetName, ...logs: readonly string[][]) {
  assert.deepEqual(eventProblems(declared), []);
  const events: LogEvent[] = [];
  const recorder = new EventRecorder({
    patterns: patternsOf(declared),
    openTrace: (node, incarnation) => ({
      event(fields) {
        events.push({ node, incarnation, seq: events.length, timeNs: events.length, ...fields });
      },
      close: () => undefined,
    }),
  });
  for (const [i, lines] of logs.entries()) {
    recorder.started(`n${i + 1}`);
    for (const [line = '', source = 'stdout'] of lines.map((one) => one.split('@')))
      recorder.line(`n${i + 1}`, line, { source });
  }
  const result = checkEvents(
    events,
    logMonitor([], 0, () => 'none'),
    Infinity,
  );
  const misses = Object.entries(result.observations ?? {}).flatMap(([name, one]) =>
    one.kind === 'missed' && !one.isOptional ? `${name}: ${one.cause}` : [],
  );
  const { anomalies = [] } = result;
  const violated = anomalies.map(({ name }) => name);
  return { result, misses, violated, explanation: anomalies[0]?.explanation ?? '' };
}

const apply = eventKinds.apply.example;
const applied = (...indexes: number[]) => indexes.map((index) => `applied ${index} x`);
const promises = (...ballots: string[]) =>
  check(
    { promise: 'promised (?<ballot>.+)' },
    ballots.map((ballot) => `promised ${ballot}`),
  );

describe('observations of declared invariants', () => {
  it('reports every invariant whose pattern matches nothing, unless it is optional', () => {
    const events: Events = {
      ...Object.fromEntries(Object.entries(eventKinds).map(([key, { example }]) => [key, example])),
      unique: { entry: customKinds.unique.example },
      monotonic: { epoch: customKinds.monotonic.example },
    };
    assert.deepEqual(check(events, ['other'], []).misses, [
      'I1 election-safety: no line matched events.leader',
      'I26 promise-respected: no line matched events.vote or events.accept',
      'I8 monotone-term: no line matched events.vote or events.promise',
      'I5 state-machine-safety: no line matched events.apply',
      'I27 one-command-per-ballot: no line matched events.accept',
      'I24 slot-agreement: no line matched events.decide',
      'entry: no line matched events.unique.entry',
      'epoch: no line matched events.monotonic.epoch',
    ]);
    assert.deepEqual(check({ apply, optional: ['apply'] }, [], []).misses, []);
    assert.match(
      eventProblems({ apply, optional: ['aply'] }).join(),
      /optional\[0\].*allowed: apply/,
    );
  });

  it('reports the unmatched patterns of a preset, and lines without a term', () => {
    const { result, misses } = check('etcd', ['1 became follower at term 2'], []);
    assert.deepEqual(result['unmatched'], ['leader', 'candidate', 'vote', 'snapshot']);
    assert.deepEqual(misses, ['I1 election-safety: no line matched events.leader']);
    const elected = check('etcd', ['became leader at term 2'], ['became leader at term 3']);
    assert.match(elected.misses.join(), /no line matched events.vote/);
    assert.match(check('hashicorp-raft', ['election won: tally=2']).misses.join(), /lack a value/);
  });

  it('counts compared values, and needs some of replicas', () => {
    const { observations } = check({ apply }, applied(1, 2, 3), applied(1, 2)).result;
    assert.deepEqual(observations?.['I5 state-machine-safety'], {
      kind: 'observed',
      counts: { 'lines checked': 5, 'values compared': 2 },
    });
    assert.match(check({ apply }, applied(1, 2), []).misses.join(), /no index twice/);
    assert.deepEqual(check({ apply }, applied(1, 2)).misses, []);
  });

  it('orders ballots by their leading integers, or reports them as unordered', () => {
    const { violated, explanation } = promises('(10, node-a)', '(9, node-b)');
    assert.deepEqual(violated, ['I8 monotone-term']);
    assert.match(explanation, /several consensus groups/);
    assert.match(promises('1.25', '1.5').explanation, /fractions or begin with a node ID/);
    assert.deepEqual(promises('(3, 12a1)', '(3, 1a10)').violated, []);
    assert.match(promises('bob:10', 'alice:9').misses.join(), /"alice:9" cannot be ordered/);
    assert.match(promises('beta', 'alpha').misses.join(), /"beta" contains no integer/);
    assert.deepEqual(promises('None', 'Some(1)', 'Some(2)').misses, []);
  });

  it('drops a spliced line only if its late line break follows', () => {
    const lines = [...applied(1), 'applied 2 xGET /key'];
    assert.deepEqual(check({ apply }, [...lines, ''], applied(1, 2)).violated, []);
    assert.equal(check({ apply }, lines, applied(1, 2)).violated.length, 1);
    assert.equal(check({ apply }, [...lines, '', 'applied 3 y'], applied(3)).violated.length, 1);
  });

  it('compares no order between the copies of a line in two streams', () => {
    const events = { apply, monotonic: { index: 'applied (?<value>\\d+)' } };
    const inFile = (...indexes: number[]) => applied(...indexes).map((line) => `${line}@app.log`);
    assert.deepEqual(check(events, [...applied(1, 2), ...inFile(1, 2)]).violated, []);
    assert.equal(check(events, inFile(2, 1)).violated.length, 2);
  });

  it('requires a process to apply indexes in order', () => {
    assert.deepEqual(check({ apply }, applied(1, 3, 2, 2)).violated, ['I7 monotone-commit']);
    assert.deepEqual(check({ apply }, applied(1, 3, 3, 9)).violated, []);
    const unordered = { apply: { pattern: apply, ordered: false } };
    assert.deepEqual(check(unordered, applied(1, 3, 2, 2)).violated, []);
    const rolledBack = [...applied(3), 'restored', ...applied(2)];
    assert.deepEqual(check({ apply, snapshot: 'restored' }, rolledBack).violated, []);
    const diverged = check({ apply }, [...applied(3, 2), 'applied 3 y']);
    assert.deepEqual(diverged.violated, ['I5 state-machine-safety']);
  });

  it('names an empty entry on which two nodes disagree', () => {
    const quoted = { apply: 'applied (?<index>\\d+) "(?<value>.*)"' };
    const { explanation } = check(quoted, ['applied 1 "x"'], ['applied 1 ""']);
    assert.match(explanation, /n1 applied x at index 1, and n2 applied an empty value/);
  });

  it('allows one vote and one leader per term only in the standard mode of openraft', () => {
    const votes = (...all: string[]) => all.map((to) => `vote is changing from <T0-N0:-> to ${to}`);
    for (const [logs, expected] of [
      [[votes('<T2-N1:->', '<T2-N3:->')], ['I26 promise-respected']],
      [[votes('T2-N1:committed'), votes('T2-N3:committed')], ['one-leader-per-term']],
      [[votes('<T2-N3:->', '<T2-N1:Q>'), votes('<T2-N1:->', '<T2-N1:Q>')], []],
    ] as const) {
      assert.deepEqual(check('openraft-standard', ...logs).violated, expected);
      assert.deepEqual(check('openraft', ...logs).violated, []);
    }
  });
});
