import assert from 'node:assert/strict';
import { execaNode } from 'execa';
import { example } from './support.ts';

describe('the example of a counter', () => {
  it('leaves an add indeterminate if its compare-and-set times out', async () => {
    const child = execaNode(example('counter'), { nodeOptions: [], ipc: false });
    const send = (src, body) => child.stdin.write(`${JSON.stringify({ src, body })}\n`);
    send('c1', { type: 'add', delta: 1, msg_id: 1 });
    let swaps = 0;
    let response = {};
    for await (const line of child) {
      const { dest, body } = JSON.parse(line);
      if (dest === 'c1') {
        response = body;
        child.stdin.end();
      } else if (body.type !== 'cas' || ++swaps > 1) {
        send(dest, { type: `${body.type}_ok`, value: 0, in_reply_to: body.msg_id });
      }
    }
    assert.deepEqual([swaps, response.type, response.code], [1, 'error', 0]);
  });
});
