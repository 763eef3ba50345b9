#!/usr/bin/env node
/** Workload g-set: a state-based CRDT. Every node periodically sends its whole set to all peers. */

import { node, on, send } from './node.js';

const elements = new Set();

setInterval(() => {
  for (const dest of node.others) send(dest, { type: 'merge', elements: [...elements] });
}, 200);

on('read', () => ({ type: 'read_ok', value: [...elements] }));
on('add', ({ element }) => {
  elements.add(element);
  return { type: 'add_ok' };
});
on('merge', (message) => {
  for (const element of message.elements) elements.add(element);
});
