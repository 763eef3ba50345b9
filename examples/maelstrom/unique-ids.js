#!/usr/bin/env node
/** Challenge 2: the node ID plus a local counter is unique without any coordination. */

import { node, on } from './node.js';

let last = 0;

on('generate', () => {
  last += 1;
  return { type: 'generate_ok', id: `${node.id}-${last}` };
});
