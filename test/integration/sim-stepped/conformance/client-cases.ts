/** The cases of the conformance table for glue that can supply a client. */

import assert from 'node:assert/strict';
import type { Case, Probe } from './cases.ts';
import type { Fields } from './variant.ts';

const disconnected = (from: string) => ({ type: 'disconnected', from });

/** Starts the client c1, which sends a request to n2. */
async function begin({ step, start, envelope, variant }: Probe) {
  const ofClient = async (now: number, ...inputs: Fields[]): Promise<Fields[]> =>
    (await step(now, ...inputs.map((input) => ({ ...input, node: 'c1' })))).filter(
      ({ type }) => type !== 'timer',
    );
  assert.equal(await start(0, { node: 'c1', client: true }), 'client');
  const request = { type: 'request', body: { id: 7, client: 1, f: 'read', key: 'k' } };
  const [sent, ...others] = await ofClient(0, request);
  assert.deepEqual([sent.type, sent.node, sent.to, others], ['send', 'c1', 'n2', []]);
  const body = variant.kind === 'async' ? envelope.response(sent.body, 'pong') : 'pong';
  return { ofClient, reply: { type: 'message', from: 'n2', body } };
}

export const clientCases: readonly Case[] = [
  {
    title: "starts a client, which waits for a node's reply and responds with it",
    async run(probe) {
      const { ofClient, reply } = await begin(probe);
      assert.deepEqual(await ofClient(5000, { type: 'tick' }), []);
      assert.deepEqual(await ofClient(5000, reply), [
        { type: 'respond', node: 'c1', id: 7, value: 'pong' },
      ]);
    },
  },
  {
    title: "fails a client's calls to the node whose connection has broken, and no others",
    async run(probe) {
      const { ofClient } = await begin(probe);
      assert.deepEqual(await ofClient(0, disconnected('n1')), []);
      assert.deepEqual(await ofClient(0, disconnected('n2')), [
        { type: 'indeterminate', node: 'c1', id: 7, text: 'disconnected' },
      ]);
    },
  },
];
