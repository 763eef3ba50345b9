import assert from 'node:assert/strict';
import { fieldsAt } from '#reports/source/fields';
import { recordingOf } from '#reports/source/recording';
import { readSource } from '#src/batch/hunt/repro/read-source';

const step = (timeMs, changes, stack = [], isStart = timeMs === 0) => ({
  node: 'n1',
  timeMs,
  isStart,
  records: [{ changes, stack }],
});
const code = () => `${'x'.repeat(300)}\r\n`.repeat(10_000);

describe('the source in a report', () => {
  it('has excerpts, under names that do not depend on the folder', () => {
    const [one, other] = ['/home/a', '/ci/b/c'].map((root) => {
      const names = ['lib/node.py', 'glue/node.py', 'lib/log.py', 'node.py'];
      const stack = names.map((name) => ({ file: `${root}/${name}`, line: 20 }));
      return recordingOf([{ timeMs: 0, stack }], [step(0, {}, stack)], code);
    });
    assert.deepEqual(one, other);
    assert.deepEqual(
      one.files.map(({ name }) => name),
      ['lib/node.py', 'glue/node.py', 'log.py', 'node.py'],
    );
    assert.deepEqual(Object.values(one.files[0].lines), Array(17).fill(`${'x'.repeat(200)}…`));
  });

  it('cuts a long trace around the failure, and keeps the earlier state', () => {
    const at = (line) => [{ file: '/a.go', line }];
    const all = Array.from({ length: 22_000 }, (_, i) =>
      step(i, i ? { term: `${i}` } : { id: '1' }, at(100 + (i % 9000))),
    );
    const { steps, files, fromMs, toMs } = recordingOf(
      [{ timeMs: 21_000, stack: at(1) }],
      all,
      code,
    );
    assert.deepEqual([fromMs, toMs, Object.keys(files[0].lines).length], [1200, 21_201, 5000]);
    assert.ok(1 in files[0].lines);
    const { values, before } = fieldsAt(steps, 1201);
    assert.deepEqual([...values.values(), before.get('term')], ['1', '1201', '1200']);
  });

  it('forgets removed fields, and those of an earlier incarnation', () => {
    const steps = [
      step(0, { a: '1', b: '2' }),
      step(1, { a: null }),
      step(2, { c: '3' }, [], true),
    ];
    const names = [-1, 0, 1, 2].map((atMs) => [...fieldsAt(steps, atMs).values.keys()].join());
    assert.deepEqual(names, ['', 'a,b', 'b', 'c']);
  });

  it('comes only from source files', () => {
    const read = ['bin/dissent.js', 'package.json', 'missing.go'].filter((file) =>
      readSource(file),
    );
    assert.deepEqual(read, ['bin/dissent.js']);
  });
});
