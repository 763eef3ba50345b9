/** The operator retries an administrative request until a node confirms it. */

import assert from 'node:assert/strict';
import { DamagedNodes } from '#nemesis/world/damaged-nodes';
import { MembersInForce } from '#nemesis/world/members-in-force';
import type { AdminRequest } from '#packages/core/kv/command';
import { createOperator } from '#src/builtin/cluster/operator';

describe('an operator', () => {
  it('transfers leadership to any node if the intended one leaves the configuration', async () => {
    const members = new MembersInForce(['n1', 'n2', 'n3']);
    const requests: AdminRequest[] = [];
    const operator = createOperator({
      members,
      damaged: new DamagedNodes(members),
      time: { nowMs: () => requests.length, sleep: () => Promise.resolve() },
      startSpare: () => assert.fail('unexpected join'),
      ask: async (_node, body) => {
        requests.push(body);
        if (requests.length > 1)
          return { kind: 'answered', response: { kind: 'ok', result: null } };
        members.confirm(['n1', 'n3']);
        return { kind: 'answered', response: { kind: 'error', code: 'bad-command' } };
      },
      reconfigure: () => assert.fail('unexpected upgrade'),
      leaders: async () => ['n1'],
    });
    assert.deepEqual(await operator.handOver('n2'), { kind: 'confirmed' });
    assert.deepEqual(requests, [
      { kind: 'transfer-leadership', to: 'n2' },
      { kind: 'transfer-leadership' },
    ]);
  });
});
