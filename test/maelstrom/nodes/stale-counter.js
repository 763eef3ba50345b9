#!/usr/bin/env node
/** Bug: reads seq-kv without writing first, so the value may be stale. */

import { ask, on } from '../../../examples/maelstrom/node.js';

async function sum() {
  try {
    return (await ask('seq-kv', { type: 'read', key: 'sum' })).value;
  } catch (error) {
    if (error.code === 20) return 0;
    throw error;
  }
}

on('read', async () => ({ type: 'read_ok', value: await sum() }));
on('add', async ({ delta }) => {
  for (;;) {
    const from = await sum();
    const change = { type: 'cas', key: 'sum', from, to: from + delta, create_if_not_exists: true };
    try {
      await ask('seq-kv', change);
      return { type: 'add_ok' };
    } catch (error) {
      if (error.code !== 22) throw error;
    }
  }
});
