#!/usr/bin/env node
/** Bug: never replicates its elements. */

import { on } from '../../../examples/maelstrom/node.js';

const elements = new Set();

on('read', () => ({ type: 'read_ok', value: [...elements] }));
on('add', ({ element }) => {
  elements.add(element);
  return { type: 'add_ok' };
});
