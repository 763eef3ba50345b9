/**
 * The logs in `fixtures/crashes` are the output of programs on Rust 1.95, Python 3.11 and Java 17.
 */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { logPattern } from '#checkers/log-pattern';
import { headlineText } from '#reports/verdict/headline';
import { stepsOf } from '#reports/verdict/steps';
import { verdictOf } from '#reports/verdict/verdict';
import { crashesIn, crashIn } from '#src/run/analyze/crash';
import { logsInMemory } from '#src/run/folder/node-logs';

const fixture = (name) =>
  readFileSync(new URL(`fixtures/crashes/${name}.txt`, import.meta.url), 'utf8');

/** n2 exits, and therefore serves no client afterwards. */
async function explained(log) {
  const history = [
    {
      index: 0,
      time: 1e9,
      type: 'info',
      process: 'nemesis',
      f: 'node-exit',
      node: 'n2',
      error: 'it ended with exit code 1',
    },
  ];
  const logs = logsInMemory(new Map([['n2', log]]));
  const checkers = {
    'log-pattern': await logPattern().check({ history, logs, timeLimitMs: 60_000 }),
  };
  const harm = { kind: 'other', crash: await crashIn({ history, logs }, { checkers }) };
  const results = {
    valid: false,
    exitCode: 3,
    reasons: [],
    faults: [],
    checkers,
    evidence: { harm },
  };
  return { harm, headline: headlineText(verdictOf(results)) };
}

describe('the headline of a crash', () => {
  for (const [name, expected] of Object.entries({
    'rust-assert':
      'Node failure: n2 logged “assertion `left == right` failed: client request from other node, left: None, right: Some(2) (a.rs:2)”',
    'rust-thread': 'Node failure: n2 logged “called `Option::unwrap()` on a `None` value (a.rs:3)”',
    'python-assert': 'Node failure: n2 logged “AssertionError (c.py:6)”',
    'python-chained': 'Node crash: n2 exited with “RuntimeError: log has a gap at 7 (b.py:4)”',
    'java-bare': 'Node failure: n2 logged “java.lang.StackOverflowError (A.java:1)”',
    'java-cause':
      'Node failure: n2 logged “java.lang.IllegalStateException: cannot apply entry 7 (A.java:1), caused by java.lang.IndexOutOfBoundsException: Index 7 out of bounds for length 0”',
  })) {
    it(`quotes ${name} at the end of a long log`, async () => {
      assert.equal((await explained('served\n'.repeat(5000) + fixture(name))).headline, expected);
    });
  }

  it('does not blame an exception that the node survived', async () => {
    const { headline } = await explained(fixture('python-chained') + 'served\n'.repeat(20));
    assert.equal(headline, 'Node crash: n2 exited: it ended with exit code 1');
  });

  it('covers the whole chain of Python tracebacks', async () => {
    assert.equal((await explained(fixture('python-chained'))).harm.crash.lines[0], 1);
  });

  it('has evidence without stack frames', async () => {
    const log = fixture('rust-assert');
    const { harm } = await explained(log);
    const list = log.split('\n').map((text, i) => ({
      kind: 'log',
      node: 'n2',
      timeMs: 999,
      line: i + 1,
      text,
      isNotable: true,
    }));
    const steps = stepsOf(harm, { faults: [], leaderships: [], events: { list }, endMs: 2000 });
    assert.deepEqual(
      steps.map(({ line }) => line),
      [1, 3],
    );
  });
});

describe('an exit at a poisoned lock', () => {
  it('belongs to the panic that poisoned it', async () => {
    const poisoned = 'called `Result::unwrap()` on an `Err` value: PoisonError { .. }';
    const log = `${fixture('rust-thread')}thread 'main' panicked at b.rs:9:1:\n${poisoned}\n`;
    const exit = { index: 0, time: 0, type: 'info', process: 'nemesis', f: 'node-exit' };
    const history = [{ ...exit, node: 'n1', error: `it ended with exit code 101; ${poisoned}` }];
    const logs = logsInMemory(new Map([['n1', log]]));
    const checked = await logPattern().check({ history, logs, timeLimitMs: 60_000 });
    const crashes = await crashesIn({ history, logs }, { checkers: { 'log-pattern': checked } });
    assert.deepEqual(
      crashes.map(({ signature }) => signature),
      ['crash: called `Option::unwrap()` on a `None` value (a.rs:3)'],
    );
  });
});

describe('the signature of a crash in Node', () => {
  const source = 'errorOf (file:///d/src/sim/runtime/kernel/system-error.ts:9:17)';
  const packed = 'errorOf (file:///d/dist/shared/chunk-AB12CD34.js:700:17)';
  for (const [title, frames, place] of [
    ["omits the simulator's sources", [source, 'load (/app/log.ts:61:3)'], 'log.ts:61'],
    ['omits its bundle', [packed, '/app/log.js:61:3'], 'log.js:61'],
    ['has no place without a frame of the program', [source], undefined],
    ['names an ES module on real Node', ['load (file:///app/log.mjs:61:3)'], 'log.mjs:61'],
  ] as const) {
    it(title, async () => {
      const log = `${['Error: no log', ...frames].join('\n    at ')}\n`;
      const exit = { index: 0, time: 0, type: 'info', process: 'nemesis', f: 'node-exit' };
      const history = [{ ...exit, node: 'n1', error: 'Error: no log' }];
      const logs = logsInMemory(new Map([['n1', log]]));
      const [{ signature }] = await crashesIn({ history, logs }, { checkers: {} });
      assert.equal(signature, `crash: Error: no log${place ? ` (${place})` : ''}`);
    });
  }
});
