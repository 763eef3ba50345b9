#!/usr/bin/env node
/** Bug: after five requests, echoes the previous payload, and once omits it. */

import { on } from '../../../examples/maelstrom/node.js';

let before;
let count = 0;

on('echo', ({ echo }) => {
  count += 1;
  const payload = count > 5 ? before : echo;
  before = echo;
  return count === 8 ? { type: 'echo_ok' } : { type: 'echo_ok', echo: payload };
});
