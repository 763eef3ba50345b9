import assert from 'node:assert/strict';
import { OrdinaryProcess } from '#src/adapter/stepped/loop/process';
import { outputMark } from '#src/adapter/stepped/output-marks';
import { ProgramPipes } from '#src/adapter/stepped/program';

/** What is logged of one step, in which these nodes have inputs. */
function logged(nodes: string[], printed: string, effects: object[] = []): string[] {
  const lines: string[] = [];
  const output = { append() {}, log: ({ node, text }) => lines.push(`${node}: ${text}`) };
  const end = new ProgramPipes(
    Object({ nodes, output, schedule() {}, onError: assert.fail }),
    () => undefined,
  );
  for (const node of nodes) {
    end.exchange.attach(node, { receive() {}, wake() {} });
    end.exchange.submit({ type: 'tick', node, now: 0 });
  }
  end.exchange.flush();
  for (const character of printed) end.print(character);
  end.read(`${JSON.stringify(effects)}\n`);
  return lines;
}

describe("a stepped program's stderr", () => {
  it('belongs to the only node of its step, or to the one that a mark names', () => {
    assert.deepEqual(logged(['n2'], 'a'), ['n2: a']);
    assert.deepEqual(logged(['n1', 'n2'], `a${outputMark('n2')}b${outputMark('n9')}c`), [
      'undefined: a',
      'n2: b',
      'undefined: c',
    ]);
  });

  it('omits the destructors of a crashed node, and the copy of a panic', () => {
    const printed = `${outputMark('a crashed node')}a${outputMark('any node')}b\nboom\n`;
    assert.deepEqual(logged(['n1'], printed, [{ type: 'panic', node: 'n1', text: 'boom' }]), [
      'n1: b\n',
    ]);
  });

  it('is complete when the response of its step arrives', async () => {
    const words = ['sh', '-c', 'while read n; do printf "%$n"s x >&2; echo []; done'];
    const child = new OrdinaryProcess({ cwd: '.', words }, undefined);
    try {
      for (const length of [300_000, 65_536, ...Array<number>(200).fill(3)]) {
        let printed = '';
        const atResponse = await new Promise((resolve, reject) => {
          child.listen({
            print: (text) => (printed += text),
            read: () => resolve(printed.length),
            assert: reject,
            ended: reject,
            timedOut: reject,
          });
          child.write(`${length}\n`);
        });
        assert.equal(atResponse, length);
      }
    } finally {
      child.close();
    }
  });
});
