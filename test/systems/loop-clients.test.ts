import assert from 'node:assert/strict';
import { refusedByNode } from '#src/adapter/stepped/commands';
import { LoopClients } from '#src/adapter/stepped/loop/clients';
import { refused } from '#src/adapter/system';

/** n1 leads. */
const clientsOf = (read, parts = {}) =>
  new LoopClients({
    timeline: { nowNs: () => 0, at: () => ({ cancel: () => undefined }) },
    open: (node) => ({ read: () => read(node) }),
    servers: () => ['n1'],
    isUp: () => true,
    isFaultFree: () => false,
    ...parts,
  });

const call = { f: 'read', key: 'k' };

describe('the clients of the step loop', () => {
  it('return to a follower that has refused a request, because it may forward later ones', async () => {
    const tried = [];
    const connection = clientsOf(async (node) => {
      if (tried.push(node) === 1) throw refused(refusedByNode);
      return null;
    }).connect('n2');
    for (let i = 0; i < 4; i += 1) await connection.call(call, 1000);
    assert.deepEqual(tried, ['n2', 'n1', 'n1', 'n2', 'n2']);
  });

  it('keep most requests for the successor of a leader that has stopped responding', async () => {
    const [tried, leaders] = [[], ['n1']];
    let ns = 0;
    const read = (node) => tried.push(node) && Promise.withResolvers().promise;
    const clients = clientsOf(read, {
      timeline: { nowNs: () => ns, at: () => undefined },
      overdueMs: 5,
      servers: () => leaders,
      isUp: (node) => node !== 'n3',
    });
    for (; ns < 60e6; ns += 10e6) void clients.connect('n3').call(call, 1000);
    leaders.push('n2');
    clients.onNewLeader('n2');
    assert.deepEqual(tried, ['n1', 'n1', 'n1', 'n2', 'n2', 'n2']);
  });

  it('end an abandoned request as indeterminate', async () => {
    const clients = clientsOf(() => Promise.withResolvers().promise);
    const outcome = clients.connect('n1').call(call, 1000);
    clients.abandonAll();
    assert.equal((await outcome).kind, 'unknown');
  });
});
