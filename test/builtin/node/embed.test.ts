/** Nodes embedded in a user's program. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connectTo, type EmbeddedNode, type NodeOptions, startNode } from 'dissent/state-machine';
import { freePorts } from '#src/cluster/ports';
import { createChat } from '../../../examples/machines/chat.ts';

describe('embedded nodes', () => {
  let folder: string;
  const running = new Map<string, EmbeddedNode>();
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'dissent-embed-'));
  });
  afterEach(() => {
    for (const node of running.values()) node.close();
    running.clear();
    rmSync(folder, { recursive: true });
  });

  for (const algorithm of ['raft', 'paxos']) {
    it(`${algorithm} replicates a state machine, and recovers it after a restart`, async () => {
      const ports = await freePorts(6);
      const names = ['a', 'b', 'c'];
      const at = (port = 0) => ({ host: '127.0.0.1', port });
      const members: NodeOptions['members'] = Object.fromEntries(
        names.map((name, i) => [name, { peers: at(ports[2 * i]), clients: at(ports[2 * i + 1]) }]),
      );
      const start = async (self: string): Promise<void> => {
        const dataDir = join(folder, self);
        const onFatal = assert.ifError;
        const node = await startNode({
          self,
          members,
          dataDir,
          algorithm,
          createMachine: createChat,
          onFatal,
        });
        running.set(self, node);
      };
      await Promise.all(names.map(start));
      const client = connectTo<{ f: string; [field: string]: unknown }>(at(ports[1]), ['messages']);
      const say = await client.call({ f: 'say', room: 'r', text: 'hello' }, 10_000);
      assert.deepEqual(say, { kind: 'ok', result: 0 });
      for (const node of running.values()) node.close();
      await Promise.all(names.map(start));
      const read = await client.call({ f: 'messages', room: 'r', from: 0 }, 10_000);
      assert.deepEqual(read, { kind: 'ok', result: ['hello'] });
      assert.equal((await client.call({ f: 'say', room: 7 }, 5000)).kind, 'fail');
      client.close();
    });
  }

  it('a node that is not a member is refused', async () => {
    const onFatal = assert.ifError;
    const options = { self: 'x', members: {}, dataDir: folder, algorithm: 'raft', onFatal };
    await assert.rejects(startNode(options), /self is x/);
  });
});
