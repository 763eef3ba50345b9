import assert from 'node:assert/strict';
import { Preamble } from '#src/adapter/stepped/preamble';
import { UnshimmedProcess } from '#src/adapter/stepped/unshimmed';

describe('stdout before the first response of a stepped program', () => {
  const effect = '{"type":"log","node":"n1","text":"a"}';
  const logs = '[INFO] up\n[{1 2}]\n{"level":"info"}\npeers: []\n\n';
  for (const [stdout, printed, returned] of [
    [`${logs}[${effect}]\n`, logs, `[${effect}]\n`],
    ['up\r\n[]\r\nlate\n', 'up\r\n', '[]\r\nlate\n'],
    ['loading...\t\t\t[]\n', 'loading...\n', '[]\n'],
    ['\t\t\t[]\n', '', '[]\n'],
    [`${effect}\n`, '', `${effect}\n`],
    ['null\n', '', 'null\n'],
  ])
    it(`is separated from it in ${JSON.stringify(stdout)}, in any chunks`, () => {
      for (const chunks of [[stdout], stdout.split('')]) {
        const lines = [];
        const preamble = new Preamble((text) => lines.push(text));
        assert.equal(chunks.map((one) => preamble.strip(one)).join(''), returned);
        assert.equal(lines.join(''), printed);
      }
    });

  it('does not end a synchronous exchange', () => {
    const program = new UnshimmedProcess(['sh', '-c', 'echo up; exec cat'], '.', {});
    const response = program.exchange('[]\n');
    program.close();
    assert.deepEqual(response, { stdout: '[]\n', stderr: 'up\n' });
  });
});
