#!/usr/bin/env node
/** Bug: never retransmits, so a partition loses messages. */

import { node, on, send } from '../../../examples/maelstrom/node.js';

const seen = new Set();

function learn(message) {
  if (seen.has(message)) return;
  seen.add(message);
  for (const dest of node.others) send(dest, { type: 'gossip', message });
}

on('topology', () => ({ type: 'topology_ok' }));
on('read', () => ({ type: 'read_ok', messages: [...seen] }));
on('broadcast', ({ message }) => {
  learn(message);
  return { type: 'broadcast_ok' };
});
on('gossip', ({ message }) => learn(message));
