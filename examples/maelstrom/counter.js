#!/usr/bin/env node
/**
 * Challenge 4: a counter in `seq-kv`. That service may return stale values, but never a state from
 * before this node's last write, so the node writes before every read.
 */

import { ask, askUntilAnswered, node, on } from './node.js';

const service = 'seq-kv';
let writes = 0;

async function newest() {
  writes += 1;
  await askUntilAnswered(service, { type: 'write', key: `seen-by-${node.id}`, value: writes });
  try {
    return (await askUntilAnswered(service, { type: 'read', key: 'sum' })).value;
  } catch (error) {
    if (error.code === 20) return 0;
    throw error;
  }
}

async function add(delta) {
  for (;;) {
    const from = await newest();
    const change = { type: 'cas', key: 'sum', from, to: from + delta, create_if_not_exists: true };
    try {
      // A timeout is indeterminate, so a retry could add twice.
      return await ask(service, change);
    } catch (error) {
      if (error.code !== 22) throw error;
    }
  }
}

on('read', async () => ({ type: 'read_ok', value: await newest() }));
on('add', async ({ delta }) => {
  if (delta !== 0) await add(delta);
  return { type: 'add_ok' };
});
