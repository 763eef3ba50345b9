import assert from 'node:assert/strict';
import { EventCollector, lineDelay, reachedEvents } from '#src/batch/hunt/repro/shared-events';
import { templateOf } from '#src/run/triggers/log-template';

const line = (text: string) => `the log line "${text}"`;
const call = (text: string) => `the disk call "${text}"`;
const [write, rename] = [call('write wal'), call('rename snapshot')];
const [compacted, evicted] = [line('compacted the log'), line('evicted # keys from the cache')];

const runOf = (firstMs: Record<string, number>, lineDelays = 1) => ({
  lineDelays,
  occurrences: new Map(
    Object.entries(firstMs).map(([one, ms]) => [one, { firstMs: ms, count: 3 }]),
  ),
});

describe('the events that failing runs share', () => {
  const routine = { [write]: 1, [rename]: 500, [compacted]: 510, [evicted]: 900 };
  const [warning, effect] = [{ [line('WARN slow')]: 1200 }, { [line('starting empty')]: 2000 }];
  const incidental = line('loaded # keys from the cache');
  const collector = new EventCollector();
  collector.add(runOf({ ...routine, ...warning, ...effect, [incidental]: 5 }), 1500);
  collector.addFailed(
    runOf({ ...routine, ...warning, ...effect, [incidental]: 5, [evicted]: 520 }),
  );
  collector.addFailed(runOf({ ...routine, ...warning, ...effect }));
  const { shared } = collector;

  it("are grouped in steps, without warnings and the bug's effects", () => {
    assert.deepEqual(shared.steps, [[write], [rename, compacted], [evicted], [lineDelay]]);
    assert.deepEqual(new EventCollector(shared).shared, shared);
  });

  const edits: [string, string[], string[], string[]][] = [
    ['a higher threshold', [rename, compacted], [line('debug: here')], [rename, compacted]],
    ['a larger cache, beside a similar line', [evicted], [incidental], [evicted]],
    ['no debug information', [lineDelay], [], [lineDelay]],
    ['a silent compaction', [compacted], [], []],
    ['a reworded line', [evicted], [line('cache: evicting # keys')], []],
    ['another file', [write], [call('write tmp')], []],
  ];
  for (const [edit, removed, added, missing] of edits) {
    it(`are ${missing.length > 0 ? 'missed' : 'reached'} with ${edit}`, () => {
      const names = [...Object.keys(routine), ...added].filter((one) => !removed.includes(one));
      const run = runOf(
        Object.fromEntries(names.map((one) => [one, 1])),
        Number(!removed.includes(lineDelay)),
      );
      const reached = reachedEvents(shared, run);
      assert.deepEqual(
        shared.steps.flat().filter((one) => !reached.includes(one)),
        missing,
      );
    });
  }
});

describe("a log line that quotes a client's command", () => {
  /** Whether a run with only the second line reaches the first, if calibration saw both. */
  function standsIn(needed: string, other: string): boolean {
    const [first = '', second = ''] = [needed, other].map((one) =>
      line(templateOf(one)?.text ?? ''),
    );
    const collector = new EventCollector();
    collector.add(runOf({ [first]: 1, [second]: 900 }, 0), Infinity);
    collector.addFailed(runOf({ [first]: 1 }, 0));
    assert.equal(collector.shared.steps.length, 1);
    return reachedEvents(collector.shared, runOf({ [second]: 1 }, 0)).length > 0;
  }

  const prepare = (f: string, value: string) =>
    `Sending Prepare(4, ${JSON.stringify(JSON.stringify({ id: 7, f, key: '9', value }))})`;

  it('is the same event for every operation', () => {
    assert.ok(standsIn(prepare('read', ''), prepare('write', '3')));
    assert.ok(standsIn('proposing read/7.31/k0', 'proposing cas/7.32/k0/1/2'));
    assert.ok(standsIn("got {'op': 'GET'} from n1", "got {'op': 'PUT', 'value': 1} from n2"));
  });

  it('is the same event wherever its template is cut', () => {
    for (let length = 0; length < 100; length += 1) {
      const padded = (text: string) => `${'x'.repeat(length)} ${text}`;
      assert.ok(standsIn(padded(prepare('read', '')), padded(prepare('write', '3'))), `${length}`);
    }
  });

  it('differs from a line of other code', () => {
    const read = prepare('read', '');
    assert.ok(!standsIn(read, read.replace('Prepare', 'Propose')));
    assert.ok(!standsIn('read the snapshot', 'write the snapshot'));
    assert.ok(!standsIn('served {"f":"read"} by lease', 'served {"f":"read"} by quorum'));
    assert.ok(!standsIn('served read/7.31/k0 by lease', 'served read/7.31/k0 by quorum'));
    assert.ok(!standsIn('{"f":"read","msg":"by lease"}', '{"f":"read","msg":"by quorum"}'));
    assert.ok(!standsIn('sent {"type":"snapshot"}', 'sent {"type":"append"}'));
  });
});
