#!/usr/bin/env node
/** Challenge 1: echoes the payload of each request. */

import { on } from './node.js';

on('echo', ({ echo }) => ({ type: 'echo_ok', echo }));
