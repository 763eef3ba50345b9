/** A client that asks its node for the node's own address, and then uses that. */

import type { System } from 'dissent/system';

export default {
  name: 'discovering',
  command: ({ node, dir, listen }) => [
    process.execPath,
    'store.mjs',
    node,
    dir,
    ...[listen.client, listen.peer].map(({ host, port }) => `${host}:${port}`),
  ],
  env: () => ({ SETUP: 'memory' }),
  async connect({ host, port }) {
    const url = `http://${await (await fetch(`http://${host}:${port}/address`)).text()}`;
    return {
      read: async (key) => JSON.parse(await (await fetch(`${url}/${key}`)).text()),
      async write(key, value) {
        await fetch(`${url}/${key}`, { method: 'PUT', body: JSON.stringify(value) });
      },
    };
  },
} satisfies System;
