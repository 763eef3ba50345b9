#!/usr/bin/env node
/** Bug: IDs come from a per-node counter, so they collide. */

import { on } from '../../../examples/maelstrom/node.js';

let last = 0;

on('generate', () => {
  last += 1;
  return { type: 'generate_ok', id: last };
});
