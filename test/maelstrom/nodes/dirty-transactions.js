#!/usr/bin/env node
/** Bug: exposes writes before their transaction aborts (G1a). */

import { setTimeout as delay } from 'node:timers/promises';
import { on, Refused } from '../../../examples/maelstrom/node.js';

const store = new Map();
let count = 0;

on('txn', async ({ txn }) => {
  count += 1;
  const isAborted = count % 10 === 0;
  const before = new Map(store);
  const steps = txn.map(([f, key, value]) => {
    if (f === 'r') return [f, key, store.get(key) ?? null];
    store.set(key, value);
    return [f, key, value];
  });
  if (!isAborted) return { type: 'txn_ok', txn: steps };
  await delay(50);
  for (const [f, key] of txn) if (f === 'w') store.set(key, before.get(key) ?? null);
  throw new Refused(30, 'there was a conflict');
});
