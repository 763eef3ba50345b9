/** The log excerpt shown for a program that exited. The error is often not the last line. */

import assert from 'node:assert/strict';
import { crashExcerpt } from '#src/cluster/last-words';

const trace = (line: string) => Array.from({ length: 90 }, () => line);

describe('the log excerpt after an exit', () => {
  const errors: Readonly<Record<string, readonly [errorLines: readonly string[], after: string]>> =
    {
      'Node.js': [
        ['Error: listen EADDRINUSE: address already in use 127.0.0.1:1'],
        '    at a (b:1:2)',
      ],
      'a Node.js event': [
        ["Error: Cannot find module '/x.js'"],
        "Emitted 'error' event on Server at:",
      ],
      Java: [['Exception in thread "main" java.net.BindException: in use'], '\tat A.b(A.java:1)'],
      Go: [['panic: no disk'], 'main.run()'],
      Rust: [["thread 'main' panicked at src/main.rs:2:5:", 'no disk'], '  1: std::panicking'],
      Python: [['store.Gone: no disk'], 'bye'],
      'a log': [['FATAL:  could not create lock file'], 'LOG:  shut down'],
    };
  for (const [language, [errorLines, after]] of Object.entries(errors)) {
    it(`includes the error of ${language}, even if many lines follow`, () => {
      const before = ['Traceback (most recent call last):', '  File "a.py", line 1', '    run()'];
      const lines = [
        ...(language === 'Python' ? before : ['ready']),
        ...errorLines,
        ...trace(after),
      ];
      assert.deepEqual(crashExcerpt(lines), [...errorLines, '...', ...trace(after).slice(0, 6)]);
    });
  }

  it('is just the tail if that contains the error or there is none', () => {
    assert.deepEqual(crashExcerpt(['ready', 'Error: no disk', '    at a']), [
      'ready',
      'Error: no disk',
      '    at a',
    ]);
    assert.deepEqual(crashExcerpt(trace('ready')), trace('ready').slice(0, 6));
    assert.deepEqual(crashExcerpt([]), []);
    assert.equal(crashExcerpt(['x'.repeat(5000)])[0]?.length, 1000);
  });
});
